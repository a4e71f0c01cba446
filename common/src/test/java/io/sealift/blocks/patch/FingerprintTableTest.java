package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FingerprintTableTest {
  @TempDir Path directory;

  private final MemoryDisk older = new MemoryDisk(SEGMENT).put(0, 2 * BLOCK, 1);

  private FingerprintTable filled() throws FailureException {
    FingerprintTable table =
        new FingerprintTable(
            older.geometry(), MemoryPatch.PAGES, ReuseGranularity.ANY_BYTES, directory);
    MemoryPatch.add(table, older.disk().dataBlocks(0), older.asOlder());
    return table;
  }

  /** The file has no name, so only its descriptor leads to it. */
  private Path file() throws IOException {
    Path descriptors = Path.of("/proc/self/fd");
    assumeMachine(Files.isDirectory(descriptors), "needs Linux");
    String prefix = directory.toRealPath() + "/";
    try (Stream<Path> all = Files.list(descriptors)) {
      return all.filter(link -> target(link).startsWith(prefix)).findFirst().orElseThrow();
    }
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  @Test
  void theFileHoldsNoPrintInClear() throws Exception {
    try (FingerprintTable table = filled()) {
      String file = HexFormat.of().formatHex(Files.readAllBytes(file()));
      byte[] prints = table.read(1);

      assertThat(PageFingerprints.get(prints, 0))
          .isEqualTo(MemoryPatch.PAGES.fingerprint(older.bytes(), SEGMENT, BLOCK));
      assertThat(file.length() / 2).isGreaterThan(2 * prints.length);
      for (int at = 0; at < prints.length; at += PageHasher.FINGERPRINT_BYTES) {
        assertThat(file)
            .doesNotContain(
                HexFormat.of().formatHex(prints, at, at + PageHasher.FINGERPRINT_BYTES));
      }
    }
  }

  @Test
  void anAlteredFileIsNoticed() throws Exception {
    try (FingerprintTable table = filled()) {
      byte[] bytes = Files.readAllBytes(file());
      bytes[0] ^= 1;
      Files.write(file(), bytes);

      assertThatThrownBy(() -> table.read(0)).hasMessageEndingWith("it was altered");
    }
  }

  /** A second write would use the same nonce. */
  @Test
  void aBlockIsWrittenOnlyOnce() throws Exception {
    try (FingerprintTable table = filled()) {
      byte[] first = table.read(0);
      table.add(0, 0, new byte[first.length]);

      assertThat(table.read(0)).isEqualTo(first);
      assertThat(table.read(2)).isEmpty();
    }
  }

  @Test
  void aClosedTableLeavesNoFileAndFails() throws Exception {
    FingerprintTable table = filled();
    table.close();

    assertThat(directory).isEmptyDirectory();
    assertThatThrownBy(() -> table.read(0)).isInstanceOf(FailureException.class);
  }
}
