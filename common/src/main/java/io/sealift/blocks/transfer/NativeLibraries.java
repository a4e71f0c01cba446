package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockCompression;
import io.sealift.security.cipher.AeadEngine;

/** The libraries that encrypt and compress blocks. They unpack their code into temporary files. */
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
