package io.sealift.app;

import io.sealift.cli.help.ManPage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine;

/** Writes a manual page for each command into a directory. The build of packages runs it. */
final class ManPages {
  private ManPages() {}

  /**
   * Writes {@code sealift.1}, {@code sealift-image.1} and so on into the directory that is named.
   */
  public static void main(String[] arguments) throws IOException {
    Path directory = Files.createDirectories(Path.of(arguments[0]));
    write(Sealift.program(Map.of(), InputStream.nullInputStream()), directory);
  }

  private static void write(CommandLine command, Path directory) throws IOException {
    Files.writeString(directory.resolve(ManPage.name(command) + ".1"), ManPage.of(command));
    for (CommandLine subcommand : command.getSubcommands().values()) {
      write(subcommand, directory);
    }
  }
}
