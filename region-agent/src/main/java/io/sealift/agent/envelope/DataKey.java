package io.sealift.agent.envelope;

import io.sealift.security.signature.TextSigner;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The data key (DEK) of one snapshot. Its 32 bytes exist unencrypted only in this object, and
 * {@link #close} wipes them.
 *
 * <p>This package derives segment keys and manifest keys from it. Only {@link #withBytes} gives
 * access to the bytes, and only the packages {@code kms} and {@code grant} may call it, to wrap the
 * key. Safe for use by many threads.
 */
public final class DataKey implements AutoCloseable {
  public static final int LENGTH = 32;

  private static final byte[] SIGNER_LABEL =
      "sealift/1/agent-signer".getBytes(StandardCharsets.US_ASCII);

  private final byte[] bytes;
  private boolean closed;

  private DataKey(byte[] bytes) {
    if (bytes.length != LENGTH) {
      Arrays.fill(bytes, (byte) 0);
      throw new IllegalArgumentException("data key must have 32 bytes: " + bytes.length);
    }
    this.bytes = bytes;
  }

  /**
   * Creates a data key from these bytes. The caller must not use the array again. An array of the
   * wrong length is wiped and refused.
   */
  public static DataKey takeOwnershipOf(byte[] bytes) {
    return new DataKey(bytes);
  }

  public static DataKey generate(SecureRandom random) {
    byte[] bytes = new byte[LENGTH];
    random.nextBytes(bytes);
    return new DataKey(bytes);
  }

  /**
   * Passes the raw key to {@code wrap}, and returns its result. Only the {@code kms} and {@code
   * grant} packages may call this, to encrypt the key for storage or for another agent. {@code
   * wrap} must not keep the array or a copy of it.
   */
  public synchronized <T> T withBytes(Function<byte[], T> wrap) {
    requireOpen();
    return wrap.apply(bytes);
  }

  /** Returns a copy, which the caller must close. Empty if this key is closed. */
  public synchronized Optional<DataKey> copy() {
    return closed ? Optional.empty() : Optional.of(new DataKey(bytes.clone()));
  }

  /**
   * Derives a 32-byte subkey with HKDF; {@code info} names its purpose. The caller must zero the
   * result after use.
   */
  synchronized byte[] derive(byte[] salt, byte[] info) {
    requireOpen();
    return Hkdf.derive(bytes, salt, info, LENGTH);
  }

  /** Returns a signer with a key that is derived from this data key. */
  public TextSigner signer() {
    return new TextSigner(List.of(derive(new byte[LENGTH], SIGNER_LABEL)));
  }

  @Override
  public synchronized void close() {
    closed = true;
    Arrays.fill(bytes, (byte) 0);
  }

  @Override
  public String toString() {
    return "DataKey[redacted]";
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("data key is closed");
    }
  }
}
