package io.sealift.app.layout;

import io.sealift.client.ClientSettings;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.FileLocks;
import io.sealift.runtime.file.GitIgnore;
import io.sealift.runtime.privilege.EffectiveUser;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a command may use the directory of a trial cluster, and locks it. The directory's
 * settings control which keys, programs and servers Sealift uses, so files planted by an attacker
 * must never be trusted.
 */
public record TrialDirectoryGuard(TrialClusterLayout trial) {
  private static final String LOCK_FILE = "lock";
  private static final String MARKER_FILE = "mark";
  private static final int MAX_MARKER_BYTES = 256;
  private static final List<String> ENTRIES =
      List.of(
          "regions",
          "logs",
          "demo",
          ClientSettings.FILE,
          "kafka.properties",
          "start.lock",
          "port.lock",
          LOCK_FILE,
          MARKER_FILE);

  /**
   * Checks that the trial's directory belongs to this user.
   *
   * @throws IOException if another user owns it, or root has left unwritable Kafka files there
   */
  public void requireOwner() throws IOException {
    Path directory = trial.root();
    if ((isForeign(directory) && !isOwnedByRoot(directory))
        || (Files.exists(directory) && isForeign(directory.toRealPath()))) {
      throw new IOException(
          "cannot use %s: it belongs to another user; run this as that user, or name a new directory"
              .formatted(directory));
    }
    if (!EffectiveUser.isRoot()) {
      for (RegionId region : trial.regions()) {
        requireWritable(trial.site(region).data().resolve("kafka"));
      }
    }
  }

  /**
   * Whether the directory belongs to another user. File systems such as NFS can remap owners, so
   * the owner of a newly created file also counts as the current user.
   */
  private static boolean isForeign(Path directory) throws IOException {
    Path parent = Directories.parentOf(directory);
    return Directories.isOwnedByOtherUser(directory)
        && !(Files.isWritable(parent) && Directories.isOwnedByCurrentUser(directory, parent));
  }

  /**
   * Fails if the file is not writable. A killed backup or restore can leave files that are owned by
   * root. Kafka's own error would not name the file.
   */
  private static void requireWritable(Path file) throws IOException {
    // Refuse only root's files. Other read-only files are normal: Kafka creates some itself.
    if (Files.isRegularFile(file) && !Files.isWritable(file) && isOwnedByRoot(file)) {
      throw new IOException(
          "cannot write %s: it belongs to root; run chown -R on the cluster's directory"
              .formatted(file));
    }
    if (Files.isReadable(file)) {
      for (Path child : entries(file)) {
        requireWritable(child);
      }
    }
  }

  private static boolean isOwnedByRoot(Path file) throws IOException {
    return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals("root");
  }

  /**
   * Refuses the default {@code .sealift} directory, unless it is new or this user's {@code sealift
   * up} has marked it as trusted. Ownership is no proof, because a Git checkout or an unpacked
   * archive can contain a malicious {@code .sealift}.
   *
   * @throws CommandFailure with {@code USAGE} if the directory is not trusted
   */
  public void requireMarkedOrNew(Map<String, String> environment)
      throws IOException, CommandFailure {
    trial.requireCurrentFormat();
    Path root = trial.root();
    // Never trust another user's directory: its owner could change it after this check.
    boolean isTrusted =
        !Directories.isOwnedByOtherUser(root)
            && (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)
                || receipt(environment).filter(Files::exists).isPresent()
                || hasOnlyStores(root));
    if (!isTrusted) {
      throw CommandFailure.usage(
          "%s was not made here by your 'sealift up': name another directory with --dir; only if you trust this one, run 'sealift up --dir %s' once"
              .formatted(root, ShellQuoting.quoted(root.toString())));
    }
  }

  /**
   * Records that this user trusts the {@code .sealift} directory, so that later commands use it
   * without {@code --dir}. Does nothing for a directory with another name.
   *
   * @return a warning if the choice cannot be saved
   */
  public Optional<String> markTrusted(Map<String, String> environment) {
    Path root = trial.root();
    try {
      if (root.endsWith(TrialClusterLayout.DEFAULT)
          && receipt(environment).filter(Files::exists).isEmpty()) {
        AtomicFile.writePrivate(root.resolve(MARKER_FILE), new RandomIdSource().next());
        Path receipt = receipt(environment).orElseThrow(() -> new IOException("HOME is not set"));
        Directories.createPrivate(Directories.parentOf(receipt));
        AtomicFile.writePrivate(receipt, "");
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "cannot note %s in your configuration (%s): name it with --dir or SEALIFT_DIR"
              .formatted(root, e.getMessage()));
    }
  }

  /**
   * Returns the path of the receipt: a file in the user's configuration directory that marks this
   * trial directory as trusted. Its name is a hash of the trial directory's random marker file and
   * of the parent directory's path. An attacker's symbolic link to a trusted directory has another
   * parent, and so has no receipt. Empty if there is no marker file.
   */
  private Optional<Path> receipt(Map<String, String> environment) throws IOException {
    Path markerFile = trial.root().resolve(MARKER_FILE);
    if (!Files.isRegularFile(markerFile) || Files.size(markerFile) > MAX_MARKER_BYTES) {
      return Optional.empty();
    }
    String parentPath = Directories.parentOf(trial.root()).toRealPath().toString();
    String name =
        Hashes.sha256Hex(
            (Hashes.sha256Hex(Files.readAllBytes(markerFile)) + parentPath)
                .getBytes(StandardCharsets.UTF_8));
    return SavedContexts.directory(environment)
        .map(configDirectory -> configDirectory.resolve("directories/" + name));
  }

  /**
   * Whether all files at or below this path are in {@code regions/REGION/store}, which a user may
   * mount before the first start. Unlike settings, store files are harmless even if another user
   * planted them: they hold no addresses or usable keys. Returns false for symbolic links, which
   * could redirect an agent's writes and deletions.
   */
  private boolean hasOnlyStores(Path file) throws IOException {
    String name = trial.root().relativize(file).toString();
    boolean isInStore = name.matches("regions/[^/]+/store/.+");
    if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
      return isInStore && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    }
    if (name.matches("regions/[^/]+/store/lost\\+found")) {
      return true;
    }
    if (!isInStore && !name.matches("(regions(/[^/]+(/store)?)?)?")) {
      return false;
    }
    for (Path entry : entries(file)) {
      if (!hasOnlyStores(entry)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Creates the trial directory, and hides it from other users and from Git. Refuses a shared
   * directory with unrelated content, such as /tmp, and a directory that contains other users'
   * files.
   */
  public void makePrivate() throws IOException {
    Path root = trial.root().toAbsolutePath().normalize();
    if (Files.isDirectory(root) && Directories.isOpenToOthers(root)) {
      List<Path> files = entries(root.toRealPath());
      boolean wasUsed =
          Files.exists(root.resolve(LOCK_FILE)) && !isPlanted(root.resolve(LOCK_FILE));
      if (!wasUsed && !files.stream().allMatch(file -> file.endsWith("regions"))) {
        throw new IOException(
            "cannot use %s: other users can read it; run 'chmod 700 %s' or name a new directory"
                .formatted(root, root));
      }
      for (Path file : files) {
        if (isPlanted(file)) {
          throw new IOException(
              "cannot use %s: %s belongs to another user; name a new directory"
                  .formatted(root, file.getFileName()));
        }
      }
    }
    try {
      Directories.createPrivate(root);
    } catch (FileAlreadyExistsException e) {
      throw new IOException("cannot use %s: it is not a directory".formatted(root), e);
    }
    GitIgnore.add(root, ENTRIES);
  }

  /** Whether the file belongs to neither root nor the owner of the trial's directory. */
  private boolean isPlanted(Path file) throws IOException {
    try {
      return !isOwnedByRoot(file)
          && !Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(trial.root()));
    } catch (NoSuchFileException e) {
      return false; // A running cluster has just renamed the file.
    }
  }

  /** Lists a directory. The list is empty for a symbolic link. */
  private static List<Path> entries(Path directory) throws IOException {
    return Files.isSymbolicLink(directory) ? List.of() : Directories.list(directory);
  }

  /**
   * Locks the trial directory until the result is closed. Fails if a cluster already runs there.
   */
  public Closeable lock() throws IOException {
    return tryLock()
        .orElseThrow(() ->
            new IOException(
                "cannot use %s: another process runs a cluster there"
                    .formatted(trial.root().toAbsolutePath().normalize())));
  }

  /**
   * Makes the directory private, and locks it until the result is closed or the process ends. Empty
   * if a cluster runs there.
   */
  public Optional<Closeable> tryLock() throws IOException {
    makePrivate();
    Path file = trial.root().resolve(LOCK_FILE);
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (FileLocks.acquire(file, channel::tryLock) != null) {
        return Optional.of(channel);
      }
    } catch (OverlappingFileLockException e) {
      // A cluster in this same process already holds the lock.
    }
    channel.close();
    return Optional.empty();
  }
}
