package io.sealift.client.disk;

import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes an exported disk onto a block device or into a file, in place. Holds the device
 * exclusively until it is closed, so that no other program mounts it or starts a VM on it. Only for
 * 64-bit Linux. Thread-safe.
 */
public final class BlockDeviceWriter implements AutoCloseable {
  // Linux constants: O_RDWR | O_EXCL (fcntl.h), EBUSY (errno-base.h), FALLOC_FL_* (falloc.h).
  private static final int READ_WRITE_EXCLUSIVE = 02 | 0200;
  private static final int EBUSY = 16;
  private static final int PUNCH_HOLE_KEEP_SIZE = 3;

  private static final int ZERO_BUFFER_BYTES = 1 << 20;

  private final Path path;
  private final int descriptor;
  private final FileChannel channel;
  private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZERO_BUFFER_BYTES);

  private BlockDeviceWriter(Path path, int descriptor, FileChannel channel) {
    this.path = path;
    this.descriptor = descriptor;
    this.channel = channel;
  }

  /**
   * Opens a device exclusively. Changes nothing.
   *
   * @throws LocalFileException.InUse if a VM, a file system or another program holds it
   */
  public static BlockDeviceWriter open(Path path) throws IOException {
    QemuImageLock.requireUnused(path);
    if (BlockDevice.isReadOnly(path)) {
      throw new LocalFileException("%s is read-only; choose another output".formatted(path));
    }
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      return new BlockDeviceWriter(path, openExclusively(path), channel);
    } catch (ErrnoException | LinkageError e) {
      channel.close();
      throw e instanceof ErrnoException error && error.errno() == EBUSY
          ? new LocalFileException.InUse(
              "%s is mounted or in use; release it, or choose another output".formatted(path))
          : new LocalFileException(
              "cannot open %s exclusively: %s".formatted(path, e.getMessage()));
    }
  }

  private static int openExclusively(Path path) {
    int descriptor = Libc.call("open", path, READ_WRITE_EXCLUSIVE | Libc.CLOSE_ON_EXEC);
    try {
      QemuImageLock.acquire(descriptor);
      return descriptor;
    } catch (ErrnoException e) {
      Libc.call("close", descriptor);
      throw e;
    }
  }

  public Path path() {
    return path;
  }

  public long sizeBytes() throws IOException {
    return channel.size();
  }

  /**
   * Writes a block only if the device's content differs, so that unchanged blocks stay shared with
   * the volume's snapshots.
   *
   * @throws LocalFileException if the device refuses the write; a failed read is ignored
   */
  public void update(ByteBuffer block, long position) throws LocalFileException {
    if (!DiskFile.contains(channel, block, position)) {
      write(block, position);
    }
  }

  /**
   * Fills the bytes from {@code start} to before {@code end} with zeros. A thin volume may free
   * them.
   *
   * @throws LocalFileException if the device can neither punch a hole nor write the zeros
   */
  public void erase(long start, long end) throws LocalFileException {
    if (start < end && !discard(start, end)) {
      // Zeros are not written again, because they would fill a thin volume.
      for (long position = start; position < end; position += ZERO_BUFFER_BYTES) {
        update(zeros.slice(0, (int) Math.min(ZERO_BUFFER_BYTES, end - position)), position);
      }
    }
  }

  /**
   * Frees the bytes from {@code start} to before {@code end}. Returns false if the device cannot do
   * that.
   */
  public boolean discard(long start, long end) {
    try {
      // Punching a hole is safe: it fails unless the device guarantees that the range reads as
      // zeros.
      Libc.call("fallocate", descriptor, PUNCH_HOLE_KEEP_SIZE, start, end - start);
      return true;
    } catch (ErrnoException e) {
      return false;
    }
  }

  private void write(ByteBuffer bytes, long position) throws LocalFileException {
    try {
      long end = position + bytes.remaining();
      while (bytes.hasRemaining()) {
        channel.write(bytes, end - bytes.remaining());
      }
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  /**
   * Flushes all writes to the device.
   *
   * @throws LocalFileException if the device cannot make them durable
   */
  public void sync() throws LocalFileException {
    try {
      channel.force(true);
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  private LocalFileException writeFailure(IOException cause) {
    return new LocalFileException("cannot write %s: %s".formatted(path, cause.getMessage()), cause);
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      Libc.call("close", descriptor);
    }
  }
}
