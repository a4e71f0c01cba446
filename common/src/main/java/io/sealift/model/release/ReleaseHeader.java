package io.sealift.model.release;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP headers in which Sealift's programs name their release and their protocol. They never
 * change. A coordinator sends them only if the request had them, which hides the release from port
 * scanners.
 */
public final class ReleaseHeader {
  public static final String NAME = "sealift-release";
  public static final String PROTOCOL = "sealift-protocol";

  private ReleaseHeader() {}

  public static Map<String, String> addedTo(Map<String, String> headers, ProtocolVersion protocol) {
    Map<String, String> result = new TreeMap<>(headers);
    result.put(NAME, ProgramRelease.CURRENT.version().text());
    result.put(PROTOCOL, protocol.toString());
    return result;
  }

  /**
   * Compares the protocol in the headers of a request or response with this program's. A peer that
   * names no release is a user's own client or a proxy, and is not checked.
   *
   * @param ifUnnamed the protocol of a peer that names only its release
   */
  public static Optional<ProtocolVersion.Mismatch> findMismatch(
      Function<String, @Nullable String> headers, ProtocolVersion own, ProtocolVersion ifUnnamed) {
    ProtocolVersion peer =
        Optional.ofNullable(headers.apply(PROTOCOL))
            .flatMap(ProtocolVersion::parse)
            .orElse(ifUnnamed);
    return Optional.ofNullable(headers.apply(NAME))
        .flatMap(ReleaseNumber::parse)
        .flatMap(release -> own.mismatchWith(peer, Optional.of(release)));
  }
}
