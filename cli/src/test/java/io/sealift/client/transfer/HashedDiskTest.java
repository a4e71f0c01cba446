package io.sealift.client.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.transfer.UploadPatchSender;
import io.sealift.client.disk.DiskFile;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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
}
