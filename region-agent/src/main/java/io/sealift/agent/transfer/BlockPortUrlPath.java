package io.sealift.agent.transfer;

import io.sealift.model.SnapshotId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The URL path of a resource at an agent's block port: a segment file, a patch, or the check of a
 * block.
 *
 * @param block the block to check; used only with {@link Kind#CHECKS}
 */
public record BlockPortUrlPath(Kind kind, SnapshotId snapshot, int segment, int block) {
  private static final Pattern PATH_PATTERN =
      Pattern.compile("/v1/([a-z-]+)/(s-[a-z0-9]{1,32})/(\\d{1,9})(?:/(\\d{1,9}))?");

  /** The kind of resource. */
  public enum Kind {
    /** The segment's file. */
    SEGMENTS("segments"),
    /** The segment's patch against the source's copy of the older version. */
    PATCHES("patches"),
    /**
     * A patch for the segment, computed from the fingerprints that the requesting site has sent of
     * its older version.
     */
    FINGERPRINT_BASED_PATCHES("surveyed-patches"),
    /**
     * Asks the source to check the segment's head and one block. The response is one byte if both
     * are intact.
     */
    CHECKS("checks");

    private final String pathSegment;

    Kind(String pathSegment) {
      this.pathSegment = pathSegment;
    }
  }

  /** Returns the URL path of a segment's file or patch. */
  public static String of(Kind kind, SnapshotId snapshot, int segment) {
    return "/v1/%s/%s/%d".formatted(kind.pathSegment, snapshot, segment);
  }

  public static String ofCheck(SnapshotId snapshot, int segment, int block) {
    return of(Kind.CHECKS, snapshot, segment) + "/" + block;
  }

  /** Parses a request's path. Empty if it is not a path of the block port. */
  public static Optional<BlockPortUrlPath> parse(String path) {
    Matcher matcher = PATH_PATTERN.matcher(path);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    @Nullable String block = matcher.group(4);
    return Stream.of(Kind.values())
        .filter(kind ->
            kind.pathSegment.equals(matcher.group(1)) && (kind == Kind.CHECKS) == (block != null))
        .findAny()
        .map(kind ->
            new BlockPortUrlPath(
                kind,
                new SnapshotId(matcher.group(2)),
                Integer.parseInt(matcher.group(3)),
                block == null ? 0 : Integer.parseInt(block)));
  }
}
