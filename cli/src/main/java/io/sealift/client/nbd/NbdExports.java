package io.sealift.client.nbd;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureException;
import java.util.List;

/**
 * Supplies the disks that an {@link NbdServer} serves. Implementations must be thread-safe. A call
 * may block indefinitely, but must end when its thread is interrupted. If a call fails, the NBD
 * client gets the exception's message, with {@code EPERM} for {@code FailureCode.TICKET_REFUSED}
 * and {@code EIO} for all other codes.
 */
public interface NbdExports {
  /**
   * Lists the names of the exports.
   *
   * @throws FailureException if the images cannot be listed; the client sees the message
   */
  List<String> names() throws FailureException;

  /**
   * Opens a disk for one connection. The name is untrusted, and may be empty.
   *
   * @throws FailureException with {@code TICKET_REFUSED} if access is denied; clients see any other
   *     code as an unknown export
   */
  Export open(String name) throws FailureException;

  /**
   * A disk that is opened for one NBD connection. Its content must never change, and its holes must
   * read as zeros.
   *
   * @param release a cleanup callback that the server runs once, after the last read has ended
   */
  record Export(FileDisk.SparseFile disk, Runnable release) implements AutoCloseable {
    @Override
    public void close() {
      release.run();
    }
  }
}
