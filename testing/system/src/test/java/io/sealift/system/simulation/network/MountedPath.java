package io.sealift.system.simulation.network;

import java.io.File;
import java.io.FilenameFilter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real path whose calls pass through a {@link DiskMount}. */
record MountedPath(DiskMount mount, Path real) implements Path {
  static Path realOf(Path path) {
    return path instanceof MountedPath mounted ? mounted.real : path;
  }

  private @Nullable Path orNull(@Nullable Path other) {
    return other == null ? null : mount.path(other);
  }

  @Override
  public FileSystem getFileSystem() {
    return mount;
  }

  @Override
  public boolean isAbsolute() {
    return real.isAbsolute();
  }

  @Override
  public @Nullable Path getRoot() {
    return orNull(real.getRoot());
  }

  @Override
  public @Nullable Path getFileName() {
    return real.getFileName();
  }

  @Override
  public @Nullable Path getParent() {
    return orNull(real.getParent());
  }

  @Override
  public int getNameCount() {
    return real.getNameCount();
  }

  @Override
  public Path getName(int index) {
    return real.getName(index);
  }

  @Override
  public Path subpath(int first, int end) {
    return real.subpath(first, end);
  }

  @Override
  public boolean startsWith(Path other) {
    return real.startsWith(realOf(other));
  }

  @Override
  public boolean endsWith(Path other) {
    return real.endsWith(realOf(other));
  }

  @Override
  public Path normalize() {
    return mount.path(real.normalize());
  }

  @Override
  public Path resolve(Path other) {
    return mount.path(real.resolve(realOf(other)));
  }

  @Override
  public Path relativize(Path other) {
    return real.relativize(realOf(other));
  }

  @Override
  public URI toUri() {
    return real.toUri();
  }

  @Override
  public Path toAbsolutePath() {
    return mount.path(real.toAbsolutePath());
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    return mount.path(real.toRealPath(options));
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int compareTo(Path other) {
    return real.compareTo(realOf(other));
  }

  @Override
  public String toString() {
    return real.toString();
  }

  @Override
  public File toFile() {
    return new MountedFile();
  }

  /** The store asks {@link File} for the free space, and for some listings. */
  private final class MountedFile extends File {
    MountedFile() {
      super(real.toString());
    }

    @Override
    public Path toPath() {
      return MountedPath.this;
    }

    @Override
    public long getUsableSpace() {
      return exists() ? mount.disk().freeBytes() : 0;
    }

    @Override
    public long getTotalSpace() {
      return exists() ? SimulatedDisk.TOTAL_BYTES : 0;
    }

    @Override
    public String @Nullable [] list() {
      String[] names = super.list();
      return names == null ? null : Stream.of(names).sorted().toArray(String[]::new);
    }

    @Override
    public File @Nullable [] listFiles() {
      return listFiles((parent, name) -> true);
    }

    @Override
    public File @Nullable [] listFiles(FilenameFilter filter) {
      String[] names = list();
      return names == null
          ? null
          : Stream.of(names)
              .filter(name -> filter.accept(this, name))
              .map(name -> resolve(name).toFile())
              .toArray(File[]::new);
    }
  }
}
