package io.sealift.operations.backup;

import io.sealift.security.cipher.PublicKeyCipher;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * The public halves of a cluster's recovery keys. Each key has signed its successor, so a site can
 * follow a replacement without trusting the head office.
 *
 * @param successors the later keys, oldest first
 */
public record RecoveryKeys(PublicRecoveryKey first, List<Successor> successors) {
  private static final String SUCCESSION = "sealift/1/recovery-key-successor";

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
    PublicRecoveryKey before = first;
    for (Successor next : successors) {
      if (!BackupSigner.verifies(
          before.administrator(),
          SUCCESSION,
          statement(next.key(), next.replacedKey()),
          next.signature())) {
        throw new IllegalArgumentException("a recovery key has not signed its successor");
      }
      before = next.key();
    }
  }

  public static RecoveryKeys of(RecoveryKey only) {
    return new RecoveryKeys(only.publicHalf(), List.of());
  }

  private static String statement(PublicRecoveryKey next, String replacedKey) {
    return next.text() + "\n" + replacedKey;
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
   * Returns this chain extended by the key {@code next}, which {@code old} signs as its successor.
   *
   * @throws IllegalArgumentException if {@code old} is not the current key
   */
  public RecoveryKeys replacing(RecoveryKey old, RecoveryKey next) throws IOException {
    ByteArrayOutputStream sealed = new ByteArrayOutputStream();
    try (OutputStream plain = next.publicHalf().encrypt(context(), sealed)) {
      plain.write(old.text().getBytes(StandardCharsets.UTF_8));
    }
    String replaced = Base64.getEncoder().encodeToString(sealed.toByteArray());
    String signature = old.signer().sign(SUCCESSION, statement(next.publicHalf(), replaced));
    Successor added = new Successor(next.publicHalf(), signature, replaced);
    return new RecoveryKeys(first, Stream.concat(successors.stream(), Stream.of(added)).toList());
  }

  /**
   * Returns the recovery key that decrypts the backup. Each key can decrypt its predecessor, so
   * this walks back from {@code given} through the older keys. Returns {@code given} if no key
   * fits.
   */
  public RecoveryKey keyFor(SealedBackup backup, RecoveryKey given) throws IOException {
    RecoveryKey key = given;
    for (int index = successors.size() - 1;
        index >= 0 && !backup.isFor(key.publicHalf());
        index--) {
      Successor successor = successors.get(index);
      if (successor.key().equals(key.publicHalf())) {
        InputStream sealed =
            Base64.getDecoder()
                .wrap(
                    new ByteArrayInputStream(
                        successor.replacedKey().getBytes(StandardCharsets.UTF_8)));
        try (InputStream plain =
            PublicKeyCipher.decrypt(key.decryptionSecret(), context(), sealed)) {
          key =
              RecoveryKey.in(new String(plain.readAllBytes(), StandardCharsets.UTF_8)).orElse(key);
        }
      }
    }
    return backup.isFor(key.publicHalf()) ? key : given;
  }

  private static byte[] context() {
    return SUCCESSION.getBytes(StandardCharsets.UTF_8);
  }
}
