package io.sealift.app.broker;

import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.DiskReserve;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.MetadataVersion;

/** The storage of the embedded broker: the folder {@code data/} in its directory. */
final class BrokerStorage {
  /**
   * The free space that a start requires. If there is no room for index files when Kafka starts, it
   * considers its records damaged and deletes them.
   */
  private static final long MIN_FREE_START_BYTES = 64 << 20;

  /**
   * The {@code metadata.version} with which new Kafka storage is formatted. It is pinned instead of
   * following the Kafka library, so that the previous Sealift release can still use the storage.
   * docs/dev/design/releases.md says when to raise it.
   */
  static final MetadataVersion METADATA_VERSION = MetadataVersion.IBP_4_4_IV2;

  private static final long MIN_FREE_RECOVERY_BYTES = 8 << 20;

  private static final String DATA_DIRECTORY = "data";
  private static final String CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
  private static final String CHECKPOINT_FILE_PATTERN = ".*(checkpoint|quorum-state|cleanshutdown)";
  private static final String META_PROPERTIES_FILE = "meta.properties";

  private static final Pattern FORMAT_MARKER_PATTERN =
      Pattern.compile("sealift-format-(\\d{1,4})-?(.*)");

  /**
   * The name of a marker file that records Sealift's data format. The number is in the name and the
   * file is empty, so a power cut cannot corrupt it.
   */
  private static final String CURRENT_FORMAT_MARKER = "sealift-format-" + DataFormat.CURRENT;

  private final Path data;
  private final DiskReserve startReserve;
  private final DiskReserve recoveryReserve;

  private BrokerStorage(Path directory) throws IOException {
    this.data = directory.resolve(DATA_DIRECTORY);
    this.startReserve = new DiskReserve(directory, MIN_FREE_START_BYTES);
    this.recoveryReserve = new DiskReserve(directory, MIN_FREE_RECOVERY_BYTES);
  }

  /**
   * Opens the storage. New storage is formatted first.
   *
   * @throws IOException if, for example, the disk is too full to start Kafka
   */
  static BrokerStorage open(Path directory) throws IOException {
    requireCurrentFormat(directory);
    Directories.create(directory);
    BrokerStorage storage = new BrokerStorage(directory);
    Optional<String> shortage = storage.shortage();
    if (shortage.isPresent()) {
      throw new IOException(
          "kafka cannot start: %s; free some space and start again, no data is lost"
              .formatted(shortage.get()));
    }
    if (!Files.exists(storage.data.resolve(META_PROPERTIES_FILE))) {
      storage.format(directory.resolve("data.new"));
    }
    storage.deleteZeroedCheckpoints();
    return storage;
  }

  /**
   * Deletes the checkpoint files that a power cut has filled with zeros. Kafka fails on such a
   * file, but rebuilds a missing one.
   */
  private void deleteZeroedCheckpoints() throws IOException {
    List<Path> zeroed = new ArrayList<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file :
          files.filter(path -> path.toString().matches(CHECKPOINT_FILE_PATTERN)).toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        // A *.checkpoint file is binary, so it is damaged only if all its bytes are zero. The other
        // files are text, where one zero byte means damage.
        if (file.toString().endsWith(".checkpoint") ? text.matches("\0*") : text.contains("\0")) {
          zeroed.add(file);
        }
      }
    }
    // Delete only after the scan, because forceLogRecovery() deletes one of the scanned files.
    for (Path file : zeroed) {
      forceLogRecovery();
      Files.deleteIfExists(file);
    }
  }

  /**
   * Checks that this Sealift version supports the storage's data format. Call this before starting
   * Kafka, which would modify the files.
   */
  static void requireCurrentFormat(Path directory) throws IOException {
    for (String name :
        Objects.requireNonNullElse(
            directory.resolve(DATA_DIRECTORY).toFile().list(), new String[0])) {
      Matcher matcher = FORMAT_MARKER_PATTERN.matcher(name);
      if (matcher.matches()) {
        String subject = "the cluster in " + directory;
        Optional<ReleaseNumber> requiredRelease =
            ReleaseNumber.parse(matcher.group(2))
                .filter(release -> release.isNewerThan(ProgramRelease.CURRENT.version()));
        if (requiredRelease.isPresent()) {
          throw new DataFormat.OtherFormatException(
              subject, new NewerReleaseException(requiredRelease));
        }
        DataFormat.require(subject, Integer.parseInt(matcher.group(1)));
      }
    }
  }

  /**
   * Formats the broker's storage atomically: prepares it in the temporary directory {@code
   * tempDirectory}, and renames that into place.
   */
  private void format(Path tempDirectory) throws IOException {
    Directories.delete(tempDirectory);
    format(Files.createDirectory(tempDirectory).toString());
    Files.createFile(tempDirectory.resolve(CURRENT_FORMAT_MARKER));
    Directories.syncAll(tempDirectory);
    Files.move(tempDirectory, data, StandardCopyOption.ATOMIC_MOVE);
    Directories.sync(data.resolveSibling(""));
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The formatter declares no narrower type.
  private static void format(String directory) throws IOException {
    Formatter formatter =
        new Formatter()
            .setPrintStream(
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
            .setClusterId(Uuid.randomUuid().toString())
            .setNodeId(KafkaServerProperties.NODE_ID)
            .setControllerListenerName(KafkaServerProperties.CONTROLLER_LISTENER)
            .setMetadataLogDirectory(directory)
            .addDirectory(directory)
            .setReleaseVersion(METADATA_VERSION)
            .setUnstableFeatureVersionsEnabled(false);
    try {
      formatter.run();
    } catch (IOException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException("cannot format the storage: " + e.getMessage(), e);
    }
  }

  Path data() {
    return data;
  }

  /** Returns an error message if there is too little free disk space to start Kafka. */
  Optional<String> shortage() {
    return startReserve.shortage();
  }

  /**
   * Returns an error message if free disk space is so low that Kafka's ongoing startup must be
   * aborted.
   */
  Optional<String> shortageInRecovery() {
    return recoveryReserve.shortage();
  }

  /** Makes the next start check all records, as after a crash. */
  void forceLogRecovery() throws IOException {
    Files.deleteIfExists(data.resolve(CLEAN_SHUTDOWN_FILE));
  }

  static void setAside(Path directory) throws IOException {
    requireCurrentFormat(directory);
    if (Files.exists(directory.resolve(DATA_DIRECTORY))) {
      Files.move(
          directory.resolve(DATA_DIRECTORY),
          directory.resolve(DATA_DIRECTORY + ".replaced-" + System.currentTimeMillis()));
    }
  }
}
