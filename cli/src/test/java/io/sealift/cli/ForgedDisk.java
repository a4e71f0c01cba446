package io.sealift.cli;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;

/** Names the hashes of one disk, and sends the blocks of another. */
record ForgedDisk(Disk listed, Disk sent) implements Disk {
  @Override
  public SnapshotGeometry geometry() {
    return listed.geometry();
  }

  @Override
  public long maxDataBytes() {
    return listed.maxDataBytes();
  }

  @Override
  public BlockSet dataBlocks(int segment) throws FailureException {
    return listed.dataBlocks(segment);
  }

  @Override
  public BlockHashes hashes(int segment) throws FailureException {
    return listed.hashes(segment);
  }

  @Override
  public int read(int segment, int block, byte[] into) throws FailureException {
    return sent.read(segment, block, into);
  }

  @Override
  public void close() {}
}
