package io.sealift.benchmark.large;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskBlocksTest {
  @TempDir Path directory;

  @Test
  void trimmedBlocksAreNeitherDataNorChanges() throws IOException {
    Path older = disk("older", 1, 2, 3, 0, 0);
    Path newer = disk("newer", 1, 4, 0, 5, 0);

    assertThat(DiskBlocks.dataBytes(newer)).isEqualTo(3L * DiskBlocks.BLOCK);
    assertThat(DiskBlocks.changedBytes(older, newer)).isEqualTo(2L * DiskBlocks.BLOCK);
  }

  private Path disk(String name, int... lastBytes) throws IOException {
    byte[] bytes = new byte[lastBytes.length * DiskBlocks.BLOCK];
    for (int block = 0; block < lastBytes.length; block++) {
      bytes[(block + 1) * DiskBlocks.BLOCK - 1] = (byte) lastBytes[block];
    }
    return Files.write(directory.resolve(name), bytes);
  }
}
