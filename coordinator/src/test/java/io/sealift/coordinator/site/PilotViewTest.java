package io.sealift.coordinator.site;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestPublisher;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.TestStateReader;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The signed entries by which a pilot's hosts decide to go forward or back. */
class PilotViewTest {
  private final TestName web = new TestName();
  private final Map<String, SiteMessage> topic = new HashMap<>();
  private final TestStateReader journal = new TestStateReader(web.cluster.state);
  private final ViewPublisher publisher =
      new ViewPublisher(
          journal,
          web.cluster.policy.catalog(),
          IncrementalStateCheck.SEALER,
          this::send,
          new LiveAgents().views());

  @BeforeEach
  void makeTheSouthAPilot() {
    publisher.step(web.cluster.now);
    KeyRingRecord ring =
        KeyRingRecord.of(web.cluster.state, SOUTH)
            .withRingId(Optional.of(new KeyRingId(KeyRingId.PREFIX + "1")));
    web.cluster.state.apply(ring.key(), ring);
    web.imported();
    web.set(TestRule.to(SOUTH, WEST).pilots(SOUTH));
  }

  private boolean send(RegionId region, SiteMessage message) {
    if (region.equals(SOUTH)) {
      topic.put(message.key(), message);
    }
    return true;
  }

  private SiteImage offer() {
    journal.changes++;
    publisher.step(web.cluster.now);
    return ((ViewMessage.ViewHead) Objects.requireNonNull(topic.get("head")))
        .pages().keySet().stream()
            .map(number ->
                (ViewMessage.ViewPage) Objects.requireNonNull(topic.get("page/" + number)))
            .flatMap(page -> page.images().stream())
            .map(each -> SiteImage.parse(each.image().text()).orElseThrow())
            .filter(SiteImage::latest)
            .findFirst()
            .orElseThrow();
  }

  /** Also checks that a host can tell a replay of the earlier offer. */
  private SiteImage offerAfter(Runnable change, int version) {
    DecisionSequenceNumber before = offer().history().orElseThrow().stamp();
    change.run();
    SiteImage after = offer();
    assertThat(after.image().version()).isEqualTo(version);
    assertThat(after.history().orElseThrow().stamp()).isGreaterThan(before);
    return after;
  }

  @Test
  void aPilotIsToldThatItsVersionIsUnreleased() {
    assertThat(offerAfter(web::imported, 2).notice())
        .contains("web:2 is not released yet; south-1 uses it as a pilot");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rollback", "delete", "other pilot", "no pilot", "trust"})
  void hostsGoBackWhenTheOfferEnds(String how) {
    web.imported();
    Command command =
        switch (how) {
          case "rollback" -> TestName.change(VersionAction.ROLLBACK, "web:2");
          case "delete" -> TestName.delete("web:2", Optional.empty(), false);
          case "other pilot" -> TestRule.to().pilots(WEST).command();
          case "no pilot" -> TestRule.to().pilots().command();
          default -> TestRule.to().trust(new TestPublisher()).command();
        };

    assertThat(offerAfter(() -> web.run(command), 1).history().orElseThrow().hasTakenBack(2))
        .isTrue();
  }
}
