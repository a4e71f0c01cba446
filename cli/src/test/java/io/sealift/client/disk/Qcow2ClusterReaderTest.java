package io.sealift.client.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.layout.Qcow2Layout;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class Qcow2ClusterReaderTest {
  private static final int CLUSTER = Qcow2Layout.CLUSTER_BYTES;

  private record Memory(ByteBuffer bytes) implements FileDisk.SparseFile {
    @Override
    public long sizeBytes() {
      return bytes.limit();
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
      bytes.get(Math.toIntExact(position), into, offset, length);
    }
  }

  @Test
  void aDamagedFileIsNeverReadOutsideOfItself() {
    SnapshotGeometry geometry = new SnapshotGeometry(4L * CLUSTER, CLUSTER, 4L * CLUSTER);
    Qcow2Layout layout =
        new Qcow2Layout(
            geometry.sizeBytes(),
            List.of(new BlockSet(geometry, 0, BitSet.valueOf(new byte[] {0b1101}))));
    ByteBuffer file = ByteBuffer.allocate((int) layout.sizeBytes());
    byte[] disk = new byte[4 * CLUSTER];
    for (int seed = 0; seed < 2000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      file.clear();
      layout.writeMetadata((bytes, position) -> file.put(bytes));
      for (int i = 0; i < 8; i++) {
        file.put(
            random.nextInt(5) * CLUSTER + random.nextInt(4, 48),
            (byte) random.nextInt(random.nextBoolean() ? 24 : 256));
      }
      file.limit(random.nextInt(disk.length, file.capacity()));

      try {
        Qcow2ClusterReader.of(new Memory(file)).read(0, disk, 0, disk.length);
      } catch (FailureException e) {
        assertThat(e).as("seed %d", seed).hasCauseInstanceOf(LocalFileException.Damaged.class);
      }
    }
  }
}
