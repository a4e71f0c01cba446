package io.sealift.coordinator.http;

import java.util.concurrent.CompletionStage;

/** Handles the requests for one method and path. */
@FunctionalInterface
public interface RouteHandler {
  /** Handles an authenticated request. Throws {@code RefusedException} to refuse it. */
  CompletionStage<Response> handle(RestCall call);
}
