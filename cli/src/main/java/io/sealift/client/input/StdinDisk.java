package io.sealift.client.input;

import io.sealift.client.download.Checksum;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * Reads an import's disk image from standard input into a temporary file, because a pipe cannot be
 * read again when a segment is retried.
 *
 * @param sizeBytes the expected size of the input. Without it, a crash of the program that writes
 *     to the pipe looks like a normal end of file
 * @param checksum the expected checksum of the input
 */
public record StdinDisk(InputStream input, Optional<Long> sizeBytes, Optional<Checksum> checksum) {
  /** The file name that means standard input. */
  public static final Path ARGUMENT = Path.of("-");

  static final String DISPLAY_NAME = "standard input";

  DiskFileRange saveIn(ImportWorkspace workspace)
      throws IOException, ImageRefusedException, CommandFailure {
    Optional<MessageDigest> digest = checksum.map(Checksum::newDigest);
    // Reads through a channel, because only then does Ctrl-C interrupt the read.
    InputStream stream = Channels.newInputStream(Channels.newChannel(input));
    DiskFileRange saved =
        workspace.save(
            buffer -> {
              int length = stream.readNBytes(buffer, 0, buffer.length);
              digest.ifPresent(hasher -> hasher.update(buffer, 0, length));
              return length;
            });
    if (sizeBytes.isPresent() && sizeBytes.get() != saved.sizeBytes()) {
      throw CommandFailure.refused(
          "standard input ended after %d bytes, but --size is %d"
              .formatted(saved.sizeBytes(), sizeBytes.get()));
    }
    if (checksum.isPresent()) {
      checksum.get().require(Checksum.of(digest.orElseThrow()), DISPLAY_NAME);
    }
    return saved;
  }
}
