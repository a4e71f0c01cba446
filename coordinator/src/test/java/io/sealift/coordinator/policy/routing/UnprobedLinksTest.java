package io.sealift.coordinator.policy.routing;

import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.UntrustedText;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The source of a rule's copy to the west, which has probed no link. */
class UnprobedLinksTest {
  private final TestName web = new TestName();

  @BeforeEach
  void fillTwoRegions() {
    web.imports(1);
    web.set(TestRule.to(SOUTH));
  }

  private void probe(RegionId by, RegionId source, boolean isOpen) {
    var probe =
        new LinkProbeResult(
            source,
            "",
            new Endpoint("host", 9102),
            isOpen ? Optional.empty() : Optional.of(new UntrustedText("no answer")),
            0,
            Optional.empty(),
            false);
    web.cluster
        .decider()
        .roster()
        .recordProbes(new AgentMessage.LinksProbed(TestStores.AGENT, by, List.of(probe)));
  }

  private RegionId source() {
    web.set(TestRule.to(SOUTH, WEST));
    return web.cluster.state.images().in(WEST).get(0).source().orElseThrow().region();
  }

  @Test
  void aSourceThatOthersReachComesBeforeAnUnknownOne() {
    probe(NORTH, SOUTH, true);

    assertThat(source()).isEqualTo(SOUTH);
  }

  @Test
  void aSourceThatNobodyReachesIsAvoided() {
    probe(SOUTH, NORTH, false);

    assertThat(source()).isEqualTo(SOUTH);
  }

  @Test
  void theRegionsOwnProbeOverridesThoseOfOthers() {
    probe(SOUTH, NORTH, false);
    probe(WEST, NORTH, true);

    assertThat(source()).isEqualTo(NORTH);
  }
}
