package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;

/**
 * Offers the blocks of a local disk as compressed frames, which the agent stores as they are.
 * Confined to one thread.
 */
final class CompressingDisk implements Disk {
  private final Disk disk;
  private byte[] compressed = {};

  CompressingDisk(Disk disk) {
    this.disk = disk;
  }

  @Override
  public int readFrame(int segment, int block, byte[] target) throws FailureException {
    int length = disk.read(segment, block, target);
    if (compressed.length == 0) {
      compressed = new byte[BlockCompression.bufferBytes(geometry().blockSizeBytes())];
    }
    int compressedLength = BlockCompression.compress(target, length, compressed);
    if (compressedLength >= length) {
      return length;
    }
    System.arraycopy(compressed, 0, target, 0, compressedLength);
    return compressedLength;
  }

  @Override
  public int read(int segment, int block, byte[] target) throws FailureException {
    return disk.read(segment, block, target);
  }

  @Override
  public SnapshotGeometry geometry() {
    return disk.geometry();
  }

  @Override
  public long maxDataBytes() {
    return disk.maxDataBytes();
  }

  @Override
  public BlockSet dataBlocks(int segment) throws FailureException {
    return disk.dataBlocks(segment);
  }

  @Override
  public void close() {
    disk.close();
  }
}
