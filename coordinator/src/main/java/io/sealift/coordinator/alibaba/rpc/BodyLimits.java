package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.http.RequestHead;
import io.sealift.protocol.api.RefusedException;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the length of request bodies, and the number of long bodies that are read at once. A body
 * is buffered before its sender is authenticated, so anyone could otherwise exhaust the memory.
 */
final class BodyLimits {
  private static final int MAX_CONCURRENT_LARGE_BODIES = 16;
  // Finds the action in the query string, where clients with the legacy signature send it. Other
  // clients use a header.
  private static final Pattern ACTION = Pattern.compile("(?:^|&)Action=([A-Za-z]{1,64})(?:&|$)");

  private final RpcActionRegistry actions;
  private final Semaphore largeBodyPermits = new Semaphore(MAX_CONCURRENT_LARGE_BODIES);

  BodyLimits(RpcActionRegistry actions) {
    this.actions = actions;
  }

  RequestLimit of(HttpServerRequest request) {
    return new RequestLimit(request, actions.maxBodyBytes(action(request)));
  }

  private static String action(HttpServerRequest request) {
    String header = request.getHeader("x-acs-action");
    if (header != null) {
      return header;
    }
    Matcher matcher = ACTION.matcher(String.valueOf(request.query()));
    return matcher.find() ? matcher.group(1) : "";
  }

  /** The body size limit of one request. Confined to its event loop. */
  final class RequestLimit {
    private final HttpServerRequest request;
    private final int maxBytes;
    private boolean holdsPermit;

    private RequestLimit(HttpServerRequest request, int maxBytes) {
      this.request = request;
      this.maxBytes = maxBytes;
    }

    int maxBytes() {
      return maxBytes;
    }

    /**
     * Checks the length of the body that has arrived so far.
     *
     * @throws RefusedException if it is too long, or if too many long bodies arrive at the same
     *     time
     */
    void checkLength(int bytes) {
      RequestHead.requireLength(bytes, maxBytes);
      if (bytes > ActionSpec.DEFAULT_MAX_BODY_BYTES && !holdsPermit) {
        if (!largeBodyPermits.tryAcquire()) {
          throw RefusedException.unavailable("server", "receives too many long requests");
        }
        holdsPermit = true;
        releaseAtEnd();
      }
    }

    // Releases this request's permit for a long body once the response is sent or the connection
    // closes.
    private void releaseAtEnd() {
      AtomicBoolean isHeld = new AtomicBoolean(true);
      Handler<Void> release =
          event -> {
            if (isHeld.getAndSet(false)) {
              largeBodyPermits.release();
            }
          };
      request.response().endHandler(release).closeHandler(release);
    }
  }
}
