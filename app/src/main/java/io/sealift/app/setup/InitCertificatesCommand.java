package io.sealift.app.setup;

import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import io.sealift.protocol.api.Remedy;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.CertificateExpiry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code init certificates}: creates an authority, and a certificate for each role. */
@Command(
    name = "certificates",
    description =
        "Create the cluster's certificate authority and a certificate for each role. Existing"
            + " certificates are kept, unless --host adds a name.")
public final class InitCertificatesCommand extends Subcommand {
  private static final int MAX_BROKERS = 9;
  private static final int MAX_DAYS = 825;

  private final InstantSource clock;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory for the certificates, with a subdirectory for each role.")
  private Path directory = Path.of("");

  @Option(
      names = "--regions",
      required = true,
      split = ",",
      paramLabel = "REGION",
      description = "All regions of the cluster.")
  private List<String> regions = List.of();

  @Option(
      names = "--brokers",
      defaultValue = "3",
      paramLabel = "N",
      description = "Number of Kafka brokers, 1 to 9; by default 3.")
  private int brokers;

  @Option(
      names = "--host",
      paramLabel = "NAME=HOST,HOST",
      description =
          "Host names and addresses of a role; by default its present ones, or its name."
              + " Brokers and coordinators then get localhost, too. Can be repeated.")
  private List<String> hosts = List.of();

  @Option(
      names = "--days",
      defaultValue = "365",
      paramLabel = "N",
      description = "Days that new certificates are valid, 1 to 825; by default 365.")
  private int days;

  @Option(
      names = "--rotate",
      split = ",",
      paramLabel = "NAME",
      description =
          "Replace the certificates of these roles. 'ca' creates a new authority; the old one stays"
              + " trusted.")
  private List<String> rotate = List.of();

  @Option(
      names = "--forget-old-ca",
      description =
          "Trust only the newest authority. Refused while a role has a certificate of an old one.")
  private boolean forget;

  /** Creates a command that reads the time from this clock. */
  public InitCertificatesCommand(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  protected void run() throws IOException, CommandFailure {
    CountOptionValidator.requireUpTo(MAX_BROKERS, "--brokers", brokers);
    CountOptionValidator.requireUpTo(MAX_DAYS, "--days", days);
    if (Files.isDirectory(directory.resolve("agent"))
        && (forget || rotate.contains(CertificateDirectory.AUTHORITY))) {
      throw CommandFailure.refused(directory + " is from server init")
          .with(Remedy.of("to replace its authority", "server init", "--new-authority"));
    }
    List<String> names = names();
    Map<String, Set<String>> given = HostOptionParser.read(hosts, names);
    for (String name : rotate) {
      if (!names.contains(name) && !name.equals(CertificateDirectory.AUTHORITY)) {
        throw CommandFailure.usage(
            "--rotate: unknown role \"%s\"; there are: ca, %s"
                .formatted(name, String.join(", ", names)));
      }
    }
    Instant now = clock.instant();
    CertificateDirectory certificates =
        new CertificateDirectory(directory, now, Duration.ofDays(days));
    requireValid(certificates, names, given, now);
    create(certificates, names, given);
    print(certificates, names);
  }

  private List<String> names() throws CommandFailure {
    List<String> names = new ArrayList<>();
    for (int number = 1; number <= brokers; number++) {
      names.add(Principals.broker(number));
    }
    names.add(Principals.COORDINATOR);
    for (RegionId region : RegionNameParser.parse("--regions", regions)) {
      names.add(Principals.agent(region));
    }
    names.addAll(List.of(Principals.PRODUCER, Principals.MONITOR, Principals.ADMIN));
    return names;
  }

  /**
   * Returns the host names for a role's new certificate: those from {@code --host}, or else those
   * of its existing certificate.
   */
  private static Set<String> hostsOf(
      CertificateDirectory certificates, String name, Map<String, Set<String>> given)
      throws IOException {
    if (given.containsKey(name)) {
      return given.get(name);
    }
    RoleCertificateFiles role = certificates.role(name);
    return role.isPresent() ? role.hosts() : Principals.hosts(name, name);
  }

  /**
   * Whether {@code --host} only adds names. Such a certificate is reissued without {@code
   * --rotate}, so that a cluster starts with a newer Compose file, or with a new public host.
   */
  private static boolean gainsHosts(
      RoleCertificateFiles role, String name, Map<String, Set<String>> given) throws IOException {
    Set<String> wanted = given.getOrDefault(name, Set.of());
    return wanted.containsAll(role.hosts()) && wanted.size() > role.hosts().size();
  }

  /** Checks all existing certificates before any is changed, and reports all problems at once. */
  private void requireValid(
      CertificateDirectory certificates,
      List<String> names,
      Map<String, Set<String>> given,
      Instant now)
      throws IOException, CommandFailure {
    List<String> problems = new ArrayList<>();
    for (String name : names) {
      RoleCertificateFiles role = certificates.role(name);
      if (!role.isPresent() || rotate.contains(name)) {
        continue;
      }
      if (!role.hosts().equals(hostsOf(certificates, name, given))
          && !gainsHosts(role, name, given)) {
        problems.add(
            "%s: its certificate is for %s, not for %s; --rotate %s replaces it"
                .formatted(
                    name,
                    String.join(", ", role.hosts()),
                    String.join(", ", new TreeSet<>(hostsOf(certificates, name, given))),
                    name));
      }
      if (role.expiresAt().isBefore(now)) {
        problems.add(
            "%s: its certificate %s; --rotate %s replaces it"
                .formatted(name, CertificateExpiry.describe(role.expiresAt(), now), name));
      }
      if (!isTrusted(certificates, role)) {
        problems.add(
            "%s: its certificate is from another authority; --rotate %s replaces it"
                .formatted(name, name));
      }
    }
    if (!problems.isEmpty()) {
      throw CommandFailure.refused(String.join("\n", problems));
    }
  }

  private boolean isTrusted(CertificateDirectory certificates, RoleCertificateFiles role)
      throws IOException {
    if (!certificates.hasAuthority()) {
      return false;
    }
    List<X509Certificate> authorities = certificates.authorities();
    return role.isSignedBy(forget ? authorities.subList(0, 1) : authorities);
  }

  private void create(
      CertificateDirectory certificates, List<String> names, Map<String, Set<String>> given)
      throws IOException {
    if (!certificates.hasAuthority() || rotate.contains(CertificateDirectory.AUTHORITY)) {
      certificates.createAuthority();
    }
    for (String name : names) {
      if (!certificates.role(name).isPresent()
          || rotate.contains(name)
          || gainsHosts(certificates.role(name), name, given)) {
        certificates.issue(name, hostsOf(certificates, name, given));
      }
    }
    if (forget) {
      certificates.removeOldAuthorities();
    }
    certificates.writeAuthorities(names);
  }

  private void print(CertificateDirectory certificates, List<String> names) throws IOException {
    Map<String, Instant> expiry = new LinkedHashMap<>();
    for (String name : names) {
      expiry.put(name, certificates.role(name).expiresAt());
    }
    printout.result(Map.of("done", certificates.done()), Map.of("expiresAt", expiry));
    certificates.done().forEach(printout::line);
    if (certificates.done().isEmpty()) {
      printout.line("nothing to do: all %d certificates exist".formatted(names.size()));
    }
  }
}
