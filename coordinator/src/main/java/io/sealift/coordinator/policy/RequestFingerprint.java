package io.sealift.coordinator.policy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.json.StrictJson;
import java.util.List;

/** Hashes a value, to detect a reused request token or a change that a sender has not seen. */
public final class RequestFingerprint {
  private RequestFingerprint() {}

  /**
   * Returns the hexadecimal SHA-256 of the request's JSON, with map entries sorted by key. Fields
   * with a {@code @JsonView} are left out: they are only hints, and can differ between retries.
   */
  public static String of(Object request) {
    try {
      byte[] json =
          StrictJson.mapper()
              .writer()
              .with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
              // Omits the request's advisory fields: they have a separate @JsonView, so selecting
              // another view excludes them.
              .withView(Object.class)
              .writeValueAsBytes(request);
      return Hashes.sha256Hex(json);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot take the fingerprint of a request", e);
    }
  }

  /** Returns 64 bits of the hash, which tell the states of one object apart. */
  public static String shortOf(Object... parts) {
    return of(List.of(parts)).substring(0, 16);
  }
}
