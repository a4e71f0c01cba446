package io.sealift.benchmark.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageMakerTest {
  @Test
  void scrambledCopiesKeepRepeatsAndZerosButDifferFromEachOther(@TempDir Path directory)
      throws IOException {
    Path disk = Files.write(directory.resolve("disk"), new byte[] {1, 2, 1, 0, 9, 9, 9, 9});

    ImageMaker.copyScrambled(disk, 4, 4);
    ImageMaker.copyScrambled(disk, 4, 8);

    byte[] bytes = Files.readAllBytes(disk);
    assertThat(bytes)
        .containsExactly(
            1, 2, 1, 0, bytes[4], bytes[5], bytes[4], 0, bytes[8], bytes[9], bytes[8], 0);
    assertThat(bytes[4]).isNotIn(bytes[0], bytes[5], bytes[8], (byte) 0);
  }
}
