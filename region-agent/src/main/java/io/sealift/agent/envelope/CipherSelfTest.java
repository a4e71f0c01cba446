package io.sealift.agent.envelope;

import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.util.Arrays;

/**
 * The result of the cipher test that each agent runs when it starts. The test checks that the
 * cipher opens its own output and refuses altered bytes, and measures its speed. It also warms up
 * the JDK's cipher, which is slow until the JIT has compiled it.
 *
 * @param engineName the implementation in use, for logs and metrics
 * @param bytesPerSecond how much one thread seals per second
 */
public record CipherSelfTest(String engineName, double bytesPerSecond) {
  private static final int BLOCK_BYTES = 512 << 10;
  private static final int WARM_UP_BYTES = 16 << 10;
  private static final int WARM_UP_ROUNDS = 256;
  private static final long WARM_UP_NANOS = 5_000_000_000L;
  private static final long FAST_BLOCK_NANOS = 1_000_000;
  private static final int MEASURED_BLOCKS = 128;

  /**
   * Runs the test with a throw-away key. Takes less than 0.1 s with the native engine, and 1 to 5 s
   * with the JDK's.
   */
  public static CipherSelfTest run() {
    return run(AeadEngine.best());
  }

  static CipherSelfTest run(AeadEngine engine) {
    try (AeadCipher cipher = engine.create(new byte[AeadCipher.KEY_LENGTH])) {
      TestRun testRun = new TestRun(cipher);
      testRun.verifyCipher();
      if (engine == AeadEngine.JDK) {
        warmUp(testRun);
      }
      testRun.seal(MEASURED_BLOCKS / 4);
      long start = System.nanoTime();
      testRun.seal(MEASURED_BLOCKS);
      double seconds = (System.nanoTime() - start) / 1e9;
      return new CipherSelfTest(engine.label(), MEASURED_BLOCKS * (double) BLOCK_BYTES / seconds);
    }
  }

  /**
   * Warms up the cipher with many small messages, because a few large ones do not trigger JIT
   * compilation. Stops once full-size blocks are processed quickly, or after 5 s.
   */
  private static void warmUp(TestRun testRun) {
    long start = System.nanoTime();
    boolean isFast = false;
    while (!isFast && System.nanoTime() - start < WARM_UP_NANOS) {
      testRun.sealAndOpen(WARM_UP_ROUNDS, WARM_UP_BYTES);
      long blockStart = System.nanoTime();
      testRun.sealAndOpen(1, BLOCK_BYTES);
      isFast = System.nanoTime() - blockStart < FAST_BLOCK_NANOS;
    }
  }

  /**
   * Encrypts and decrypts test blocks in reused buffers. Each encryption gets a new nonce, because
   * some ciphers refuse to use one twice.
   */
  private static final class TestRun {
    private final AeadCipher cipher;
    private final byte[] plaintext = new byte[BLOCK_BYTES];
    private final byte[] sealed = new byte[BLOCK_BYTES];
    private final byte[] opened = new byte[BLOCK_BYTES];
    private final byte[] tag = new byte[AeadCipher.TAG_LENGTH];
    private final byte[] nonce = new byte[AeadCipher.NONCE_LENGTH];
    private final byte[] associatedData = new byte[SegmentFormat.HEADER_LENGTH];
    private long nonceCounter;

    TestRun(AeadCipher cipher) {
      this.cipher = cipher;
      Arrays.fill(plaintext, (byte) 0x5A);
    }

    void verifyCipher() {
      sealOne(BLOCK_BYTES);
      boolean opens = openOne(BLOCK_BYTES) && Arrays.equals(plaintext, opened);
      sealed[BLOCK_BYTES / 2] ^= 1;
      if (!opens || openOne(BLOCK_BYTES)) {
        throw new IllegalStateException("cipher self-test failed");
      }
    }

    void seal(int times) {
      for (int i = 0; i < times; i++) {
        sealOne(BLOCK_BYTES);
      }
    }

    void sealAndOpen(int times, int length) {
      for (int i = 0; i < times; i++) {
        sealOne(length);
        if (!openOne(length)) {
          throw new IllegalStateException("cipher self-test failed");
        }
      }
    }

    private void sealOne(int length) {
      nonceCounter++;
      for (int i = 0; i < Long.BYTES; i++) {
        nonce[nonce.length - 1 - i] = (byte) (nonceCounter >>> (Byte.SIZE * i));
      }
      cipher.begin(nonce, associatedData);
      cipher.seal(plaintext, 0, length, sealed, 0);
      cipher.copyTag(tag, 0);
    }

    private boolean openOne(int length) {
      cipher.begin(nonce, associatedData);
      return cipher.open(sealed, 0, length, tag, opened, 0);
    }
  }
}
