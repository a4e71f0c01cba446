package io.sealift.coordinator.site;

import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.TestStateReader;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.model.AgentId;
import io.sealift.model.KeyRingId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** After a restart or a lost message, a site gets only the pages that it lacks. */
class ViewResendTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final LiveAgents agents = new LiveAgents();
  private final TestStateReader journal = new TestStateReader(cluster.state);
  private final List<SiteMessage> sent = new ArrayList<>();
  private final ViewPublisher publisher =
      new ViewPublisher(
          journal,
          cluster.policy.catalog(),
          IncrementalStateCheck.SEALER,
          (region, message) -> sent.add(message),
          agents.views());
  private final ViewHead head;
  private final int page;

  ViewResendTest() {
    KeyRingRecord ring =
        KeyRingRecord.of(cluster.state, NORTH)
            .withRingId(Optional.of(new KeyRingId(KeyRingId.PREFIX + "1")));
    cluster.state.apply(ring.key(), ring);
    web.imports(5);
    assertThat(sentWithin(1)).containsExactly("head");
    head = (ViewHead) sent.get(0);
    page = Collections.min(head.pages().keySet());
  }

  private List<String> sentWithin(int seconds) {
    sent.clear();
    for (int i = 0; i < seconds; i++) {
      cluster.now = cluster.now.plusSeconds(1);
      agents.recordRegistration(TestAgents.agent("a", NORTH, 1, 1, cluster.now), cluster.now);
      publisher.step(cluster.now);
    }
    return sent.stream().map(SiteMessage::key).toList();
  }

  private void reports(String view, Optional<List<Integer>> missing) {
    agents
        .views()
        .onAgentMessage(
            new AgentMessage.ViewApplied(
                new AgentId("a"),
                NORTH,
                new Endpoint("a.example", 7002),
                "key",
                Optional.of(view),
                List.of(),
                empty(),
                empty(),
                missing),
            cluster.now);
  }

  @Test
  void aSiteWithTheCurrentViewGetsNoPageAfterARestart() {
    reports(head.id(), empty());

    assertThat(sentWithin(600)).isEmpty();
  }

  @Test
  void missingPagesAreSentAtOnceButOnlyOnceForEachResend() {
    reports("old", Optional.of(List.of(page)));
    assertThat(sentWithin(1)).containsExactly(ViewPage.key(page), "head");
    assertThat(((ViewPage) sent.get(0)).id()).isEqualTo(head.pages().get(page));

    reports("old", Optional.of(List.of(page)));
    assertThat(sentWithin(4)).isEmpty();
    assertThat(sentWithin(4)).containsExactly(ViewPage.key(page), "head");
  }

  @Test
  void aSlowSiteGetsOnlyHeadsForTwoMinutes() {
    reports("old", Optional.of(List.of()));

    assertThat(sentWithin(120)).containsOnly("head");
    assertThat(sentWithin(60)).hasSize(head.pages().size() + 1);
  }
}
