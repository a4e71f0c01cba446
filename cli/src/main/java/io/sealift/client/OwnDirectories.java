package io.sealift.client;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ShellWord;
import io.sealift.copy.RandomIdSource;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.signature.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The directories named {@code .sealift} that this user's commands made. A checkout or an archive
 * can bring such a directory along, with a stranger's address or keys, and its files then belong to
 * the user. So the user's configuration keeps the digests of two files: a random mark, and {@code
 * client.env}. Each digest has its own file, so several processes need no lock.
 */
public final class OwnDirectories {
  private static final String MARK = "mark";
  private static final int MAX_FILE_BYTES = 64 << 10;

  private final Optional<Path> digests;

  /** Uses the configuration of the user with this environment. */
  public OwnDirectories(Map<String, String> environment) {
    this.digests = SavedContexts.directory(environment).map(own -> own.resolve("directories"));
  }

  /**
   * Notes that the user chose this directory, and creates it if needed. Does nothing for a
   * directory that commands would never find by themselves.
   *
   * @return a warning if the choice cannot be saved
   */
  public Optional<String> register(Path directory) {
    try {
      if (directory.endsWith(ClusterFinder.DEFAULT_DIRECTORY)
          && !Directories.isForeign(directory)) {
        Directories.createPrivate(digests.orElseThrow(() -> new IOException("HOME is not set")));
        if (!isSaved(directory, MARK)) {
          Directories.createPrivate(directory);
          AtomicFile.writePrivate(directory.resolve(MARK), new RandomIdSource().next());
          save(directory, MARK);
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "cannot register %s in your configuration (%s): name it with --dir or SEALIFT_DIR"
              .formatted(directory, e.getMessage()));
    }
  }

  /** Whether anybody has registered the directory, even if its cluster never started. */
  static boolean isMarked(Path directory) {
    return Files.exists(directory.resolve(MARK));
  }

  /** Accepts the {@code client.env} that a cluster has just written to a registered directory. */
  public void registerClientSettings(Path directory) throws IOException {
    if (isSaved(directory, MARK) && !isSaved(directory, ClientSettings.FILE)) {
      save(directory, ClientSettings.FILE);
    }
  }

  /** Refuses a directory that the user did not name, unless it is registered or new. */
  public void requireOwnOrNew(Path directory) throws CommandFailure {
    try {
      // In a directory like /tmp, another user could change files and links after the check.
      for (Path each : List.of(directory, directory.resolve(ClientSettings.FILE))) {
        if (Directories.isForeign(each)) {
          throw refusal(each + " belongs to another user", "name it with --dir");
        }
      }
      if (!isSaved(directory, MARK) && !isNew(directory)) {
        throw refusal(
            directory + " was not made here by your 'sealift up'",
            "run 'sealift up --dir %s' once".formatted(ShellWord.quoted(directory.toString())));
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot check who made " + directory, e);
    }
  }

  /** Refuses a {@code client.env} that was replaced, for example by a checkout. */
  void requireOwnClientSettings(Path directory) throws CommandFailure {
    Path file = directory.resolve(ClientSettings.FILE);
    try {
      if (!isSaved(directory, ClientSettings.FILE)) {
        throw refusal(
            file + " is not from the last complete start of your 'sealift up'",
            "name its directory with --dir");
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot read " + file, e);
    }
  }

  private static CommandFailure refusal(String reason, String way) {
    return new CommandFailure(
        ExitCode.USAGE,
        "%s: choose another cluster with --dir or --context; only if you trust this one, %s"
            .formatted(reason, way));
  }

  /**
   * Whether the directory is missing or has only {@code regions/REGION/store}. Stores are mounted
   * before the first start or a restore, and contain no address and no usable key. They must
   * contain no link, because an agent writes and deletes there.
   */
  public static boolean isNew(Path directory) throws IOException {
    if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return true;
    }
    return hasOnlyStores(directory, directory);
  }

  private static boolean hasOnlyStores(Path root, Path file) throws IOException {
    String name = root.relativize(file).toString();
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
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(file)) {
      for (Path entry : entries) {
        if (!hasOnlyStores(root, entry)) {
          return false;
        }
      }
    }
    return true;
  }

  private void save(Path directory, String name) throws IOException {
    AtomicFile.writePrivate(entry(directory, name), digest(directory.resolve(name)));
  }

  private boolean isSaved(Path directory, String name) throws IOException {
    Path file = directory.resolve(name);
    if (digests.isEmpty()
        || !directory.endsWith(ClusterFinder.DEFAULT_DIRECTORY)
        || !Files.isRegularFile(file)
        || Files.size(file) > MAX_FILE_BYTES) {
      return false;
    }
    Path entry = entry(directory, name);
    return Files.exists(entry) && Files.readString(entry).equals(digest(file));
  }

  /**
   * Follows no link at the directory itself: a planted one could choose among the user's clusters.
   */
  private Path entry(Path directory, String name) throws IOException {
    String parent = Directories.of(directory).toRealPath().toString();
    return digests
        .orElseThrow()
        .resolve(Hashes.sha256Hex(parent.getBytes(StandardCharsets.UTF_8)) + "." + name);
  }

  private static String digest(Path file) throws IOException {
    return Hashes.sha256Hex(Files.readAllBytes(file));
  }
}
