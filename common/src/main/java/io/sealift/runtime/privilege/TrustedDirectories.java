package io.sealift.runtime.privilege;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The directories that root may use although other users can write to them, like Git's {@code
 * safe.directory}. Immutable.
 *
 * @param directories real paths
 */
record TrustedDirectories(List<Path> directories) {
  /** The environment variable that lists them, separated by colons. */
  static final String VARIABLE = "SEALIFT_TRUSTED_DIRS";

  /**
   * Reads the variable. Entries count only if they are absolute, exist, and are not the root
   * directory.
   */
  static TrustedDirectories parse(@Nullable String value) throws IOException {
    List<Path> directories = new ArrayList<>();
    for (String entry : Objects.toString(value, "").split(":", -1)) {
      if (entry.startsWith("/")
          && Files.isDirectory(Path.of(entry))
          && Path.of(entry).toRealPath().getNameCount() > 0) {
        directories.add(Path.of(entry).toRealPath());
      }
    }
    return new TrustedDirectories(List.copyOf(directories));
  }

  boolean contains(Path path) {
    return directories.stream().anyMatch(path.normalize()::startsWith);
  }

  /**
   * Whether the services' user owns this file, or can write to it through its group. It may be a
   * compromised agent, so it is never trusted.
   */
  static boolean belongsToServices(Path path) throws IOException {
    PosixFileAttributes attributes =
        Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    return attributes.owner().getName().equals(ServiceUser.NAME)
        || (attributes.group().getName().equals(ServiceUser.NAME)
            && attributes.permissions().contains(PosixFilePermission.GROUP_WRITE));
  }

  /**
   * Returns the advice to trust the deepest existing directory of a path, unless that would not
   * help.
   */
  static Optional<String> adviceFor(Path path) throws IOException {
    Path directory = Objects.requireNonNull(path.getRoot());
    for (Path name : path) {
      Path next = directory.resolve(name);
      if (Files.isSymbolicLink(next)) {
        return Optional.of("if the link %s is yours, name its target".formatted(next));
      }
      if (Files.exists(next) && belongsToServices(next)) {
        return Optional.empty();
      }
      if (!Files.isDirectory(next)) {
        break;
      }
      directory = next;
    }
    return Optional.of(
        "if you trust everybody who can write there, set %s=%s".formatted(VARIABLE, directory));
  }
}
