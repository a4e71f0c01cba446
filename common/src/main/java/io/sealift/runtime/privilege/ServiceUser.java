package io.sealift.runtime.privilege;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Unix user that runs the Debian package's services. Only this class makes that user the owner
 * of root's files.
 */
public record ServiceUser(EffectiveUser user) {
  public static final String NAME = "sealift";

  /**
   * The depth limit of {@link #chownRecursively}. It is enough for Kafka's files, and keeps the
   * service user from making the walk endless.
   */
  private static final int MAX_DEPTH = 4;

  /**
   * Looks up the service user. Empty unless root has started this process, and the package has
   * created the user.
   */
  public static Optional<ServiceUser> find() throws IOException {
    if (!EffectiveUser.startedAsRoot()) {
      return Optional.empty();
    }
    try {
      var _ = FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(NAME);
    } catch (UserPrincipalNotFoundException e) {
      return Optional.empty();
    }
    return Optional.of(new ServiceUser(new EffectiveUser(lookUpIds("-u").get(0), lookUpIds("-G"))));
  }

  private static List<Integer> lookUpIds(String option) throws IOException {
    String text = Subprocesses.query("/usr/bin/id", option, NAME);
    if (!text.matches("\\d+( \\d+)*")) {
      throw new IOException("'id %s %s' does not know this user".formatted(option, NAME));
    }
    return Stream.of(text.split(" ")).map(Integer::parseUnsignedInt).toList();
  }

  /**
   * Gives one of root's files, such as the settings, the service user's group and mode 0640. The
   * services can then read the file, but not change it.
   */
  public void grantRead(Path file) throws IOException {
    RootPathChecks.requireSafeLocation(file);
    Files.setAttribute(file, "unix:gid", user.groups().get(0));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
  }

  /**
   * Makes the service user the owner of a directory that belongs to root and is empty apart from
   * {@code lost+found}.
   */
  public void chownIfEmpty(Path directory) throws IOException {
    if (!isOwnedByRoot(directory)) {
      return;
    }
    try (SymlinkSafeFile openFile = SymlinkSafeFile.of(directory)) {
      if (namesIn(openFile).stream().allMatch(name -> name.endsWith("lost+found"))) {
        chown(openFile);
      }
    }
  }

  /**
   * Recursively transfers root's files under a path to the service user, for example a password
   * file that an operator has copied there. Silently skips links and files that cannot be changed,
   * because a later access reports such a file by name.
   */
  public void chownRecursively(Path path) {
    chownRecursively(path, 0);
  }

  private void chownRecursively(Path path, int depth) {
    try {
      if (Files.isSymbolicLink(path)
          || path.endsWith("lost+found")
          || !(Files.isDirectory(path) || isOwnedByRoot(path))) {
        return;
      }
      List<Path> names;
      try (SymlinkSafeFile openFile = SymlinkSafeFile.of(path)) {
        names =
            depth < MAX_DEPTH && Files.isDirectory(openFile.path()) ? namesIn(openFile) : List.of();
        chown(openFile);
      }
      names.forEach(name -> chownRecursively(path.resolve(name), depth + 1));
    } catch (IOException e) {
      // Skip the file: it is missing or read-only, or a running service has just replaced it.
    }
  }

  private void chown(SymlinkSafeFile file) throws IOException {
    if (isOwnedByRoot(file.path()) && file.hasSingleHardLink()) {
      Files.setAttribute(file.path(), "unix:gid", user.groups().get(0));
      Files.setAttribute(file.path(), "unix:uid", user.uid());
    }
  }

  private static boolean isOwnedByRoot(Path file) throws IOException {
    return Files.getAttribute(file, "unix:uid").equals(0);
  }

  private static List<Path> namesIn(SymlinkSafeFile directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory.path())) {
      return entries.map(Path::getFileName).toList();
    }
  }
}
