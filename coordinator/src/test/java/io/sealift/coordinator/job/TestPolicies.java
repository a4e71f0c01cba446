package io.sealift.coordinator.job;

import io.sealift.coordinator.job.batch.Policy;
import io.sealift.coordinator.rules.CatalogPolicy;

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
}
