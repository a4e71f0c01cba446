package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.NameJsonRuleBuilder;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.message.TransferMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Describes a replication rule for the API. */
final class ReplicationRuleJsonMapper {
  private ReplicationRuleJsonMapper() {}

  static NameJson.Rule json(ImageVersions versions, ReplicationRule rule, CatalogPolicy policy) {
    ClusterState state = versions.state();
    List<NameJson.RuleRegion> regions = new ArrayList<>();
    for (RegionId region : rule.regions(versions.state().regions())) {
      KeyReference chosenKey = rule.keyIn(region);
      KeyReference key =
          chosenKey.equals(KeyReference.DEFAULT) && policy.encrypts(region)
              ? KeyReference.SERVICE
              : chosenKey;
      regions.add(
          new NameJson.RuleRegion(
              region,
              chosenKey.equals(KeyReference.DEFAULT) ? Optional.empty() : Optional.of(chosenKey),
              KeyDisplayNames.nameOf(state, key),
              rule.optional().contains(region),
              AwaitedRegions.leavesOut(state, rule, region),
              versions.versionsBehind(region)));
    }
    Map<String, Integer> keepIn = new TreeMap<>();
    rule.keepIn().forEach((region, keep) -> keepIn.put(region.value(), keep));
    List<NameJson.TrustedKey> trustedKeys =
        rule.trust().stream()
            .map(key -> new NameJson.TrustedKey(key.fingerprint(), key.key(), key.name()))
            .toList();
    return NameJsonRuleBuilder.builder()
        .allRegions(rule.allRegions())
        .regions(regions)
        .keep(rule.keep())
        .keepIn(keepIn)
        .maxWaitSeconds(rule.maxWaitSeconds())
        .graceSeconds(rule.graceSeconds())
        .manual(rule.manual())
        .transfer(rule.transfer().map(TransferMode::lowerCaseName))
        .held(UnconfirmedImageName.isHeld(state, versions.id()))
        .trust(trustedKeys.isEmpty() ? Optional.empty() : Optional.of(trustedKeys))
        .excluded(rule.excluded().isEmpty() ? Optional.empty() : Optional.of(rule.excluded()))
        .versionCost(VersionGrowth.of(versions, rule).map(VersionGrowth::cost))
        .pilots(rule.pilots().map(ReplicationRule.Pilots::regions))
        .releaseAfterSeconds(rule.releaseAfterSeconds())
        .build();
  }

  /** Describes the version's wait for an approval; empty if it does not wait for one. */
  static Optional<VersionJson.Approval> approval(
      ImageVersions versions, ReplicationRule rule, Version version, Instant now) {
    if (!(rule.manual() || version.isHeld())
        || !version.has(Version.Status.READY)
        || version.number() < versions.latest().map(Version::number).orElse(0)) {
      return Optional.empty();
    }
    Optional<PilotVersion> pilot =
        PilotVersion.of(versions, rule)
            .filter(pilotVersion -> pilotVersion.version().equals(version));
    return Optional.of(
        new VersionJson.Approval(
            version.readyAt(),
            pilot.isPresent() ? rule.pilotRegions() : List.of(),
            pilot.flatMap(pilotVersion -> pilotVersion.releaseAt(now)),
            pilot.map(PilotVersion::obstacles).orElse(List.of())));
  }
}
