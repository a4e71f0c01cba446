package io.sealift.security.cipher;

import io.sealift.model.digest.Hashes;
import java.security.MessageDigest;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.crypto.CryptoServicesRegistrar;
import org.bouncycastle.crypto.NativeServices;
import org.bouncycastle.crypto.SavableDigest;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * The SHA-256 of a block. The JDK uses the processor's instructions for it only after its
 * optimizing compiler has run, which is too late for a short-lived process. So this prefers
 * BouncyCastle's native library. Safe for use by many threads.
 */
public final class BlockHash {
  /** The length of a hash, in bytes. */
  public static final int LENGTH = 32;

  private static final boolean IS_NATIVE =
      CryptoServicesRegistrar.hasEnabledService(NativeServices.SHA2);

  /**
   * The JDK hashes the first blocks in pieces of this size, because many small calls make the JIT
   * switch to its SHA intrinsics sooner. Afterwards, whole blocks are faster.
   */
  static final int CHUNK_BYTES = 512;

  /** Twice the number of calls after which the launcher's options let the JIT compile a method. */
  private static final AtomicLong WARM_UP_CALLS_LEFT = new AtomicLong(500_000);

  private BlockHash() {}

  /** Returns the hash of the first {@code length} bytes. */
  public static byte[] of(byte[] data, int length) {
    if (!IS_NATIVE) {
      return hashWithJdk(data, length);
    }
    SavableDigest sha256 = SHA256Digest.newInstance();
    sha256.update(data, 0, length);
    byte[] hash = new byte[LENGTH];
    sha256.doFinal(hash, 0);
    return hash;
  }

  static byte[] hashWithJdk(byte[] data, int length) {
    MessageDigest sha256 = Hashes.newSha256();
    int chunkSize = WARM_UP_CALLS_LEFT.addAndGet(-length / CHUNK_BYTES) > 0 ? CHUNK_BYTES : length;
    for (int offset = 0; offset < length; offset += chunkSize) {
      sha256.update(data, offset, Math.min(chunkSize, length - offset));
    }
    return sha256.digest();
  }
}
