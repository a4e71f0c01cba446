package io.sealift.cli.command.image;

import io.sealift.cli.download.Checksum;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * A disk image on standard input. It is written to a temporary file first, because a retry reads
 * segments again.
 *
 * @param sizeBytes the required size of the input. Without it, the failure of the program that
 *     writes to the pipe looks like the end of the disk
 * @param checksum the required checksum of the input
 */
record PipedDisk(InputStream input, Optional<Long> sizeBytes, Optional<Checksum> checksum) {
  /** The file name that means standard input. */
  static final Path ARGUMENT = Path.of("-");

  private static final int PIECE_BYTES = 1 << 20;
  private static final int HOLE_BYTES = 64 << 10;

  /** Writes the input to an empty file, with holes instead of zeros. */
  void writeTo(Path file) throws IOException, CommandFailure {
    try (FileChannel to = FileChannel.open(file, StandardOpenOption.WRITE)) {
      Optional<MessageDigest> digest = checksum.map(Checksum::newDigest);
      long received = copy(Channels.newChannel(input), to, digest);
      if (sizeBytes.isPresent() && sizeBytes.get() != received) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "standard input ended after %d bytes, but --size is %d"
                .formatted(received, sizeBytes.get()));
      }
      if (checksum.isPresent()) {
        checksum.get().require(Checksum.of(digest.orElseThrow()), "standard input");
      }
    }
  }

  private static long copy(ReadableByteChannel from, FileChannel to, Optional<MessageDigest> digest)
      throws IOException {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    long received = 0;
    boolean ended = false;
    while (!ended) {
      piece.clear();
      while (piece.hasRemaining() && !ended) {
        ended = from.read(piece) < 0;
      }
      piece.flip();
      digest.ifPresent(sum -> sum.update(piece.duplicate()));
      while (piece.hasRemaining()) {
        ByteBuffer next = piece.slice(piece.position(), Math.min(HOLE_BYTES, piece.remaining()));
        piece.position(piece.position() + next.remaining());
        received += next.remaining();
        write(next, to, received - next.remaining());
      }
    }
    if (received > to.size()) {
      to.write(ByteBuffer.allocate(1), received - 1);
    }
    return received;
  }

  private static void write(ByteBuffer bytes, FileChannel to, long position) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(bytes.remaining());
    if (!bytes.equals(zeros)) {
      while (bytes.hasRemaining()) {
        to.write(bytes, position + bytes.position());
      }
    }
  }
}
