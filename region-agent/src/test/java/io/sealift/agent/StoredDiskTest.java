package io.sealift.agent;

import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot in a region's store as a disk. */
class StoredDiskTest extends DiskContract {
  private final FakeCoordinator cluster;
  private final TestRegion north;
  private int snapshots;

  StoredDiskTest(@TempDir Path directory) throws Exception {
    cluster = new FakeCoordinator(directory);
    north = cluster.north;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private SnapshotId snapshot() {
    return new SnapshotId("s-" + snapshots);
  }

  @Override
  void store(byte[] disk) throws Exception {
    snapshots++;
    cluster.imported(north, snapshot().value(), GEOMETRY, disk);
  }

  @Override
  Disk open() throws FailureException {
    return new CommittedSnapshots(
            SystemRuntime.INSTANCE,
            north.region,
            north.services.store(),
            north.kms,
            (id, segment) -> {})
        .disk(snapshot());
  }

  @Override
  List<Executable> damages() {
    return List.of(
        () -> Files.delete(file(2)),
        () -> change(bytes -> Arrays.copyOf(bytes, bytes.length - 1)),
        () -> change(bytes -> new byte[bytes.length]),
        () -> change(bytes -> flipped(bytes, 20)),
        () -> change(bytes -> flipped(bytes, bytes.length - 1)),
        () -> Files.copy(file(0), file(2), StandardCopyOption.REPLACE_EXISTING));
  }

  private Path file(int segment) {
    String name =
        north.segmentFiles(snapshot().value()).stream()
            .filter(each -> each.startsWith("%08d".formatted(segment)))
            .findFirst()
            .orElseThrow();
    return FakeCoordinator.manifest(north, snapshot()).resolveSibling(name);
  }

  private void change(UnaryOperator<byte[]> damage) throws IOException {
    Files.write(file(2), damage.apply(Files.readAllBytes(file(2))));
  }

  private static byte[] flipped(byte[] bytes, int index) {
    bytes[index] ^= 1;
    return bytes;
  }
}
