package io.sealift.system.simulation.model;

import static io.sealift.coordinator.TestCommands.submitImport;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequestBuilder;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequestBuilder;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The owner of one name, whose versions differ in a few blocks. Its requests do not wait. */
final class SeriesUser {
  private static final AccountId ACCOUNT = new AccountId("acme");
  private static final int BLOCKS_WITH_DATA = 4;

  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final NavigableMap<Integer, Long> marks = new TreeMap<>();
  private int segments = 2;
  private int disabledKeys;

  SeriesUser(CheckedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    IntStream.range(0, segments).forEach(this::rewrite);
  }

  Stream<Image> images() {
    return cluster.model.all(Image.class, Image.KIND).filter(Image::isFinished);
  }

  void importVersion() {
    RegionId region = simulation.chance(85) ? cluster.size.regions().getFirst() : anyRegion();
    Optional<String> key = newestKey(region);
    UserDisk disk = nextDisk();
    command(
        "import into "
            + region
            + " "
            + disk.marks().entrySet().stream()
                .map(mark -> mark.getKey() + "=" + mark.getValue() % 1000)
                .toList(),
        submitImport(
            ImportRequestBuilder.builder()
                .requestToken("import-" + cluster.ids.next())
                .region(region.value())
                .name("web")
                .disks(List.of(cluster.model.describe(disk)))
                .encrypt(key.map(_ -> true))
                .keyId(key)
                .build()));
  }

  /** Changes one block. Sometimes it also empties one, rewrites a segment, or grows the disk. */
  private UserDisk nextDisk() {
    switch (cluster.between(0, 11)) {
      case 0 -> marks.remove(anyBlock());
      case 1 -> rewrite(cluster.between(0, segments - 1));
      case 2 -> {
        segments = 3;
        change(2 * UserDisk.SEGMENT_BLOCKS);
      }
      default -> {}
    }
    change(anyBlock());
    return new UserDisk(segments * UserDisk.SEGMENT_BYTES, new TreeMap<>(marks));
  }

  /** Prefers the first blocks of a segment, so that the others stay in its base file for long. */
  private int anyBlock() {
    int last = simulation.chance(70) ? 0 : BLOCKS_WITH_DATA - 1;
    return cluster.between(0, segments - 1) * UserDisk.SEGMENT_BLOCKS + cluster.between(0, last);
  }

  private void rewrite(int segment) {
    IntStream.range(0, BLOCKS_WITH_DATA)
        .forEach(block -> change(segment * UserDisk.SEGMENT_BLOCKS + block));
  }

  private void change(int block) {
    marks.put(block, simulation.random().nextLong(1, Long.MAX_VALUE));
  }

  /** Copies a version to a region that lacks it. */
  void copy() {
    RegionId region = anyRegion();
    Set<VersionId> present =
        images()
            .filter(image -> image.region().equals(region))
            .map(Image::version)
            .collect(Collectors.toSet());
    any(images()
            .filter(image ->
                image.status() == ImageStatus.AVAILABLE && !present.contains(image.version())))
        .ifPresent(image -> {
          Optional<String> key = newestKey(region);
          var target =
              CopyTargetRequestBuilder.builder()
                  .region(region.value())
                  .encrypt(key.map(_ -> true))
                  .keyId(key)
                  .build();
          command(
              "copy %s to %s".formatted(describe(image), region),
              new Command.SubmitCopy(
                  CopyRequest.of(
                          "copy-" + cluster.ids.next(), image.region().value(), List.of(target))
                      .imageId(Optional.of(image.imageId().value()))
                      .build()));
        });
  }

  void deleteAny() {
    any(images()).ifPresent(this::delete);
  }

  /** Starts a transfer, and deletes the version that it or another one builds on. */
  void deleteOlderVersionOfTransfer() {
    if (simulation.chance(70)) {
      copy();
    } else {
      importVersion();
    }
    if (simulation.runUntil(
        () -> olderVersionsInUse().findAny().isPresent(), Duration.ofSeconds(3))) {
      Image older = any(olderVersionsInUse()).orElseThrow();
      simulation.run(Duration.ofMillis(cluster.between(0, 300)));
      delete(older);
    }
  }

  private Stream<Image> olderVersionsInUse() {
    return cluster.model.openTargets().stream()
        .map(target -> cluster.model.snapshot(target.snapshots().getFirst()))
        .filter(snapshot -> snapshot.prepared().isPresent())
        .flatMap(snapshot -> snapshot.base().stream())
        .flatMap(cluster.model.view::imagesOf);
  }

  private void delete(Image image) {
    command(
        "delete " + describe(image),
        new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE, true));
  }

  void verify(Image image) {
    command("verify " + describe(image), new Command.VerifyImage(image.imageId()));
  }

  /** Rotates a region's key, or creates one. Both end the sharing with the older versions. */
  void changeKey() {
    RegionId region = anyRegion();
    newestKey(region)
        .filter(_ -> simulation.chance(70))
        .ifPresentOrElse(
            key -> changeKey(key, KeyAction.ROTATE),
            () ->
                command(
                    "create a key in " + region,
                    new Command.CreateKey(
                        region.value(), Optional.empty(), Optional.empty(), Optional.empty())));
  }

  private void changeKey(String key, KeyAction action) {
    command(action + " " + key, new Command.ChangeKey(key, action, Optional.empty()));
  }

  void disableKeyBriefly() {
    newestKey(anyRegion())
        .ifPresent(key -> {
          disabledKeys++;
          changeKey(key, KeyAction.DISABLE);
          cluster.after(cluster.between(500, 5_000), () -> enable(key));
        });
  }

  /** Waits for the open requests, because one that is late could disable the key again. */
  private void enable(String key) {
    boolean isEnabled =
        cluster.model.view.key(new KeyId(key)).orElseThrow().description().state()
            == KeyState.ENABLED;
    boolean isSettled =
        cluster.requests.unanswered().isEmpty()
            && cluster
                .model
                .all(Operation.class, Operation.KIND)
                .noneMatch(operation -> operation.state() == OperationState.RUNNING);
    if (isSettled && isEnabled) {
      disabledKeys--;
      return;
    }
    if (isSettled) {
      changeKey(key, KeyAction.ENABLE);
    }
    cluster.after(1_000, () -> enable(key));
  }

  boolean hasDisabledKey() {
    return disabledKeys > 0;
  }

  private Optional<String> newestKey(RegionId region) {
    return cluster
        .model
        .all(RegionKey.class, RegionKey.KIND)
        .map(RegionKey::description)
        .filter(key -> key.owner().isPresent() && key.region().equals(region))
        .max(Comparator.comparing(KeyDescription::createdAt))
        .map(key -> key.keyId().value());
  }

  private RegionId anyRegion() {
    return simulation.pick(cluster.size.regions());
  }

  private Optional<Image> any(Stream<Image> images) {
    List<Image> all = images.toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(simulation.pick(all));
  }

  static String describe(Image image) {
    return "%s in %s %s".formatted(image.version(), image.region(), image.snapshots());
  }

  private void command(String note, Command command) {
    simulation.note(note);
    cluster.command(ACCOUNT, command);
  }
}
