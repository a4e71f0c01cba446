package io.sealift.client.format;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.nbd.SingleClientNbdServer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Lets an untrusted program read a file or device over NBD, on a private socket. The program can
 * connect once. The last sector is padded with zeros. Thread-safe.
 */
final class SandboxInputNbdServer implements AutoCloseable {
  private static final int SECTOR_BYTES = 512;

  private final FileChannel file;
  private final SingleClientNbdServer server;

  private SandboxInputNbdServer(FileChannel file) throws IOException {
    this.file = file;
    this.server = new SingleClientNbdServer(new SectorPaddedFile(file, file.size()));
  }

  /**
   * Starts an NBD server that serves the file in the background to one client, the sandboxed
   * program.
   */
  static SandboxInputNbdServer start(Path input) throws IOException {
    FileChannel file = FileChannel.open(input);
    try {
      return new SandboxInputNbdServer(file);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  Path socket() {
    return server.socket();
  }

  @Override
  public void close() throws IOException {
    try (file) {
      server.close();
    }
  }

  private record SectorPaddedFile(FileChannel file, long fileBytes) implements FileDisk.SparseFile {
    @Override
    public long sizeBytes() {
      return fileBytes + Math.floorMod(-fileBytes, SECTOR_BYTES);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) throws FailureException {
      int availableBytes = (int) Math.max(0, Math.min(length, fileBytes - position));
      ByteBuffer target = ByteBuffer.wrap(into, offset, availableBytes);
      try {
        while (target.hasRemaining()) {
          if (file.read(target, position + availableBytes - target.remaining()) < 0) {
            throw new EOFException("the file became shorter");
          }
        }
      } catch (IOException e) {
        throw new FailureException(FailureCode.FILE_REFUSED, "cannot read the input", e);
      }
      Arrays.fill(into, offset + availableBytes, offset + length, (byte) 0);
    }
  }
}
