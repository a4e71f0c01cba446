package io.sealift.net.server;

import io.sealift.net.dial.PortKind;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

/**
 * Answers the request of a {@link io.sealift.net.dial.NetworkPathProbe}, and passes all others on.
 */
public record PathProbeHandler(PortKind portKind, Handler<HttpServerRequest> next)
    implements Handler<HttpServerRequest> {

  @Override
  public void handle(HttpServerRequest request) {
    if (request.method().equals(HttpMethod.GET) && PortKind.CHECK_PATH.equals(request.uri())) {
      request
          .response()
          .putHeader("Content-Type", "text/plain")
          .putHeader("Cache-Control", "no-store")
          .end(portKind.probeResponse());
    } else {
      next.handle(request);
    }
  }
}
