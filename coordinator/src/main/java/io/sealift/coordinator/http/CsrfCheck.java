package io.sealift.coordinator.http;

import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.SignedRequest;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Prevents cross-site request forgery (CSRF): checks that a browser's request comes from this
 * server's own console. Browsers also add the session cookie to requests from other sites. So
 * signing in and every change need a header that other sites cannot add. The browser must also name
 * this server as the origin.
 */
final class CsrfCheck {
  /**
   * The request header in which the console sends its session's CSRF secret. When signing in, any
   * value is accepted.
   */
  static final String HEADER = "x-sealift-console";

  private static final Pattern SCHEME = Pattern.compile("https?://");

  private CsrfCheck() {}

  static void require(SignedRequest request) {
    Map<String, String> headers = request.headers();
    if (!headers.containsKey(HEADER)) {
      throw RefusedException.notPermitted(HEADER, "must be present in requests of browsers");
    }
    String site = headers.get("sec-fetch-site");
    String origin = headers.get("origin");
    if (site == null && origin == null) {
      throw RefusedException.notPermitted("origin", "must be present, or sec-fetch-site");
    }
    if (site != null && !site.equals("same-origin")) {
      throw RefusedException.notPermitted("sec-fetch-site", "must be same-origin");
    }
    if (origin != null && !SCHEME.matcher(origin).replaceFirst("").equals(headers.get("host"))) {
      throw RefusedException.notPermitted("origin", "must be this server's");
    }
  }
}
