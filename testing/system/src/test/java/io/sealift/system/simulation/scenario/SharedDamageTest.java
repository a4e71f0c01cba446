package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.OperationAccepted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three versions at the head office share a file, and only one of them has a copy at a site. */
class SharedDamageTest extends CopyScenario {
  private final List<byte[]> disks = new ArrayList<>();
  private final List<ImageId> versions = new ArrayList<>();
  private final List<Path> damagedDirectories = new ArrayList<>();
  private KeyId key;

  @BeforeEach
  void importVersions() throws Exception {
    cluster.start();
    var created =
        office.call(
            KeyApi.CREATE_KEY,
            new KeyApi.NewKey("north", Optional.empty(), Optional.empty(), Optional.empty()));
    key = created.keyId().orElseThrow();
    awaitOperation(created);
    byte[] disk = randomDisk(8 * BLOCK);
    for (int version = 1; version <= 3; version++) {
      disk = disk.clone();
      disk[version * BLOCK]++;
      disks.add(disk);
      var request =
          images
              .request("web", north.region(), disk)
              .withEncrypt(Optional.of(true))
              .withKeyId(Optional.of(key.value()));
      versions.add(awaitImage(images.importDisk(office.administratorKey(), request, disk).jobId()));
    }
  }

  @Test
  void oneRepairMendsAllVersionsAndTheyShareAgain() throws Exception {
    copy(versions.getFirst(), south);
    long sentBefore = bytes(south, north);
    Set<ImageId> reported = new HashSet<>();
    office.observe(_ ->
        versions.stream()
            .filter(id -> office.state().image(id).orElseThrow().status() == ImageStatus.DAMAGED)
            .forEach(reported::add));

    damage();
    awaitRepairs();

    assertThat(reported).containsExactlyInAnyOrderElementsOf(versions);
    assertThat(bytes(south, north) - sentBefore)
        .as("only the lost block")
        .isBetween((long) BLOCK, BLOCK + (16L << 10));
    // The base stays. The overlays have the lost block, and each version's changes.
    assertThat(storedBytes() / BLOCK).isEqualTo(8 + 1 + 2 + 3);
  }

  @Test
  void theNewestVersionMendsTheOlderOnesAlsoAfterAKeyRotation() throws Exception {
    copy(versions.getLast(), south);
    awaitOperation(get(KeyApi.ROTATE_KEY.of(key)));

    damage();
    awaitRepairs();

    assertThat(storedBytes() / BLOCK).as("a new base, and two overlays").isEqualTo(8 + 1 + 2);
  }

  @Test
  void aRepairTakesAnotherVersionIfItsOlderVersionIsDeleted() throws Exception {
    copy(versions.getFirst(), south);
    ImageId second = versions.get(1);
    damage();
    SnapshotId damaged = diskOf(second);
    // The steps are short, so that the deletion comes before the third version's blocks.
    while (diskOf(second).equals(damaged)
        || office.state().all(Snapshot.class, Snapshot.KIND).stream()
            .noneMatch(repair -> repair.base().equals(Optional.of(diskOf(second))))) {
      assertThat(cluster.simulation().elapsedNanos()).isLessThan(TIMEOUT.toNanos());
      cluster.run(Duration.ofMillis(1));
    }

    office.call(ImageApi.DELETE_IMAGE.of(second.value()), new ImageApi.ImageDeletion(false, true));
    versions.remove(1);
    disks.remove(1);

    awaitRepairs();
  }

  private SnapshotId diskOf(ImageId image) {
    return office.state().image(image).orElseThrow().snapshots().getFirst();
  }

  private void awaitOperation(OperationAccepted accepted) {
    var operation = JobApi.GET_OPERATION.of(accepted.operationId().value());
    await("the key is ready", () -> get(operation).state().name().equals("SUCCEEDED"));
  }

  /** Damages the first block, which all versions have in one file, and verifies one version. */
  private void damage() throws IOException {
    versions.stream().map(this::directory).forEach(damagedDirectories::add);
    assertThat(storedBytes() / BLOCK).isEqualTo(8 + 1 + 2);
    north.disk().rot(segments(damagedDirectories.getFirst()).getFirst(), BLOCK / 2);
    get(ImageApi.VERIFY_IMAGE.of(versions.get(1).value()));
  }

  private void awaitRepairs() throws IOException {
    await("all are replaced", () -> damagedDirectories.stream().allMatch(Files::notExists));
    for (int i = 0; i < versions.size(); i++) {
      assertThat(image(versions.get(i)).status()).isEqualTo(ImageStatus.AVAILABLE);
      assertContent(versions.get(i), disks.get(i));
    }
  }

  /** Returns the space that the versions take on the disk, where hard links count once. */
  private long storedBytes() throws IOException {
    Map<Object, Long> byInode = new HashMap<>();
    for (Path file : segments(north.storeDirectory())) {
      byInode.put(Files.getAttribute(file, "fileKey"), Files.size(file));
    }
    return byInode.values().stream().mapToLong(Long::longValue).sum();
  }
}
