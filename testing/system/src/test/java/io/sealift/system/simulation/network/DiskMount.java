package io.sealift.system.simulation.network;

import io.sealift.system.simulation.network.SimulatedDisk.Access;
import io.sealift.system.simulation.runtime.ProcessKilledError;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A {@link SimulatedDisk} as one process sees it. Each call of a killed process ends its thread.
 */
final class DiskMount extends FileSystem {
  private record Owner(SimulatedDisk disk, SimulatedProcess process) {}

  private final FileSystemProvider provider = new MountProvider(this);
  private final List<FileChannel> channels = new ArrayList<>();

  /**
   * Empty after the process has ended: static sets keep its paths, and must not keep the
   * simulation.
   */
  private Optional<Owner> owner;

  DiskMount(SimulatedDisk disk, SimulatedProcess process) {
    this.owner = Optional.of(new Owner(disk, process));
  }

  private Owner owner() {
    return owner.filter(own -> own.process().isAlive()).orElseThrow(ProcessKilledError::new);
  }

  SimulatedDisk disk() {
    return owner().disk();
  }

  Path path(Path real) {
    return new MountedPath(this, real);
  }

  /** Applies the disk's faults to one call, and returns the real path. */
  Path use(Access access, Path path) throws IOException {
    Path real = MountedPath.realOf(path);
    disk().before(access, real);
    return real;
  }

  /** Gives a changed file the virtual time, unless it was deleted meanwhile. */
  void touch(Path path) {
    var _ = MountedPath.realOf(path).toFile().setLastModified(owner().process().millis());
  }

  void opened(FileChannel channel) {
    channels.removeIf(other -> !other.isOpen());
    channels.add(channel);
  }

  void release() {
    owner = Optional.empty();
    try {
      for (FileChannel channel : channels) {
        channel.close();
      }
      channels.clear();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {
    release();
  }

  @Override
  public boolean isOpen() {
    return owner.isPresent();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic", "posix");
  }

  @Override
  public Path getPath(String first, String... more) {
    return path(Path.of(first, more));
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    return FileSystems.getDefault().getPathMatcher(pattern);
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    throw new UnsupportedOperationException();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }
}
