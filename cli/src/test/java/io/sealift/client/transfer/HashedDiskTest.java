package io.sealift.client.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.transfer.UploadPatchSender;
import io.sealift.client.disk.DiskFile;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HashedDiskTest {
  private static final int BLOCK = 4096;

  @Test
  void hashesBeyondTheMemoryLimitAreComputedAgainAndChecked(@TempDir Path directory)
      throws Exception {
    byte[] bytes = new byte[4 * BLOCK];
    Arrays.fill(bytes, (byte) 1);
    Path path = Files.write(directory.resolve("disk.raw"), bytes);
    try (DiskFile file = DiskFile.open(path, bytes.length)) {
      HashedDisk disk =
          HashedDisk.of(
                  List.of(file),
                  size -> new SnapshotGeometry(size, BLOCK, 2L * BLOCK),
                  Optional.empty(),
                  0,
                  (done, total) -> {})
              .get(0);
      bytes[3 * BLOCK] = 2;
      Files.write(path, bytes);

      try (UploadPatchSender patch =
          disk.newPatchSender(
              new SnapshotId("s-1"), new PatchBufferPool(SystemRuntime.INSTANCE, 0), 0)) {
        assertThat(disk.hashes().contains(disk.sender(0, patch).hashes())).isTrue();
        assertThatThrownBy(() -> disk.sender(1, patch))
            .hasMessage(path + " changed during the import");
      }
    }
  }

  @Test
  void aChecksumGetsEveryByteFromTheReadThatGivesTheDigest(@TempDir Path folder) throws Exception {
    byte[] bytes = new byte[5 * BLOCK + 7];
    bytes[BLOCK] = 1;
    bytes[bytes.length - 1] = 2;
    Path path = Files.write(folder.resolve("disk"), bytes);
    LongFunction<SnapshotGeometry> geometry = size -> new SnapshotGeometry(size, BLOCK, 2L * BLOCK);
    ByteArrayOutputStream seen = new ByteArrayOutputStream();

    try (DiskFile file = DiskFile.open(path, bytes.length)) {
      var checked =
          HashedDisk.of(
              List.of(file),
              geometry,
              Optional.of((block, length) -> seen.write(block, 0, length)),
              (done, total) -> {});
      var plain = HashedDisk.of(List.of(file), geometry, Optional.empty(), (done, total) -> {});

      assertThat(seen.toByteArray()).isEqualTo(bytes);
      assertThat(checked.get(0).description()).isEqualTo(plain.get(0).description());
    }
  }
}
