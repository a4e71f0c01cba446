package io.sealift.client.nbd;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Serves one disk to one connection of a child process, regardless of the NBD export name that it
 * requests. The socket is deleted when the client has connected, so a later crash leaves no file
 * behind. Thread-safe.
 */
public final class SingleClientNbdServer implements AutoCloseable {
  /**
   * The longest {@code java.io.tmpdir} path under which the socket is created; otherwise {@code
   * /tmp} is used. The socket's whole path must fit into 100 bytes.
   */
  private static final int MAX_PARENT_BYTES = 60;

  private final Path directory;
  private final NbdServer server;

  /** Listens in a new temporary directory. The caller closes the disk. */
  public SingleClientNbdServer(FileDisk.SparseFile disk) throws IOException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    boolean isShortEnough =
        parent.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_PARENT_BYTES;
    directory = Files.createTempDirectory(isShortEnough ? parent : Path.of("/tmp"), "sealift-");
    try {
      server =
          NbdServer.start(
              socket(),
              Optional.empty(),
              new SingleUseExport(new NbdExports.Export(disk, () -> {})));
    } catch (IOException e) {
      deleteSocket();
      throw e;
    }
  }

  public Path socket() {
    return directory.resolve("nbd");
  }

  private void deleteSocket() throws IOException {
    Files.deleteIfExists(socket());
    Files.deleteIfExists(directory);
  }

  @Override
  public void close() throws IOException {
    server.close();
    deleteSocket();
  }

  private final class SingleUseExport implements NbdExports {
    private final Export disk;
    private final AtomicBoolean opened = new AtomicBoolean();

    SingleUseExport(Export disk) {
      this.disk = disk;
    }

    @Override
    public List<String> names() {
      return List.of();
    }

    @Override
    public Export open(String name) throws FailureException {
      if (opened.getAndSet(true)) {
        throw new FailureException(FailureCode.TICKET_REFUSED, "the disk has a client already");
      }
      try {
        deleteSocket();
      } catch (IOException e) {
        throw new FailureException(FailureCode.INTERNAL, "cannot delete the socket", e);
      }
      return disk;
    }
  }
}
