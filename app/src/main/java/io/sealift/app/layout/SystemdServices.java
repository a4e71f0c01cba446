package io.sealift.app.layout;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ShellQuoting;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.runtime.privilege.Subprocesses;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts roles as systemd services. On a machine without systemd, prints the commands to start them
 * by hand.
 */
public record SystemdServices(MachineLayout layout) {
  private static final Path RUNTIME_DIRECTORY = Path.of("/run/systemd/system");
  private static final Path UNIT_DIRECTORY = Path.of("/usr/lib/systemd/system");
  private static final Path DROP_IN_DIRECTORY = Path.of("/etc/systemd/system");
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** A readiness probe for a role. An {@link IOException} counts as not ready yet. */
  @FunctionalInterface
  public interface Readiness {
    boolean isReady() throws IOException, InterruptedException;
  }

  private boolean hasUnits() {
    return layout.isPackage()
        && Files.exists(UNIT_DIRECTORY.resolve(Role.AGENT.service() + ".service"));
  }

  public boolean canStart() {
    return hasUnits() && Files.isDirectory(RUNTIME_DIRECTORY);
  }

  /** The command line that runs the role in the foreground. */
  private String command(String program, SettingsFile settings) {
    return "%s%s %s --config %s"
        .formatted(
            hasUnits() ? "runuser -u %s -- ".formatted(ServiceUser.NAME) : "",
            program,
            settings.role().command(),
            ShellQuoting.quoted(settings.path().toString()));
  }

  /**
   * Stops the roles' services, and waits until they have ended. Does nothing without systemd.
   *
   * @throws CommandFailure with {@code FAILED} if systemctl fails
   */
  public void stop(List<SettingsFile> roles)
      throws IOException, InterruptedException, CommandFailure {
    if (canStart()) {
      // Stop in reverse order, Kafka last, because the other roles stop faster while it runs.
      for (int i = roles.size() - 1; i >= 0; i--) {
        systemctlOrFail("stop", roles.get(i).role().service());
      }
    }
  }

  /**
   * Enables the role's systemd service for every boot, and starts or restarts it without waiting
   * until it is ready.
   *
   * @throws CommandFailure with {@code FAILED} if systemctl fails
   */
  public void restartInBackground(SettingsFile settings)
      throws IOException, InterruptedException, CommandFailure {
    systemctlOrFail("--no-block", "restart", enable(settings));
  }

  /**
   * Starts a role now and at every boot, and returns when its unit is ready.
   *
   * @param verb {@code start}, or {@code restart} for changed settings
   * @throws CommandFailure with {@code FAILED} if the unit stops or is not ready in time
   */
  public void run(String verb, SettingsFile settings)
      throws IOException, InterruptedException, CommandFailure {
    run(verb, settings, () -> true);
  }

  /**
   * Runs {@code systemctl VERB} ({@code start} or {@code restart}) for a role. Waits until its unit
   * runs and the {@code readiness} probe succeeds, because systemd can report an agent as ready
   * before it has joined the cluster.
   *
   * @throws CommandFailure with {@code FAILED} if the unit stops or is not ready in time
   */
  public void run(String verb, SettingsFile settings, Readiness readiness)
      throws IOException, InterruptedException, CommandFailure {
    String service = enable(settings);
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, TIMEOUT);
    // The exit code is ignored, because systemctl also fails when it merely times out.
    var _ = systemctl(verb, service);
    while (true) {
      String state = property(service, "SubState");
      String reason = property(service, "StatusText");
      try {
        if (state.equals("running") && readiness.isReady()) {
          return;
        }
      } catch (IOException e) {
        reason = String.valueOf(e.getMessage());
      }
      boolean isAlive = state.equals("running") || state.equals("start");
      if (!isAlive || retries.isTimedOut()) {
        throw CommandFailure.failed(
            "%1$s %2$s; see why with 'sealift doctor', then repeat this command"
                .formatted(
                    service,
                    isAlive
                        ? "is not ready after %d minutes (%s)"
                            .formatted(TIMEOUT.toMinutes(), reason)
                        : "has stopped"));
      }
      retries.pause();
    }
  }

  private String enable(SettingsFile settings)
      throws IOException, InterruptedException, CommandFailure {
    String service = settings.role().service();
    allowDirectories(settings);
    systemctlOrFail("daemon-reload");
    systemctlOrFail("enable", service);
    return service;
  }

  private static String property(String service, String name) throws IOException {
    return Subprocesses.query("systemctl", "show", "--value", "-p", name, service);
  }

  /**
   * Writes the systemd drop-ins that let each service write the directories in its restored
   * settings.
   */
  @SuppressWarnings("try") // The scope only has to be open.
  public void allowDirectories() throws IOException {
    try (EffectiveUser.Scope root = EffectiveUser.enterRoot()) {
      if (canStart() && EffectiveUser.isRoot()) {
        for (Role role : Role.configuredIn(layout.settings()).keySet()) {
          allowDirectories(new SettingsFile(role, layout));
        }
      }
    }
  }

  private void allowDirectories(SettingsFile settings) throws IOException {
    allowDirectories(settings, DROP_IN_DIRECTORY);
  }

  /**
   * Writes a systemd drop-in that lets the role's service write to its configured directories. By
   * default, the service can write only below the Debian package's directory.
   */
  void allowDirectories(SettingsFile settings, Path dropInDirectory) throws IOException {
    List<String> requiredMounts = quoteExternalPaths("", settings.directories());
    // The prefix "-" lets the coordinator start even if its backup drive is not mounted.
    List<String> writable =
        Stream.concat(
                requiredMounts.stream(),
                quoteExternalPaths("-", settings.backupDirectory().stream().toList()).stream())
            .toList();
    Path file = dropInDirectory.resolve(settings.role().service() + ".service.d/directories.conf");
    if (writable.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      Directories.create(file.resolveSibling(""));
      AtomicFile.writePublic(
          file,
          "[Unit]%nRequiresMountsFor=%s%n[Service]%nReadWritePaths=%s%n"
              .formatted(String.join(" ", requiredMounts), String.join(" ", writable)));
    }
  }

  private List<String> quoteExternalPaths(String prefix, List<Path> directories)
      throws IOException {
    // Reject line breaks in paths, which could inject commands from a backup into the unit file.
    for (Path directory : directories) {
      if (!TextSanitizer.isPrintable(directory.toString())) {
        throw new IOException(
            "the settings name a directory with a control character; correct them in "
                + layout.settings());
      }
    }
    return directories.stream()
        .filter(path -> !path.startsWith(layout.data()))
        .map(path ->
            '"'
                + prefix
                + path.toString().replaceAll("[\\\\\"]", "\\\\$0").replace("%", "%%")
                + '"')
        .toList();
  }

  private static void systemctlOrFail(String... arguments)
      throws IOException, InterruptedException, CommandFailure {
    if (!systemctl(arguments)) {
      throw CommandFailure.failed(
          "'systemctl %s' has failed; fix the cause, then repeat this command"
              .formatted(String.join(" ", arguments)));
    }
  }

  private static boolean systemctl(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder builder =
        Subprocesses.systemTool(
                Stream.concat(Stream.of("systemctl", "--quiet"), Stream.of(arguments)).toList())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    return EffectiveUser.asRoot(() -> Subprocesses.run(builder)).exitCode() == 0;
  }

  /** Prints how to start the roles, and returns the commands. */
  public List<String> printCommands(
      String program, List<SettingsFile> roles, CommandOutput commandOutput) {
    commandOutput.line(
        roles.size() == 1
            ? "Start the agent, or restart it if it runs:"
            : "Start these processes, and keep them running:");
    List<String> commands = roles.stream().map(role -> command(program, role)).toList();
    commands.forEach(command -> commandOutput.line("  " + command));
    return commands;
  }
}
