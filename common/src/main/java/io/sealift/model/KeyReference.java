package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Refers to a key of a region's key service: a customer key by its id, or one of the two built-in
 * keys of every region, {@link #DEFAULT} and {@link #SERVICE}, by its alias.
 */
public record KeyReference(@JsonValue String value) {
  /** The region's default key, for images without a chosen key. */
  public static final KeyReference DEFAULT = new KeyReference("alias/sealift/storage");

  /** The region's service key. It is used if a request sets {@code encrypt}, but names no key. */
  public static final KeyReference SERVICE = new KeyReference("alias/acs/ecs");

  @JsonCreator
  public KeyReference {
    if (!value.equals("alias/sealift/storage") && !value.equals("alias/acs/ecs")) {
      IdFormat.requirePrefixed("key id", KeyId.PREFIX, value);
    }
  }

  public static KeyReference of(KeyId keyId) {
    return new KeyReference(keyId.value());
  }

  /** Whether this refers to a customer key, and not to one of the region's own keys. */
  public boolean isCustomerKey() {
    return value.startsWith(KeyId.PREFIX);
  }

  @Override
  public String toString() {
    return value;
  }
}
