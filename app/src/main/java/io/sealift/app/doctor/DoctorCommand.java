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
  private static final Path SERVE = MachineLayout.PACKAGE.settings().resolve("serve.env");

  private final CheckRunner list = new CheckRunner();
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
    report.redaction().learn(environment());
    startChecks();
    List<CheckResult> results = new ArrayList<>(list.results());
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
      results.add(temporaryFiles());
      if (results.stream().noneMatch(result -> result.check().equals("clock"))) {
        results.add(SystemCommandRunner.clock());
      }
    }
    List<CheckJson> checks =
        results.stream()
            .map(result -> CheckJson.of(report.redaction().redact(result), UntrustedText::text))
            .toList();
    long failed = results.stream().filter(CheckResult::hasFailed).count();
    long good =
        results.stream().filter(result -> result.verdict() == CheckResult.Verdict.OK).count();
    DoctorCheckFormatter.brief(checks).forEach(printout::line);
    printout.line(
        "%d ok, %d failed, %d not checked."
            .formatted(good, failed, results.size() - good - failed));
    if (reportFile != null) {
      try {
        AtomicFile.writePrivate(
            reportFile, report.text(DoctorCheckFormatter.of(checks), environment(), trial));
      } catch (IOException e) {
        throw CommandFailure.failed(
            "cannot write %s: %s".formatted(reportFile, Directories.reason(e)), e);
      }
      printout.line(
          "Wrote %s. It has no secrets, but it names your machines and images."
              .formatted(reportFile));
    }
    printout.result(Map.of("failed", failed), Map.of("checks", checks));
    exitWith(failed == 0 ? ExitCode.DONE : ExitCode.FAILED);
  }

  private void startChecks() throws IOException, InterruptedException {
    RoleChecks roles = new RoleChecks(list, report, environment());
    MachineLayout layout = directory == null ? MachineLayout.PACKAGE : MachineLayout.in(directory);
    try (EffectiveUser.Scope services = layout.actAsServices()) {
      roles.startIn(layout);
    } catch (IOException e) {
      list.add(
          CheckResult.failed(
              "service",
              Directories.reason(e),
              "runuser -u %s -- sealift doctor".formatted(ServiceUser.NAME)));
    }
    if (directory == null) {
      startOnHost();
    } else {
      TrialClusterLayout named = new TrialClusterLayout(directory);
      trial = Files.isDirectory(named.sites()) ? Optional.of(named) : Optional.empty();
    }
    if (roles.isServerDown()) {
      list.add(CheckResult.notChecked("login", "it needs the services above"));
    } else if (directory == null ? hasLogin() : trial.isPresent()) {
      startLogin(environment(), Optional.empty());
    }
    if (trial.isPresent()) {
      roles.startInTrial(trial.get());
    }
  }

  private static CheckResult temporaryFiles() {
    Path place = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      CheckResult disk = MachineChecks.disk(place, 0);
      return disk.verdict() != CheckResult.Verdict.OK
              || NativeTempDirectoryCheck.allowsPrograms(place, 0)
          ? disk
          : CheckResult.failed(
              "disk",
              "programs cannot run from %s (noexec)".formatted(place),
              "add -Djava.io.tmpdir=DIRECTORY to SEALIFT_JAVA_OPTS");
    } catch (IOException e) {
      return CheckRunner.unfinished("disk", place.toString(), e);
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
  private void startOnHost() throws InterruptedException {
    try {
      Optional<CheckResult> server = SystemCommandRunner.unit("sealift-serve");
      if (server.isPresent()) {
        list.add(server.get());
        Map<String, String> variables =
            ClusterFinder.read(Files.readString(SERVE).replaceAll("[\"']", ""));
        variables.putIfAbsent("XDG_CONFIG_HOME", "/var/lib/sealift-serve");
        startLogin(
            variables,
            Pattern.compile("--region[ =]([a-z0-9-]+)")
                .matcher(variables.getOrDefault("SERVE_OPTIONS", ""))
                .results()
                .findFirst()
                .map(found -> new RegionId(found.group(1))));
      }
      for (SystemdFollowTimers.Saved saved : SystemdFollowTimers.all()) {
        String unit = SystemdFollowTimers.unit(saved.entry());
        Path cache = Path.of(saved.directory());
        list.add(
            SystemCommandRunner.unit(unit + ".timer")
                .orElseGet(() -> SystemCommandRunner.stopped(unit + ".timer")));
        LastFollowResult.read(cache)
            .flatMap(pass -> pass.report().error())
            .map(
                error ->
                    CheckResult.failed(
                        "ready",
                        "the last run of %s has failed: %s".formatted(unit, error),
                        "fix this cause; the timer tries again, and 'image follow' does so at"
                            + " once"))
            // A run without a usable login, or a killed one, saves no result.
            .or(() -> SystemCommandRunner.failure(unit + ".service"))
            .ifPresent(list::add);
        list.start("disk", cache, () -> MachineChecks.disk(cache, 0));
        startLogin(SystemdFollowTimers.variables(saved), Optional.of(saved.entry().region()));
      }
    } catch (IOException | IllegalArgumentException e) {
      list.add(
          CheckRunner.unfinished("settings", "the settings of the timers and of sealift-serve", e));
    }
  }

  private void startLogin(Map<String, String> variables, Optional<RegionId> region)
      throws InterruptedException {
    report.redaction().learn(variables);
    try {
      ClusterFinder.Cluster cluster =
          new ClusterFinder(variables).find(Optional.ofNullable(directory), Optional.empty());
      ClientSettings settings = cluster.settings();
      report.redaction().learn(settings.accessKey().secret());
      trial = trial.or(() -> cluster.trial().map(TrialClusterLayout::new));
      if (cluster.isStopped().getAsBoolean()) {
        list.add(
            CheckResult.failed(
                "service",
                "the trial does not run",
                "sealift up --dir "
                    + ShellQuoting.quoted(cluster.trial().orElseThrow().toString())));
        return;
      }

      list.startAll(
          "login",
          settings.accessKey().id() + region.map(own -> " at " + own).orElse(""),
          new LoginChecks(settings, variables, region)::run);
    } catch (CommandFailure e) {
      list.add(
          CheckResult.failed(
              "login",
              e.reason().replace("\n", "; "),
              "correct the variables, or run: sealift login"));
    }
  }
}
