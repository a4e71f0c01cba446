package io.sealift.coordinator.policy.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.message.UntrustedText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What probes and registrations predict about a link. */
class ProbeTableTest {
  private final ProbeTable table = new ProbeTable();

  private void register(String region, Optional<TunnelAccess> tunnel) {
    table.recordRegistration(
        TestAgents.agent("a-1", new RegionId(region), 1, 1, Instant.EPOCH).withTunnel(tunnel));
  }

  @ParameterizedTest(name = "{0} to {1}, after a probe by {2} that was {3}: {4}")
  @CsvSource({
    "office, depot, nobody, none, OPEN",
    "office, depot, depot, tunneled, OPEN",
    "office, depot, old, failed, OPEN",
    "office, depot, depot, failed, INTERRUPTED",
    "office, old, depot, tunneled, CLOSED",
    "office, old, old, failed, CLOSED",
    "shop, depot, nobody, none, RELAYED",
    "shop, depot, office, tunneled, RELAYED",
    "shop, depot, old, failed, RELAYED",
    "shop, depot, depot, tunneled, RELAYED",
    "shop, depot, depot, failed, CLOSED",
    "shop, depot, office, direct, OPEN",
    "shop, old, office, tunneled, CLOSED",
    "shop, old, office, direct, OPEN",
    "old, depot, office, failed, CLOSED",
    "old, depot, nobody, none, UNKNOWN",
    "unheard, depot, depot, tunneled, UNKNOWN"
  })
  void predicts(String source, String target, String prober, String result, Reachability expected) {
    register("office", Optional.of(new TunnelAccess(true)));
    register("shop", Optional.of(new TunnelAccess(false)));
    register("depot", Optional.of(new TunnelAccess(false)));
    register("old", Optional.empty());
    var probe =
        new LinkProbeResult(
            new RegionId(source),
            "",
            new Endpoint("host", 9102),
            Optional.of(result).filter("failed"::equals).map(UntrustedText::new),
            0,
            Optional.empty(),
            result.equals("tunneled"));
    table.put(
        new AgentMessage.LinksProbed(
            new AgentId("a-1"),
            new RegionId(prober),
            result.equals("none") ? List.of() : List.of(probe)));

    assertThat(table.predict(new RegionId(source), new RegionId(target), (by, any) -> true))
        .isEqualTo(expected);
  }

  @Test
  void aBranchCannotClaimToBeTheHeadOffice() {
    RegionId office = new RegionId("office");
    RegionId liar = new RegionId("liar");
    for (RegionId region : List.of(office, liar)) {
      table.recordRegistration(
          TestPolicies.defaults(Set.of(office))
              .withoutUntrustedClaim(
                  TestAgents.agent("agent", region, 1, 1, Instant.EPOCH)
                      .withTunnel(Optional.of(new TunnelAccess(true)))));
    }
    assertThat(table.predictForSource(office, true, (by, probe) -> true))
        .isEqualTo(Reachability.OPEN);
    assertThat(table.predictForSource(liar, true, (by, probe) -> true))
        .isEqualTo(Reachability.RELAYED);
  }
}
