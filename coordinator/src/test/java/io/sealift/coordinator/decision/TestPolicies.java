package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.TransferModeSetting;
import io.sealift.coordinator.state.Region;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.TransferMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Variants of a policy. */
public final class TestPolicies {
  private TestPolicies() {}

  /** The defaults, but one request may copy to all regions. */
  public static EnginePolicy reachingAll(Set<RegionId> regions) {
    EnginePolicy policy = defaults(regions);
    return new EnginePolicy(
        Math.max(policy.maxTargets(), Math.min(regions.size(), EnginePolicy.MAX_TARGETS_LIMIT)),
        policy.runningPerAccountAndRegion(),
        policy.archiveAfter(),
        policy.catalog(),
        policy.knownRegions());
  }

  public static EnginePolicy withRunning(EnginePolicy policy, int perAccountAndRegion) {
    return new EnginePolicy(
        policy.maxTargets(),
        perAccountAndRegion,
        policy.archiveAfter(),
        policy.catalog(),
        policy.knownRegions());
  }

  public static EnginePolicy withCatalog(EnginePolicy policy, CatalogPolicy catalog) {
    return new EnginePolicy(
        policy.maxTargets(),
        policy.runningPerAccountAndRegion(),
        policy.archiveAfter(),
        catalog,
        policy.knownRegions());
  }

  /** Returns the policy with this value of {@code copy.transfer}. */
  public static EnginePolicy withTransfer(EnginePolicy policy, TransferMode transfer) {
    CatalogPolicy old = policy.catalog();
    return withCatalog(
        policy,
        new CatalogPolicy(
            old.inheritance(),
            old.maxImageBytes(),
            old.maxImages(),
            old.maxShares(),
            old.encryptedRegions(),
            List.of(new TransferModeSetting(Optional.empty(), Optional.empty(), transfer))));
  }

  public static EnginePolicy defaults(Set<RegionId> regions) {
    return new EnginePolicy(
        5,
        5,
        Duration.ofDays(30),
        CatalogPolicy.DEFAULTS,
        regions.stream().sorted().map(Region::configured).toList());
  }
}
