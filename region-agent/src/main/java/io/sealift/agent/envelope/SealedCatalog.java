package io.sealift.agent.envelope;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CatalogText;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * A snapshot's entry in the catalogue, encrypted under the snapshot's data key.
 *
 * @param base64 a {@link SealedMessage} with the subject {@code catalog/SNAPSHOT}
 */
public record SealedCatalog(@JsonValue String base64) {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public SealedCatalog {
    if (Base64.getDecoder().decode(base64).length < SealedMessage.OVERHEAD) {
      throw new IllegalArgumentException("catalogue entry is too short");
    }
  }

  /** {@code salt} must be 32 new random bytes. */
  public static SealedCatalog seal(
      CatalogText text, DataKey dataKey, SnapshotId snapshot, byte[] salt) {
    byte[] plain = text.value().getBytes(StandardCharsets.UTF_8);
    return new SealedCatalog(
        Base64.getEncoder()
            .encodeToString(SealedMessage.seal(dataKey, subject(snapshot), salt, plain)));
  }

  /** Decrypts the entry. Empty if it was altered, or belongs to another key or snapshot. */
  public Optional<CatalogText> open(DataKey dataKey, SnapshotId snapshot) {
    return SealedMessage.open(dataKey, subject(snapshot), Base64.getDecoder().decode(base64))
        .map(plain -> new CatalogText(new String(plain, StandardCharsets.UTF_8)));
  }

  private static String subject(SnapshotId snapshot) {
    return "catalog/" + snapshot;
  }
}
