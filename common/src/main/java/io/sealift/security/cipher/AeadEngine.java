package io.sealift.security.cipher;

import org.bouncycastle.crypto.CryptoServicesRegistrar;
import org.bouncycastle.crypto.NativeServices;
import org.bouncycastle.util.dispose.DisposalDaemon;

/**
 * The implementations of AES-256-GCM that an agent can use. They produce the same bytes at
 * different speeds.
 */
public enum AeadEngine {
  /** BouncyCastle LTS with its native library: full speed from the first call. */
  BOUNCY_CASTLE_NATIVE {
    @Override
    public AeadCipher create(byte[] key) {
      return new BouncyCastleAeadCipher(key);
    }

    @Override
    public String label() {
      return "BouncyCastle LTS native ("
          + CryptoServicesRegistrar.getNativeServices().getVariant()
          + ")";
    }
  },
  /** The JDK's own implementation: fast only after the JIT has compiled it. */
  JDK {
    @Override
    public AeadCipher create(byte[] key) {
      return new JdkAeadCipher(key);
    }

    @Override
    public String label() {
      return "JDK " + Runtime.version().feature();
    }
  };

  /** Creates a cipher with a copy of the key. */
  public abstract AeadCipher create(byte[] key);

  public abstract String label();

  /** Returns the fastest engine that this machine supports. */
  public static AeadEngine best() {
    return CryptoServicesRegistrar.hasEnabledService(NativeServices.AES_GCM)
        ? BOUNCY_CASTLE_NATIVE
        : JDK;
  }

  /**
   * Keeps the ciphers usable while the JVM shuts down. BouncyCastle adds a shutdown hook at its
   * first native call, and that fails once the shutdown has begun.
   */
  public static void registerShutdownHook() {
    var _ = new DisposalDaemon(); // Its static initializer adds the hook.
  }
}
