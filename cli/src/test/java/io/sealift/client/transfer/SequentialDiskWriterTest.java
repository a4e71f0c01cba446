package io.sealift.client.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.model.SnapshotGeometry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class SequentialDiskWriterTest {
  private static final int BLOCK = 4096;

  @Test
  void repeatedBlocksAreWrittenOnce() throws IOException {
    byte[] disk = new byte[8 * BLOCK];
    BlockSet blocks =
        new BlockSet(
            new SnapshotGeometry(disk.length, BLOCK, disk.length),
            0,
            BitSet.valueOf(new byte[] {0b0110_1010}));
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    SequentialDiskWriter output =
        new SequentialDiskWriter(
            Channels.newChannel(stream), new ExportFileLayout.Raw(disk.length));
    byte[] buffer = new byte[BLOCK];

    for (int[] attempt : new int[][] {{1}, {1, 3, 5}, {1, 3, 5, 6}}) {
      output.expect(blocks);
      for (int block : attempt) {
        Arrays.fill(buffer, (byte) block);
        System.arraycopy(buffer, 0, disk, block * BLOCK, BLOCK);
        output.write(ByteBuffer.wrap(buffer), (long) block * BLOCK);
      }
    }
    output.finish();

    assertThat(stream.toByteArray()).isEqualTo(disk);
  }

  @Test
  void anEarlyBlockIsNotWrittenToAWrongPlace() throws IOException {
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    SequentialDiskWriter output =
        new SequentialDiskWriter(Channels.newChannel(stream), new ExportFileLayout.Raw(2 * BLOCK));
    output.expect(
        new BlockSet(
            new SnapshotGeometry(2 * BLOCK, BLOCK, 2 * BLOCK),
            0,
            BitSet.valueOf(new byte[] {0b11})));

    assertThatThrownBy(() -> output.write(ByteBuffer.allocate(BLOCK), BLOCK))
        .isInstanceOf(IllegalStateException.class);
    assertThat(stream.size()).isZero();
  }
}
