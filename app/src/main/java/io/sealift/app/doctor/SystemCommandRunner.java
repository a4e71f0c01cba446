package io.sealift.app.doctor;

import io.sealift.cli.terminal.PackageUpgradeDetector;
import io.sealift.client.ClusterFinder;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.message.CheckResult;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.runtime.privilege.Subprocesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs system programs such as systemctl and journalctl. A missing program is no error, because
 * {@code sealift doctor} must also work on machines without systemd.
 */
final class SystemCommandRunner {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final String ERROR_PREFIX = "sealift: ";

  private SystemCommandRunner() {}

  static boolean hasSystemd() {
    return Files.isDirectory(Path.of("/run/systemd/system"));
  }

  /** Runs a command and returns its output, or an empty string if it cannot be run. */
  static String output(String... command) {
    try {
      ProcessBuilder program = Subprocesses.systemTool(List.of(command));
      return EffectiveUser.asRoot(() -> Subprocesses.run(command[0], program, TIMEOUT))
          .text()
          .strip();
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Checks a systemd unit. Empty if systemd does not know the unit, or neither runs nor enables it.
   */
  static Optional<CheckResult> checkUnit(String name) {
    Map<String, String> properties =
        ClusterFinder.parseVariables(
            hasSystemd()
                ? output(
                    "systemctl",
                    "show",
                    "-p",
                    "ActiveState,SubState,UnitFileState,StatusText,InvocationID",
                    name)
                : "");
    if (hasSystemd() && !properties.containsKey("ActiveState")) {
      return Optional.of(
          CheckResult.notChecked("service", "systemd gives no answer about " + name));
    }
    String state = properties.getOrDefault("ActiveState", "inactive");
    String status = properties.getOrDefault("StatusText", "");
    if (state.equals("active") && status.startsWith(PackageUpgradeDetector.NEEDS_RESTART)) {
      return Optional.of(
          CheckResult.failed(
              "service",
              name + " " + status,
              "when VMs on linked disks may pause, run 'systemctl restart %s', and resume them"
                  .formatted(name)));
    }
    if (state.equals("active")) {
      return Optional.of(CheckResult.ok("service", name + " runs"));
    }
    if ("start".equals(properties.get("SubState"))) {
      return Optional.of(
          status.isEmpty()
              ? CheckResult.failed(
                  "ready", name + " is still starting", "wait a minute, and repeat this command")
              : CheckResult.failed(
                  "ready",
                  "%s is still starting: %s".formatted(name, status),
                  "fix this cause; the service then continues by itself"));
    }
    if (state.equals("inactive")) {
      return "enabled".equals(properties.get("UnitFileState"))
          ? Optional.of(stoppedResult(name))
          : Optional.empty();
    }
    // Read only the log of the unit's last start, because earlier errors may be fixed by now.
    String invocationFilter = "INVOCATION_ID=" + properties.get("InvocationID");
    String log =
        output(
            "journalctl",
            "-q",
            "-o",
            "cat",
            "-n",
            "50",
            invocationFilter,
            "+",
            "_SYSTEMD_" + invocationFilter);
    return Optional.of(
        CheckResult.failed(
            "service",
            name + " has failed: " + findFailureCause(log),
            "fix the cause, then run: systemctl restart " + name));
  }

  /** Returns the check of a unit only if it has failed. Suits a service that runs now and then. */
  static Optional<CheckResult> checkFailedUnit(String name) {
    return hasSystemd()
            && output("systemctl", "show", "-P", "ActiveState", name).strip().equals("failed")
        ? checkUnit(name)
        : Optional.empty();
  }

  /**
   * Finds the cause of a failure in a unit's log: Sealift's last error, or else systemd's first.
   */
  static String findFailureCause(String log) {
    return log.lines()
        .filter(line -> line.startsWith(ERROR_PREFIX))
        .reduce((earlier, later) -> later)
        .map(line -> line.substring(ERROR_PREFIX.length()))
        .or(() ->
            log.lines()
                .filter(line -> line.matches(".*: (Failed|Main process exited|.* OOM killer).*"))
                .findFirst())
        .orElse("this user finds no cause in the journal");
  }

  /**
   * Checks that a systemd service can write to the directory, and returns {@code ifWritable} if so.
   * Tests inside the service's mount namespace, because the service still sees the mounts from the
   * time of its start.
   */
  static CheckResult checkAsService(String unit, Path directory, CheckResult ifWritable) {
    if (!EffectiveUser.isSwitched() || !hasSystemd()) {
      return ifWritable;
    }
    String pid = output("systemctl", "show", "--value", "-p", "MainPID", unit);
    String user = ServiceUser.NAME;
    String output =
        output(
            "nsenter",
            "--mount",
            "--target=" + (pid.equals("0") ? "1" : pid),
            "setpriv",
            "--reuid=" + user,
            "--regid=" + user,
            "--init-groups",
            "sh",
            "-c",
            "test -w \"$0\" && echo writable || echo denied",
            directory.toString());
    return switch (output) {
      case "writable" -> ifWritable;
      case "denied" ->
          CheckResult.failed(
              "disk",
              "%s may not write to %s".formatted(unit, directory),
              "give it to the user sealift, check the unit's ReadWritePaths, and restart the"
                  + " service");
      default ->
          CheckResult.notChecked(
              "disk", "whether the sandbox of %s lets it write to %s".formatted(unit, directory));
    };
  }

  static CheckResult stoppedResult(String unit) {
    return CheckResult.failed("service", unit + " does not run", "systemctl enable --now " + unit);
  }

  /**
   * Checks that the system clock is synchronized by NTP. This is the fallback for a machine that
   * cannot compare its clock with the cluster's.
   */
  static CheckResult checkClock() {
    return hasSystemd()
            && output("timedatectl", "show", "--value", "-p", "NTPSynchronized").equals("yes")
        ? CheckResult.ok("clock", "follows a time server")
        : CheckResult.notChecked(
            "clock",
            "neither a time server nor another machine confirms "
                + ReadableTime.utc(Instant.now()));
  }
}
