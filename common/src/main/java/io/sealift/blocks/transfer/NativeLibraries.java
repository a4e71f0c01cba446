package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockCompression;
import io.sealift.security.cipher.AeadEngine;

/**
 * Preloads the native libraries that encrypt and compress blocks. Loading needs a writable disk,
 * because each library is first unpacked into a temporary file.
 */
public final class NativeLibraries {
  private NativeLibraries() {}

  /**
   * Loads the native libraries. A server calls this at its start, because its disk may be full or
   * read-only when the first block arrives.
   */
  public static void load() {
    var unusedCipher = AeadEngine.best();
    int unusedSize = BlockCompression.bufferBytes(0);
  }
}
