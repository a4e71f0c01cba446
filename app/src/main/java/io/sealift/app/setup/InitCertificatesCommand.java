package io.sealift.app.setup;

import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.file.GitIgnore;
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
import java.util.stream.Stream;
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
  private List<String> rolesToRotate = List.of();

  @Option(
      names = "--forget-old-ca",
      description =
          "Trust only the newest authority. Refused while a role has a certificate of an old one.")
  private boolean forgetOldAuthorities;

  /** Creates a command that reads the time from this clock. */
  public InitCertificatesCommand(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  protected void run() throws IOException, CommandFailure {
    CountOptionValidator.requireUpTo(MAX_BROKERS, "--brokers", brokers);
    CountOptionValidator.requireUpTo(MAX_DAYS, "--days", days);
    if (Files.isDirectory(directory.resolve("agent"))
        && (forgetOldAuthorities || rolesToRotate.contains(CertificateDirectory.AUTHORITY))) {
      throw CommandFailure.refused(directory + " is from server init")
          .with(Remedy.of("to replace its authority", "server init", "--new-authority"));
    }
    List<String> roleNames = roleNames();
    Map<String, Set<String>> hostsByRole = HostOptionParser.parseRoleHosts(hosts, roleNames);
    for (String name : rolesToRotate) {
      if (!roleNames.contains(name) && !name.equals(CertificateDirectory.AUTHORITY)) {
        throw CommandFailure.usage(
            "--rotate: unknown role \"%s\"; there are: ca, %s"
                .formatted(name, String.join(", ", roleNames)));
      }
    }
    Instant now = clock.instant();
    CertificateDirectory certificates =
        new CertificateDirectory(directory, now, Duration.ofDays(days));
    requireValid(certificates, roleNames, hostsByRole, now);
    create(certificates, roleNames, hostsByRole);
    GitIgnore.add(
        directory,
        Stream.concat(Stream.of(CertificateDirectory.AUTHORITY), roleNames.stream()).toList());
    print(certificates, roleNames);
  }

  private List<String> roleNames() throws CommandFailure {
    List<String> roleNames = new ArrayList<>();
    for (int number = 1; number <= brokers; number++) {
      roleNames.add(Principals.broker(number));
    }
    roleNames.add(Principals.COORDINATOR);
    for (RegionId region : RegionNameParser.parse("--regions", regions)) {
      roleNames.add(Principals.agent(region));
    }
    roleNames.addAll(List.of(Principals.PRODUCER, Principals.MONITOR, Principals.ADMIN));
    return roleNames;
  }

  /**
   * Returns the host names for a role's new certificate: those from {@code --host}, or else those
   * of its existing certificate.
   */
  private static Set<String> hostsOf(
      CertificateDirectory certificates, String name, Map<String, Set<String>> hostsByRole)
      throws IOException {
    if (hostsByRole.containsKey(name)) {
      return hostsByRole.get(name);
    }
    RoleCertificateFiles role = certificates.role(name);
    return role.isPresent() ? role.hosts() : Principals.hosts(name, name);
  }

  /**
   * Whether {@code --host} only adds names. Such a certificate is reissued without {@code
   * --rotate}, so that a cluster starts with a newer Compose file, or with a new public host.
   */
  private static boolean gainsHosts(
      RoleCertificateFiles role, String name, Map<String, Set<String>> hostsByRole)
      throws IOException {
    Set<String> requestedHosts = hostsByRole.getOrDefault(name, Set.of());
    return requestedHosts.containsAll(role.hosts()) && requestedHosts.size() > role.hosts().size();
  }

  /** Checks all existing certificates before any is changed, and reports all problems at once. */
  private void requireValid(
      CertificateDirectory certificates,
      List<String> roleNames,
      Map<String, Set<String>> hostsByRole,
      Instant now)
      throws IOException, CommandFailure {
    List<String> problems = new ArrayList<>();
    for (String name : roleNames) {
      RoleCertificateFiles role = certificates.role(name);
      if (!role.isPresent() || rolesToRotate.contains(name)) {
        continue;
      }
      if (!role.hosts().equals(hostsOf(certificates, name, hostsByRole))
          && !gainsHosts(role, name, hostsByRole)) {
        problems.add(
            "%s: its certificate is for %s, not for %s; --rotate %s replaces it"
                .formatted(
                    name,
                    String.join(", ", role.hosts()),
                    String.join(", ", new TreeSet<>(hostsOf(certificates, name, hostsByRole))),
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
    return role.isSignedBy(forgetOldAuthorities ? authorities.subList(0, 1) : authorities);
  }

  private void create(
      CertificateDirectory certificates,
      List<String> roleNames,
      Map<String, Set<String>> hostsByRole)
      throws IOException {
    if (!certificates.hasAuthority() || rolesToRotate.contains(CertificateDirectory.AUTHORITY)) {
      certificates.createAuthority();
    }
    for (String name : roleNames) {
      if (!certificates.role(name).isPresent()
          || rolesToRotate.contains(name)
          || gainsHosts(certificates.role(name), name, hostsByRole)) {
        certificates.issue(name, hostsOf(certificates, name, hostsByRole));
      }
    }
    if (forgetOldAuthorities) {
      certificates.removeOldAuthorities();
    }
    certificates.writeAuthorities(roleNames);
  }

  private void print(CertificateDirectory certificates, List<String> roleNames) throws IOException {
    Map<String, Instant> expiry = new LinkedHashMap<>();
    for (String name : roleNames) {
      expiry.put(name, certificates.role(name).expiresAt());
    }
    commandOutput.result(Map.of("done", certificates.changes()), Map.of("expiresAt", expiry));
    certificates.changes().forEach(commandOutput::line);
    if (certificates.changes().isEmpty()) {
      commandOutput.line("nothing to do: all %d certificates exist".formatted(roleNames.size()));
    }
  }
}
