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
  void aStoredUnitStillApplies() throws Exception {
    MemoryDisk newer = newer();
    Unit unit = Unit.decode(newer.geometry(), 0, golden("unit"));
    UnitPlan plan = UnitPlan.decode(ByteBuffer.wrap(unit.bytes()), unit.blocks(), Reuse.ANY_BYTES);

    assertThat(plan.dictionary()).isNotEmpty();
    assertThat(plan.steps()).extracting(Step::from).contains(9L * PAGE, 0L, Step.ZEROS, Step.NEW);
    assertThat(
            new UnitApplier(older.asOlder(), Reuse.ANY_BYTES, StopSignal.NONE)
                .apply(unit, new UnitBuffers()))
        .isEqualTo(newer.bytes());
  }

  @Test
  void aSurveyHasItsGoldenQuestionsAndAnswers() throws Exception {
    MemoryDisk newer = newer();
    SurveyAnswers answers = MemoryPatch.answers(older, Reuse.ANY_BYTES);
    try (Survey survey = MemoryPatch.survey(newer, Reuse.ANY_BYTES)) {
      for (String name : List.of("outline", "prints")) {
        assertThat(survey.question().orElseThrow()).isEqualTo(golden(name + ".question"));
        assertThat(answers.answer(golden(name + ".question"))).isEqualTo(golden(name + ".answer"));
        survey.accept(golden(name + ".answer"), newer::hashes);
      }
      assertThat(survey.question()).isEmpty();
    }
  }
}
