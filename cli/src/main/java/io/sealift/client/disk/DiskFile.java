package io.sealift.client.disk;

import io.sealift.client.format.DiskFileRange;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/** A raw disk in a local file or block device, with detection of sparse holes. Thread-safe. */
public final class DiskFile implements LocalDisk {

  private final Path path;
  private final Identity identity;
  private final long sizeBytes;
  private final SparseFileExtents extents;
  private FileChannel channel;
  private boolean closed;

  private DiskFile(Path path, FileChannel channel, Identity identity, long sizeBytes) {
    this.path = path;
    this.channel = channel;
    this.identity = identity;
    this.sizeBytes = sizeBytes;
    this.extents = SparseFileExtents.of(path);
  }

  /** Opens a file or block device. The disk is in its first {@code sizeBytes} bytes. */
  public static DiskFile open(Path path, long sizeBytes) throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    try {
      return new DiskFile(path, channel, Identity.of(path), sizeBytes);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Whether the file has the buffer's remaining bytes at this offset, so that they need no write.
   */
  public static boolean contains(FileChannel file, ByteBuffer block, long position) {
    ByteBuffer existing = ByteBuffer.allocate(block.remaining());
    try {
      file.read(existing, position);
      return existing.flip().equals(block);
    } catch (IOException e) {
      // The block is written anyway, because writing often repairs a sector that cannot be read.
      return false;
    }
  }

  /** Identifies a state of a file. The value differs after the file was changed or replaced. */
  public record Identity(long sizeBytes, String modified, String fileKey) {
    public static Identity of(Path path) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      return new Identity(
          attributes.size(),
          attributes.lastModifiedTime()
              + (DiskFileRange.isBlockDevice(path) ? ", " + BlockDevice.writeCounters(path) : ""),
          String.valueOf(attributes.fileKey()));
    }
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public void requireIntact() throws IOException {
    if (!Identity.of(path).equals(identity)) {
      throw new LocalFileException("%s changed during the import".formatted(path));
    }
  }

  @Override
  public String displayName() {
    return path.toString();
  }

  @Override
  public long nextData(long position) {
    return extents.nextData(position);
  }

  @Override
  public long endOfData(long position) {
    return extents.endOfData(position);
  }

  @Override
  public void read(long position, byte[] bytes, int offset, int length) throws FailureException {
    ByteBuffer target = ByteBuffer.wrap(bytes, offset, length);
    try {
      FileChannel source = openChannel();
      while (target.hasRemaining()) {
        if (source.read(target, position + length - target.remaining()) < 0) {
          throw new EOFException("it became shorter during the import");
        }
      }
    } catch (ClosedChannelException e) {
      // An interrupt or close() has closed the channel. Report a cancellation, not a permanent file
      // error.
      throw new FailureException(FailureCode.CANCELLED, "the transfer was interrupted", e);
    } catch (IOException e) {
      throw new LocalFileException("cannot read %s: %s".formatted(path, e.getMessage()), e)
          .asFailure();
    }
  }

  /**
   * Returns the open file. Reopens it if necessary, because Java closes a channel when a thread is
   * interrupted while reading from it.
   */
  private synchronized FileChannel openChannel() throws IOException {
    if (!channel.isOpen() && !closed) {
      channel = FileChannel.open(path, StandardOpenOption.READ);
    }
    return channel;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    extents.close();
    channel.close();
  }
}
