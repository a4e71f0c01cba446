package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.Plurals;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Marks snapshots of a region as lost, after its store or its keys were lost. Their records stay,
 * so a rebuild makes them available again if the store or the keys are found.
 */
record DataLossRecorder(DecisionContext context) implements Decider {
  // Limits the lines of a loss report, because the report must fit into one journal record.
  static final int MAX_LINES = 1_000;

  /**
   * The images that were marked as lost.
   *
   * @param refilled the images that a replication rule will copy again
   * @param snapshots the number of lost snapshots, excluding those of the refilled images
   */
  record LostImages(List<Image> lost, List<Image> refilled, long snapshots) {
    Stream<String> lines(String verb) {
      return Stream.concat(
              lost.stream().map(image -> "%s %s lost".formatted(image.describe(), verb)),
              refilled.stream().map(image -> "a rule will try to bring back " + image.describe()))
          .limit(MAX_LINES);
    }

    String summary(String verb) {
      List<String> parts = new ArrayList<>();
      if (refilled.isEmpty() || !lost.isEmpty() || snapshots > 0) {
        parts.add(
            "%s and %s %s lost"
                .formatted(
                    Plurals.of(lost.size(), "image"), Plurals.of(snapshots, "snapshot"), verb));
      }
      if (!refilled.isEmpty()) {
        parts.add("rules will try to bring back " + Plurals.of(refilled.size(), "image"));
      }
      return String.join("; ", parts)
          + (lost.size() + refilled.size() > MAX_LINES
              ? ", the first %d are listed".formatted(MAX_LINES)
              : "");
    }
  }

  /**
   * Marks the region's affected snapshots and their images as lost, and ends the copies that need
   * them.
   *
   * @param code the failure code for running copies into the region
   * @param lostPart what was lost, as a phrase for error messages, such as "the store"
   */
  LostImages markLost(
      RegionId region, Predicate<Snapshot> isAffected, FailureCode code, String lostPart) {
    ClusterState state = state();
    for (TargetCopy target : state.references().targetsIn(region).toList()) {
      if (disks(target).anyMatch(isAffected)) {
        lifecycle().fail(target, code, "%s of region %s was lost".formatted(lostPart, region));
      }
    }
    for (TargetCopy target : state.references().copiesOf(region).toList()) {
      disks(target)
          .flatMap(disk -> disk.source().stream())
          .flatMap(source -> state.snapshot(source.snapshotId()).stream())
          .filter(isAffected)
          .findFirst()
          .map(source ->
              "snapshot %s was lost with %s of region %s"
                  .formatted(source.snapshotId(), lostPart, region))
          .ifPresent(reason -> lifecycle().fail(target, FailureCode.SOURCE_GONE, reason));
    }
    List<Image> imagesBefore =
        state.images().in(region).stream()
            .filter(image -> image.status() != ImageStatus.LOST)
            .toList();
    List<Snapshot> snapshots =
        state.snapshots().in(region).stream()
            .filter(snapshot -> snapshot.status() != Snapshot.Status.CREATING && !snapshot.isLost())
            .filter(isAffected)
            .toList();
    snapshots.forEach(health()::markLost);
    return classifyLosses(imagesBefore, snapshots, code);
  }

  private LostImages classifyLosses(
      List<Image> imagesBefore, List<Snapshot> snapshots, FailureCode code) {
    List<Image> lost = new ArrayList<>();
    List<Image> refilled = new ArrayList<>();
    Map<ImageNameId, Optional<RetainedVersions>> rules = new HashMap<>();
    for (Image image : imagesBefore) {
      if (state().image(image.imageId()).orElseThrow().status() == ImageStatus.LOST) {
        boolean isRefilled =
            rules
                .computeIfAbsent(image.version().nameId(), this::retainedVersions)
                .filter(retained -> willRefill(retained, image, code))
                .isPresent();
        (isRefilled ? refilled : lost).add(image);
      }
    }
    Set<SnapshotId> refilledSnapshots =
        refilled.stream().flatMap(image -> image.snapshots().stream()).collect(Collectors.toSet());
    return new LostImages(
        lost,
        refilled,
        snapshots.stream().filter(disk -> !refilledSnapshots.contains(disk.snapshotId())).count());
  }

  private Optional<RetainedVersions> retainedVersions(ImageNameId id) {
    ImageVersions versions = new ImageVersions(state(), id);
    return versions.rule().map(rule -> RetainedVersions.of(versions, rule));
  }

  /**
   * Whether a replication rule will copy the lost image again. False if keys were lost and the copy
   * needs a customer's key.
   */
  private static boolean willRefill(RetainedVersions retained, Image image, FailureCode code) {
    RegionId region = image.region();
    KeyReference key =
        retained.rule().covers(region) ? retained.rule().keyIn(region) : image.keyReference();
    return retained.wants(image.version(), region)
        && retained.versions().images(image.version()).anyMatch(retained.versions()::isUsable)
        && !(key.isCustomerKey() && code == FailureCode.KEY_NOT_FOUND);
  }

  /**
   * Adds to the report the {@code image follow} commands that must be run again on a replaced
   * machine. If no host is known, as may happen after a restore, it adds a general hint.
   */
  static Operation.Kind withCommandsOf(List<FollowingHost> hosts, Operation.Kind losses) {
    Stream<String> commands =
        hosts.isEmpty()
            ? Stream.of(
                Remedy.of("repeat for each image", "image follow", "NAME", "--into", "PLATFORM")
                    .appendTo("a new machine follows no image"))
            : hosts.stream()
                .map(host ->
                    host.followCommand()
                        .appendTo("host %s is no longer counted".formatted(host.report().host())))
                .limit(MAX_LINES);
    return losses instanceof Operation.KeyRingReplacement ring
        ? new Operation.KeyRingReplacement(
            ring.effect(), Stream.concat(ring.lines().stream(), commands).toList())
        : new Operation.StoreReplacement(
            Stream.concat(((Operation.StoreReplacement) losses).lines().stream(), commands)
                .toList());
  }

  String recordOperation(AccountId account, RegionId region, Operation.Kind kind, String result) {
    Operation operation =
        Operation.started(newJobId(), account, region, kind, now())
            .withTrace(changes().cause())
            .succeeded(result, now());
    changes().put(operation);
    return operation.operationId().value();
  }

  private Stream<Snapshot> disks(TargetCopy target) {
    return target.snapshots().stream().flatMap(id -> state().snapshot(id).stream());
  }
}
