package io.sealift.site.standalone;

import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.copy.RegionId;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.file.Owners;
import io.sealift.kafka.KafkaSettings;
import io.sealift.signature.AccessKey;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a cluster in one process. It contains {@code kafka/ coordinator/
 * regions/<region>/{store,keyring} logs/}, {@code client.env} and {@code kafka.properties}. The
 * directory is locked while it is open. The kernel releases the lock when the process ends, however
 * that happens.
 */
public final class ClusterDirectory implements AutoCloseable {
  private static final String LOCK = "lock";

  private final Path root;
  private final ClusterFiles files;
  private final FileChannel channel;

  private ClusterDirectory(Path root, FileChannel channel) {
    this.root = root;
    this.files = new ClusterFiles(root);
    this.channel = channel;
  }

  /**
   * Creates the directory if it does not exist, and locks it. Refuses that of another user, who
   * could plant keys in it.
   */
  static ClusterDirectory open(Path directory) throws IOException {
    if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      Directories.createPrivate(directory);
    }
    if ((isForeign(directory) && !isOfRoot(directory))
        || (Files.exists(directory) && isForeign(directory.toRealPath()))) {
      throw new IOException(
          "cannot use %s: it belongs to another user; run this as that user, or name a new directory"
              .formatted(directory));
    }
    if (!Owners.isRoot()) {
      requireWritable(new ClusterFiles(directory).kafka());
    }
    return tryOpen(directory)
        .orElseThrow(
            () ->
                new IOException(
                    "cannot use %s: another process runs a cluster there"
                        .formatted(directory.toAbsolutePath().normalize())));
  }

  /** A backup or a restore that root ran may have been killed. Kafka would not name the file. */
  private static void requireWritable(Path file) throws IOException {
    // Kafka makes some of its own files read-only.
    if (Files.isRegularFile(file) && !Files.isWritable(file) && isOfRoot(file)) {
      throw new IOException(
          "cannot write %s: it belongs to root; run chown -R on the cluster's directory"
              .formatted(file));
    }
    if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(file)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(file)) {
        for (Path below : files) {
          requireWritable(below);
        }
      }
    }
  }

  private static boolean isOfRoot(Path file) throws IOException {
    return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals("root");
  }

  /** Some file systems, such as NFS, give all of a user's new files to another user. */
  private static boolean isForeign(Path directory) throws IOException {
    Path parent = Directories.of(directory);
    return Directories.isForeign(directory)
        && !(Files.isWritable(parent) && Directories.isOwn(directory, parent));
  }

  /** Creates the directory if it does not exist, and locks it. Empty if a cluster runs there. */
  public static Optional<ClusterDirectory> tryOpen(Path directory) throws IOException {
    Path root = directory.toAbsolutePath().normalize();
    try {
      boolean wasOpen = Files.isDirectory(root) && Directories.isOpenToOthers(root);
      if (wasOpen && holdsOtherFiles(root)) {
        throw new IOException(
            "cannot use %s: other users can read it; run 'chmod 700 %s' or name a new directory"
                .formatted(root, root));
      }
      if (wasOpen) {
        requireNothingPlanted(root);
      }
      Directories.createPrivate(root);
    } catch (FileAlreadyExistsException e) {
      throw new IOException("cannot use %s: it is not a directory".formatted(root), e);
    }
    FileChannel channel =
        FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    Owners.inherit(root.resolve(LOCK));
    FileLock lock = tryLock(channel);
    if (lock == null) {
      channel.close();
      return Optional.empty();
    }
    return Optional.of(new ClusterDirectory(root, channel));
  }

  /**
   * Whether the directory belongs to something else, for example /tmp. Its permissions must not be
   * changed then. Stores do not count, because they may be mounted before the first start.
   */
  private static boolean holdsOtherFiles(Path root) throws IOException {
    if (Files.exists(root.resolve(LOCK)) && !isPlanted(root.resolve(LOCK), root)) {
      return false;
    }
    try (Stream<Path> files = Files.list(root)) {
      return files.anyMatch(file -> !file.equals(new ClusterFiles(root).regions()));
    }
  }

  /** Other users could have put keys or links into a directory that is open to them. */
  private static void requireNothingPlanted(Path root) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root)) {
      for (Path file : files) {
        if (isPlanted(file, root)) {
          throw new IOException(
              "cannot use %s: %s belongs to another user; name a new directory"
                  .formatted(root, file.getFileName()));
        }
      }
    }
  }

  /** Root is trusted. */
  private static boolean isPlanted(Path file, Path root) throws IOException {
    try {
      return !isOfRoot(file)
          && !Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(root));
    } catch (NoSuchFileException e) {
      return false; // A running cluster has renamed it.
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  /**
   * Fails if the directory contains a region that is not in the list. Creates the directories of
   * new regions.
   */
  void settle(List<RegionId> regions) throws IOException {
    Set<String> given = regions.stream().map(RegionId::value).collect(Collectors.toSet());
    Set<String> missing = new TreeSet<>(files.regionNames());
    missing.removeAll(given);
    if (!missing.isEmpty()) {
      throw new IOException(
          "regions: %s contains regions that are not in the list: %s; name them, move the directories of removed ones away, or start again with another --dir"
              .formatted(root, String.join(", ", missing)));
    }
    for (RegionId region : regions) {
      created(files.store(region));
      created(files.keyRing(region));
    }
  }

  /** The cluster's own broker, and the settings of its clients. */
  public record Broker(EmbeddedKafka kafka, KafkaSettings settings) implements AutoCloseable {
    @Override
    public void close() {
      kafka.close();
    }
  }

  /** Starts the cluster's own broker. Creates its files if they do not exist. */
  public Broker startKafka() throws IOException {
    Path home = created(files.kafka());
    PasswordSecurity security = PasswordSecurity.of(home.resolve("password"));
    EmbeddedKafka kafka = new EmbeddedKafka(home, 0, security);
    try {
      writeKafkaProperties(kafka.bootstrapServers(), security.clientProperties());
    } catch (IOException e) {
      kafka.close();
      throw e;
    }
    return new Broker(
        kafka, new KafkaSettings(kafka.bootstrapServers(), security.clientProperties()));
  }

  /** Notes the address of an external Kafka, for backups. */
  KafkaSettings useKafka(String servers) throws IOException {
    writeKafkaProperties(servers, Map.of());
    return KafkaSettings.of(servers);
  }

  Path coordinator() throws IOException {
    return created(files.coordinator());
  }

  ClusterFiles files() {
    return files;
  }

  private static Path created(Path directory) throws IOException {
    Directories.createPrivate(directory);
    return directory;
  }

  /**
   * Makes everything durable that a restart needs. Kafka syncs its records, but not its other
   * files.
   */
  public void sync() throws IOException {
    Directories.syncAll(files.kafka());
  }

  /**
   * Writes the settings that clients need. The file is written completely or not at all, and only
   * its owner can read it.
   */
  void writeClientEnvironment(String endpoint, AccessKey key) throws IOException {
    AtomicFile.writePrivate(
        root.resolve("client.env"),
        "SEALIFT_ENDPOINT=" + endpoint + "\n" + AccessKeyFile.lines(key));
  }

  /** Writes the properties for Kafka's clients. Only the owner can read the file. */
  void writeKafkaProperties(String servers, Map<String, String> properties) throws IOException {
    StringBuilder lines = new StringBuilder("bootstrap.servers=" + servers + "\n");
    new TreeMap<>(properties)
        .forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
    AtomicFile.writePrivate(files.kafkaProperties(), lines.toString());
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
