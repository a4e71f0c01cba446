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
  final Buffer fresh = new Buffer();
  final Buffer frame = new Buffer();

  /** Provides buffers for as long as it takes to encode or apply one patch window. */
  @FunctionalInterface
  public interface Lender {
    /**
     * Runs the work when buffers are free. The work must not wait for a network.
     *
     * @throws FailureException if the work fails, or the wait for buffers is stopped
     */
    void lend(Work work) throws FailureException;
  }

  /** Work on one patch window. */
  @FunctionalInterface
  public interface Work {
    void run(PatchBuffers buffers) throws FailureException;
  }

  /** An array that is reused. */
  static final class Buffer {
    private byte[] bytes = {};
    private int used;

    /** Returns an array that starts with this many zeros. Earlier results become invalid. */
    byte[] zeros(int length) {
      Arrays.fill(bytes, 0, used, (byte) 0);
      used = length;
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
      for (Buffer buffer : List.of(plain, dictionary, fresh, frame)) {
        var unused = buffer.zeros(0);
      }
    }
  }
}
