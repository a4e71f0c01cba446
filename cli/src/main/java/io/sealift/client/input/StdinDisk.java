package io.sealift.client.input;

import io.sealift.client.download.Checksum;
import io.sealift.client.download.ExpectedChecksum;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads an import's disk image from standard input into a temporary file, because a pipe cannot be
 * read again when a segment is retried.
 *
 * @param sizeBytes the expected size of the input. Without it, a crash of the program that writes
 *     to the pipe looks like a normal end of file
 */
public record StdinDisk(InputStream input, Optional<Long> sizeBytes) {
  /** The file name that means standard input. */
  public static final Path ARGUMENT = Path.of("-");

  static final String DISPLAY_NAME = "standard input";

  DiskFileRange saveIn(ImportWorkspace workspace, Optional<Checksum> expected)
      throws IOException, ImageRefusedException, CommandFailure {
    Optional<ExpectedChecksum> checksum =
        expected.map(value -> new ExpectedChecksum(value, DISPLAY_NAME));
    // Reads through a channel, because only then does Ctrl-C interrupt the read.
    InputStream stream = Channels.newInputStream(Channels.newChannel(input));
    DiskFileRange saved = workspace.save(stream, checksum);
    if (sizeBytes.isPresent() && sizeBytes.get() != saved.sizeBytes()) {
      throw CommandFailure.refused(
          "standard input ended after %d bytes, but --size is %d"
              .formatted(saved.sizeBytes(), sizeBytes.get()));
    }
    if (checksum.isPresent()) {
      checksum.get().require();
    }
    return saved;
  }
}
