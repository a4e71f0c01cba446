package io.sealift.app.run;

import io.sealift.app.layout.Role;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.telemetry.LogFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The base of the commands that run a broker, coordinator or agent in the foreground, configured by
 * a file and the environment.
 */
abstract class ForegroundServiceCommand extends Subcommand {
  private final Role role;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "File with key=value lines; environment variables win.")
  private @Nullable Path config;

  ForegroundServiceCommand(Role role) {
    this.role = role;
  }

  /**
   * A started broker, coordinator or agent. The command announces it by printing {@code line}, or
   * {@code result} with {@code --json}.
   *
   * @param failure completes with an error message when the role cannot continue
   */
  record RunningRole(
      AutoCloseable role, CompletionStage<String> failure, Map<String, ?> result, String line) {}

  /**
   * Starts the role, and reports its state to systemd. Returns when it is ready.
   *
   * @throws CommandFailure if the role cannot start; it carries the message and the exit code
   */
  abstract RunningRole start(ConfigValues values)
      throws IOException, InterruptedException, CommandFailure;

  @Override
  protected final void run() throws IOException, InterruptedException, CommandFailure {
    ConfigValues values;
    try {
      values = role.settings(config(), environment());
    } catch (ConfigException e) {
      throw CommandFailure.usage(String.join("\n", e.problems()), e);
    }
    System.setProperty(
        "sealift.log.format", values.get(LogFormat.SETTING).name().toLowerCase(Locale.ROOT));
    ForegroundRunner.prepare("logback-role.xml");
    RunningRole running = start(values);
    commandOutput.result(Map.of("ready", true), new TreeMap<>(running.result()));
    commandOutput.line(running.line());

    ForegroundRunner.run(running.role(), running.failure(), err());
  }

  final Optional<Path> config() {
    return Optional.ofNullable(config);
  }

  static CommandFailure cannotStart(Exception cause) {
    return CommandFailure.failed("cannot start: " + cause.getMessage(), cause);
  }
}
