package io.sealift.agent.envelope;

import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;

/** HKDF-SHA256 (RFC 5869): extract, then expand. */
public final class Hkdf {
  private Hkdf() {}

  /** Derives {@code length} bytes. An empty salt counts as 32 zero bytes, as the RFC requires. */
  public static byte[] derive(byte[] keyMaterial, byte[] salt, byte[] info, int length) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract()
                  .addIKM(keyMaterial)
                  .addSalt(salt)
                  .thenExpand(info, length));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot derive a key with HKDF", e);
    }
  }
}
