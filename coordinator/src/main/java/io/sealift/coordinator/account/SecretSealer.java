package io.sealift.coordinator.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.coordinator.state.Account;
import io.sealift.security.signature.TextSigner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Seals the secrets of access keys for the journal with AES-256-GCM. All coordinators use the same
 * key file, which supports key rotation. Safe for use by many threads.
 *
 * <p>The sealed form is base64 of nonce (12 B) ‖ ciphertext ‖ tag (16 B). The access key's id is
 * authenticated with it, so a sealed secret cannot be moved to another id.
 */
public final class SecretSealer {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final SecureRandom random = new SecureRandom();
  private final List<SecretKey> keys;

  private SecretSealer(List<SecretKey> keys) {
    this.keys = List.copyOf(keys);
  }

  /**
   * Reads the key file, which has mode 0600 and one 32-byte key in base64 per line. The first key
   * seals; all keys unseal. Creates the file with a new key if it does not exist.
   *
   * @throws IOException if the file is open to other users, or a line is not such a key
   */
  public static SecretSealer open(Path keyFile) throws IOException {
    return of(
        keyFile,
        List.of(
            CoordinatorDataDirectory.readOrCreate(keyFile, SecretSealer::newKey)
                .strip()
                .split("\\R", -1)));
  }

  /**
   * Creates a sealer from the lines of a key file, one key per line. With no lines, it can neither
   * seal nor unseal.
   *
   * @param keyFile only for error messages; it is not read
   * @throws IOException if a line is not 32 bytes in base64
   */
  public static SecretSealer of(Path keyFile, List<String> lines) throws IOException {
    List<SecretKey> keys = new ArrayList<>();
    for (String line : lines) {
      keys.add(parseKey(keyFile, line.strip()));
    }
    return new SecretSealer(keys);
  }

  private static SecretKey parseKey(Path keyFile, String line) throws IOException {
    byte[] key;
    try {
      key = Base64.getDecoder().decode(line);
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot use %s: each key must be base64".formatted(keyFile), e);
    }
    if (key.length != KEY_BYTES) {
      throw new IOException("cannot use %s: each key must have 32 bytes".formatted(keyFile));
    }
    return new SecretKeySpec(key, "AES");
  }

  private static String newKey() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return Base64.getEncoder().encodeToString(key) + "\n";
  }

  /**
   * Returns the signer of the records that coordinators vouch for, such as the image descriptions
   * that hosts verify. Its Ed25519 keys are derived from this sealer's keys.
   */
  public TextSigner signer() {
    return new TextSigner(keys.stream().map(SecretKey::getEncoded).toList());
  }

  public String seal(String accessKeyId, String secret) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    try {
      byte[] sealed =
          newCipher(Cipher.ENCRYPT_MODE, keys.get(0), nonce, accessKeyId)
              .doFinal(secret.getBytes(UTF_8));
      byte[] payload =
          ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed).array();
      return Base64.getEncoder().encodeToString(payload);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no AES-256-GCM", e);
    }
  }

  /**
   * Unseals a secret. Empty if none of this sealer's keys sealed it for this access key id, or if
   * it was altered.
   */
  public Optional<String> unseal(String accessKeyId, String sealed) {
    return keys.stream().flatMap(key -> unseal(key, accessKeyId, sealed).stream()).findFirst();
  }

  /** Returns whether the secret is sealed with the key that seals new secrets. */
  public boolean isUnderNewestKey(String accessKeyId, String sealed) {
    return unseal(keys.get(0), accessKeyId, sealed).isPresent();
  }

  private static Optional<String> unseal(SecretKey key, String accessKeyId, String sealed) {
    try {
      ByteBuffer payload = ByteBuffer.wrap(Base64.getDecoder().decode(sealed));
      if (payload.remaining() < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
        return Optional.empty();
      }
      byte[] nonce = new byte[NONCE_BYTES];
      payload.get(nonce);
      byte[] ciphertext = new byte[payload.remaining()];
      payload.get(ciphertext);
      byte[] secret = newCipher(Cipher.DECRYPT_MODE, key, nonce, accessKeyId).doFinal(ciphertext);
      return Optional.of(new String(secret, UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Cipher newCipher(int mode, SecretKey key, byte[] nonce, String accessKeyId)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(("sealift access key " + accessKeyId).getBytes(UTF_8));
    return cipher;
  }

  /**
   * Whether the key file belongs to the cluster with these accounts. That is the case if it
   * decrypts at least one of their secrets, or if they have no access keys.
   */
  public boolean matchesAccounts(Collection<Account> accounts) {
    List<Account.StoredAccessKey> storedKeys =
        accounts.stream().flatMap(account -> account.accessKeys().stream()).toList();
    return storedKeys.isEmpty()
        || storedKeys.stream().anyMatch(key -> unseal(key.id(), key.sealedSecret()).isPresent());
  }
}
