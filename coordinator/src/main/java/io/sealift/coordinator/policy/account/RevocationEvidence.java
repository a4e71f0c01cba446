package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Decides whether the sites' lists show that a restore has lost no revocation. */
public record RevocationEvidence(ClusterState state) {
  /**
   * The minimum number of sites that must send their lists. Three tolerate one site with lost data
   * and one dishonest site.
   */
  private static final int QUORUM = 3;

  /**
   * Whether the lists show that the right was not revoked. That is never so for a region or a
   * webhook, because sites do not record their removal.
   */
  public boolean clears(SuspendedRight right) {
    return switch (right) {
      case SuspendedRight.AccessKey key ->
          isOfThisRestore(key.since()) && isComplete(Optional.empty(), state.regions());
      case SuspendedRight.SuspendedShare share ->
          isOfThisRestore(share.since()) && isComplete(share.share().name(state));
      case SuspendedRight.SuspendedRegion _, SuspendedRight.SuspendedWebhook _ -> false;
    };
  }

  /** Whether the journal knows all ended shares and withdrawn builds of the name. */
  public boolean isComplete(ImageNameId name) {
    return isComplete(
        Optional.of(name),
        state
            .names()
            .coveredBy(Share.Subject.of(name))
            .flatMap(id -> state.image(id).stream())
            .map(Image::region)
            .distinct()
            .toList());
  }

  private boolean isComplete(Optional<ImageNameId> name, Collection<RegionId> holders) {
    return Restore.of(state).filter(restore -> hasQuorum(restore, holders)).isPresent()
        && !Revocations.of(state, name).mayHaveEvictedEntries();
  }

  /**
   * The sites' lists say nothing about the loss of an earlier restore, because they have come from
   * the restored journal since then.
   */
  private boolean isOfThisRestore(Optional<Instant> since) {
    return since.isPresent() && since.equals(Restore.of(state).map(Restore::at));
  }

  /**
   * Any single site may be the only one that knows a revocation, so all must have reported. Only
   * the head office's own regions may lack a list, because they lose it with the head office.
   */
  private boolean hasQuorum(Restore restore, Collection<RegionId> holders) {
    List<RegionId> witnesses = restore.witnesses().orElse(List.of());
    return restore.compared().containsAll(holders)
        && holders.stream().filter(witnesses::contains).count() >= QUORUM
        && holders.stream().filter(this::isAdded).allMatch(witnesses::contains);
  }

  private boolean isAdded(RegionId id) {
    return Region.of(state, id)
        .filter(region -> region.status() == Region.Status.ADDED)
        .isPresent();
  }
}
