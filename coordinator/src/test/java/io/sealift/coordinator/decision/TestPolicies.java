package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.Policy;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.rules.TransferRule;
import io.sealift.coordinator.state.Region;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.Transfer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Variants of a policy. */
public final class TestPolicies {
  private TestPolicies() {}

  public static Policy withRunning(Policy policy, int perAccountAndRegion) {
    return new Policy(
        policy.maxTargets(),
        perAccountAndRegion,
        policy.archiveAfter(),
        policy.catalog(),
        policy.knownRegions());
  }

  public static Policy withCatalog(Policy policy, CatalogPolicy catalog) {
    return new Policy(
        policy.maxTargets(),
        policy.runningPerAccountAndRegion(),
        policy.archiveAfter(),
        catalog,
        policy.knownRegions());
  }

  /** Returns the policy with this value of {@code copy.transfer}. */
  public static Policy withTransfer(Policy policy, Transfer transfer) {
    CatalogPolicy old = policy.catalog();
    return withCatalog(
        policy,
        new CatalogPolicy(
            old.inheritance(),
            old.maxImageBytes(),
            old.maxImages(),
            old.maxShares(),
            old.encryptedRegions(),
            List.of(new TransferRule(Optional.empty(), Optional.empty(), transfer))));
  }

  public static Policy defaults(Set<RegionId> regions) {
    return new Policy(
        5,
        5,
        Duration.ofDays(30),
        CatalogPolicy.DEFAULTS,
        regions.stream().sorted().map(Region::configured).toList());
  }
}
