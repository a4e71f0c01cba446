package io.sealift.app.layout;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellWord;
import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.coordinator.engine.JournalMark;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.ActingUser;
import io.sealift.runtime.privilege.RootPaths;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.security.authority.RoleCertificate;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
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
@SuppressWarnings("try") // A scope of a user only has to be open.
public record MachineLayout(Path settings, Path data) {
  /** The directories of the Debian package. */
  public static final MachineLayout PACKAGE =
      new MachineLayout(Path.of("/etc/sealift"), Path.of("/var/lib/sealift"));

  /** The directory of this machine's agent among the certificates. */
  public static final String AGENT = "agent";

  /** Among the settings, the directory with the key ring's password. */
  private static final String KEY_RING = "key-ring";

  /** The set-up has no option to move this file, so its path shows where a site was set up. */
  private static final Pattern OWN_CERTIFICATE = Pattern.compile("(/.+)/tls/" + AGENT + "/[^/]+");

  /** Everything in one directory. */
  public static MachineLayout in(Path directory) {
    Path whole = directory.toAbsolutePath().normalize();
    return new MachineLayout(whole, whole);
  }

  public boolean isPackage() {
    return equals(PACKAGE);
  }

  public Path certificates() {
    return settings.resolve("tls");
  }

  /** Exists if the set-up took credentials from its environment. */
  public Path s3Credentials() {
    return settings.resolve(StoreChange.CREDENTIALS_FILE);
  }

  public RoleCertificate agentCertificate() {
    return new RoleCertificate(certificates().resolve(AGENT));
  }

  private Optional<ServiceUser> serviceUser() throws IOException {
    return isPackage() ? ServiceUser.find() : Optional.empty();
  }

  /**
   * Makes this thread act as the user of the package's services, who controls their directories.
   * Does nothing for another layout, or without root.
   */
  public ActingUser.Scope actAsServices() throws IOException {
    Optional<ServiceUser> services = serviceUser();
    return services.isPresent() ? services.get().user().enter() : () -> {};
  }

  /** The same, after the services have got the files that an operator has copied in as root. */
  public ActingUser.Scope handOverToServices() throws IOException {
    Optional<ServiceUser> services = serviceUser();
    if (services.isPresent()) {
      Directories.list(certificates()).forEach(services.get()::giveAll);
      services.get().giveAll(settings.resolve(KEY_RING));
      Stream.of("keys", "coordinator", "kafka").map(data::resolve).forEach(services.get()::giveAll);
    }
    return actAsServices();
  }

  /**
   * Creates the missing directories of the machine and of its roles. Gives empty ones to the
   * services.
   */
  public void createDirectories(Collection<Path> ofRoles) throws IOException {
    try (ActingUser.Scope root = ActingUser.enterRoot()) {
      Directories.createMissingPublic(settings);
      Directories.createMissingPublic(certificates());
      Optional<ServiceUser> services = serviceUser();
      for (Path directory :
          Stream.concat(
                  Stream.of(settings.resolve(KEY_RING), data.resolve("audit")), ofRoles.stream())
              .toList()) {
        boolean isExposed = services.isPresent() && RootPaths.flaw(directory).isPresent();
        try (ActingUser.Scope creator = isExposed ? services.get().user().enter() : () -> {}) {
          Directories.createMissingPublic(Directories.of(directory));
          Directories.createMissingPrivate(directory);
        }
        if (services.isPresent()) {
          services.get().giveIfEmpty(directory);
        }
      }
    }
  }

  /** Only root can add a role's directory to the package's certificates. */
  public void createCertificateDirectories(Collection<String> roles) throws IOException {
    if (isPackage()) {
      createDirectories(roles.stream().map(certificates()::resolve).toList());
    }
  }

  /** Replaces a role's settings. The services can only read them. */
  public void writeSettings(Path file, String text) throws IOException {
    writeSettings(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** The same for any file beside the settings. */
  public void writeSettings(Path file, byte[] content) throws IOException {
    try (ActingUser.Scope root = ActingUser.enterRoot()) {
      writeIfChanged(file, content);
      Optional<ServiceUser> services = serviceUser();
      if (services.isPresent()) {
        services.get().letRead(file);
      }
    }
  }

  /** Lets a trial on a full disk get as far as Kafka, which explains what to do. */
  public static void writeIfChanged(Path file, String text) throws IOException {
    writeIfChanged(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static void writeIfChanged(Path file, byte[] bytes) throws IOException {
    if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), bytes)) {
      AtomicFile.writePrivate(file, bytes);
    }
  }

  /**
   * Refuses a server of another format before a command changes its files. Its roles do the same
   * for directories in other places. Other problems of the file are left to the coordinator.
   */
  public void requireCurrentFormat() throws IOException {
    try (ActingUser.Scope services = actAsServices()) {
      JournalMark.open(new CoordinatorFiles(data.resolve("coordinator")).journalMark());
    } catch (IOException e) {
      DataFormat.rethrowRefusal(e);
    }
  }

  /** Refuses a copy of a site's directory, or one that was moved. */
  public void requireAtHome() throws IOException, CommandFailure {
    Path agent = Role.configuredIn(settings).get(Role.AGENT);
    if (agent == null) {
      return;
    }
    String text = Files.readString(agent);
    Optional<Path> moved = otherHome(text).filter(Files::notExists);
    if (moved.isPresent()) {
      throw CommandFailure.refused(
          "the settings in %s name the files of %s: move the directory back there"
              .formatted(settings, moved.get()));
    }
    requireHome(text, "the settings in " + settings);
  }

  /**
   * Settings have absolute paths. Elsewhere, they would lead to the files of the first directory.
   */
  public void requireHome(String agentSettings, String subject) throws IOException, CommandFailure {
    Optional<Path> home = otherHome(agentSettings);
    if (home.isPresent()) {
      throw CommandFailure.refused(
          "%s name the files of %s: run this %s"
              .formatted(
                  subject,
                  home.get(),
                  home.get().equals(PACKAGE.settings())
                      ? "without --dir"
                      : "with --dir " + ShellWord.quoted(home.get().toString())));
    }
  }

  /** Changes the paths in the settings of a site that was moved or copied here. */
  public void followMove() throws IOException {
    Map<Role, Path> files = Role.configuredIn(settings);
    String agent = files.containsKey(Role.AGENT) ? Files.readString(files.get(Role.AGENT)) : "";
    if (otherHome(agent).isPresent()) {
      // The agent's file is the last one, so an interrupted change is repeated.
      for (Path file : files.values()) {
        writeSettings(file, movedHere(agent, Files.readString(file)));
      }
    }
  }

  /** Returns settings of the site that has this agent, with their paths in this directory. */
  public String movedHere(String agentSettings, String text) throws IOException {
    return otherHome(agentSettings)
        .map(
            home ->
                text.replace(
                    SettingsFile.escaped(" " + home + "/"),
                    SettingsFile.escaped(" " + settings + "/")))
        .orElse(text);
  }

  private Optional<Path> otherHome(String agentSettings) throws IOException {
    Properties agent = new Properties();
    agent.load(new StringReader(agentSettings));
    Matcher certificate =
        OWN_CERTIFICATE.matcher(agent.getProperty("kafka.client.ssl.keystore.location", ""));
    if (!certificate.matches()) {
      return Optional.empty();
    }
    Path home = Path.of(certificate.group(1));
    boolean bothExist = Files.exists(home) && Files.exists(settings);
    boolean isHere = bothExist ? Files.isSameFile(home, settings) : home.equals(settings);
    return isHere ? Optional.empty() : Optional.of(home);
  }
}
