package io.sealift.cli.command.image;

import io.sealift.cli.download.Checksum;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how an import checks and downloads its file. */
final class SourceOptions {
  @Option(
      names = "--checksum",
      paramLabel = "SUM",
      description =
          "Checksum of FILE: sha256:HEX, sha512:HEX, or the URL or path of a list such as"
              + " SHA256SUMS.")
  private @Nullable String checksum;

  @Option(names = "--no-checksum", description = "Import from a URL without a checksum.")
  private boolean noChecksum;

  /** Finds the checksum that the file must have. It reads a list of checksums, but not the file. */
  ImportSource resolve(FileArgument file) throws IOException, CommandFailure {
    if (checksum != null && noChecksum) {
      throw usage("--checksum and --no-checksum exclude each other");
    }
    if (checksum == null && !noChecksum && file instanceof FileArgument.Remote) {
      throw usage("a URL needs --checksum sha256:HEX, --checksum URL-OF-A-LIST or --no-checksum");
    }
    return new ImportSource(
        file, checksum == null ? Optional.empty() : Optional.of(expected(checksum)));
  }

  private static Checksum expected(String text) throws CommandFailure {
    return Checksum.parse(text)
        .orElseThrow(() -> usage("--checksum: must be sha256:HEX or sha512:HEX"));
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}
