package io.sealift.benchmark.limit;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.cipher.AeadCipher;
import io.sealift.cipher.AeadEngine;
import java.nio.ByteBuffer;

/** Measures only the agent's cipher, on one thread. */
final class CipherLimit {
  private static final int BLOCK = 512 << 10;

  private CipherLimit() {}

  static Sample run(boolean seals, long bytes) {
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
        if (seals) {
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
