package io.sealift.system.simulation.network;

import io.sealift.runtime.file.Directories;
import io.sealift.system.simulation.network.SimulatedDisk.Access;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Passes the file operations of a {@link DiskMount} to the real file system. */
final class MountProvider extends FileSystemProvider {
  private final DiskMount mount;

  MountProvider(DiskMount mount) {
    this.mount = mount;
  }

  private Path lookUp(Path path) throws IOException {
    return mount.use(Access.LOOK_UP, path);
  }

  private void created(Path path) {
    mount.touch(path);
    mount.touch(Directories.parentOf(path));
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    boolean writes =
        options.contains(StandardOpenOption.WRITE) || options.contains(StandardOpenOption.APPEND);
    Path real = mount.use(writes ? Access.CHANGE : Access.READ, path);
    boolean isNew = writes && !Files.exists(real);
    FileChannel channel = FileChannel.open(real, options, attributes);
    mount.opened(channel);
    if (isNew) {
      created(real);
    }
    return new MountedChannel(mount, real, channel);
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    Set<Path> sorted = new TreeSet<>();
    try (var entries =
        Files.newDirectoryStream(lookUp(directory), real -> filter.accept(mount.path(real)))) {
      entries.forEach(real -> sorted.add(mount.path(real)));
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return sorted.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    Access access = Files.exists(lookUp(directory)) ? Access.LOOK_UP : Access.GROW;
    created(Files.createDirectory(mount.use(access, directory), attributes));
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    Files.createLink(mount.use(Access.CHANGE, link), MountedPath.realOf(existing));
    mount.touch(Directories.parentOf(link));
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.delete(mount.use(Files.exists(lookUp(path)) ? Access.CHANGE : Access.LOOK_UP, path));
    mount.touch(Directories.parentOf(path));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    created(Files.copy(mount.use(Access.READ, source), mount.use(Access.GROW, target), options));
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    Files.move(mount.use(Access.CHANGE, source), MountedPath.realOf(target), options);
    mount.touch(Directories.parentOf(source));
    mount.touch(Directories.parentOf(target));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    Path real =
        mount.use(List.of(modes).contains(AccessMode.WRITE) ? Access.CHANGE : Access.LOOK_UP, path);
    real.getFileSystem().provider().checkAccess(real, modes);
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return Files.isSameFile(lookUp(one), lookUp(other));
  }

  @Override
  public boolean isHidden(Path path) throws IOException {
    return Files.isHidden(lookUp(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return Files.getFileStore(lookUp(path));
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return Files.getFileAttributeView(MountedPath.realOf(path), type, options);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return Files.readAttributes(lookUp(path), type, options);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return Files.readAttributes(lookUp(path), names, options);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    Files.setAttribute(mount.use(Access.CHANGE, path), name, value, options);
  }

  @Override
  public String getScheme() {
    return "simulated";
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return mount;
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }
}
