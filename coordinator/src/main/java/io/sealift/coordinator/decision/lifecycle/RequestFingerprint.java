package io.sealift.coordinator.decision.lifecycle;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.sealift.protocol.message.StrictJson;
import io.sealift.security.signature.Hashes;

/** Shows whether a repeated request equals the first one. */
final class RequestFingerprint {
  private RequestFingerprint() {}

  /** Returns the SHA-256 of the request as JSON with sorted maps, and without hints. */
  static String of(Object request) {
    try {
      byte[] json =
          StrictJson.mapper()
              .writer()
              .with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
              // Any JSON view excludes the hints, because they belong to a view of their own.
              .withView(Object.class)
              .writeValueAsBytes(request);
      return Hashes.sha256Hex(json);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot take the fingerprint of a request", e);
    }
  }
}
