package io.sealift.security.recovery;

import io.sealift.security.cipher.PublicKeyCipher;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The public halves of a cluster's recovery keys. Each key has signed its successor, so a site can
 * follow a replacement without trusting the head office.
 *
 * @param successors the later keys, oldest first
 */
public record RecoveryKeys(PublicRecoveryKey first, List<Successor> successors) {
  private static final String SUCCESSION_PURPOSE = "sealift/1/recovery-key-successor";

  /**
   * A recovery key that has replaced the one before it.
   *
   * @param signature the previous key's signature of the new key
   * @param replacedKey the previous key, encrypted to the new key, in base64, so that older backups
   *     stay readable
   */
  public record Successor(PublicRecoveryKey key, String signature, String replacedKey) {}

  public RecoveryKeys {
    successors = List.copyOf(successors);
    PublicRecoveryKey previous = first;
    for (Successor successor : successors) {
      if (!BackupSigner.verifies(
          previous.administrator(),
          SUCCESSION_PURPOSE,
          statement(successor.key(), successor.replacedKey()),
          successor.signature())) {
        throw new IllegalArgumentException("a recovery key has not signed its successor");
      }
      previous = successor.key();
    }
  }

  public static RecoveryKeys of(RecoveryKey key) {
    return new RecoveryKeys(key.publicHalf(), List.of());
  }

  private static String statement(PublicRecoveryKey nextKey, String replacedKey) {
    return nextKey.text() + "\n" + replacedKey;
  }

  /** Returns all keys of the chain, the oldest first. */
  public List<PublicRecoveryKey> all() {
    return Stream.concat(Stream.of(first), successors.stream().map(Successor::key)).toList();
  }

  /** Returns the newest recovery key, to which new backups are encrypted. */
  public PublicRecoveryKey current() {
    return all().get(successors.size());
  }

  /** Whether the fingerprint belongs to the current key or to one of its predecessors. */
  public boolean includes(String fingerprint) {
    return all().stream().anyMatch(key -> key.fingerprint().equals(fingerprint));
  }

  /**
   * Returns this chain extended by the key {@code nextKey}, which {@code oldKey} signs as its
   * successor.
   *
   * @throws IllegalArgumentException if {@code oldKey} is not the current key
   */
  public RecoveryKeys replacing(RecoveryKey oldKey, RecoveryKey nextKey) throws IOException {
    ByteArrayOutputStream ciphertext = new ByteArrayOutputStream();
    try (OutputStream plaintext = nextKey.publicHalf().encrypt(context(), ciphertext)) {
      plaintext.write(oldKey.text().getBytes(StandardCharsets.UTF_8));
    }
    String replacedKey = Base64.getEncoder().encodeToString(ciphertext.toByteArray());
    String signature =
        oldKey.signer().sign(SUCCESSION_PURPOSE, statement(nextKey.publicHalf(), replacedKey));
    Successor successor = new Successor(nextKey.publicHalf(), signature, replacedKey);
    return new RecoveryKeys(
        first, Stream.concat(successors.stream(), Stream.of(successor)).toList());
  }

  /**
   * Returns the recovery key that decrypts a backup. Each key can decrypt its predecessor, so this
   * walks back from {@code suppliedKey} through the older keys. Returns {@code suppliedKey} if no
   * key fits.
   *
   * @param isRecipient tests whether the backup was encrypted to a key
   */
  public RecoveryKey keyFor(Predicate<PublicRecoveryKey> isRecipient, RecoveryKey suppliedKey)
      throws IOException {
    RecoveryKey key = suppliedKey;
    for (int index = successors.size() - 1;
        index >= 0 && !isRecipient.test(key.publicHalf());
        index--) {
      Successor successor = successors.get(index);
      if (successor.key().equals(key.publicHalf())) {
        InputStream ciphertext =
            Base64.getDecoder()
                .wrap(
                    new ByteArrayInputStream(
                        successor.replacedKey().getBytes(StandardCharsets.UTF_8)));
        try (InputStream plaintext =
            PublicKeyCipher.decrypt(key.decryptionSecret(), context(), ciphertext)) {
          key =
              RecoveryKey.findIn(new String(plaintext.readAllBytes(), StandardCharsets.UTF_8))
                  .orElse(key);
        }
      }
    }
    return isRecipient.test(key.publicHalf()) ? key : suppliedKey;
  }

  private static byte[] context() {
    return SUCCESSION_PURPOSE.getBytes(StandardCharsets.UTF_8);
  }
}
