package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.HeldFamily;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.copy.RegionId;
import java.util.List;

/** The versions that a rule can release without a further copy. The engine and dry runs ask it. */
public record DueReleases(FamilyVersions family, ReplicationRule rule) {
  /**
   * Returns the unreleased versions after the latest that all required regions have, newest first.
   */
  public List<Version> complete() {
    List<RegionId> awaited = rule.awaited(family.state());
    return family
        .newestFirst()
        .takeWhile(version -> !family.isReleased(version))
        .filter(version -> !version.has(Status.WITHDRAWN) && !version.has(Status.SKIPPED))
        .filter(version -> family.isComplete(version.id(), awaited))
        .toList();
  }

  /** Whether the rule releases them without a user. */
  public boolean isAutomatic() {
    return !rule.manual() && !HeldFamily.isHeld(family.state(), family.id());
  }
}
