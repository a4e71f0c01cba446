package io.sealift.client.nbd;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Creates and deletes the file of a listening Unix socket, and sets the file permissions that
 * decide who may connect. Immutable.
 */
final class SocketFile {
  /**
   * The longest socket path. The JDK allows 106 bytes, but the socket is first bound at a temporary
   * path that is up to 6 bytes longer.
   */
  private static final int MAX_PATH_BYTES = 100;

  private static final int BACKLOG = 512;
  private static final int TYPE_MASK = 0xf000;
  private static final int TYPE_SOCKET = 0xc000;

  private final Path path;
  private final Object identity;

  private SocketFile(Path path) throws IOException {
    this.path = path;
    this.identity = identityOf(path);
  }

  /**
   * Binds the listener to the socket path, replacing a stale socket. Only the owner and {@code
   * group}, if given, may connect.
   */
  static SocketFile bind(ServerSocketChannel listener, Path socket, Optional<String> group)
      throws IOException {
    Path path = socket.toAbsolutePath();
    try {
      if (path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
        throw new IOException(
            "the path has more than %d bytes; choose a shorter one".formatted(MAX_PATH_BYTES));
      }
      bindPrivately(listener, path, group);
      return new SocketFile(path);
    } catch (IOException e) {
      throw new IOException("cannot listen on %s: %s".formatted(path, reasonOf(e)), e);
    }
  }

  /**
   * Binds in a private directory, sets the permissions, and only then links the socket into place,
   * so that no client connects too early.
   */
  private static void bindPrivately(ServerSocketChannel listener, Path path, Optional<String> group)
      throws IOException {
    byte[] random = new byte[3];
    ThreadLocalRandom.current().nextBytes(random);
    Path directory = path.resolveSibling("." + Base64.getUrlEncoder().encodeToString(random));
    Files.createDirectory(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path tempSocket = directory.resolve("s");
    try {
      listener.bind(UnixDomainSocketAddress.of(tempSocket), BACKLOG);
      if (group.isPresent()) {
        setGroup(tempSocket, group.get());
      }
      Files.setPosixFilePermissions(
          tempSocket,
          PosixFilePermissions.fromString(group.isPresent() ? "rw-rw----" : "rw-------"));
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
        deleteStale(path);
      }
      // Publish the socket by hard link: unlike a rename, this fails if another server has taken
      // the path.
      Files.createLink(path, tempSocket);
    } finally {
      Files.deleteIfExists(tempSocket);
      Files.delete(directory);
    }
  }

  private static void setGroup(Path file, String group) throws IOException {
    try {
      Files.setAttribute(
          file,
          "posix:group",
          file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group));
    } catch (UserPrincipalNotFoundException e) {
      throw new IOException("the group \"%s\" does not exist".formatted(group), e);
    } catch (FileSystemException e) {
      throw new IOException("this user is not a member of the group \"%s\"".formatted(group), e);
    }
  }

  private static void deleteStale(Path path) throws IOException {
    SocketFile staleSocket = new SocketFile(path);
    int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    if ((mode & TYPE_MASK) != TYPE_SOCKET) {
      throw new IOException("it exists and is not a socket; choose another path");
    }
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false);
      probe.connect(UnixDomainSocketAddress.of(path));
    } catch (ConnectException e) {
      staleSocket.delete();
    }
  }

  private static String reasonOf(IOException e) {
    return switch (e) {
      case FileAlreadyExistsException _ ->
          "another server uses this socket; stop it, or choose another path";
      case NoSuchFileException _ -> "its directory does not exist";
      case AccessDeniedException _ -> "this user may not write to its directory";
      default ->
          String.valueOf(
              e instanceof FileSystemException failure ? failure.getReason() : e.getMessage());
    };
  }

  private static Object identityOf(Path path) throws IOException {
    return Files.readAttributes(path, "unix:dev,ino", LinkOption.NOFOLLOW_LINKS);
  }

  /** Deletes the file, unless another one has replaced it. */
  void delete() throws IOException {
    if (Files.exists(path) && identity.equals(identityOf(path))) {
      Files.deleteIfExists(path);
    }
  }
}
