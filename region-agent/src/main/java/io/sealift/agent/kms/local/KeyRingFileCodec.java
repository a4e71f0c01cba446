package io.sealift.agent.kms.local;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.cipher.PasswordCipher;
import io.sealift.security.cipher.RandomPassword;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The format of a key ring: JSON, encrypted by a {@link PasswordCipher}. With an {@link
 * ExternalMasterKey}, the password is random, and the file's first line stores that password
 * encrypted under the master key.
 *
 * <p>Caches the last cipher, because key derivation is slow, and so that a ring keeps its iteration
 * count until its password changes. For one thread at a time, except {@link #masterKeyProblem}.
 */
final class KeyRingFileCodec {
  static final int MAX_KEYS = 10_000;

  private static final int MAX_LINE_BYTES = 1024;
  private static final byte[] CONTEXT = "sealift/1/key-ring".getBytes(StandardCharsets.US_ASCII);
  private static final JsonMapper JSON = StrictJson.mapper();

  private record OuterPassword(String line, String password) {}

  private final Optional<ExternalMasterKey> masterKey;
  private final SecureRandom random;
  private @Nullable PasswordCipher lastCipher;
  private volatile @Nullable OuterPassword outerPassword;

  KeyRingFileCodec(Optional<ExternalMasterKey> masterKey, SecureRandom random) {
    this.masterKey = masterKey;
    this.random = random;
  }

  /** Whether the key ring file that was last decrypted or encrypted uses this password. */
  boolean usesPassword(String password) {
    return lastCipher != null && lastCipher.usesPassword(password);
  }

  /**
   * Prepares the cipher that {@link #seal} uses for this generated password. It skips the slow key
   * stretching, which only passwords that can be guessed need.
   */
  void prepareFor(RandomPassword password) {
    lastCipher = PasswordCipher.withNewSalt(password, random);
  }

  /**
   * Returns the problem, if any, that would keep the {@link ExternalMasterKey} from decrypting the
   * key ring at the agent's next start.
   */
  Optional<String> masterKeyProblem() {
    OuterPassword cached = outerPassword;
    return cached == null
        ? Optional.empty()
        : masterKey.orElseThrow().findProblem(cached.line(), CONTEXT);
  }

  /**
   * Decrypts and parses a key ring file. A file that an {@link ExternalMasterKey} protects needs no
   * passwords.
   *
   * @throws GeneralSecurityException if the file is damaged, or has another password or master key
   * @throws KmsException in an outage of Vault
   */
  KeyRing open(byte[] file, List<String> passwords)
      throws IOException, GeneralSecurityException, KmsException {
    byte[] plaintext =
        ExternalMasterKey.isCiphertext(file)
            ? decryptWithMasterKey(file)
            : decrypt(file, passwords);
    try {
      // Reject a newer release's fields: one may restrict a key, and the next write would drop it.
      return ForwardCompatibleJson.readStrict(plaintext, KeyRing.class);
    } catch (NewerReleaseException e) {
      throw newerFormatException(e);
    } finally {
      Arrays.fill(plaintext, (byte) 0);
    }
  }

  private static IOException newerFormatException(NewerReleaseException cause) {
    return new DataFormat.OtherFormatException("the key ring", cause);
  }

  private byte[] decryptWithMasterKey(byte[] file)
      throws IOException, GeneralSecurityException, KmsException {
    ExternalMasterKey key =
        masterKey.orElseThrow(
            () -> new IOException("Vault protects it: add the region's keys.vault settings"));
    String prefix =
        new String(file, 0, Math.min(file.length, MAX_LINE_BYTES), StandardCharsets.US_ASCII);
    String line = prefix.substring(0, Math.max(0, prefix.indexOf('\n')));
    OuterPassword cached = outerPassword;
    if (cached == null || !cached.line().equals(line)) {
      try {
        cached =
            new OuterPassword(line, new String(key.open(line, CONTEXT), StandardCharsets.US_ASCII));
      } catch (KmsException e) {
        if (e.isOutage()) {
          throw e;
        }
        throw new GeneralSecurityException(e.getMessage(), e);
      }
      outerPassword = cached;
    }
    return decrypt(
        Arrays.copyOfRange(file, line.length() + 1, file.length), List.of(cached.password()));
  }

  private byte[] decrypt(byte[] sealed, List<String> passwords)
      throws IOException, GeneralSecurityException {
    if (PasswordCipher.isNewer(sealed, passwords)) {
      throw newerFormatException(new NewerReleaseException(Optional.empty()));
    }
    Optional<byte[]> plaintext =
        lastCipher != null && passwords.stream().anyMatch(lastCipher::usesPassword)
            ? lastCipher.open(sealed)
            : Optional.empty();
    for (int i = 0; i < passwords.size() && plaintext.isEmpty(); i++) {
      Optional<PasswordCipher> cipher = PasswordCipher.of(passwords.get(i), sealed);
      plaintext = cipher.flatMap(candidate -> candidate.open(sealed));
      if (plaintext.isPresent()) {
        lastCipher = cipher.orElseThrow();
      }
    }
    return plaintext.orElseThrow(
        () -> new GeneralSecurityException("the password is wrong, or the file is damaged"));
  }

  /**
   * Serializes the key ring, and encrypts it under the {@link ExternalMasterKey} if there is one,
   * or else under the first password.
   */
  byte[] seal(KeyRing ring, KeyRingPasswords passwords) throws IOException, KmsException {
    if (masterKey.isEmpty()) {
      return encrypt(ring, passwords.all().get(0));
    }
    OuterPassword cached = outerPassword;
    if (cached == null) {
      RandomPassword generated = RandomPassword.generate(random);
      prepareFor(generated);
      String password = generated.text();
      cached =
          new OuterPassword(
              masterKey.get().seal(password.getBytes(StandardCharsets.US_ASCII), CONTEXT),
              password);
      outerPassword = cached;
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(KeyRingPasswords.encodeLines(List.of(cached.line())));
    file.writeBytes(encrypt(ring, cached.password()));
    return file.toByteArray();
  }

  private byte[] encrypt(KeyRing ring, String password) throws IOException {
    if (ring.keys().size() > MAX_KEYS) {
      throw new IOException("key ring is full: %d keys".formatted(MAX_KEYS));
    }
    if (lastCipher == null || !lastCipher.usesPassword(password)) {
      lastCipher = PasswordCipher.withNewSalt(password, random);
    }
    byte[] plaintext = JSON.writeValueAsBytes(ring);
    byte[] sealed = lastCipher.seal(plaintext, random);
    Arrays.fill(plaintext, (byte) 0);
    return sealed;
  }
}
