package io.sealift.coordinator.http;

import io.sealift.security.signature.SessionToken;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The cookie that contains a session's token. Scripts cannot read it, and browsers do not send it
 * with requests from other sites. With TLS, it is never sent unencrypted.
 */
public enum SessionCookie {
  /** For HTTPS. Browsers accept this name only together with {@code Secure} and {@code Path=/}. */
  OVER_TLS("__Host-sealift-session", "; Secure"),
  /** For HTTP without TLS. */
  IN_THE_CLEAR("sealift-session", "");

  private static final String ATTRIBUTES = "; Path=/; HttpOnly; SameSite=Strict";

  private final String cookieName;
  private final String secureAttribute;

  SessionCookie(String cookieName, String secureAttribute) {
    this.cookieName = cookieName;
    this.secureAttribute = secureAttribute;
  }

  /** Reads the token from a {@code Cookie} header. Empty if the cookie is missing or repeated. */
  Optional<SessionToken> read(String header) {
    Optional<SessionToken> token = Optional.empty();
    for (String pair : header.split(";", -1)) {
      String stripped = pair.strip();
      if (stripped.startsWith(cookieName + "=")) {
        if (token.isPresent()) {
          return Optional.empty();
        }
        token = SessionToken.parse(stripped.substring(cookieName.length() + 1));
      }
    }
    return token;
  }

  /** Returns whether a {@code Cookie} header contains the cookie, valid or not. */
  boolean isIn(String header) {
    for (String pair : header.split(";", -1)) {
      if (pair.strip().startsWith(cookieName + "=")) {
        return true;
      }
    }
    return false;
  }

  public String set(SessionToken token, Instant now) {
    long seconds = Math.max(0, Duration.between(now, token.expires()).toSeconds());
    return "%s=%s; Max-Age=%d%s%s"
        .formatted(cookieName, token.text(), seconds, ATTRIBUTES, secureAttribute);
  }

  public String cleared() {
    return "%s=; Max-Age=0%s%s".formatted(cookieName, ATTRIBUTES, secureAttribute);
  }
}
