package io.sealift.agent.envelope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.SnapshotGeometry;
import io.sealift.net.http.ByteRange;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables that an authentic but hostile source may send. */
class PatchTableTest {
  private static final int BLOCK = 1 << 20;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(4 * BLOCK, BLOCK, 4 * BLOCK);

  /** Returns a table with these lengths. The third block holds no data. */
  private static byte[] table(int... lengths) {
    ByteBuffer table = ByteBuffer.allocate(lengths.length * (BlockHash.LENGTH + Integer.BYTES));
    for (int block = 0; block < lengths.length; block++) {
      byte[] hash = new byte[BlockHash.LENGTH];
      Arrays.fill(hash, (byte) (block == 2 ? 0 : 1 + block));
      table.put(hash).putInt(lengths[block]);
    }
    return table.array();
  }

  @Test
  void unitsFollowEachOtherAndMaySpanAHole() throws Exception {
    PatchTable table = PatchTable.of(GEOMETRY, 0, table(100, 200, 0, -1));

    int start = PatchTable.length(GEOMETRY, 0);
    assertThat(table.hashes().blocks().numbers()).containsExactly(0, 1, 3);
    assertThat(table.windows())
        .extracting(unit -> unit.blocks().bitmap())
        .containsExactly("80", "50");
    assertThat(table.windows())
        .extracting(PatchTable.WindowLocation::range)
        .containsExactly(
            new ByteRange(start, start + 116), new ByteRange(start + 116, start + 332));
    assertThat(table.encode()).isEqualTo(table(100, 200, 0, -1));
  }

  @ParameterizedTest
  @CsvSource({
    "-1, 0, 0, 0, continues no unit",
    "100, -2, 0, 0, a negative length",
    "0, 0, 100, 0, starts at a block without data",
    "100, -1, -1, 0, continues with a block without data",
    "1048577, 0, 0, 0, longer than its block",
    "3000000, -1, 0, -1, longer than any unit",
    "2147483647, -1, 0, -1, would overflow"
  })
  void aMalformedTableIsRefused(int first, int second, int third, int fourth, String flaw) {
    assertThatThrownBy(
            () -> PatchTable.of(GEOMETRY, 0, table(first, second, third, fourth)), "%s", flaw)
        .isInstanceOf(EnvelopeException.class)
        .hasMessage("the table of the patch is malformed");
  }
}
