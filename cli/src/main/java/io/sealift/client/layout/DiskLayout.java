package io.sealift.client.layout;

import java.nio.ByteBuffer;

/**
 * Maps a disk's byte offsets to those of an exported file. The file has a head with the format's
 * metadata, and then the data in disk order. All other bytes are zeros. Immutable.
 */
public sealed interface DiskLayout permits DiskLayout.Raw, Qcow2Layout {
  long sizeBytes();

  /** Returns the position in the file of a byte in a block with data. Blocks stay in one piece. */
  long filePosition(long diskPosition);

  /** The position after the last byte that belongs to the head or the disk. Only zeros follow. */
  long paddingStart();

  /** Passes the head to a sink, in ascending order. */
  <E extends Exception> void writeHead(Sink<E> sink) throws E;

  /** Takes all remaining bytes of a buffer. Must not keep the buffer. */
  @FunctionalInterface
  interface Sink<E extends Exception> {
    void write(ByteBuffer bytes, long position) throws E;
  }

  /** The layout of a raw file, in which file offsets equal disk offsets. */
  record Raw(long sizeBytes) implements DiskLayout {
    @Override
    public long filePosition(long diskPosition) {
      return diskPosition;
    }

    @Override
    public long paddingStart() {
      return sizeBytes;
    }

    @Override
    public <E extends Exception> void writeHead(Sink<E> sink) {}
  }
}
