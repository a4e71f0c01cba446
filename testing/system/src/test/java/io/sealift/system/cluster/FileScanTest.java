package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scan that overlooks a secret would let the tests that use it pass. */
class FileScanTest {
  private static final byte[] SECRET = "a secret of some length".getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;

  @Test
  void theLongestPatternIsFoundAtEachOffsetAroundTheEndOfAChunk() throws IOException {
    byte[] hex = HexFormat.of().formatHex(SECRET).getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; i < 3 * hex.length; i++) {
      int offset = FileScan.CHUNK_BYTES - hex.length + i;
      byte[] bytes = new byte[offset + hex.length];
      new SplittableRandom(i).nextBytes(bytes);
      System.arraycopy(hex, 0, bytes, offset, hex.length);
      Files.write(directory.resolve("at-" + offset), bytes);
    }

    assertThat(new FileScan().lookFor(SECRET).find(directory)).hasSize(3 * hex.length);
  }

  @Test
  void onlyAWholeSecretIsFound() throws IOException {
    Files.write(directory.resolve("whole"), SECRET);
    Files.write(directory.resolve("cut"), Arrays.copyOf(SECRET, SECRET.length - 1));
    Files.createFile(directory.resolve("empty"));

    assertThat(new FileScan().lookFor(SECRET).find(directory)).containsExactly(Path.of("whole"));
  }
}
