package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Checks the older versions that copies are based on, and notes what a copy found of them. */
final class OlderVersionReads {
  /** The state of the older version when a segment was sealed. */
  enum Result {
    EQUAL,
    CHANGED,
    DELETED,
    UNUSABLE_KEY
  }

  private final CheckedCluster cluster;
  final Set<Result> seen = EnumSet.noneOf(Result.class);

  OlderVersionReads(CheckedCluster cluster) {
    this.cluster = cluster;
  }

  void accept(Map<String, Optional<Entity>> records) {
    for (Optional<Entity> record : records.values()) {
      if (record.orElse(null) instanceof SealedSegment sealed) {
        cluster
            .model
            .view
            .snapshot(sealed.snapshotId())
            .filter(copy -> copy.base().isPresent())
            .ifPresent(copy -> seen.add(check(copy, sealed.receipt().segment())));
      }
    }
  }

  private Result check(Snapshot copy, int segment) {
    Optional<Snapshot> found = copy.base().flatMap(cluster.model.view::snapshot);
    if (found.isEmpty()) {
      return Result.DELETED;
    }
    Snapshot base = found.get();
    assertThat(List.of(base.account(), base.region()))
        .as("the base of %s", copy)
        .isEqualTo(List.of(copy.account(), copy.region()));
    if (cluster.model.view.unusableKeyState(base.keyReference()).isPresent()) {
      return Result.UNUSABLE_KEY;
    }
    return Objects.equals(
            cluster.model.disk(base.snapshotId()).marksIn(segment),
            cluster.model.disk(copy.snapshotId()).marksIn(segment))
        ? Result.EQUAL
        : Result.CHANGED;
  }
}
