package io.sealift.security.cipher;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Seals bytes under a password.
 *
 * <pre>
 *   offset  length  field
 *        0       4  format version, 4
 *        4       4  iterations
 *        8      16  salt
 *       24      12  nonce
 *       36       …  AES-256-GCM, tag last
 *
 *   key  = PBKDF2-HMAC-SHA512(password in UTF-8, salt, iterations), 32 bytes
 *   data = the first 24 bytes
 * </pre>
 *
 * <p>Deriving the key is slow on purpose, so each object derives it once. Only a {@link
 * RandomPassword} gets a single iteration. The iteration count is stored in the authenticated
 * header, and {@link #of} reuses it for the same password.
 *
 * <p>Immutable and safe for use by many threads.
 */
public final class PasswordCipher {
  private static final int VERSION = 4;
  private static final int ITERATIONS = 51_200;
  private static final int MAX_ITERATIONS = 1_000_000;
  private static final int SALT_LENGTH = 16;
  private static final int HEADER_LENGTH = 2 * Integer.BYTES + SALT_LENGTH;
  private static final int OVERHEAD = HEADER_LENGTH + AesGcm.NONCE_LENGTH + AesGcm.TAG_LENGTH;
  private static final int KEY_BITS = 256;

  private final String password;
  private final byte[] header;
  private final byte[] key;

  private PasswordCipher(String password, byte[] header, int iterations) {
    this.password = password;
    this.header = header;
    PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(new SHA512Digest());
    byte[] salt = Arrays.copyOfRange(header, HEADER_LENGTH - SALT_LENGTH, HEADER_LENGTH);
    generator.init(password.getBytes(StandardCharsets.UTF_8), salt, iterations);
    this.key = ((KeyParameter) generator.generateDerivedParameters(KEY_BITS)).getKey();
  }

  /**
   * Creates a cipher with a new salt and without key stretching, for a password that cannot be
   * guessed.
   */
  public static PasswordCipher withNewSalt(RandomPassword password, SecureRandom random) {
    return withNewSalt(password.text(), 1, random);
  }

  /** Creates a cipher with a new salt, and stretches the password, because it may be weak. */
  public static PasswordCipher withNewSalt(String password, SecureRandom random) {
    return withNewSalt(password, ITERATIONS, random);
  }

  /** Creates a cipher with a new salt and this number of PBKDF2 iterations. */
  static PasswordCipher withNewSalt(String password, int iterations, SecureRandom random) {
    byte[] salt = new byte[SALT_LENGTH];
    random.nextBytes(salt);
    byte[] header =
        ByteBuffer.allocate(HEADER_LENGTH).putInt(VERSION).putInt(iterations).put(salt).array();
    return new PasswordCipher(password, header, iterations);
  }

  /**
   * Derives a cipher for the sealed bytes from the password, or returns empty if their format is
   * unknown. A wrong password is detected only by {@link #open}.
   */
  public static Optional<PasswordCipher> of(String password, byte[] sealed) {
    if (sealed.length < OVERHEAD) {
      return Optional.empty();
    }
    ByteBuffer fields = ByteBuffer.wrap(sealed);
    int version = fields.getInt();
    int iterations = fields.getInt();
    return version == VERSION && iterations > 0 && iterations <= MAX_ITERATIONS
        ? Optional.of(
            new PasswordCipher(password, Arrays.copyOf(sealed, HEADER_LENGTH), iterations))
        : Optional.empty();
  }

  /**
   * Whether a newer Sealift release encrypted these bytes, judging by their version field. To rule
   * out a corrupt field, tries to decrypt them as the current version, and returns false if one of
   * the passwords works.
   */
  public static boolean isNewer(byte[] sealed, List<String> passwords) {
    int version = sealed.length < OVERHEAD ? 0 : ByteBuffer.wrap(sealed).getInt();
    if (version <= VERSION || version > Byte.MAX_VALUE) {
      return false;
    }
    byte[] withCurrentVersion = ByteBuffer.wrap(sealed.clone()).putInt(VERSION).array();
    return passwords.stream()
        .allMatch(password ->
            of(password, withCurrentVersion)
                .flatMap(cipher -> cipher.open(withCurrentVersion))
                .isEmpty());
  }

  public boolean usesPassword(String other) {
    return password.equals(other);
  }

  public byte[] seal(byte[] plaintext, SecureRandom random) {
    byte[] nonce = new byte[AesGcm.NONCE_LENGTH];
    random.nextBytes(nonce);
    byte[] sealed = AesGcm.seal(key, nonce, header, plaintext);
    return ByteBuffer.allocate(OVERHEAD + plaintext.length)
        .put(header)
        .put(nonce)
        .put(sealed)
        .array();
  }

  /**
   * Returns the plain bytes. Empty if the bytes were sealed under another password or salt, or
   * altered.
   */
  public Optional<byte[]> open(byte[] sealed) {
    if (sealed.length < OVERHEAD || !Arrays.equals(header, Arrays.copyOf(sealed, HEADER_LENGTH))) {
      return Optional.empty();
    }
    int ciphertextOffset = HEADER_LENGTH + AesGcm.NONCE_LENGTH;
    return AesGcm.open(
        key,
        Arrays.copyOfRange(sealed, HEADER_LENGTH, ciphertextOffset),
        header,
        sealed,
        ciphertextOffset);
  }
}
