package io.sealift.file;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;

/**
 * Gives the files that root creates to the owner of their directory, so that the services can use
 * them.
 */
public final class Owners {
  private static final String ROOT = "root";

  /** The user of the package's services. */
  public static final String SERVICE_USER = "sealift";

  private Owners() {}

  public static boolean isRoot() {
    return ROOT.equals(System.getProperty("user.name"));
  }

  /** Creates a private directory and its missing parents. */
  public static void createDirectory(Path directory) throws IOException {
    Path whole = directory.toAbsolutePath().normalize();
    if (!Files.exists(whole)) {
      createDirectory(whole.resolveSibling(""));
      Directories.create(whole, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
      inherit(whole);
    } else if (!Files.isDirectory(whole)) {
      throw new IOException("cannot use %s: it is not a directory".formatted(directory));
    }
  }

  public static void inherit(Path file) throws IOException {
    if (!isRoot()) {
      return;
    }
    PosixFileAttributes parent =
        Files.readAttributes(file.toAbsolutePath().resolveSibling(""), PosixFileAttributes.class);
    PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (view.getOwner().getName().equals(ROOT) && !parent.owner().getName().equals(ROOT)) {
      view.setOwner(parent.owner());
      view.setGroup(parent.group());
    }
  }

  /** The same for everything below the directory. */
  public static void inheritAll(Path directory) throws IOException {
    if (!isRoot() || !Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        try {
          inherit(file);
        } catch (NoSuchFileException e) {
          // A running role has removed a temporary file.
          continue;
        }
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
          inheritAll(file);
        }
      }
    }
  }

  /** The services own their certificates, and can only read their settings. */
  public static void giveToServices(Path file, boolean asOwner) throws IOException {
    if (!isRoot()) {
      return;
    }
    UserPrincipalLookupService users = file.getFileSystem().getUserPrincipalLookupService();
    PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    try {
      view.setGroup(users.lookupPrincipalByGroupName(SERVICE_USER));
      if (asOwner) {
        view.setOwner(users.lookupPrincipalByName(SERVICE_USER));
      } else {
        view.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
      }
    } catch (UserPrincipalNotFoundException e) {
      // Without the package, there is no such user.
      inherit(file);
    }
  }
}
