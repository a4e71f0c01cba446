package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What every {@link Disk} does. Each implementation has a subclass. */
abstract class DiskContract {
  private static final int BLOCK = 16 << 10;
  private static final int SEGMENT = 4 * BLOCK;

  /** Segment 0 has data and a hole, segment 1 is empty, and segment 2 ends with a short block. */
  static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(2 * SEGMENT + BLOCK + 512, BLOCK, SEGMENT);

  private final byte[] bytes = new byte[(int) GEOMETRY.sizeBytes()];

  /** Fills the disk. The only byte of block 3 is its last one. */
  DiskContract() {
    new Random(1).nextBytes(bytes);
    Arrays.fill(bytes, 2 * BLOCK, 2 * SEGMENT, (byte) 0);
    bytes[SEGMENT - 1] = 1;
  }

  /** Stores a disk of the {@link #GEOMETRY}. */
  abstract void store(byte[] disk) throws Exception;

  /** Opens the stored disk. */
  abstract Disk open() throws Exception;

  /** Each of these destroys data of the stored disk's last segment in another way. */
  abstract List<Executable> damages();

  @Test
  void everyBlockIsReadInAnyOrderAlsoAnEmptyOne() throws Exception {
    store(bytes);
    try (Disk disk = open()) {
      for (int number : List.of(9, 0, 5, 8, 3, 2, 1, 4, 7, 6, 9)) {
        byte[] block = new byte[BLOCK];
        Arrays.fill(block, (byte) 7);
        int length = disk.read(number / 4, number % 4, block);

        assertThat(Arrays.copyOf(block, length))
            .isEqualTo(
                Arrays.copyOfRange(
                    bytes, number * BLOCK, Math.min(bytes.length, (number + 1) * BLOCK)));
      }
    }
  }

  @Test
  void theDataBlocksAreThoseThatAreNotZeros() throws Exception {
    store(bytes);
    try (Disk disk = open()) {
      assertThat(disk.geometry()).isEqualTo(GEOMETRY);
      assertThat(disk.dataBlocks(0).numbers()).containsExactly(0, 1, 3);
      assertThat(disk.dataBlocks(1).numbers()).isEmpty();
      assertThat(disk.dataBlocks(2).numbers()).containsExactly(0, 1);
      assertThat(disk.maxDataBytes()).isBetween(4L * BLOCK + 512, GEOMETRY.sizeBytes());
    }
  }

  @Test
  void theHashesAreThoseOfThePlainBlocks() throws Exception {
    store(bytes);
    try (Disk disk = open()) {
      for (int segment = 0; segment < GEOMETRY.segmentCount(); segment++) {
        assertThat(disk.hashes(segment).encode())
            .isEqualTo(new TestDisk(GEOMETRY, bytes).hashes(segment).encode());
      }
    }
  }

  @Test
  void damageFailsEveryReadAndSparesOtherSegments() throws Throwable {
    for (Executable damage : damages()) {
      store(bytes);
      damage.execute();
      try (Disk disk = open()) {
        for (int again = 0; again < 2; again++) {
          assertThatThrownBy(() -> disk.read(2, 1, new byte[BLOCK]))
              .isInstanceOf(FailureException.class);
          assertThatThrownBy(() -> disk.readFrame(2, 1, new byte[BLOCK]))
              .isInstanceOf(FailureException.class);
        }
        assertThat(disk.read(0, 0, new byte[BLOCK])).isEqualTo(BLOCK);
      }
    }
  }
}
