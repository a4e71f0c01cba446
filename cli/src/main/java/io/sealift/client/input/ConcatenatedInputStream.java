package io.sealift.client.input;

import io.sealift.client.format.DiskFileRange;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Reads several file ranges as one stream, and reports the number of bytes read. Used by one
 * thread.
 */
final class ConcatenatedInputStream extends InputStream {
  private final Iterator<DiskFileRange> parts;
  private final LongConsumer progress;
  private InputStream current = InputStream.nullInputStream();
  private long remainingInPart;
  private long bytesRead;

  /**
   * Creates a stream over {@code parts}, in their order.
   *
   * @param progress is called with the total number of bytes read so far
   */
  ConcatenatedInputStream(List<DiskFileRange> parts, LongConsumer progress) {
    this.parts = parts.iterator();
    this.progress = progress;
  }

  static long sizeBytes(List<DiskFileRange> parts) {
    return parts.stream().mapToLong(DiskFileRange::sizeBytes).sum();
  }

  static byte[] readAll(DiskFileRange part) throws IOException {
    try (InputStream stream = new ConcatenatedInputStream(List.of(part), bytesRead -> {})) {
      return stream.readAllBytes();
    }
  }

  @Override
  public int read() throws IOException {
    byte[] buffer = new byte[1];
    return read(buffer, 0, 1) < 0 ? -1 : buffer[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (remainingInPart == 0 && parts.hasNext()) {
      DiskFileRange part = parts.next();
      current.close();
      current = Channels.newInputStream(FileChannel.open(part.path()).position(part.offset()));
      remainingInPart = part.sizeBytes();
    }
    if (remainingInPart == 0) {
      return -1;
    }
    int count = current.read(target, offset, (int) Math.min(length, remainingInPart));
    if (count < 0) {
      throw new EOFException("the file became shorter during the import");
    }
    remainingInPart -= count;
    bytesRead += count;
    progress.accept(bytesRead);
    return count;
  }

  @Override
  public void close() throws IOException {
    current.close();
  }
}
