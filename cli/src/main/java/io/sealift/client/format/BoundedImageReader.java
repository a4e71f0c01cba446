package io.sealift.client.format;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads an untrusted image file, with bounds checks and a size limit on each read. */
public record BoundedImageReader(BoundedImageReader.Source source, long start, long size) {
  /** The most bytes that one read may return. */
  public static final int MAX_READ_BYTES = 1 << 20;

  private static final int PAGE_BYTES = 4096;

  /** Reads like {@link FileChannel#read(ByteBuffer, long)}. */
  @FunctionalInterface
  public interface Source {
    int read(ByteBuffer target, long position) throws IOException;
  }

  public BoundedImageReader(FileChannel channel, long start, long size) {
    this(channel::read, start, size);
  }

  /** Returns a reader over {@code disk} that converts read failures to {@link IOException}. */
  public static BoundedImageReader of(FileDisk.SparseFile disk) {
    Source source =
        (target, position) -> {
          byte[] bytes = new byte[target.remaining()];
          try {
            disk.read(position, bytes, 0, bytes.length);
          } catch (FailureException e) {
            throw new IOException(e.getMessage(), e);
          }
          target.put(bytes);
          return bytes.length;
        };
    return new BoundedImageReader(source, 0, disk.sizeBytes());
  }

  /**
   * Whether the byte range lies completely inside the file. Safe for untrusted numbers: negative or
   * huge values yield false, and cannot overflow.
   */
  public boolean containsRange(long offset, long length) {
    return offset >= 0 && length >= 0 && length <= size && offset <= size - length;
  }

  ByteBuffer read(long offset, int length, ByteOrder order)
      throws IOException, ImageRefusedException {
    if (length > MAX_READ_BYTES || !containsRange(offset, length)) {
      throw new ImageRefusedException("the file is truncated: its tables continue after its end");
    }
    ByteBuffer bytes = ByteBuffer.allocate(length).order(order);
    while (bytes.hasRemaining()) {
      if (source.read(bytes, start + offset + bytes.position()) < 0) {
        throw new ImageRefusedException("the file became shorter while it was inspected");
      }
    }
    return bytes.flip();
  }

  /** Reads little-endian fields. Bytes outside the file read as zeros, which match no signature. */
  public ByteBuffer readPadded(long offset, int length) throws IOException, ImageRefusedException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    if (containsRange(offset, 1)) {
      bytes.put(read(offset, (int) Math.min(length, size - offset), bytes.order()));
    }
    return bytes.clear();
  }

  /** Returns a reader for as much of this byte range as the file has. */
  public BoundedImageReader slice(long offset, long length) {
    return containsRange(offset, 0)
        ? new BoundedImageReader(
            source, start + offset, Math.max(0, Math.min(length, size - offset)))
        : new BoundedImageReader(source, start, 0);
  }

  /**
   * Counts the bytes in pages that are not zero. Reads the whole range, so callers must limit it.
   */
  public long countDataBytes() throws IOException, ImageRefusedException {
    ByteBuffer zeros = ByteBuffer.allocate(PAGE_BYTES);
    long count = 0;
    for (long offset = 0; offset < size; offset += MAX_READ_BYTES) {
      ByteBuffer chunk = readPadded(offset, MAX_READ_BYTES);
      for (int page = 0; page < MAX_READ_BYTES; page += PAGE_BYTES) {
        count += chunk.slice(page, PAGE_BYTES).equals(zeros) ? 0 : PAGE_BYTES;
      }
    }
    return count;
  }

  public boolean hasSignature(long offset, String ascii) throws IOException, ImageRefusedException {
    if (!containsRange(offset, ascii.length())) {
      return false;
    }
    ByteBuffer bytes = read(offset, ascii.length(), ByteOrder.BIG_ENDIAN);
    for (int i = 0; i < ascii.length(); i++) {
      if ((bytes.get(i) & 0xff) != ascii.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Returns a reader for the parts in sequence, such as the extents of a file. */
  public static BoundedImageReader concatenate(List<BoundedImageReader> parts) {
    Source source =
        (target, position) -> {
          long offset = position;
          for (BoundedImageReader part : parts) {
            if (offset < part.size) {
              ByteBuffer window =
                  target.slice().limit((int) Math.min(target.remaining(), part.size - offset));
              int count = part.source.read(window, part.start + offset);
              target.position(target.position() + Math.max(0, count));
              return count;
            }
            offset -= part.size;
          }
          return -1;
        };
    return new BoundedImageReader(
        source, 0, parts.stream().mapToLong(BoundedImageReader::size).sum());
  }

  /** Reads bytes as ISO 8859-1 text, to search them. Bytes outside the file read as zeros. */
  public String readText(long offset, int length) throws IOException, ImageRefusedException {
    return StandardCharsets.ISO_8859_1.decode(readPadded(offset, length)).toString();
  }
}
