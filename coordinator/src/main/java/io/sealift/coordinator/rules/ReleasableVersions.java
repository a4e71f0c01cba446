package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import java.util.List;

/**
 * The versions that a rule can release without a further copy. The engine and dry runs share this
 * code.
 */
public record ReleasableVersions(ImageVersions named, ReplicationRule rule) {
  /**
   * Returns the unreleased versions after the latest that all required regions have, newest first.
   */
  public List<Version> complete() {
    List<RegionId> awaited = AwaitedRegions.of(named.state(), rule);
    return named
        .newestFirst()
        .takeWhile(version -> !named.isReleased(version))
        .filter(version -> !version.has(Status.WITHDRAWN) && !version.has(Status.SKIPPED))
        .filter(
            version -> named.isAcceptedBy(rule, version) && named.isComplete(version.id(), awaited))
        .toList();
  }

  /** Whether the rule releases complete versions automatically now. */
  public boolean isAutomatic() {
    return !rule.manual() && !UnconfirmedImageName.isHeld(named.state(), named.id());
  }
}
