package io.sealift.agent.envelope;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SerializedCatalogEntry;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * A field of a manifest that is encrypted under the snapshot's data key.
 *
 * @param base64 a {@link SealedMessage}, bound to the field's name and the snapshot's id by a label
 *     such as {@code hashes/SNAPSHOT_ID}
 */
public record SealedManifestField(@JsonValue String base64) {
  static final String CATALOG = "catalog/";
  static final String HASHES = "hashes/";

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public SealedManifestField {
    if (Base64.getDecoder().decode(base64).length < SealedMessage.OVERHEAD) {
      throw new IllegalArgumentException("encrypted field is too short");
    }
  }

  /** Encrypts a snapshot's entry in the catalogue. {@code salt} must be 32 new random bytes. */
  public static SealedManifestField of(
      SerializedCatalogEntry entry, DataKey dataKey, SnapshotId snapshot, byte[] salt) {
    return seal(dataKey, CATALOG + snapshot, salt, entry.value().getBytes(StandardCharsets.UTF_8));
  }

  /** Encrypts the hashes of a snapshot's segments. {@code salt} must be 32 new random bytes. */
  public static SealedManifestField of(
      DiskHashes hashes, DataKey dataKey, SnapshotId snapshot, byte[] salt) {
    return seal(dataKey, HASHES + snapshot, salt, hashes.encode());
  }

  private static SealedManifestField seal(
      DataKey dataKey, String subject, byte[] salt, byte[] plaintext) {
    return new SealedManifestField(
        Base64.getEncoder().encodeToString(SealedMessage.seal(dataKey, subject, salt, plaintext)));
  }

  /**
   * Decrypts the field. Returns empty if the field was altered, or was encrypted with another data
   * key or another {@code subject}, which is a label such as {@code hashes/SNAPSHOT_ID}.
   */
  Optional<byte[]> open(DataKey dataKey, String subject) {
    return SealedMessage.open(dataKey, subject, Base64.getDecoder().decode(base64));
  }
}
