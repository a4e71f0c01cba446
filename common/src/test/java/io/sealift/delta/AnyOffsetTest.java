package io.sealift.delta;

import static io.sealift.delta.MemoryDisk.BLOCK;
import static io.sealift.delta.MemoryDisk.PAGE;
import static io.sealift.delta.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.delta.LinkSpeed.Way;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data that has moved by less than a page. */
class AnyOffsetTest {
  private static final int OVERHEAD = 2 * PAGE;

  private final MemoryDisk older = new MemoryDisk(SEGMENT).put(0, SEGMENT, 1);

  /** The older disk, with so many new bytes at its start. */
  private MemoryDisk movedBy(int bytes) {
    MemoryDisk newer = new MemoryDisk(SEGMENT).put(0, bytes, 2);
    System.arraycopy(older.bytes(), 0, newer.bytes(), bytes, SEGMENT - bytes);
    return newer;
  }

  private MemoryTransfer transfer(MemoryDisk newer, boolean isAllowed, Way way) {
    return new MemoryTransfer(newer)
        .run(
            (source, writer) -> {
              OlderVersion version = older.asOlderThan(newer);
              if (isAllowed) {
                version.allowAnyOffset();
              }
              source.receive(version, writer, new LinkSpeed(), way);
            })
        .assertDelivered();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 63, 2048, PAGE - 1, BLOCK + 7})
  void onlyTheNewBytesCross(int distance) {
    assertThat(transfer(movedBy(distance), true, Way.COMPRESSED).receivedBytes)
        .isLessThan(distance + PAGE + OVERHEAD);
  }

  @Test
  void itFindsTheLastPageOfADiskWithAnOddSize() {
    MemoryDisk newer = new MemoryDisk(SEGMENT - 1536);
    System.arraycopy(older.bytes(), 1536, newer.bytes(), 0, newer.bytes().length);

    assertThat(transfer(newer, true, Way.COMPRESSED).receivedBytes).isLessThan(PAGE);
  }

  @Test
  void damageInTheOlderVersionCostsOnlyItsPages() {
    MemoryDisk newer = movedBy(100);
    older.damage(5);

    assertThat(transfer(newer, true, Way.COMPRESSED).receivedBytes)
        .isBetween((long) BLOCK, (long) BLOCK + 2 * PAGE + OVERHEAD);
  }

  @Test
  void aFastLinkDoesNotSearch() {
    assertThat(transfer(movedBy(1), true, Way.UNCHANGED).receivedBytes).isEqualTo(SEGMENT);
  }

  /** The sender knows all bytes of a page but one, and has guessed that one, too. */
  @Test
  void aSenderThatMayNotSearchCannotSeeARightGuess() {
    MemoryDisk guess = movedBy(1);
    List<String> afterRightGuess = requests(transfer(guess, false, Way.COMPRESSED));
    older.bytes()[5 * PAGE] ^= 1;

    assertThat(requests(transfer(guess, false, Way.COMPRESSED))).isEqualTo(afterRightGuess);
    assertThat(requests(transfer(guess, true, Way.COMPRESSED))).isNotEqualTo(afterRightGuess);
  }

  private static List<String> requests(MemoryTransfer transfer) {
    return transfer.link.receiver.sent().stream().map(HexFormat.of()::formatHex).toList();
  }
}
