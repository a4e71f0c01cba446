package io.sealift.client.layout;

import java.nio.ByteBuffer;

/**
 * Maps a disk's byte offsets to those of an exported file. The file has a head with the format's
 * metadata, and then the data in disk order. All other bytes are zeros. Immutable.
 */
public sealed interface ExportFileLayout permits ExportFileLayout.Raw, Qcow2Layout {
  long sizeBytes();

  /**
   * Converts a disk offset, which must be in a block that has data, to a file offset. Each block is
   * contiguous in the file.
   */
  long filePosition(long diskPosition);

  /**
   * Returns the file offset at which metadata and disk data end, and the trailing zero padding
   * starts.
   */
  long paddingStart();

  /**
   * Writes the format's metadata, which precedes the disk data, to the sink in ascending offset
   * order.
   */
  <E extends Exception> void writeMetadata(Sink<E> sink) throws E;

  /**
   * Writes bytes at a given offset. It must consume the whole buffer, and must not keep the buffer.
   */
  @FunctionalInterface
  interface Sink<E extends Exception> {
    void write(ByteBuffer bytes, long position) throws E;
  }

  /** The layout of a raw file, in which file offsets equal disk offsets. */
  record Raw(long sizeBytes) implements ExportFileLayout {
    @Override
    public long filePosition(long diskPosition) {
      return diskPosition;
    }

    @Override
    public long paddingStart() {
      return sizeBytes;
    }

    @Override
    public <E extends Exception> void writeMetadata(Sink<E> sink) {}
  }
}
