package io.sealift.blocks.transfer;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.MemoryDisk;
import io.sealift.blocks.patch.MemoryPatch;
import io.sealift.blocks.patch.PatchApplier;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.blocks.transfer.LinkSpeedEstimator.SendMode;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A sender and a receiver, with an older version and an honest link. */
class SegmentReceiverTest {
  /** The fingerprint exchange and the padding of one window. */
  private static final int OVERHEAD = PAGE + 1024;

  private final MemoryDisk older = new MemoryDisk(2 * SEGMENT).put(0, 8 * BLOCK, 1);
  private final MemoryDisk newer = new MemoryDisk(2 * SEGMENT).put(0, 8 * BLOCK, 1);

  @BeforeAll
  static void warmUp() {
    MemoryTransfer.warmUp();
  }

  /** Disks of any size, with holes, and with equal, moved and new data. */
  @ParameterizedTest
  @MethodSource("seeds")
  void everyPairOfDisksArrivesInEveryWay(long seed) {
    Random random = new Random(seed * 7919);
    MemoryDisk before = new MemoryDisk(1 + random.nextInt(2 * SEGMENT));
    MemoryDisk after = new MemoryDisk(1 + random.nextInt(SEGMENT));
    for (int extent = 0; extent < 8; extent++) {
      int page = random.nextInt(SEGMENT / PAGE);
      int length = 1 + random.nextInt(3 * BLOCK);
      put(before, random.nextBoolean() ? page : random.nextInt(2 * SEGMENT / PAGE), length, extent);
      put(after, page, length, random.nextInt(4) == 0 ? -extent : extent);
    }
    after.bytes()[after.bytes().length - 1] = 1;

    for (SendMode way : SendMode.values()) {
      new MemoryTransfer(after).onto(before, way).assertDelivered();
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, 25);
  }

  private static void put(MemoryDisk disk, int page, int length, long seed) {
    int offset = Math.min(page * PAGE, disk.bytes().length);
    disk.put(offset, Math.min(length, disk.bytes().length - offset), seed);
  }

  private long received(SendMode way) {
    return new MemoryTransfer(newer).onto(older, way).assertDelivered().receivedBytes;
  }

  @ParameterizedTest
  @EnumSource(SendMode.class)
  void anEqualSegmentCostsNoBlock(SendMode way) {
    assertThat(received(way)).isZero();
  }

  @Test
  void aChangedByteCostsItsBlockOnAFastLink() {
    newer.bytes()[3 * BLOCK + 5] ^= 1;

    assertThat(received(SendMode.UNCHANGED)).isEqualTo(BLOCK);
  }

  @Test
  void aChangedByteCostsItsPageOnASlowLink() {
    newer.bytes()[3 * BLOCK + 5] ^= 1;

    assertThat(received(SendMode.PATCH)).isBetween((long) PAGE, (long) PAGE + OVERHEAD);
  }

  @Test
  void pagesAreFoundInAnotherSegment() {
    older.put(SEGMENT + PAGE, 6 * BLOCK, 2);
    newer.put(0, 6 * BLOCK, 2);

    assertThat(received(SendMode.PATCH)).isLessThan(OVERHEAD);
  }

  @Test
  void dataOfTheOlderVersionDoesNotFillAHole() {
    Arrays.fill(newer.bytes(), BLOCK, 2 * BLOCK, (byte) 0);

    MemoryTransfer transfer = new MemoryTransfer(newer).onto(older, SendMode.PATCH);

    assertThat(transfer.assertDelivered().writtenBlocks.get(1)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNCHANGED", "PATCH"})
  void damageInTheOlderVersionCostsOnlyTheDamagedBlock(SendMode way) {
    older.damage(2);

    assertThat(received(way)).isBetween((long) BLOCK, (long) BLOCK + OVERHEAD);
  }

  @Test
  void noBlockIsReusedFromAnOlderVersionThatDoesNotOpen() throws FailureException {
    DeltaBase.Opener gone =
        () -> {
          throw new FailureException(FailureCode.SOURCE_GONE, "gone");
        };

    try (DeltaBase base = DeltaBase.open(SystemRuntime.INSTANCE, gone, newer.geometry())) {
      assertThat(base.isPresent()).isFalse();
    }
  }

  @ParameterizedTest
  @EnumSource(SendMode.class)
  void damageAtTheSenderFailsTheTransfer(SendMode way) {
    newer.put(2 * BLOCK, BLOCK, 2);
    MemoryTransfer transfer = new MemoryTransfer(newer.damage(2)).onto(older, way);

    assertThat(transfer.senderFailure.map(FailureException::code))
        .contains(FailureCode.SOURCE_CORRUPT);
    assertThat(transfer.receiverFailure).isPresent();
  }

  /** The sender takes a new page for an old one, as if their fingerprints collided. */
  @Test
  void aWrongMatchOfFingerprintsCostsOnlyItsBlock() throws Exception {
    newer.put(0, PAGE, 2).put(BLOCK - 1, 1, 4).put(5 * BLOCK, PAGE, 3);
    MemoryDisk believed = older.twin().put(0, PAGE, 2);

    assertThat(
            missingAfter(
                MemoryPatch.of(believed, newer, MemoryPatch.Knowledge.FINGERPRINTS)
                    .windows()
                    .get(0)))
        .containsExactly(0);
  }

  /** Returns the blocks that must be fetched whole after this window. */
  private List<Integer> missingAfter(PatchWindow window) {
    List<Integer> missing = new ArrayList<>();
    new MemoryTransfer(newer)
        .run((source, writer) -> {
          SegmentReceiver receiver = MemoryTransfer.receiver(source, writer);
          receiver.reuseLocalBlocks(older.asOlder());
          PatchApplier applier =
              new PatchApplier(older.asOlder(), ReuseGranularity.ANY_BYTES, StopSignal.NONE);
          boolean isComplete = receiver.apply(window, applier, new PatchBuffers()::lend);
          Arrays.stream(receiver.missing().numbers()).forEach(missing::add);
          assertThat(isComplete).isEqualTo(missing.isEmpty());
          receiver.fetch(receiver.missing(), source);
        })
        .assertDelivered();
    return missing;
  }

  /** A patch serves many sites, and some have more blocks than others. */
  @Test
  void aWindowDoesNotWriteABlockAgain() throws Exception {
    newer.put(0, PAGE, 2).put(5 * BLOCK, PAGE, 3);
    PatchWindow window =
        MemoryPatch.of(older, newer, MemoryPatch.Knowledge.FINGERPRINTS).windows().get(0);
    older.put(0, PAGE, 2);

    assertThat(missingAfter(window)).isEmpty();
  }

  @Test
  void aFastLinkDoesNotSearch() {
    newer.copy(1, 8 * BLOCK - 1, older, 0);

    assertThat(received(SendMode.UNCHANGED)).isEqualTo(8 * BLOCK);
    assertThat(received(SendMode.PATCH)).isLessThan(BLOCK);
  }

  /**
   * Two local files have different secrets at the same places. A hostile sender has the key, and
   * still gets the same requests from both.
   */
  @Test
  void theSenderOfAnExportLearnsOnlyWhichBlocksAreEqual() {
    assertThat(requestsWithSecrets(1)).isNotEmpty().isEqualTo(requestsWithSecrets(2));
  }

  private List<String> requestsWithSecrets(long seed) {
    older.put(BLOCK + 100, 16, seed).put(4 * BLOCK, BLOCK, 10 + seed);
    // The image has no data here, so not even the secret's place may matter.
    older.put((9 + (int) seed) * BLOCK, PAGE, 20 + seed);
    return new MemoryTransfer(newer)
        .onto(older, SendMode.UNCHANGED).assertDelivered().link.receiver.sent().stream()
            .map(HexFormat.of()::formatHex)
            .toList();
  }

  @Test
  void pagesThatChangeAfterTheyWereIndexedAreReceived() throws Exception {
    older.put(SEGMENT, 2 * BLOCK, 2);
    newer.put(0, 2 * BLOCK, 2);
    PatchWindow window =
        MemoryPatch.of(older, newer, MemoryPatch.Knowledge.FINGERPRINTS).windows().get(0);
    assertThat(missingAfter(window)).isEmpty();

    older.put(SEGMENT + BLOCK + PAGE, PAGE, 3);

    assertThat(missingAfter(window)).containsExactly(1);
  }

  /** The times are those of the blocks that measure the link. */
  @ParameterizedTest
  @CsvSource({"1, 300, 1, false", "300, 1, 2, false", "300, 300, 2, true"})
  void aLinkIsSlowOnlyIfTwoBlocksWereSlow(
      long firstMillis, long secondMillis, int measured, boolean isSlow) {
    Iterator<Long> millis = List.of(firstMillis, secondMillis).iterator();
    LinkSpeedEstimator link = new LinkSpeedEstimator(SystemRuntime.INSTANCE);

    new MemoryTransfer(newer)
        .run((source, writer) -> {
          SegmentSource timed =
              (blocks, arrivals) ->
                  new LinkSpeedEstimator.Sample(
                      source.fetch(blocks, arrivals).bytes(),
                      TimeUnit.MILLISECONDS.toNanos(millis.next()));
          SegmentReceiver receiver = MemoryTransfer.receiver(source, writer);
          assertThat(receiver.wantsPatch(timed, link, SendMode.UNKNOWN)).isEqualTo(isSlow);
          assertThat(receiver.missing().count()).isEqualTo(8 - measured);
          receiver.fetch(receiver.missing(), source);
        })
        .assertDelivered();
  }

  @Test
  void aMalformedWindowIsReplacedByUnchangedBlocks() throws FailureException {
    newer.put(0, 2 * BLOCK, 2);

    assertThat(missingAfter(new PatchWindow(newer.hashes(0).blocks(), new byte[100])))
        .containsExactly(0, 1);
  }
}
