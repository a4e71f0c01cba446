package io.sealift.system.simulation.network;

import io.sealift.system.simulation.network.SimulatedDisk.Access;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** An open file of a {@link DiskMount}. */
final class MountedChannel extends FileChannel {
  private final DiskMount mount;
  private final Path path;
  private final FileChannel real;

  MountedChannel(DiskMount mount, Path path, FileChannel real) {
    this.mount = mount;
    this.path = path;
    this.real = real;
  }

  private FileChannel to(Access access) throws IOException {
    mount.disk().before(access, path);
    return real;
  }

  private <T> T changed(T result) {
    mount.touch(path);
    return result;
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    return to(Access.READ).read(into);
  }

  @Override
  public int read(ByteBuffer into, long position) throws IOException {
    return to(Access.READ).read(into, position);
  }

  @Override
  public long read(ByteBuffer[] into, int offset, int length) throws IOException {
    return to(Access.READ).read(into, offset, length);
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    return changed(to(Access.GROW).write(bytes));
  }

  @Override
  public int write(ByteBuffer bytes, long position) throws IOException {
    if (position == 0) {
      mount.disk().salts.headWritten(real, bytes);
    }
    return changed(to(Access.GROW).write(bytes, position));
  }

  @Override
  public long write(ByteBuffer[] bytes, int offset, int length) throws IOException {
    return changed(to(Access.GROW).write(bytes, offset, length));
  }

  @Override
  public long position() throws IOException {
    return real.position();
  }

  @Override
  public FileChannel position(long position) throws IOException {
    real.position(position);
    return this;
  }

  @Override
  public long size() throws IOException {
    return real.size();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    to(Access.CHANGE).truncate(size);
    return changed(this);
  }

  @Override
  public void force(boolean metadata) throws IOException {
    mount.disk().before(Access.LOOK_UP, path);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    return to(Access.READ).transferTo(position, count, target);
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long position, long count)
      throws IOException {
    return changed(to(Access.GROW).transferFrom(source, position, count));
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long position, long size) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileLock lock(long position, long size, boolean shared) throws IOException {
    return real.lock(position, size, shared);
  }

  @Override
  public @Nullable FileLock tryLock(long position, long size, boolean shared) throws IOException {
    try {
      return real.tryLock(position, size, shared);
    } catch (OverlappingFileLockException e) {
      return null; // Another simulated process holds it.
    }
  }

  @Override
  protected void implCloseChannel() throws IOException {
    real.close();
  }
}
