package io.sealift.app.doctor;

import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.cli.NativeTempDirectoryCheck;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.terminal.DoctorCheckFormatter;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.follow.LastFollowResult;
import io.sealift.client.follow.SystemdFollowTimers;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ShellQuoting;
import io.sealift.model.RegionId;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.MachineChecks;
import io.sealift.protocol.api.DiagnosisApi.CheckJson;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code doctor}: finds the roles, timers and logins of this machine, and checks each. */
@Command(
    name = "doctor",
    description = {
      "Check this machine, and say how to fix each failure.",
      "Checks services, settings, disks, clock, certificates, names, ports and packet size.",
      "Changes nothing. The exit code is 1 if a check fails."
    })
@SuppressWarnings("try") // The try blocks never refer to their EffectiveUser.Scope.
public final class DoctorCommand extends Subcommand {
  private static final Path SERVE_ENV_FILE = MachineLayout.PACKAGE.settings().resolve("serve.env");

  private final CheckRunner runner = new CheckRunner();
  private final BugReport report = new BugReport();
  private Optional<TrialClusterLayout> trial = Optional.empty();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Check only the site or the trial in this directory.")
  private @Nullable Path directory;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Also write a file for a bug report. It has no secrets.")
  private @Nullable Path reportFile;

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    if (directory != null && Files.notExists(directory)) {
      throw CommandFailure.usage("--dir: %s does not exist".formatted(directory));
    }
    if (reportFile != null
        && Files.exists(reportFile)
        && !Files.isRegularFile(reportFile, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandFailure.usage("--report: %s is not a regular file".formatted(reportFile));
    }
    report.redactor().register(environment());
    startChecks();
    List<CheckResult> results = new ArrayList<>(runner.results());
    if (results.isEmpty()) {
      results.add(
          CheckResult.failed(
              "settings",
              "found no site, no timer and no login",
              "name a site's directory with --dir, or run 'sealift login', 'sealift join' or"
                  + " 'sealift server init'"));
    } else if (results.stream()
        .allMatch(result -> result.verdict() == CheckResult.Verdict.NOT_CHECKED)) {
      results.add(
          CheckResult.failed("settings", "nothing could be checked", "run the doctor as root"));
    } else {
      results.add(checkTempDirectory());
      if (results.stream().noneMatch(result -> result.check().equals("clock"))) {
        results.add(SystemCommandRunner.checkClock());
      }
    }
    List<CheckJson> checks =
        results.stream()
            .map(result -> CheckJson.of(report.redactor().redact(result), UntrustedText::text))
            .toList();
    long failed = results.stream().filter(CheckResult::hasFailed).count();
    long passed =
        results.stream().filter(result -> result.verdict() == CheckResult.Verdict.OK).count();
    DoctorCheckFormatter.brief(checks).forEach(commandOutput::line);
    commandOutput.line(
        "%d ok, %d failed, %d not checked."
            .formatted(passed, failed, results.size() - passed - failed));
    if (reportFile != null) {
      try {
        AtomicFile.writePrivate(
            reportFile, report.text(DoctorCheckFormatter.of(checks), environment(), trial));
      } catch (IOException e) {
        throw CommandFailure.failed(
            "cannot write %s: %s".formatted(reportFile, Directories.reason(e)), e);
      }
      commandOutput.line(
          "Wrote %s. It has no secrets, but it names your machines and images."
              .formatted(reportFile));
    }
    commandOutput.result(Map.of("failed", failed), Map.of("checks", checks));
    exitWith(failed == 0 ? ExitCode.DONE : ExitCode.FAILED);
  }

  private void startChecks() throws IOException, InterruptedException {
    RoleChecks roleChecks = new RoleChecks(runner, report, environment());
    MachineLayout layout = directory == null ? MachineLayout.PACKAGE : MachineLayout.in(directory);
    try (EffectiveUser.Scope services = layout.actAsServices()) {
      roleChecks.startIn(layout);
    } catch (IOException e) {
      runner.add(
          CheckResult.failed(
              "service",
              Directories.reason(e),
              "runuser -u %s -- sealift doctor".formatted(ServiceUser.NAME)));
    }
    if (directory == null) {
      startHostChecks();
    } else {
      TrialClusterLayout clusterLayout = new TrialClusterLayout(directory);
      trial =
          Files.isDirectory(clusterLayout.sites()) ? Optional.of(clusterLayout) : Optional.empty();
    }
    if (roleChecks.isServerDown()) {
      runner.add(CheckResult.notChecked("login", "it needs the services above"));
    } else if (directory == null ? hasLogin() : trial.isPresent()) {
      startLoginChecks(environment(), Optional.empty());
    }
    if (trial.isPresent()) {
      roleChecks.startInTrial(trial.get());
    }
  }

  private static CheckResult checkTempDirectory() {
    Path tempDirectory = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      CheckResult disk = MachineChecks.checkDisk(tempDirectory, 0);
      return disk.verdict() != CheckResult.Verdict.OK
              || NativeTempDirectoryCheck.allowsPrograms(tempDirectory, 0)
          ? disk
          : CheckResult.failed(
              "disk",
              "programs cannot run from %s (noexec)".formatted(tempDirectory),
              "add -Djava.io.tmpdir=DIRECTORY to SEALIFT_JAVA_OPTS");
    } catch (IOException e) {
      return CheckRunner.resultOfFailure("disk", tempDirectory.toString(), e);
    }
  }

  private boolean hasLogin() {
    try {
      return Stream.of(
                  ClientSettings.DIRECTORY, ClientSettings.ENDPOINT, ClientSettings.ACCESS_KEY_ID)
              .anyMatch(name -> !environment().getOrDefault(name, "").isBlank())
          || environment().containsKey(ClientSettings.LOGIN)
          || SavedContexts.of(environment()).current().isPresent();
    } catch (CommandFailure e) {
      // The file of saved logins is damaged. Assume a login, so that its check reports the damage.
      return true;
    }
  }

  /**
   * Starts checking this host's image server and {@code image follow} timers, including the login
   * that each of them uses.
   */
  private void startHostChecks() throws InterruptedException {
    try {
      Optional<CheckResult> server = SystemCommandRunner.checkUnit("sealift-serve");
      if (server.isPresent()) {
        runner.add(server.get());
        Map<String, String> variables =
            ClusterFinder.parseVariables(Files.readString(SERVE_ENV_FILE).replaceAll("[\"']", ""));
        variables.putIfAbsent("XDG_CONFIG_HOME", "/var/lib/sealift-serve");
        startLoginChecks(
            variables,
            Pattern.compile("--region[ =]([a-z0-9-]+)")
                .matcher(variables.getOrDefault("SERVE_OPTIONS", ""))
                .results()
                .findFirst()
                .map(match -> new RegionId(match.group(1))));
      }
      for (SystemdFollowTimers.Saved timer : SystemdFollowTimers.list()) {
        String unit = SystemdFollowTimers.unitName(timer.entry());
        Path cache = Path.of(timer.directory());
        runner.add(
            SystemCommandRunner.checkUnit(unit + ".timer")
                .orElseGet(() -> SystemCommandRunner.stoppedResult(unit + ".timer")));
        LastFollowResult.read(cache)
            .flatMap(lastRun -> lastRun.report().error())
            .map(error ->
                CheckResult.failed(
                    "ready",
                    "the last run of %s has failed: %s".formatted(unit, error),
                    "fix this cause; the timer tries again, and 'image follow' does so at"
                        + " once"))
            // A run without a usable login, or a killed one, saves no result.
            .or(() -> SystemCommandRunner.checkFailedUnit(unit + ".service"))
            .ifPresent(runner::add);
        runner.start("disk", cache, () -> MachineChecks.checkDisk(cache, 0));
        startLoginChecks(SystemdFollowTimers.variables(timer), Optional.of(timer.entry().region()));
      }
    } catch (IOException | IllegalArgumentException e) {
      runner.add(
          CheckRunner.resultOfFailure(
              "settings", "the settings of the timers and of sealift-serve", e));
    }
  }

  private void startLoginChecks(Map<String, String> variables, Optional<RegionId> region)
      throws InterruptedException {
    report.redactor().register(variables);
    try {
      ClusterFinder.Cluster cluster =
          new ClusterFinder(variables).find(Optional.ofNullable(directory), Optional.empty());
      ClientSettings settings = cluster.settings();
      report.redactor().register(settings.accessKey().secret());
      trial = trial.or(() -> cluster.trial().map(TrialClusterLayout::new));
      if (cluster.isStopped().getAsBoolean()) {
        runner.add(
            CheckResult.failed(
                "service",
                "the trial does not run",
                "sealift up --dir "
                    + ShellQuoting.quoted(cluster.trial().orElseThrow().toString())));
        return;
      }

      runner.startAll(
          "login",
          settings.accessKey().id() + region.map(id -> " at " + id).orElse(""),
          new LoginChecks(settings, variables, region)::run);
    } catch (CommandFailure e) {
      runner.add(
          CheckResult.failed(
              "login",
              e.reason().replace("\n", "; "),
              "correct the variables, or run: sealift login"));
    }
  }
}
