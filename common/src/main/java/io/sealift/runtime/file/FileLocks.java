package io.sealift.runtime.file;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Explains a file system without locks, whose own error names neither the file nor a cure. */
public final class FileLocks {
  private FileLocks() {}

  /** A call of {@link FileChannel#lock} or {@link FileChannel#tryLock}. */
  @FunctionalInterface
  public interface Attempt {
    @Nullable FileLock run() throws IOException;
  }

  /**
   * Tries to take a lock. Returns null if another process has it.
   *
   * @param place the file or its directory, for the message
   * @throws IOException if the file system has no locks, or the thread is interrupted
   */
  public static @Nullable FileLock acquire(Path place, Attempt attempt) throws IOException {
    try {
      return attempt.run();
    } catch (ClosedChannelException | FileLockInterruptionException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "cannot lock %s, because its file system has no locks (%s); use a local directory, or NFS 4"
              .formatted(place, e.getMessage()),
          e);
    }
  }
}
