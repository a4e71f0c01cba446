package io.sealift.app.doctor;

import io.sealift.agent.AgentHealthChecks;
import io.sealift.agent.RegionAgentConfig;
import io.sealift.agent.RegionAgentSettings;
import io.sealift.agent.diagnosis.DiagnosticState;
import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.layout.HeadOfficeRoles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.model.RegionId;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.Urls;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.MachineChecks;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.CertificateFiles;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts the checks of the roles that a machine has. Confined to one thread. */
final class RoleChecks {
  private static final Pattern CLOCK_OFFSET =
      Pattern.compile("(?m)^" + MetricNames.AGENT_CLOCK_OFFSET + "\\S* (-?\\d\\S*)$");

  private final CheckRunner list;
  private final BugReport report;
  private final Map<String, String> environment;

  private boolean isHeadOffice;
  private boolean isServerDown;
  private boolean isKafkaDown;
  private boolean isTrial;
  private boolean isPackage;

  RoleChecks(CheckRunner list, BugReport report, Map<String, String> environment) {
    this.list = list;
    this.report = report;
    this.environment = environment;
  }

  /**
   * Whether the checks found this machine's coordinator or broker down. A check of the user's login
   * to that cluster would then fail too.
   */
  boolean isServerDown() {
    return isServerDown || isKafkaDown;
  }

  /**
   * Starts the checks of each site of a trial cluster ({@code sealift up}). Ports are not checked,
   * because a trial cluster picks them itself, and the login check shows whether it runs.
   */
  void startInTrial(TrialClusterLayout trial) throws IOException {
    isTrial = true;
    for (RegionId region : trial.regions()) {
      startIn(trial.site(region));
    }
  }

  void startIn(MachineLayout layout) {
    isPackage = layout.equals(MachineLayout.PACKAGE);
    for (Role role : Role.values()) {
      Path path = role.fileIn(layout.settings());
      Optional<Path> file = Files.notExists(path) ? Optional.empty() : Optional.of(path);
      String source = file.map(Path::toString).orElse("the environment of " + role.service());
      try {
        Properties given = file.isPresent() ? Role.read(file.get()) : new Properties();
        report.learn(given);
        // Skip a role that is not set up. The Debian package installs a settings file for every
        // role, but without a Kafka address.
        if (!role.isSetIn(given)
            && !role.isSetIn(environment)
            && !given.containsKey("kafka.bootstrap-servers")) {
          continue;
        }
        ConfigValues values =
            role == Role.AGENT
                ? RegionAgentConfig.readWithAnyCertificate(file, environment)
                : role.settings(file, environment);
        list.add(CheckResult.ok("settings", source));
        report.addSettings(source, role.keys(), values);
        switch (role) {
          case KAFKA -> kafka(file, BrokerConfig.of(values));
          case COORDINATOR -> coordinator(file, CoordinatorSettings.of(values));
          case AGENT ->
              agent(
                  file,
                  RegionAgentConfig.of(
                      values, isTrial ? Optional.empty() : HeadOfficeRoles.coordinatorUrl(file)));
        }
      } catch (AccessDeniedException e) {
        list.add(CheckRunner.unfinished("settings", source, e));
        SystemCommandRunner.unit(role.service()).ifPresent(list::add);
      } catch (ConfigException e) {
        invalid(role, source, e.problems());
      } catch (IOException | IllegalArgumentException e) {
        invalid(role, source, List.of("cannot be read: " + e.getMessage()));
      }
    }
  }

  private void invalid(Role role, String source, List<String> problems) {
    problems.forEach(
        problem ->
            list.add(
                CheckResult.failed(
                    "settings",
                    source + ": " + problem,
                    "correct it, and restart " + role.service())));
    list.add(
        CheckResult.notChecked(
            "service", role.service() + " with its disks, certificates and ports"));
  }

  private boolean runs(LocalServiceCheck service, Optional<String> failure) {
    CheckResult result = service.check(failure);
    list.add(result);
    return !result.hasFailed();
  }

  private void disk(Role role, Path directory, long reserve) {
    boolean isService = isPackage;
    list.start(
        "disk",
        directory,
        () -> {
          CheckResult result = MachineChecks.disk(directory, reserve);
          return !result.hasFailed() && isService
              ? SystemCommandRunner.checkAsService(role.service(), directory, result)
              : result;
        });
  }

  /**
   * Tests whether the coordinator's public URL, which joining sites use, is reachable. A failure is
   * reported as "not checked", because many routers do not let a machine reach its own public
   * address (no hairpin NAT).
   */
  private static CheckResult publicAddress(URI url) throws IOException {
    Endpoint address = Urls.server(url);
    String text = "the address for sites, %s, ".formatted(address);
    return new NetworkPathProbe(address, PortKind.API, Optional.of(NetworkChecks.anyCertificate()))
        .fault()
        .map(
            fault ->
                CheckResult.notChecked(
                    "name",
                    text
                        + "does not work from here (%s); run the doctor at a branch"
                            .formatted(fault.finding())))
        .orElseGet(() -> CheckResult.ok("name", text + "answers"));
  }

  private void certificate(Path file) {
    list.start("certificate", file, () -> MachineChecks.certificate(file, Instant.now()));
  }

  private void kafka(Optional<Path> file, BrokerConfig broker) {
    disk(Role.KAFKA, broker.data(), 0);
    certificate(broker.certificate().resolve(RoleCertificateFiles.BOTH));
    String host = broker.host().startsWith("127.") ? broker.host() : "localhost";
    isKafkaDown =
        !isTrial
            && !runs(
                new LocalServiceCheck(
                    Role.KAFKA,
                    file,
                    LocalServiceCheck.port(host, broker.port(), PortKind.KAFKA, true).toList()),
                Optional.empty());
  }

  private void coordinator(Optional<Path> file, CoordinatorSettings settings) {
    isHeadOffice = true;
    disk(Role.COORDINATOR, settings.dataDirectory(), settings.diskReserve().bytes());
    settings.backupDirectory().ifPresent(directory -> disk(Role.COORDINATOR, directory, 0));
    settings.certificate().map(CertificateFiles::certificate).ifPresent(this::certificate);
    settings.kafka().clientCertificate().ifPresent(this::certificate);
    if (isTrial) {
      return;
    }
    boolean hasTls = settings.certificate().isPresent();
    if (isKafkaDown) {
      list.add(CheckResult.notChecked("service", "sealift-coordinator needs Kafka"));
      return;
    }
    isServerDown =
        !runs(
            new LocalServiceCheck(
                Role.COORDINATOR,
                file,
                LocalServiceCheck.port(settings.bindHost(), settings.port(), PortKind.API, hasTls)
                    .toList()),
            Optional.empty());
    list.startAll("port", "Kafka", () -> NetworkChecks.kafka(settings.kafka()));
    if (!isServerDown && settings.port() != 0) {
      settings
          .authority()
          .flatMap(CertificateAuthoritySettings::joinUrl)
          .ifPresent(url -> list.start("name", url, () -> publicAddress(URI.create(url))));
      list.start(
          "ready",
          "the coordinator",
          () ->
              LocalServiceCheck.get(
                              settings.bindHost(), settings.port(), hasTls, SiteApi.READY.path())
                          .status()
                      == HttpURLConnection.HTTP_OK
                  ? CheckResult.ok("ready", "the coordinator takes requests")
                  : CheckResult.failed(
                      "ready", "the coordinator takes no requests", "to see why: sealift status"));
    }
  }

  private void agent(Optional<Path> file, RegionAgentSettings settings) {
    AgentHealthChecks checks = new AgentHealthChecks(settings);
    checks.registerSecrets(report.redaction());
    Optional<DiagnosticState> notes = checks.notesFile().flatMap(DiagnosticState::read);
    notes.ifPresent(own -> report.addNotes(settings.agentId(), own));
    checks.directories().forEach((directory, reserve) -> disk(Role.AGENT, directory, reserve));
    settings.kafka().clientCertificate().ifPresent(this::certificate);
    if (isTrial) {
      return;
    }
    List<NetworkPathProbe> ports =
        Stream.concat(
                LocalServiceCheck.port(
                    settings.bindHost(), settings.ports().control(), PortKind.CONTROL, true),
                LocalServiceCheck.port(
                    settings.bindHost(), settings.ports().block(), PortKind.BLOCK, false))
            .toList();
    boolean runs =
        runs(
            new LocalServiceCheck(Role.AGENT, file, ports),
            notes.flatMap(DiagnosticState::failure).map(UntrustedText::text));
    if (runs && settings.ports().management() != 0) {
      boolean comparesClock = !isHeadOffice;
      list.startAll("ready", "the agent's management port", () -> ask(checks, comparesClock));
    } else {
      list.add(CheckResult.notChecked("ready", "the agent's store and keys"));
    }
    // Ignore a stopped agent's saved diagnostic state: it may name outdated certificates.
    Optional<DiagnosticState> current = runs ? notes : Optional.empty();
    var sources = current.map(DiagnosticState::sources).orElse(List.of());
    if (!isKafkaDown) {
      checks.startNetworkChecks(list, sources);
    }
    if (sources.isEmpty() && !isHeadOffice) {
      list.add(
          CheckResult.notChecked(
              "port", "the agent knows no hub and no agent at the head office now"));
    }
  }

  private static List<CheckResult> ask(AgentHealthChecks checks, boolean comparesClock)
      throws IOException, InterruptedException {
    String ready = page(checks.settings(), "/health/ready");
    List<CheckResult> results = new ArrayList<>();
    results.add(
        checks.readiness(
            ready.equals("ready")
                ? Optional.empty()
                : Optional.of(ready.replaceFirst("^not ready: ", ""))));
    Matcher offset = CLOCK_OFFSET.matcher(page(checks.settings(), "/metrics"));
    if (comparesClock && offset.find()) {
      results.add(
          MachineChecks.clock(
              Optional.of(Duration.ofSeconds((long) Double.parseDouble(offset.group(1))))));
    }
    return results;
  }

  private static String page(RegionAgentSettings agent, String path)
      throws IOException, InterruptedException {
    var port = agent.management();
    return new String(
            LocalServiceCheck.get(
                    port.bindHost(),
                    agent.ports().management(),
                    port.certificate().isPresent(),
                    path)
                .body(),
            StandardCharsets.UTF_8)
        .strip();
  }
}
