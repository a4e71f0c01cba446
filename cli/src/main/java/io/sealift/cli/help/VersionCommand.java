package io.sealift.cli.help;

import io.sealift.cli.command.Subcommand;
import io.sealift.model.release.ProgramRelease;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code version}: the versions of the program and of its Java. */
@Command(name = "version", description = "Show the versions of Sealift and Java.")
public final class VersionCommand extends Subcommand {

  /** The program's version, as {@code 0.1.0}. */
  public static String version() {
    return ProgramRelease.CURRENT.version().text();
  }

  @Override
  protected void run() {
    String java = Runtime.version().toString();
    commandOutput.result(Map.of("version", version()), Map.of("java", java));
    commandOutput.line("sealift %s (Java %s)".formatted(version(), java));
  }
}
