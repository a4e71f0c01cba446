package io.sealift.runtime.privilege;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Protects root from paths that another user can redirect or modify, as in a symlink attack. The
 * checks are skipped while this thread is not root, because file permissions then limit the harm. A
 * path need not exist yet. Thread-safe.
 */
public final class RootPathChecks {
  private static final Pattern DESCRIPTOR = Pattern.compile("/proc/\\d+/fd/\\d+");

  private static final int STICKY = 01000;
  private static final int GROUP_WRITE = 020;
  private static final int OTHERS_WRITE = 02;
  private static final int MAX_LINKS = 40;

  /**
   * The system property that turns off the {@code LOCATION} and {@code CONTENT} path checks. It is
   * meant for containers, where root has no more rights than the owners of the files.
   */
  private static final String TRUST_ALL_PROPERTY = "sealift.trust-all-directories";

  /** The environment variables that name the directories with the logins and the cache. */
  private static final List<String> HOME_VARIABLES =
      List.of("HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME");

  /** How strictly a path must be protected against changes by other users. */
  private enum Strictness {
    /**
     * Other users must not be able to change the path's directories and symbolic links. As in Git,
     * the user who has called sudo is trusted.
     */
    LOCATION,
    /**
     * Other users must be able to change neither the path's directories and links nor the file
     * itself.
     */
    CONTENT,
    /** As {@link #ONLY_ROOT}, except in a trusted directory. */
    ROOT_OR_TRUSTED,
    /**
     * Only root may be able to change the path and the file. Even the caller of sudo is not
     * trusted, because a systemd timer that uses the path may outlive that user's right to call
     * sudo.
     */
    ONLY_ROOT;

    /**
     * Whether a timer may use the path later, so that the circumstances of this run count for
     * nothing.
     */
    boolean isLasting() {
      return this == ROOT_OR_TRUSTED || this == ONLY_ROOT;
    }
  }

  /**
   * The first component of a path that another user can change.
   *
   * @param cause names that component and its flaw, such as "/srv belongs to bob"
   * @param resolved the whole path, with the links before that component resolved
   */
  record Exposure(String cause, Path resolved) {}

  private RootPathChecks() {}

  /**
   * When running as root, checks that {@code HOME} and the XDG variables do not point to another
   * user's directories, as they may after {@code su}.
   *
   * @throws UntrustedPathException if another user can change one of these directories
   */
  public static void requireHomes(Map<String, String> environment) throws IOException {
    for (String name : HOME_VARIABLES) {
      String value = environment.getOrDefault(name, "");
      if (!value.isBlank()) {
        requireRootOrTrusted(
            Path.of(value), name, "use sudo -i, or set %s to a directory of root".formatted(name));
      }
    }
  }

  /**
   * Checks that only root can modify a path. Not even the user who called sudo is trusted.
   *
   * @param label a label for the path in the error message, such as {@code --run}
   * @throws UntrustedPathException unless only root can change the path and its content
   */
  public static void requireOnlyRoot(Path path, String label, String advice) throws IOException {
    Optional<String> flaw = whyUntrusted(path);
    if (flaw.isPresent()) {
      throw new UntrustedPathException(label + ": " + refusalMessage(path, flaw.get(), advice));
    }
  }

  /**
   * Checks that only root can modify a path for data, unless it is in a directory of {@code
   * SEALIFT_TRUSTED_DIRS}.
   *
   * @param label a label for the path in the error message
   * @throws UntrustedPathException if another user can change the path or its content
   */
  public static void requireRootOrTrusted(Path path, String label, String advice)
      throws IOException {
    Optional<Exposure> exposure = findExposure(path, Strictness.ROOT_OR_TRUSTED);
    if (exposure.isPresent()) {
      throw new UntrustedPathException(
          label + ": " + refusalWithWayOut(path, exposure.get(), advice));
    }
  }

  /**
   * Checks the directories and links of a path.
   *
   * @throws UntrustedPathException if another user can redirect the path
   */
  public static void requireSafeLocation(Path path) throws IOException {
    require(path, Strictness.LOCATION);
  }

  /**
   * Checks the location and the permissions of a file, such as settings or a login.
   *
   * @throws UntrustedPathException if another user can redirect the path or write the file
   */
  public static void requireSafeContent(Path file) throws IOException {
    require(file, Strictness.CONTENT);
  }

  private static void require(Path path, Strictness strictness) throws IOException {
    Optional<Exposure> exposure = findExposure(path, strictness);
    if (exposure.isPresent()) {
      String otherUser =
          exposure.get().cause().contains(" belongs to ")
              ? ", or run this as that user, with runuser or setpriv"
              : "";
      throw new UntrustedPathException(
          refusalWithWayOut(
              path, exposure.get(), "use a directory that only root can write" + otherUser));
    }
  }

  private static String refusalWithWayOut(Path path, Exposure exposure, String advice)
      throws IOException {
    return refusalMessage(
        path,
        exposure.cause(),
        advice + TrustedDirectories.adviceFor(exposure.resolved()).map("; "::concat).orElse(""));
  }

  static String refusalMessage(Path path, String cause, String advice) {
    return "root does not trust %s, because %s; %s".formatted(path, cause, advice);
  }

  /**
   * Describes how a user other than root could change the path or its content; empty if none can.
   */
  public static Optional<String> whyUntrusted(Path path) throws IOException {
    return findExposure(path, Strictness.ONLY_ROOT).map(Exposure::cause);
  }

  private static Optional<Exposure> findExposure(Path path, Strictness strictness)
      throws IOException {
    try {
      return walk(path.toAbsolutePath(), strictness, 0);
    } catch (NoSuchFileException e) {
      // Also check the normalized path: creating "missing/../name" in Java creates "name".
      Path normalized = path.toAbsolutePath().normalize();
      return normalized.equals(path.toAbsolutePath())
          ? Optional.empty()
          : findExposure(normalized, strictness);
    }
  }

  /**
   * Finds the first part of the path that another user can change.
   *
   * @throws NoSuchFileException if a path component is missing, because it could be created as a
   *     link right after this check
   */
  static Optional<Exposure> exposure(Path path) throws IOException {
    try {
      return walk(path.toAbsolutePath(), Strictness.LOCATION, 0);
    } catch (NoSuchFileException e) {
      throw (IOException) new NoSuchFileException(path.toString()).initCause(e);
    }
  }

  /** Follows the path as the kernel does, and looks at each directory and link on the way. */
  private static Optional<Exposure> walk(Path path, Strictness strictness, int linkCount)
      throws IOException {
    if (!EffectiveUser.isRoot()
        || (!strictness.isLasting() && Boolean.getBoolean(TRUST_ALL_PROPERTY))
        || !path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Optional.empty();
    }
    Entry parent = Entry.of(Objects.requireNonNull(path.getRoot()));
    // Trust the owner of "/" like root: in a user namespace, the real root has another uid.
    int systemUid = parent.uid;
    var trusted =
        TrustedDirectories.parse(
            strictness == Strictness.ONLY_ROOT ? null : System.getenv(TrustedDirectories.VARIABLE));
    boolean reliesOnTrust = false;
    for (int i = 0; i < path.getNameCount() && parent.isDirectory; i++) {
      Entry entry = Entry.of(parent.path.resolve(path.getName(i)).normalize());
      boolean isLast = i + 1 == path.getNameCount();
      Path remainingPath = isLast ? Path.of("") : path.subpath(i + 1, path.getNameCount());
      Optional<String> cause =
          entry
              .foreignOwner(parent, strictness, systemUid)
              .or(() -> entry.otherWriters(strictness, isLast));
      Path resolved = entry.path.resolve(remainingPath).normalize();
      if (cause.isPresent()
          && (!trusted.contains(resolved) || TrustedDirectories.belongsToServices(entry.path))) {
        return Optional.of(new Exposure(cause.get(), resolved));
      }
      reliesOnTrust |= cause.isPresent();
      if (reliesOnTrust && entry.isLink) {
        return Optional.of(
            new Exposure(
                "%s is a link in a directory of other users".formatted(entry.path), resolved));
      }
      if (entry.isLink && !(isLast && entry.isDescriptor())) {
        return linkCount == MAX_LINKS
            ? Optional.of(new Exposure("its links form a loop", path))
            : walk(
                parent.path.resolve(Files.readSymbolicLink(entry.path)).resolve(remainingPath),
                strictness,
                linkCount + 1);
      }
      parent = entry;
    }
    return Optional.empty();
  }

  /**
   * The attributes of one path component. They all come from one system call, so they describe the
   * same file.
   */
  private record Entry(Path path, int uid, int gid, int mode, boolean isDirectory, boolean isLink) {
    static Entry of(Path path) throws IOException {
      Map<String, Object> attributes =
          Files.readAttributes(
              path, "unix:uid,gid,mode,isDirectory,isSymbolicLink", LinkOption.NOFOLLOW_LINKS);
      Function<String, Object> attribute = name -> Objects.requireNonNull(attributes.get(name));
      return new Entry(
          path,
          (int) attribute.apply("uid"),
          (int) attribute.apply("gid"),
          (int) attribute.apply("mode"),
          (boolean) attribute.apply("isDirectory"),
          (boolean) attribute.apply("isSymbolicLink"));
    }

    /**
     * Whether this is a link in {@code /proc/PID/fd}. The kernel resolves such a link directly to
     * the open file, not through the path that {@code readlink} returns.
     */
    boolean isDescriptor() {
      return DESCRIPTOR.matcher(path.toString()).matches();
    }

    Optional<String> foreignOwner(Entry parent, Strictness strictness, int systemUid)
        throws IOException {
      // For a location check, a regular file's owner matters only in a sticky directory like /tmp,
      // where that owner can replace the file.
      boolean ownerMatters =
          isDirectory || isLink || strictness != Strictness.LOCATION || (parent.mode & STICKY) != 0;
      // Exempt /proc, because in a container it may belong to an unknown user.
      boolean isProcPath = Set.of("/proc", "/proc/self").contains(path.toString());
      if (!ownerMatters
          || isProcPath
          || uid == 0
          || uid == systemUid
          || isSudoCaller(strictness, "SUDO_UID", uid)) {
        return Optional.empty();
      }
      return Optional.of(
          "%s belongs to %s"
              .formatted(path, Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName()));
    }

    Optional<String> otherWriters(Strictness strictness, boolean isLast) {
      // In a sticky directory like /tmp, other users can add files, but cannot replace root's.
      boolean protectsNames = !isDirectory || (mode & STICKY) != 0;
      if (isLink || (protectsNames && (!isLast || strictness == Strictness.LOCATION))) {
        return Optional.empty();
      }
      if ((mode & OTHERS_WRITE) != 0) {
        return Optional.of("all users can write to " + path);
      }
      // Trust the sudo caller's personal group, recognized by a gid equal to the caller's uid.
      boolean isPrivateGroup =
          isSudoCaller(strictness, "SUDO_GID", gid) && isSudoCaller(strictness, "SUDO_UID", gid);
      // Refuse group write access even for root's group, because that mode bit is also set when a
      // POSIX ACL lets another user write.
      return (mode & GROUP_WRITE) != 0 && !isPrivateGroup
          ? Optional.of("a group can write to " + path)
          : Optional.empty();
    }

    private static boolean isSudoCaller(Strictness strictness, String variable, int id) {
      return !strictness.isLasting()
          && id != 0
          && Integer.toString(id).equals(System.getenv(variable));
    }
  }
}
