package io.sealift.agent.kms.local;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.message.ForwardCompatibleJson;
import io.sealift.protocol.message.StrictJson;
import io.sealift.runtime.file.DataFormat;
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
 * count until its password changes. For one thread at a time, except {@link #outerProblem}.
 */
final class KeyRingFileCodec {
  static final int MAX_KEYS = 10_000;

  private static final int MAX_LINE_BYTES = 1024;
  private static final byte[] CONTEXT = "sealift/1/key-ring".getBytes(StandardCharsets.US_ASCII);
  private static final JsonMapper JSON = StrictJson.mapper();

  private record OuterPassword(String line, String password) {}

  private final Optional<ExternalMasterKey> outer;
  private final SecureRandom random;
  private @Nullable PasswordCipher newest;
  private volatile @Nullable OuterPassword outerPassword;

  KeyRingFileCodec(Optional<ExternalMasterKey> outer, SecureRandom random) {
    this.outer = outer;
    this.random = random;
  }

  /** Whether the key ring file that was last decrypted or encrypted uses this password. */
  boolean isUnder(String password) {
    return newest != null && newest.usesPassword(password);
  }

  /**
   * Prepares the cipher that {@link #seal} uses for this generated password. It skips the slow key
   * stretching, which only passwords that can be guessed need.
   */
  void prepareFor(RandomPassword password) {
    newest = PasswordCipher.withNewSalt(password, random);
  }

  /**
   * Returns the problem, if any, that would keep the {@link ExternalMasterKey} from decrypting the
   * key ring at the agent's next start.
   */
  Optional<String> outerProblem() {
    OuterPassword known = outerPassword;
    return known == null ? Optional.empty() : outer.orElseThrow().problem(known.line(), CONTEXT);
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
    byte[] plain =
        ExternalMasterKey.hasSealed(file) ? decryptWithOuterKey(file) : decrypt(file, passwords);
    try {
      // Reject a newer release's fields: one may restrict a key, and the next write would drop it.
      return ForwardCompatibleJson.readWhole(plain, KeyRing.class);
    } catch (NewerReleaseException e) {
      throw refusal(e);
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  private static IOException refusal(NewerReleaseException newer) {
    return new DataFormat.OtherFormatException("the key ring", newer);
  }

  private byte[] decryptWithOuterKey(byte[] file)
      throws IOException, GeneralSecurityException, KmsException {
    ExternalMasterKey key =
        outer.orElseThrow(
            () -> new IOException("Vault protects it: add the region's keys.vault settings"));
    String start =
        new String(file, 0, Math.min(file.length, MAX_LINE_BYTES), StandardCharsets.US_ASCII);
    String line = start.substring(0, Math.max(0, start.indexOf('\n')));
    OuterPassword known = outerPassword;
    if (known == null || !known.line().equals(line)) {
      try {
        known =
            new OuterPassword(line, new String(key.open(line, CONTEXT), StandardCharsets.US_ASCII));
      } catch (KmsException e) {
        if (e.isOutage()) {
          throw e;
        }
        throw new GeneralSecurityException(e.getMessage(), e);
      }
      outerPassword = known;
    }
    return decrypt(
        Arrays.copyOfRange(file, line.length() + 1, file.length), List.of(known.password()));
  }

  private byte[] decrypt(byte[] sealed, List<String> passwords)
      throws IOException, GeneralSecurityException {
    if (PasswordCipher.isNewer(sealed, passwords)) {
      throw refusal(new NewerReleaseException(Optional.empty()));
    }
    Optional<byte[]> opened =
        newest != null && passwords.stream().anyMatch(newest::usesPassword)
            ? newest.open(sealed)
            : Optional.empty();
    for (int i = 0; i < passwords.size() && opened.isEmpty(); i++) {
      Optional<PasswordCipher> seal = PasswordCipher.of(passwords.get(i), sealed);
      opened = seal.flatMap(one -> one.open(sealed));
      if (opened.isPresent()) {
        newest = seal.orElseThrow();
      }
    }
    return opened.orElseThrow(
        () -> new GeneralSecurityException("the password is wrong, or the file is damaged"));
  }

  /**
   * Serializes the key ring, and encrypts it under the {@link ExternalMasterKey} if there is one,
   * or else under the first password.
   */
  byte[] seal(KeyRing ring, KeyRingPasswords passwords) throws IOException, KmsException {
    if (outer.isEmpty()) {
      return encrypt(ring, passwords.all().get(0));
    }
    OuterPassword known = outerPassword;
    if (known == null) {
      RandomPassword drawn = RandomPassword.generate(random);
      prepareFor(drawn);
      String password = drawn.text();
      known =
          new OuterPassword(
              outer.get().seal(password.getBytes(StandardCharsets.US_ASCII), CONTEXT), password);
      outerPassword = known;
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(KeyRingPasswords.text(List.of(known.line())));
    file.writeBytes(encrypt(ring, known.password()));
    return file.toByteArray();
  }

  private byte[] encrypt(KeyRing ring, String password) throws IOException {
    if (ring.keys().size() > MAX_KEYS) {
      throw new IOException("key ring is full: %d keys".formatted(MAX_KEYS));
    }
    if (newest == null || !newest.usesPassword(password)) {
      newest = PasswordCipher.withNewSalt(password, random);
    }
    byte[] plain = JSON.writeValueAsBytes(ring);
    byte[] sealed = newest.seal(plain, random);
    Arrays.fill(plain, (byte) 0);
    return sealed;
  }
}
