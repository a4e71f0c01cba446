package io.sealift.cli;

import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.client.report.ExitCode;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/**
 * Refuses commands that need native code if the temporary directory is missing, read-only, full or
 * mounted with {@code noexec}. The libraries for encryption and compression unpack their code
 * there. They would fail in the middle of the command, with an error that names no cause.
 */
public record NativeTempDirectoryCheck(Path directory, CommandLine.IExecutionStrategy next)
    implements CommandLine.IExecutionStrategy {
  private static final Set<String> NATIVE_CODE_COMMANDS =
      Set.of(
          "up",
          "demo",
          "coordinator",
          "region-agent",
          "certificates",
          "restore",
          "import",
          "digest",
          "sign",
          "follow",
          "export",
          "serve",
          "disk");

  /**
   * The free space that the temporary directory must have. It exceeds the total size of the
   * unpacked native libraries.
   */
  private static final int MIN_FREE_BYTES = 4 << 20;

  @Override
  public int execute(CommandLine.ParseResult parsed) {
    List<CommandLine> commands = parsed.asCommandLineList();
    CommandLine command = commands.getLast();
    boolean isHelpRequested =
        commands.stream()
            .anyMatch(commandLine ->
                commandLine.isUsageHelpRequested() || commandLine.isVersionHelpRequested());
    if (isHelpRequested
        || command.getParseResult().hasMatchedOption("--stop")
        || commands.stream()
            .map(CommandLine::getCommandName)
            .noneMatch(NATIVE_CODE_COMMANDS::contains)) {
      return next.execute(parsed);
    }
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      return refuse(command, ExitCode.USAGE, directory + " is not a writable directory");
    }
    try {
      RootPathChecks.requireSafeLocation(directory);
      // Skip the space check for 'image follow': it rarely loads native code, and reports a full
      // disk itself.
      if (!allowsPrograms(
          directory, command.getCommandName().equals("follow") ? 0 : MIN_FREE_BYTES)) {
        return refuse(
            command, ExitCode.USAGE, "programs cannot run from %s (noexec)".formatted(directory));
      }
    } catch (IOException e) {
      // Exit with FAILED so that systemd retries, because the disk may be full only briefly.
      return refuse(
          command, ExitCode.FAILED, "cannot write to %s (%s)".formatted(directory, e.getMessage()));
    }
    return next.execute(parsed);
  }

  private static int refuse(CommandLine command, ExitCode code, String problem) {
    CommandErrorHandler.print(
        command.getErr(),
        problem
            + ", but Sealift unpacks native code there; set TMPDIR, or add"
            + " -Djava.io.tmpdir=DIRECTORY to SEALIFT_JAVA_OPTS");
    return code.value();
  }

  /**
   * Returns whether files in the directory can be executed, which {@code noexec} prevents.
   *
   * @throws IOException if a file of {@code requiredBytes} cannot be written there
   */
  public static boolean allowsPrograms(Path directory, int requiredBytes) throws IOException {
    Path probe = Files.createTempFile(directory, "sealift", "");
    try {
      Files.write(probe, new byte[requiredBytes]);
      return !probe.toFile().setExecutable(true) || Files.isExecutable(probe);
    } finally {
      Files.delete(probe);
    }
  }
}
