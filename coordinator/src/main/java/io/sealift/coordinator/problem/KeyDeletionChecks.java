package io.sealift.coordinator.problem;

import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.retention.KeyDependents;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.Plurals;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.KeyDescription;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the scheduled deletions of keys that will destroy an only copy or a VM's disk. */
record KeyDeletionChecks(ClusterState state) {
  void check(List<ProblemFinding> findings) {
    state.all(RegionKey.class, RegionKey.KIND).stream()
        .filter(key -> !key.isDestroyed() && !key.isRegionOwned())
        .map(RegionKey::description)
        .filter(key -> key.deletionAt().isPresent())
        .flatMap(key -> check(key).stream())
        .forEach(findings::add);
  }

  private Optional<ProblemFinding> check(KeyDescription key) {
    KeyDependents dependents = new KeyDependents(state, key.keyId());
    List<String> copies =
        Stream.concat(
                dependents.onlyCopies().stream().map(Image::version).distinct(),
                dependents.onlySnapshots().stream().map(Snapshot::snapshotId))
            .map(Object::toString)
            .toList();
    List<Hold> disks = dependents.vmDisks();
    if (copies.isEmpty() && disks.isEmpty()) {
      return Optional.empty();
    }
    List<String> losses = new ArrayList<>();
    if (!copies.isEmpty()) {
      losses.add("the only copy of " + ImageChecks.joinLimited(copies.stream()));
    }
    if (!disks.isEmpty()) {
      losses.add(
          "%s: %s"
              .formatted(
                  Plurals.of(disks.size(), "VM disk"),
                  ImageChecks.joinLimited(disks.stream().map(Hold::location))));
    }
    AccountId owner = key.owner().orElseThrow();
    Instant deletionAt = key.deletionAt().orElseThrow();
    int count = copies.size() + disks.size();
    String first = copies.isEmpty() ? "a VM disk" : copies.getFirst();
    String headline =
        "%s due to be lost on %s"
            .formatted(
                count == 1 ? first + " is" : "%s and %d more are".formatted(first, count - 1),
                LocalDate.ofInstant(deletionAt, ZoneOffset.UTC));
    return Optional.of(
        new ProblemFinding(ProblemCode.LOSS_SCHEDULED, key.keyId(), headline)
            .detail(
                "Key %s of account %s in region %s will be deleted at %s. That destroys %s. VM disks that the cluster does not know may need the key too."
                    .formatted(
                        KeyDisplayNames.nameOf(state, key.keyId()),
                        owner,
                        key.region(),
                        ReadableTime.utc(deletionAt),
                        String.join(", and ", losses)))
            .remedy(
                new Remedy(
                    "delete them if you do not need them, or keep the key",
                    "key cancel-deletion",
                    KeyDisplayNames.arguments(state, key.keyId(), key.region())))
            .in(key.region())
            .ownedBy(owner, Optional.empty())
            .shownTo(caller -> caller.account().equals(owner) && caller.scope().isEmpty()));
  }
}
