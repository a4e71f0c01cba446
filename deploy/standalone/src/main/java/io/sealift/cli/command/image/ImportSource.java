package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.download.Checksum;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.ProgressDisplay;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where the first file of an import comes from. This is known before the file is read. */
final class ImportSource {
  private final FileArgument file;
  private final Optional<Checksum> expected;

  ImportSource(FileArgument file, Optional<Checksum> expected) {
    this.file = file;
    this.expected = expected;
  }

  /**
   * The checksum that the file must have, as {@code sha256:hex} or {@code sha512:hex}. It does not
   * cover data disks.
   */
  Optional<String> checksum() {
    return expected.map(Checksum::toString);
  }

  /** The file's URL without credentials, query and fragment. */
  Optional<String> address() {
    return file instanceof FileArgument.Remote remote
        ? Optional.of(remote.address().toString())
        : Optional.empty();
  }

  /** The field {@code importedFrom} of the request. Only a file with a checksum has one. */
  Optional<ObjectNode> describe(List<String> readAs) {
    return checksum()
        .map(
            sum -> {
              ObjectNode described = StrictJson.mapper().createObjectNode().put("checksum", sum);
              address().ifPresent(url -> described.put("address", url));
              return readAs.isEmpty()
                  ? described
                  : described.put("readAs", String.join(", ", readAs));
            });
  }

  /** Where the file is, or will be after {@link #fetch}. */
  Path path() throws CommandFailure {
    if (file instanceof FileArgument.Local local) {
      return local.path();
    }
    throw new CommandFailure(ExitCode.USAGE, "URLs are not supported");
  }

  /** Downloads the file if it has a URL, and checks its checksum. */
  void fetch(ProgressDisplay display) throws IOException, InterruptedException, CommandFailure {
    if (expected.isPresent()) {
      expected.get().require(expected.get().actual(path(), display), path().toString());
    }
  }
}
