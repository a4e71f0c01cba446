package io.sealift.app.layout;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.GitIgnore;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.security.authority.RoleCertificateFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where a machine has its files.
 *
 * @param settings contains the settings of the roles, and their certificates in {@code tls}
 * @param data contains the files that the roles write
 */
@SuppressWarnings("try") // The try blocks never refer to their EffectiveUser.Scope.
public record MachineLayout(Path settings, Path data) {
  /** The directories of the Debian package. */
  public static final MachineLayout PACKAGE =
      new MachineLayout(Path.of("/etc/sealift"), Path.of("/var/lib/sealift"));

  /** The name of the subdirectory of {@code tls} that holds the local agent's certificate. */
  public static final String AGENT = "agent";

  /** The subdirectory of the settings directory that holds the key ring's password. */
  private static final String KEY_RING_DIRECTORY = "key-ring";

  /**
   * Matches the agent's certificate path, {@code DIR/tls/agent/FILE}. Group 1 is DIR, the directory
   * in which the site was set up.
   */
  private static final Pattern AGENT_CERTIFICATE_PATH =
      Pattern.compile("(/.+)/tls/" + AGENT + "/[^/]+");

  /** Returns the layout that keeps settings and data in one directory. */
  public static MachineLayout in(Path directory) {
    Path absolute = directory.toAbsolutePath().normalize();
    return new MachineLayout(absolute, absolute);
  }

  public boolean isPackage() {
    return equals(PACKAGE);
  }

  public Path certificates() {
    return settings.resolve("tls");
  }

  /**
   * Returns the path of the S3 credentials file. The file exists if the setup command found
   * credentials in its environment variables.
   */
  public Path s3Credentials() {
    return settings.resolve(StoreSettingsChange.CREDENTIALS_FILE);
  }

  public RoleCertificateFiles agentCertificate() {
    return new RoleCertificateFiles(certificates().resolve(AGENT));
  }

  private Optional<ServiceUser> serviceUser() throws IOException {
    return isPackage() ? ServiceUser.find() : Optional.empty();
  }

  /**
   * Makes this thread access files as the Unix user of the Debian package's services, until the
   * result is closed. Does nothing for a custom directory, or if the process is not root.
   */
  public EffectiveUser.Scope actAsServices() throws IOException {
    Optional<ServiceUser> serviceUser = serviceUser();
    return serviceUser.isPresent() ? serviceUser.get().user().enter() : () -> {};
  }

  /**
   * Makes the services' Unix user the owner of files that an operator has copied in as root. Then
   * makes this thread access files as that user, until the result is closed.
   */
  public EffectiveUser.Scope handOverToServices() throws IOException {
    Optional<ServiceUser> serviceUser = serviceUser();
    if (serviceUser.isPresent()) {
      Directories.list(certificates()).forEach(serviceUser.get()::chownRecursively);
      serviceUser.get().chownRecursively(settings.resolve(KEY_RING_DIRECTORY));
      Stream.of("keys", "coordinator", "kafka")
          .map(data::resolve)
          .forEach(serviceUser.get()::chownRecursively);
    }
    return actAsServices();
  }

  /**
   * Creates the missing directories for settings, certificates, the key ring's password and audit
   * logs, and the roles' data directories in {@code roleDirectories}. The services' Unix user
   * becomes the owner of empty role directories.
   */
  public void createDirectories(Collection<Path> roleDirectories) throws IOException {
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      Directories.createMissingPublic(settings);
      if (!isPackage()) {
        GitIgnore.add(settings, entries());
      }
      Directories.createMissingPublic(certificates());
      Optional<ServiceUser> serviceUser = serviceUser();
      for (Path directory :
          Stream.concat(
                  Stream.of(settings.resolve(KEY_RING_DIRECTORY), data.resolve("audit")),
                  roleDirectories.stream())
              .toList()) {
        boolean isExposed =
            serviceUser.isPresent() && RootPathChecks.whyUntrusted(directory).isPresent();
        try (EffectiveUser.Scope creator =
            isExposed ? serviceUser.get().user().enter() : () -> {}) {
          Directories.createMissingPublic(Directories.parentOf(directory));
          Directories.createMissingPrivate(directory);
        }
        if (serviceUser.isPresent()) {
          serviceUser.get().chownIfEmpty(directory);
        }
      }
    }
  }

  /**
   * Creates the roles' certificate directories for a Debian package installation, where this
   * requires root.
   */
  public void createCertificateDirectories(Collection<String> roles) throws IOException {
    if (isPackage()) {
      createDirectories(roles.stream().map(certificates()::resolve).toList());
    }
  }

  /** Overwrites a role's settings file. The file is read-only for the services. */
  public void writeSettings(Path file, String text) throws IOException {
    writeSettings(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Overwrites a file in the settings directory. The file is read-only for the services. */
  public void writeSettings(Path file, byte[] content) throws IOException {
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      writeIfChanged(file, content);
      Optional<ServiceUser> serviceUser = serviceUser();
      if (serviceUser.isPresent()) {
        serviceUser.get().grantRead(file);
      }
    }
  }

  /** Deletes a file that {@link #writeSettings} may have written. */
  void deleteSettings(Path file) throws IOException {
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      Files.deleteIfExists(file);
    }
  }

  /**
   * Writes the file unless it already has this content. This lets {@code sealift up} get as far as
   * starting Kafka on a full disk, where the error message is more helpful.
   */
  public static void writeIfChanged(Path file, String text) throws IOException {
    writeIfChanged(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static void writeIfChanged(Path file, byte[] bytes) throws IOException {
    if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), bytes)) {
      AtomicFile.writePrivate(file, bytes);
    }
  }

  /**
   * Checks the coordinator's data format, before a command changes any file. Data directories
   * outside this layout are checked later, by the service that uses them.
   *
   * @throws IOException if this Sealift version cannot read the format; other errors are ignored
   */
  public void requireCurrentFormat() throws IOException {
    try (EffectiveUser.Scope services = actAsServices()) {
      JournalHighWaterMark.open(
          new CoordinatorDataDirectory(data.resolve("coordinator")).journalMark());
    } catch (IOException e) {
      DataFormat.rethrowFormatException(e);
    }
  }

  /**
   * Checks that the site is still in the directory where it was set up.
   *
   * @throws CommandFailure with {@code REFUSED} if the directory was copied or moved
   */
  public void requireNotMoved() throws IOException, CommandFailure {
    Path agentFile = Role.configuredIn(settings).get(Role.AGENT);
    if (agentFile == null) {
      return;
    }
    String text = Files.readString(agentFile);
    Optional<Path> originalDirectory = originalDirectoryIfMoved(text).filter(Files::notExists);
    if (originalDirectory.isPresent()) {
      throw CommandFailure.refused(
          "the settings in %s name the files of %s: move the directory back there"
              .formatted(settings, originalDirectory.get()));
    }
    requireOwnPaths(text, "the settings in " + settings);
  }

  /**
   * Checks that the paths in an agent's settings point into this site's directory.
   *
   * @param agentSettings the content of the agent's settings file
   * @param subject what the error message calls these settings, such as "the settings of the
   *     backup"
   * @throws CommandFailure with {@code REFUSED} if they point to another directory
   */
  public void requireOwnPaths(String agentSettings, String subject)
      throws IOException, CommandFailure {
    Optional<Path> originalDirectory = originalDirectoryIfMoved(agentSettings);
    if (originalDirectory.isPresent()) {
      throw CommandFailure.refused(
          "%s name the files of %s: run this %s"
              .formatted(
                  subject,
                  originalDirectory.get(),
                  originalDirectory.get().equals(PACKAGE.settings())
                      ? "without --dir"
                      : "with --dir " + ShellQuoting.quoted(originalDirectory.get().toString())));
    }
  }

  /** Updates the paths in a site's settings files after its directory was moved or copied. */
  public void updatePathsAfterMove() throws IOException {
    Map<Role, Path> files = Role.configuredIn(settings);
    String agentSettings =
        files.containsKey(Role.AGENT) ? Files.readString(files.get(Role.AGENT)) : "";
    if (originalDirectoryIfMoved(agentSettings).isPresent()) {
      // The map lists the agent's file last. Its old paths are what reveals the move, so after an
      // interruption the next run still detects the move, and rewrites all files.
      for (Path file : files.values()) {
        writeSettings(file, rewritePaths(agentSettings, Files.readString(file)));
      }
    }
  }

  /**
   * Replaces the site's old directory with its current directory in all paths in {@code text}.
   *
   * @param agentSettings the content of the agent's settings file, from which the old directory is
   *     derived
   */
  public String rewritePaths(String agentSettings, String text) throws IOException {
    return originalDirectoryIfMoved(agentSettings)
        .map(originalDirectory ->
            text.replace(
                SettingsFile.escape(" " + originalDirectory + "/"),
                SettingsFile.escape(" " + settings + "/")))
        .orElse(text);
  }

  private Optional<Path> originalDirectoryIfMoved(String agentSettings) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(agentSettings));
    Matcher certificate =
        AGENT_CERTIFICATE_PATH.matcher(
            properties.getProperty("kafka.client.ssl.keystore.location", ""));
    if (!certificate.matches()) {
      return Optional.empty();
    }
    Path originalDirectory = Path.of(certificate.group(1));
    boolean bothExist = Files.exists(originalDirectory) && Files.exists(settings);
    boolean isSameDirectory =
        bothExist
            ? Files.isSameFile(originalDirectory, settings)
            : originalDirectory.equals(settings);
    return isSameDirectory ? Optional.empty() : Optional.of(originalDirectory);
  }

  /** The names of a site's settings, secrets and data in a directory of {@code --dir}. */
  private List<String> entries() {
    return Stream.concat(
            Stream.of(
                "tls",
                KEY_RING_DIRECTORY,
                "keys",
                "store",
                "coordinator",
                "kafka",
                "audit",
                StoreSettingsChange.CREDENTIALS_FILE),
            Stream.of(Role.values())
                .map(role -> String.valueOf(role.fileIn(settings).getFileName())))
        .toList();
  }
}
