package io.sealift.app.doctor;

import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.diagnosis.DiagnosticState;
import io.sealift.agent.monitor.AgentHealthChecks;
import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.layout.HeadOfficeRoles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.access.RegionRemovalMarkers;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.model.RegionId;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.Urls;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.MachineChecks;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.config.Loopback;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts the checks of the roles that a machine has. Confined to one thread. */
final class RoleChecks {
  private static final Pattern CLOCK_OFFSET =
      Pattern.compile("(?m)^" + MetricNames.AGENT_CLOCK_OFFSET + "\\S* (-?\\d\\S*)$");

  private final CheckRunner runner;
  private final BugReport report;
  private final Map<String, String> environment;

  private boolean isHeadOffice;
  private boolean isServerDown;
  private boolean isKafkaDown;
  private boolean isTrial;
  private boolean isPackage;

  RoleChecks(CheckRunner runner, BugReport report, Map<String, String> environment) {
    this.runner = runner;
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
        Properties properties = file.isPresent() ? Role.read(file.get()) : new Properties();
        report.registerSecrets(properties);
        // Skip a role that is not set up. The Debian package installs a settings file for every
        // role, but without a Kafka address.
        if (!role.isSetIn(properties)
            && !role.isSetIn(environment)
            && !properties.containsKey("kafka.bootstrap-servers")) {
          continue;
        }
        ConfigValues values =
            role == Role.AGENT
                ? RegionAgentConfig.readWithAnyCertificate(file, environment)
                : role.settings(file, environment);
        runner.add(CheckResult.ok("settings", source));
        report.addSettings(source, role.keys(), values);
        switch (role) {
          case KAFKA -> checkKafka(file, BrokerConfig.of(values));
          case COORDINATOR -> checkCoordinator(file, CoordinatorSettings.of(values));
          case AGENT ->
              checkAgent(
                  file,
                  RegionAgentConfig.of(
                      values, isTrial ? Optional.empty() : HeadOfficeRoles.coordinatorUrl(file)));
        }
      } catch (AccessDeniedException e) {
        runner.add(CheckRunner.resultOfFailure("settings", source, e));
        SystemCommandRunner.checkUnit(role.service()).ifPresent(runner::add);
      } catch (ConfigException e) {
        reportInvalidSettings(role, source, e.problems());
      } catch (IOException | IllegalArgumentException e) {
        reportInvalidSettings(role, source, List.of("cannot be read: " + e.getMessage()));
      }
    }
  }

  private void reportInvalidSettings(Role role, String source, List<String> problems) {
    problems.forEach(problem ->
        runner.add(
            CheckResult.failed(
                "settings", source + ": " + problem, "correct it, and restart " + role.service())));
    runner.add(
        CheckResult.notChecked(
            "service", role.service() + " with its disks, certificates and ports"));
  }

  private boolean checkRunning(LocalServiceCheck service, Optional<String> failure) {
    CheckResult result = service.check(failure);
    runner.add(result);
    return !result.hasFailed();
  }

  private void checkDisk(Role role, Path directory, long reserveBytes) {
    boolean isService = isPackage;
    runner.start(
        "disk",
        directory,
        () -> {
          CheckResult result = MachineChecks.checkDisk(directory, reserveBytes);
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
  private static CheckResult checkPublicAddress(URI url) throws IOException {
    Endpoint address = Urls.server(url);
    String text = "the address for sites, %s, ".formatted(address);
    return new NetworkPathProbe(address, PortKind.API, Optional.of(NetworkChecks.anyCertificate()))
        .findFault()
        .map(fault ->
            CheckResult.notChecked(
                "name",
                text
                    + "does not work from here (%s); run the doctor at a remote site"
                        .formatted(fault.finding())))
        .orElseGet(() -> CheckResult.ok("name", text + "answers"));
  }

  private void checkCertificate(Path file) {
    runner.start("certificate", file, () -> MachineChecks.checkCertificate(file, Instant.now()));
  }

  private void checkKafka(Optional<Path> file, BrokerConfig broker) {
    checkDisk(Role.KAFKA, broker.dataDirectory(), 0);
    checkCertificate(
        broker.certificateDirectory().resolve(RoleCertificateFiles.KEY_AND_CERTIFICATE));
    String host = Loopback.isLoopback(broker.host()) ? broker.host() : "localhost";
    isKafkaDown =
        !isTrial
            && !checkRunning(
                new LocalServiceCheck(
                    Role.KAFKA,
                    file,
                    LocalServiceCheck.probeFor(host, broker.port(), PortKind.KAFKA, true).toList()),
                Optional.empty());
  }

  private void checkCoordinator(Optional<Path> file, CoordinatorSettings settings) {
    isHeadOffice = true;
    checkDisk(Role.COORDINATOR, settings.dataDirectory(), settings.diskReserve().bytes());
    settings.backupDirectory().ifPresent(directory -> checkDisk(Role.COORDINATOR, directory, 0));
    settings.certificate().map(CertificateFiles::certificate).ifPresent(this::checkCertificate);
    settings.kafka().clientCertificate().ifPresent(this::checkCertificate);
    if (isTrial) {
      return;
    }
    boolean hasTls = settings.certificate().isPresent();
    if (isKafkaDown) {
      runner.add(CheckResult.notChecked("service", "sealift-coordinator needs Kafka"));
      return;
    }
    isServerDown =
        !checkRunning(
            new LocalServiceCheck(
                Role.COORDINATOR,
                file,
                LocalServiceCheck.probeFor(
                        settings.bindHost(), settings.port(), PortKind.API, hasTls)
                    .toList()),
            Optional.empty());
    runner.startAll(
        "port",
        "Kafka",
        () ->
            NetworkChecks.checkKafka(
                settings.kafka(),
                KafkaRole.COORDINATOR,
                configuredRegions(settings),
                (short) settings.replicationFactor()));
    if (!isServerDown && settings.port() != 0) {
      settings
          .authority()
          .flatMap(CertificateAuthoritySettings::joinUrl)
          .ifPresent(url -> runner.start("name", url, () -> checkPublicAddress(URI.create(url))));
      runner.start(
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

  /** Returns the regions in the coordinator's settings that have not been removed. */
  private static Set<RegionId> configuredRegions(CoordinatorSettings settings) throws IOException {
    Set<RegionId> regions = new TreeSet<>(settings.regions());
    new RegionRemovalMarkers(
            new CoordinatorDataDirectory(settings.dataDirectory()).removedRegions())
        .read()
        .forEach(removed -> regions.remove(removed.region()));
    return regions;
  }

  private void checkAgent(Optional<Path> file, RegionAgentSettings settings) {
    AgentHealthChecks checks = new AgentHealthChecks(settings);
    checks.registerSecrets(report.redactor());
    Optional<DiagnosticState> diagnostics = checks.stateFile().flatMap(DiagnosticState::read);
    diagnostics.ifPresent(state -> report.addDiagnostics(settings.agentId(), state));
    checks
        .directories()
        .forEach((directory, reserveBytes) -> checkDisk(Role.AGENT, directory, reserveBytes));
    settings.kafka().clientCertificate().ifPresent(this::checkCertificate);
    if (isTrial) {
      return;
    }
    List<NetworkPathProbe> ports =
        Stream.concat(
                LocalServiceCheck.probeFor(
                    settings.bindHost(), settings.ports().control(), PortKind.CONTROL, true),
                LocalServiceCheck.probeFor(
                    settings.bindHost(), settings.ports().block(), PortKind.BLOCK, false))
            .toList();
    boolean isRunning =
        checkRunning(
            new LocalServiceCheck(Role.AGENT, file, ports),
            diagnostics.flatMap(DiagnosticState::failure).map(UntrustedText::text));
    if (isRunning && settings.ports().management() != 0) {
      boolean comparesClock = !isHeadOffice;
      runner.startAll(
          "ready",
          "the agent's management port",
          () -> checkReadinessAndClock(checks, comparesClock));
    } else {
      runner.add(CheckResult.notChecked("ready", "the agent's store and keys"));
    }
    // Ignore a stopped agent's saved diagnostic state: it may name outdated certificates.
    Optional<DiagnosticState> currentDiagnostics = isRunning ? diagnostics : Optional.empty();
    var sources = currentDiagnostics.map(DiagnosticState::sources).orElse(List.of());
    if (!isKafkaDown) {
      checks.startNetworkChecks(runner, sources);
    }
    if (sources.isEmpty() && !isHeadOffice) {
      runner.add(
          CheckResult.notChecked(
              "port", "the agent knows no hub and no agent at the head office now"));
    }
  }

  private static List<CheckResult> checkReadinessAndClock(
      AgentHealthChecks checks, boolean comparesClock) throws IOException, InterruptedException {
    String readyResponse = getManagementPage(checks.settings(), "/health/ready");
    List<CheckResult> results = new ArrayList<>();
    results.add(
        checks.readiness(
            readyResponse.equals("ready")
                ? Optional.empty()
                : Optional.of(readyResponse.replaceFirst("^not ready: ", ""))));
    Matcher offset = CLOCK_OFFSET.matcher(getManagementPage(checks.settings(), "/metrics"));
    if (comparesClock && offset.find()) {
      results.add(
          MachineChecks.checkClock(
              Optional.of(Duration.ofSeconds((long) Double.parseDouble(offset.group(1))))));
    }
    return results;
  }

  private static String getManagementPage(RegionAgentSettings agent, String path)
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
