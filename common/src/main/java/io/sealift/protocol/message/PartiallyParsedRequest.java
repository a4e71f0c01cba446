package io.sealift.protocol.message;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.RequestToken;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.util.Optional;

/**
 * The parts of a record on {@code sealift.copy-requests} that can be read even if the rest is
 * invalid.
 *
 * @param cancels whether the record is meant as a {@link CancelRequest}
 * @param token present only if it is valid, because an event must not repeat arbitrary text
 */
public record PartiallyParsedRequest(boolean cancels, Optional<RequestToken> token) {
  /** The maximum size of a request, both on Kafka and in the API. */
  public static final int MAX_BYTES = 64 << 10;

  private static final PartiallyParsedRequest EMPTY =
      new PartiallyParsedRequest(false, Optional.empty());

  /**
   * Extracts the request token from a Kafka record's value, and whether the record cancels a job.
   * Finds neither if the value is not a JSON object, or is too large.
   */
  public static PartiallyParsedRequest of(byte[] value) {
    if (value.length > MAX_BYTES) {
      return EMPTY;
    }
    try {
      JsonNode fields = StrictJson.mapper().readTree(value);
      return new PartiallyParsedRequest(
          fields.has("cancel"),
          Optional.ofNullable(fields.path("requestToken").textValue())
              .flatMap(PartiallyParsedRequest::parseToken));
    } catch (IOException e) {
      return EMPTY;
    }
  }

  /**
   * Parses a Kafka record's value as a request to cancel a job. Empty if it is another kind of
   * request.
   *
   * @throws MessageFormatException if the record is meant as a cancel, but is not valid
   */
  public static Optional<CancelRequest> parseCancel(byte[] value) throws MessageFormatException {
    return of(value).cancels()
        ? Optional.of(JsonMessageCodec.of(CancelRequest.class).decode(value))
        : Optional.empty();
  }

  /** Returns the text as a token, if it is a valid one. */
  public static Optional<RequestToken> parseToken(String text) {
    try {
      return Optional.of(new RequestToken(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
