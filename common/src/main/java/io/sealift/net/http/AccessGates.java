package io.sealift.net.http;

import java.util.Optional;

/**
 * Recognizes a proxy or CDN that answers in the coordinator's place, because it wants to see a
 * browser.
 */
public final class AccessGates {
  private AccessGates() {}

  /** Names the likely cause of a response with this status that is not from Sealift. */
  public static Optional<String> describe(int status) {
    return switch (status) {
      case 301, 302, 303, 307, 308 ->
          Optional.of("a proxy redirects the request, probably to its login page");
      case 401 -> Optional.of("a proxy asks for its own login");
      case 403 ->
          Optional.of("a proxy forbids the request, probably with a challenge for browsers");
      default -> Optional.empty();
    };
  }
}
