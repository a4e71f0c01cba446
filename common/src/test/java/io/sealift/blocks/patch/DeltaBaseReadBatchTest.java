package io.sealift.blocks.patch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.StopSignal;
import org.junit.jupiter.api.Test;

/** The work that a hostile window can cause at its receiver. */
class DeltaBaseReadBatchTest {
  @Test
  void runsThatOverlapReadEachBlockOnce() throws Exception {
    MemoryDisk disk = new MemoryDisk(MemoryDisk.SEGMENT).put(0, MemoryDisk.SEGMENT, 1);
    int length = 8 * MemoryDisk.BLOCK;
    byte[] into = new byte[length];
    DeltaBaseReadBatch reads = new DeltaBaseReadBatch();
    for (int from = 0; from < 100; from++) {
      reads.add(new PatchInstruction(length, from), into, 0);
    }

    try (DeltaBase base = disk.asOlder()) {
      reads.run(base, StopSignal.NONE);
    }

    assertThat(disk.storedReads()).isEqualTo(9);
  }
}
