package io.sealift.coordinator.http;

import io.sealift.model.AccountId;
import io.sealift.runtime.json.StrictJson;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The response to a request. */
public sealed interface Response {
  /** A JSON object, with headers in addition to the usual ones. */
  record Json(int status, Object body, Map<String, String> headers) implements Response {
    public Json {
      headers = Map.copyOf(headers);
    }

    public Json(int status, Object body) {
      this(status, body, Map.of());
    }
  }

  /** A response with an already serialized body, and with headers in addition to the usual ones. */
  record Raw(int status, String mediaType, Buffer body, Map<String, String> headers)
      implements Response {}

  /**
   * A stream of server-sent events.
   *
   * @param account receives the events
   * @param source returns the current event at each call, or empty to end the stream
   */
  record Events(AccountId account, Supplier<Optional<Event>> source) implements Response {}

  /** One server-sent event. Its {@code data} is sent as JSON. */
  record Event(String name, Object data, StreamPosition position) {}

  /** Tells whether a server-sent event is the last one of its stream. */
  enum StreamPosition {
    ONGOING,
    LAST
  }

  static Response ok(Object body) {
    return new Json(200, body);
  }

  static Response accepted(Object body) {
    return new Json(202, body);
  }

  static Response empty() {
    return new Json(200, Map.of());
  }

  static Response text(String mediaType, String body) {
    return new Raw(200, mediaType, Buffer.buffer(body), Map.of());
  }

  default Response serialized() {
    if (!(this instanceof Json json)) {
      return this;
    }
    byte[] body = StrictJson.bytes(json.body());
    return new Raw(json.status(), "application/json", Buffer.buffer(body), json.headers());
  }
}
