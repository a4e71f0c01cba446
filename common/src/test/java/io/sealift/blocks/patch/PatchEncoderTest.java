package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.patch.MemoryPatch.Knowledge;
import io.sealift.model.StopSignal;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Patches between pairs of disks. {@link MemoryPatch} checks the limits and each applied block. */
class PatchEncoderTest {
  private static final int MIB = 1 << 20;

  static LongStream seeds() {
    return LongStream.range(0, 30);
  }

  /** Disks of odd sizes, with holes, and with equal, moved, edited and new data. */
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("gate")
  void everyPairOfDisksIsPatchedInEveryWay(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    int block = PAGE << random.nextInt(5);
    assertPatched(
        random, block, block * random.nextLong(2, 40), random.nextInt(SEGMENT, 3 * SEGMENT));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  @Tag("gate")
  void theLargestBlocksArePatchedInEveryWay(long seed) throws Exception {
    assertPatched(new SplittableRandom(seed), 4 * MIB, 12 * MIB, 13 * MIB + 77);
  }

  private static void assertPatched(SplittableRandom random, int block, long segment, int size)
      throws Exception {
    int oldSize = random.nextInt(size / 2, size * 3 / 2);
    MemoryDisk older = new MemoryDisk(oldSize).divided(block, segment).put(0, oldSize, 1);
    int hole = random.nextInt(oldSize / 2);
    Arrays.fill(older.bytes(), hole, hole + oldSize / 8, (byte) 0);
    MemoryDisk newer = new MemoryDisk(size).divided(block, segment);
    for (int at = 0, length; at < size; at += length) {
      length = Math.min(size - at, random.nextInt(1, size / 8));
      int from = random.nextInt(oldSize - length - PAGE);
      switch (random.nextInt(6)) {
        case 0 -> newer.put(at, length, at + 2L);
        case 1 -> Arrays.fill(newer.bytes(), at, at + length, (byte) random.nextInt(2));
        case 2 -> newer.copy(at, length, older, from);
        case 3 -> newer.copy(at, length, older, from).put(at + length / 2, 1, at);
        case 4 -> newer.copy(at, length, older, from / PAGE * PAGE + at % PAGE);
        default -> newer.copy(at, length, older, Math.min(at, oldSize - length));
      }
    }
    for (Knowledge knowledge : Knowledge.values()) {

      assertThat(MemoryPatch.cost(older, newer, knowledge)).as("%s", knowledge).isLessThan(size);
    }
  }

  @ParameterizedTest
  @EnumSource(Knowledge.class)
  void equalBlocksAndRandomOnesGetNoWindow(Knowledge knowledge) throws Exception {
    MemoryDisk older = new MemoryDisk(SEGMENT).put(0, SEGMENT, 1);
    MemoryDisk newer = older.twin().put(3 * BLOCK, BLOCK, 2);

    assertThat(MemoryPatch.of(older, newer, knowledge).windows()).isEmpty();
  }

  /** No page stays equal, because every thousandth byte has changed. */
  private static MemoryDisk edited(MemoryDisk older, int distance) {
    MemoryDisk newer = new MemoryDisk(SEGMENT).copy(distance, SEGMENT - distance, older, 0);
    for (int at = 500; at < SEGMENT; at += 1000) {
      newer.bytes()[at] ^= 1;
    }
    return newer;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 777, 2 * BLOCK + 1})
  void aSlightlyChangedFileCostsFarLessWithTheDictionary(int distance) throws Exception {
    MemoryDisk older = new MemoryDisk(SEGMENT).put(0, SEGMENT, 1);
    MemoryDisk newer = edited(older, distance);

    assertThat(MemoryPatch.cost(older, newer, Knowledge.BYTES))
        .isLessThan(MemoryPatch.cost(older, newer, Knowledge.FINGERPRINTS) / 20);
  }

  @Test
  void aDictionaryMayStartWithTheMagicNumberOfZstd() throws Exception {
    MemoryDisk older = new MemoryDisk(SEGMENT).put(0, SEGMENT, 1);
    ByteBuffer.wrap(older.bytes()).putInt(0x37A430EC);
    MemoryPatch patch = MemoryPatch.of(older, edited(older, 0), Knowledge.BYTES);

    assertThat(plan(patch.windows().get(0)).dictionary().get(0).sourceOffset()).isZero();
    assertThat(patch.cost(older)).isLessThan(SEGMENT / 20);
  }

  private static PatchWindowHeader plan(PatchWindow window) throws MessageFormatException {
    return PatchWindowHeader.decode(
        ByteBuffer.wrap(window.bytes()), window.blocks(), ReuseGranularity.ANY_BYTES);
  }

  /** Runs of the older disk from anywhere, with some new bytes between them. */
  private static MemoryDisk shuffled(
      MemoryDisk older, long seed, int shortest, int longest, int alignment) {
    SplittableRandom random = new SplittableRandom(seed);
    int size = older.bytes().length;
    MemoryDisk newer = older.twin().put(0, size, seed + 100);
    for (int at = 0; at + longest < size; ) {
      int length = random.nextInt(shortest, longest + 1);
      newer.copy(at, length, older, random.nextInt(size - length) / alignment * alignment);
      at += length + random.nextInt(3);
    }
    return newer;
  }

  /**
   * Single old pages at any offset need the most steps, and shorter runs the largest dictionary.
   */
  @ParameterizedTest
  @Tag("gate")
  @CsvSource({
    "4096, 4096, 4096, 4096",
    "524288, 4096, 4096, 4096",
    "4096, 70, 3000, 1",
    "4194304, 70, 3000, 1",
    "524288, 4000, 9000, 1"
  })
  void manyTinyRunsStayWithinTheLimits(int block, int shortest, int longest, int alignment)
      throws Exception {
    MemoryDisk older = new MemoryDisk(9 * MIB).divided(block, 16 * MIB).put(0, 9 * MIB, 1);
    MemoryDisk newer = shuffled(older, block, shortest, longest, alignment);

    assertThat(MemoryPatch.cost(older, newer, Knowledge.BYTES)).isLessThan(9 * MIB);
    assertThat(MemoryPatch.cost(older, newer, Knowledge.FINGERPRINTS)).isLessThanOrEqualTo(9 * MIB);
  }

  /**
   * The older disk has overlapping pieces of the newer one, so that copies cut each other short.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void overlappingOldPagesStayWithinTheLimits(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    int size = random.nextInt(2 * PAGE, 12 * PAGE);
    MemoryDisk newer = new MemoryDisk(size).divided(PAGE, SEGMENT).put(0, size, 1);
    MemoryDisk older = new MemoryDisk(16 * PAGE).divided(PAGE, SEGMENT);
    for (int page = 0; page < 16; page++) {
      older.copy(page * PAGE, PAGE, newer, random.nextInt(size - PAGE));
    }

    assertThat(MemoryPatch.cost(older, newer, Knowledge.FINGERPRINTS)).isLessThanOrEqualTo(size);
  }

  /** Each block has two old pages, so that its window is just short enough to be sent. */
  @ParameterizedTest
  @ValueSource(ints = {512 << 10, 4 * MIB})
  void randomBytesAreSplitIntoWindowsThatFit(int block) throws Exception {
    MemoryDisk older = new MemoryDisk(SEGMENT).divided(block, 16 * MIB).put(0, SEGMENT, 1);
    MemoryDisk newer = new MemoryDisk(8 * MIB).divided(block, 16 * MIB).put(0, 8 * MIB, 2);
    for (int at = 0; at < 8 * MIB; at += block) {
      newer.copy(at, 2 * PAGE, older, 0);
    }
    MemoryPatch patch = MemoryPatch.of(older, newer, Knowledge.WHOLE_PAGES);

    assertThat(patch.windows()).hasSize(8 * MIB / Math.max(block, 2 * MIB));
    assertThat(patch.cost(older)).isLessThan(8 * MIB);
  }

  /** The older disk has each page several times, so the first one in an index would win. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2})
  void theWindowsDoNotDependOnTheOrderThatFilledTheTable(long seed) throws Exception {
    MemoryDisk older = new MemoryDisk(8 * SEGMENT).put(0, SEGMENT, 1);
    for (int segment = 1; segment < 8; segment++) {
      older.copy(segment * SEGMENT, SEGMENT, older, 0);
    }
    MemoryDisk newer = shuffled(older, seed, PAGE, 3 * BLOCK, 1);
    List<BlockSet> order = MemoryPatch.dataBlocks(older);
    Collections.shuffle(order, new Random(seed));
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try (FingerprintTable table =
        new FingerprintTable(
            older.geometry(),
            MemoryPatch.PAGES,
            ReuseGranularity.ANY_BYTES,
            MemoryPatch.TEMPORARY)) {
      List<Callable<Boolean>> work = new ArrayList<>();
      for (BlockSet blocks : order) {
        work.add(() -> {
          MemoryPatch.add(table, blocks, older.asOlder());
          return true;
        });
      }
      for (Future<Boolean> added : threads.invokeAll(work)) {
        assertThat(added.get()).isTrue();
      }

      assertThat(encoded(MemoryPatch.of(newer, table, older.asOlder(), MemoryPatch.ENOUGH_MEMORY)))
          .isNotEmpty()
          .isEqualTo(encoded(MemoryPatch.of(older, newer, Knowledge.BYTES)));
    } finally {
      threads.shutdownNow();
    }
  }

  private static List<String> encoded(MemoryPatch patch) {
    return patch.windows().stream().map(window -> Hashes.sha256Hex(window.encode())).toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2})
  void anIndexWithAnEighthOfThePagesSavesAboutTheSame(long seed) throws Exception {
    MemoryDisk older = new MemoryDisk(4 * MIB).divided(MIB / 2, 4 * MIB).put(0, 4 * MIB, 1);
    MemoryDisk newer = shuffled(older, seed, 4 * PAGE, 30 * PAGE, 1);
    try (FingerprintTable table = MemoryPatch.table(older)) {
      long memory = DeltaBaseIndex.bytesFor(table.dataBytes());
      long withAll = MemoryPatch.of(newer, table, DeltaBase.none(), memory).cost(older);

      assertThat(withAll).isLessThan(MIB);
      assertThat(MemoryPatch.of(newer, table, DeltaBase.none(), memory / 8).cost(older))
          .isLessThan(withAll * 11 / 10);
    }
  }

  /** The older version has five times as many pages as its index can hold. */
  @ParameterizedTest
  @ValueSource(ints = {0, 62, 251})
  void aSmallIndexFindsFivePagesInARowAtAnyPlace(int first) throws Exception {
    MemoryDisk older = new MemoryDisk(256 * PAGE).put(0, 256 * PAGE, 1);
    MemoryDisk newer = new MemoryDisk(8 * PAGE).copy(PAGE, 5 * PAGE, older, first * PAGE);
    try (FingerprintTable table = MemoryPatch.table(older)) {
      MemoryPatch patch =
          MemoryPatch.of(newer, table, DeltaBase.none(), DeltaBaseIndex.bytesFor(52 * PAGE));

      assertThat(plan(patch.windows().get(0)).instructions())
          .containsExactly(
              new PatchInstruction(PAGE, PatchInstruction.ZEROS),
              new PatchInstruction(5 * PAGE, (long) first * PAGE),
              new PatchInstruction(2 * PAGE, PatchInstruction.ZEROS));
    }
  }

  /** An index compares only some bits of a fingerprint. */
  @Test
  void aPageIsTakenOnlyIfItsWholeFingerprintIsEqual() throws Exception {
    MemoryDisk older = new MemoryDisk(PAGE).divided(PAGE, PAGE).put(0, PAGE, 1);
    long real = MemoryPatch.PAGES.fingerprint(older.bytes(), PAGE, 0);
    PageIndex index = new PageIndex(4);
    index.add(real, 0);
    long similar =
        LongStream.range(1, 1000)
            .map(i -> real ^ (i << 28))
            .filter(key -> index.find(key) == 0)
            .findFirst()
            .orElseThrow();
    try (FingerprintTable table = MemoryPatch.table(older)) {
      DeltaBaseIndex.Search search =
          new DeltaBaseIndex(table, MemoryPatch.ENOUGH_MEMORY, StopSignal.NONE).new Search();

      assertThat(search.findByFingerprint(real)).isZero();
      assertThat(search.findByFingerprint(similar)).isEqualTo(-1);
    }
  }
}
