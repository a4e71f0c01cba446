package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.StopSignal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Patches are stored and cross between releases, so their formats must not change. */
class GoldenPatchTest {
  private final MemoryDisk older = new MemoryDisk(3 * BLOCK).put(0, 3 * BLOCK, 1);

  private static byte[] golden(String name) throws IOException {
    return HexFormat.of()
        .parseHex(
            Files.readString(Path.of("src/test/resources/golden/patch", name + ".hex"))
                .replaceAll("\\s", ""));
  }

  /** Moved pages, zeros, data that has moved by some bytes, and an edited page in a short block. */
  private MemoryDisk newer() {
    return new MemoryDisk(2 * BLOCK + 5000)
        .copy(0, 2 * PAGE, older, 9 * PAGE)
        .copy(BLOCK + 100, 3 * PAGE, older, 0)
        .copy(2 * BLOCK, 5000, older, 5 * PAGE)
        .put(2 * BLOCK + 2000, 10, 2);
  }

  /** Another release of zstd may make other bytes, so only the way back is fixed. */
  @Test
  void aStoredWindowStillApplies() throws Exception {
    MemoryDisk newer = newer();
    PatchWindow window = PatchWindow.decode(newer.geometry(), 0, golden("unit"));
    PatchWindowHeader header =
        PatchWindowHeader.decode(
            ByteBuffer.wrap(window.bytes()), window.blocks(), ReuseGranularity.ANY_BYTES);

    assertThat(header.dictionary()).isNotEmpty();
    assertThat(header.instructions())
        .extracting(PatchInstruction::sourceOffset)
        .contains(9L * PAGE, 0L, PatchInstruction.ZEROS, PatchInstruction.NEW);
    assertThat(
            new PatchApplier(older.asOlder(), ReuseGranularity.ANY_BYTES, StopSignal.NONE)
                .apply(window, new PatchBuffers()))
        .isEqualTo(newer.bytes());
  }

  @Test
  void aFingerprintExchangeHasItsGoldenQuestionsAndAnswers() throws Exception {
    MemoryDisk newer = newer();
    FingerprintResponder responder = MemoryPatch.answers(older, ReuseGranularity.ANY_BYTES);
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      for (String name : List.of("outline", "prints")) {
        assertThat(exchange.nextRequest().orElseThrow()).isEqualTo(golden(name + ".question"));
        assertThat(responder.respond(golden(name + ".question")))
            .isEqualTo(golden(name + ".answer"));
        exchange.accept(golden(name + ".answer"), newer::hashes);
      }
      assertThat(exchange.nextRequest()).isEmpty();
    }
  }
}
