package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.Frames;
import io.sealift.security.cipher.AeadEngine;

/** The libraries that encrypt and compress blocks. They unpack their code into temporary files. */
public final class NativeCode {
  private NativeCode() {}

  /** A server loads them at its start, because its disk may take no writes at the first block. */
  public static void load() {
    var unusedCipher = AeadEngine.best();
    int unusedSize = Frames.bufferBytes(0);
  }
}
