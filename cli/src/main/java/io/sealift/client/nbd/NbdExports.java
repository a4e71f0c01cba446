package io.sealift.client.nbd;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureException;
import java.util.List;

/**
 * The disks of an {@link NbdServer}. Many threads call all methods at once. A call may wait without
 * a limit, but must end when its thread is interrupted. Clients see the message of a failure. They
 * get {@code EPERM} for {@code FailureCode.TICKET_REFUSED}, and {@code EIO} for all other codes.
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
   * A disk that never changes. Its holes are zeros.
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
