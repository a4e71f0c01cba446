package io.sealift.cli;

import io.sealift.cli.command.CommandFailures;
import io.sealift.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/**
 * Refuses commands that need native code if programs cannot run from the temporary directory. The
 * libraries for encryption and compression unpack their code there. They would fail in the middle
 * of the command, with an error that names no cause.
 */
record NativeCodeCheck(Path directory, CommandLine.IExecutionStrategy next)
    implements CommandLine.IExecutionStrategy {
  private static final Set<String> COMMANDS =
      Set.of("up", "demo", "coordinator", "region-agent", "certificates", "import", "export");

  @Override
  public int execute(CommandLine.ParseResult parsed) {
    List<CommandLine> words = parsed.asCommandLineList();
    CommandLine command = words.get(words.size() - 1);
    if (!COMMANDS.contains(command.getCommandName())
        || words.stream().anyMatch(CommandLine::isUsageHelpRequested)
        || !forbidsPrograms()) {
      return next.execute(parsed);
    }
    CommandFailures.print(
        command.getErr(),
        ("programs cannot run from %s (noexec), but Sealift unpacks its ciphers there; "
                + "add -Djava.io.tmpdir=DIRECTORY to SEALIFT_JAVA_OPTS")
            .formatted(directory));
    return ExitCode.USAGE.value();
  }

  private boolean forbidsPrograms() {
    try {
      Path probe = Files.createTempFile(directory, "sealift", "");
      try {
        return probe.toFile().setExecutable(true) && !Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException e) {
      // If BouncyCastle cannot unpack its code, it works without it.
      return false;
    }
  }
}
