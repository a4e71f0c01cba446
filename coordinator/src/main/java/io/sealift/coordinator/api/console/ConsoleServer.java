package io.sealift.coordinator.api.console;

import io.sealift.net.server.ConnectionGuard;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Optional;

/**
 * Serves the console's files under {@code /console/}. They need no authentication, because they
 * contain no user data. Their headers let a page load and run only content of this server, and
 * forbid other sites to embed it. All files are in memory, so the server runs on the event loop.
 */
public final class ConsoleServer {
  private static final String ROOT = "/console";
  private static final String PATH_PREFIX = ROOT + "/";

  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; font-src 'self'; base-uri 'none'; form-action 'self';"
          + " frame-ancestors 'none'";

  /**
   * Loaded once per process, because hashing and compressing the files dominates a server's start.
   */
  private static final ConsoleFiles FILES = new ConsoleFiles();

  public static boolean serves(String path) {
    return path.equals(ROOT) || path.startsWith(PATH_PREFIX);
  }

  /**
   * Serves the requested console file. Responds only after the whole request has arrived, and
   * discards any request body.
   */
  public void handle(HttpServerRequest request) {
    ConnectionGuard.GuardedConnection connection = ConnectionGuard.connectionOf(request);
    connection.awaitBody();
    request.endHandler(ended -> {
      respond(request);
      connection.responseSent();
    });
  }

  private void respond(HttpServerRequest request) {
    HttpServerResponse response = withSecurityHeaders(request.response());
    String method = request.method().name();
    if (!method.equals("GET") && !method.equals("HEAD")) {
      response.setStatusCode(405).putHeader("allow", "GET, HEAD");
    } else if (ROOT.equals(request.path())) {
      response.setStatusCode(308).putHeader("location", PATH_PREFIX);
    } else {
      Optional<ConsoleFile> file =
          FILES.find(String.valueOf(request.path()).substring(PATH_PREFIX.length()));
      if (file.isPresent()) {
        send(request, response, file.get());
        return;
      }
      response.setStatusCode(404);
    }
    response.putHeader("content-length", "0");
    response.end();
  }

  private void send(HttpServerRequest request, HttpServerResponse response, ConsoleFile file) {
    // Browsers keep the file, but ask each time whether it is current. So a new version appears at
    // once.
    response.putHeader("cache-control", "no-cache").putHeader("etag", file.etag());
    response.putHeader("vary", "accept-encoding");
    if (file.etag().equals(request.getHeader("if-none-match"))) {
      response.setStatusCode(304);
      response.end();
      return;
    }
    String acceptEncoding = request.getHeader("accept-encoding");
    boolean useGzip = acceptEncoding != null && acceptEncoding.contains("gzip");
    if (useGzip) {
      response.putHeader("content-encoding", "gzip");
    }
    Buffer content = useGzip ? file.gzipped() : file.uncompressed();
    response.putHeader("content-type", file.mediaType());
    response.putHeader("content-length", String.valueOf(content.length()));
    response.end(request.method().name().equals("HEAD") ? Buffer.buffer() : content);
  }

  private static HttpServerResponse withSecurityHeaders(HttpServerResponse response) {
    return response
        .putHeader("content-security-policy", CONTENT_SECURITY_POLICY)
        .putHeader("x-content-type-options", "nosniff")
        .putHeader("referrer-policy", "no-referrer")
        .putHeader("cross-origin-opener-policy", "same-origin")
        .putHeader("cross-origin-resource-policy", "same-origin");
  }
}
