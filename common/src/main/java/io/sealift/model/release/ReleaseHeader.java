package io.sealift.model.release;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP header in which clients and servers state their Sealift release, so that a newer release
 * can adapt to an older peer. A server sends the header only if the request had it, which hides the
 * release from port scanners. The value is unauthenticated, so it may affect the wording of an
 * error, but never whether a request is accepted.
 */
public final class ReleaseHeader {
  public static final String NAME = "sealift-release";
  public static final String CURRENT_VALUE = ProgramRelease.CURRENT.version().text();

  private ReleaseHeader() {}

  public static Map<String, String> addedTo(Map<String, String> headers) {
    Map<String, String> result = new TreeMap<>(headers);
    result.put(NAME, CURRENT_VALUE);
    return result;
  }

  /**
   * Parses the value of a peer's release header. Returns the release if it is newer than this
   * program's, and empty if it is not, or the value is missing or malformed.
   */
  public static Optional<ReleaseNumber> parseIfNewer(@Nullable String value) {
    return Optional.ofNullable(value)
        .flatMap(ReleaseNumber::parse)
        .filter(peer -> peer.isNewerThan(ProgramRelease.CURRENT.version()));
  }

  /**
   * Returns a hint to upgrade the server, for appending to an error message. Empty unless the
   * client runs a newer release.
   *
   * @param server the server's name in the hint, such as {@code the head office}
   * @param value the release header of the client's request
   */
  public static Optional<String> upgradeHint(String server, @Nullable String value) {
    return parseIfNewer(value)
        .map(client ->
            "; %s has Sealift %s, and needs an upgrade to %s if the request uses a new feature"
                .formatted(server, CURRENT_VALUE, client));
  }
}
