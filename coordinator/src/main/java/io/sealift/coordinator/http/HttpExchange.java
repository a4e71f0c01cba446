package io.sealift.coordinator.http;

import io.sealift.model.TraceParent;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A request in progress.
 *
 * @param context the event loop of the request and its response
 * @param requestId identifies the request in error responses and logs
 * @param trace the trace that the request belongs to
 */
public record HttpExchange(
    Context context, HttpServerRequest request, String requestId, TraceParent trace) {
  /**
   * The header in which the server notes the sender's IP address. It replaces any value from the
   * sender.
   */
  public static final String SENDER_HEADER = "sealift-sender";

  public String address() {
    return Objects.requireNonNullElse(
        request.headers().get(SENDER_HEADER), request.remoteAddress().hostAddress());
  }

  /**
   * Returns the request headers by lower-case name. Omits repeated headers, because the signature
   * covers only one value.
   */
  public Map<String, String> headers() {
    MultiMap requestHeaders = request.headers();
    Map<String, String> singleValued = new HashMap<>();
    for (String name : requestHeaders.names()) {
      List<String> values = requestHeaders.getAll(name);
      if (values.size() == 1) {
        singleValued.put(name.toLowerCase(Locale.ROOT), values.get(0));
      }
    }
    return singleValued;
  }
}
