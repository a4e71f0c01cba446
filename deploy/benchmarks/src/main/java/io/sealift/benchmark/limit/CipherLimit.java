package io.sealift.benchmark.limit;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.cipher.AeadCipher;
import io.sealift.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.util.Locale;

/** Measures only the agent's cipher, on one thread. */
public final class CipherLimit implements Case {
  private static final int BLOCK = 512 << 10;

  /** What the cipher does with each block. */
  public enum Pass {
    SEAL,
    OPEN
  }

  private final Pass pass;
  private final long bytes;

  /** Seals or opens this number of bytes. */
  public CipherLimit(Pass pass, long bytes) {
    this.pass = pass;
    this.bytes = bytes;
  }

  @Override
  public String name() {
    return nameOf(pass);
  }

  /** Returns the name of this case, for the table. */
  public static String nameOf(Pass pass) {
    return "cipher alone, " + pass.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public boolean writesImage() {
    return false;
  }

  @Override
  public Sample run() {
    byte[] plain = new byte[BLOCK];
    byte[] sealed = new byte[BLOCK];
    byte[] tag = new byte[AeadCipher.TAG_LENGTH];
    ByteBuffer nonce = ByteBuffer.allocate(AeadCipher.NONCE_LENGTH);
    byte[] noData = {};
    try (AeadCipher cipher = AeadEngine.best().create(new byte[AeadCipher.KEY_LENGTH])) {
      cipher.begin(nonce.array(), noData);
      cipher.seal(plain, 0, BLOCK, sealed, 0);
      cipher.copyTag(tag, 0);
      Stopwatch watch = Stopwatch.start();
      for (long at = 0; at < bytes; at += BLOCK) {
        if (pass == Pass.SEAL) {
          cipher.begin(nonce.putLong(0, at + 1).array(), noData);
          cipher.seal(plain, 0, BLOCK, sealed, 0);
        } else {
          cipher.begin(nonce.array(), noData);
          if (!cipher.open(sealed, 0, BLOCK, tag, plain, 0)) {
            throw new IllegalStateException("the cipher refuses its own output");
          }
        }
      }
      return watch.stop();
    }
  }
}
