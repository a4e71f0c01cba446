package io.sealift.security.cipher;

import io.sealift.security.signature.Hashes;
import java.security.MessageDigest;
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
   * The JDK hashes a block in pieces of this size, because many small calls make the JIT switch to
   * its SHA intrinsics sooner.
   */
  static final int PIECE_BYTES = 512;

  private BlockHash() {}

  /** Returns the hash of the first {@code length} bytes. */
  public static byte[] of(byte[] plain, int length) {
    if (!IS_NATIVE) {
      return byJdk(plain, length);
    }
    SavableDigest sha256 = SHA256Digest.newInstance();
    sha256.update(plain, 0, length);
    byte[] hash = new byte[LENGTH];
    sha256.doFinal(hash, 0);
    return hash;
  }

  static byte[] byJdk(byte[] plain, int length) {
    MessageDigest sha256 = Hashes.newSha256();
    for (int at = 0; at < length; at += PIECE_BYTES) {
      sha256.update(plain, at, Math.min(PIECE_BYTES, length - at));
    }
    return sha256.digest();
  }
}
