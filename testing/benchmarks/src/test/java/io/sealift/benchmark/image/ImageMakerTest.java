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
    Path disk = Files.write(directory.resolve("disk"), new byte[] {1, 2, 1, 0});

    TestImage image = new ImageMaker(directory).scrambled(new TestImage("disk", disk, 4), 2);

    byte[] bytes = Files.readAllBytes(image.file());
    assertThat(bytes)
        .containsExactly(bytes[0], bytes[1], bytes[0], 0, bytes[4], bytes[5], bytes[4], 0);
    assertThat(bytes[0]).isNotIn(bytes[1], bytes[4], (byte) 0);
  }
}
