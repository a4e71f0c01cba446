package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.KeyId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * The attributes of a customer key that only the journal stores, because the region's key service
 * does not need them.
 *
 * @param deletionProtected whether the key must not be scheduled for deletion
 * @param protectionDescription the owner's note on that protection
 * @param intervalText the rotation interval as a client wrote it, such as {@code 365d}. It is
 *     outdated if the key has another interval now
 */
@JsonTypeName("key-profile")
@RecordBuilder
public record KeyAttributes(
    KeyId keyId,
    Map<String, String> tags,
    boolean deletionProtected,
    Optional<String> protectionDescription,
    Optional<String> intervalText)
    implements Entity, KeyAttributesBuilder.With {
  public static final String KIND = "key-profile/";

  public KeyAttributes {
    tags = Map.copyOf(tags);
  }

  public static KeyAttributes of(EntityLookup state, KeyId keyId) {
    return state
        .find(KeyAttributes.class, KIND + keyId)
        .orElseGet(
            () -> new KeyAttributes(keyId, Map.of(), false, Optional.empty(), Optional.empty()));
  }

  public KeyAttributes withProtection(boolean isProtected, Optional<String> description) {
    return withDeletionProtected(isProtected).withProtectionDescription(description);
  }

  @Override
  public String key() {
    return KIND + keyId;
  }
}
