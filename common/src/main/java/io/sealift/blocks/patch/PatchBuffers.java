package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import java.util.Arrays;
import java.util.List;

/**
 * The memory to make or apply one patch window at a time. The arrays grow when they are needed.
 * Used by one thread at a time.
 */
public final class PatchBuffers {
  /**
   * The maximum total size of the four buffers with the default block size, in bytes. They hold the
   * plain blocks, the zstd dictionary, and the new bytes before and after compression.
   */
  public static final int MAX_BYTES =
      PatchWindow.MAX_PLAIN_BYTES + PatchWindow.MAX_DICTIONARY_BYTES + (9 << 19);

  final Buffer plain = new Buffer();
  final Buffer dictionary = new Buffer();
  final Buffer newBytes = new Buffer();
  final Buffer frame = new Buffer();

  /** Provides buffers for as long as it takes to encode or apply one patch window. */
  @FunctionalInterface
  public interface Lender {
    /**
     * Waits until a set of buffers is free, and runs {@code work} with it. The work must not block
     * on network I/O, because other transfers wait for the buffers.
     *
     * @throws FailureException if the work fails, or the wait for buffers is stopped
     */
    void lend(Work work) throws FailureException;
  }

  /** A callback that encodes or applies one patch window with borrowed buffers. */
  @FunctionalInterface
  public interface Work {
    void run(PatchBuffers buffers) throws FailureException;
  }

  /** A reusable byte array that grows on demand, and is zeroed before each use. */
  static final class Buffer {
    private byte[] bytes = {};
    private int usedBytes;

    /**
     * Returns the internal array, zeroed and at least {@code length} bytes long. This wipes the
     * array that the previous call returned.
     */
    byte[] zeros(int length) {
      Arrays.fill(bytes, 0, usedBytes, (byte) 0);
      usedBytes = length;
      bytes = bytes.length < length ? new byte[length] : bytes;
      return bytes;
    }
  }

  /**
   * Runs the work with these buffers, and then wipes them, because they hold plain bytes.
   *
   * @throws FailureException only if the work throws it
   */
  public void lend(Work work) throws FailureException {
    try {
      work.run(this);
    } finally {
      for (Buffer buffer : List.of(plain, dictionary, newBytes, frame)) {
        var _ = buffer.zeros(0);
      }
    }
  }
}
