package io.sealift.agent.store;

import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of a store's files, in a directory and in a bucket.
 *
 * <pre>
 * store.json
 * snapshots/&lt;snapshotId&gt;/&lt;segment, 8 digits&gt;-&lt;attemptId&gt;.seg
 * snapshots/&lt;snapshotId&gt;/manifest.json
 * </pre>
 */
public final class StoreLayout {
  public static final String IDENTITY_FILE = "store.json";
  public static final String SNAPSHOTS_DIRECTORY = "snapshots";
  public static final String MANIFEST_FILE = "manifest.json";

  /** The suffix of a segment file until it is durable. */
  public static final String PART_SUFFIX = ".part";

  public static final int MAX_MANIFEST_BYTES = 32 << 20;

  private static final Pattern SNAPSHOT_PATTERN = Pattern.compile("s-[a-z0-9]{1,32}");
  private static final Pattern SEGMENT_PATTERN =
      Pattern.compile("(\\d{8})-(a-[a-z0-9]{1,32})\\.seg(\\.part)?");

  private StoreLayout() {}

  /**
   * Returns the file name prefix that all attempts at a segment share, such as {@code 00000007-}
   * for segment 7.
   */
  public static String prefixOf(int segment) {
    return "%08d-".formatted(segment);
  }

  public static String nameOf(SegmentFileName file) {
    return prefixOf(file.segment()) + file.attempt() + ".seg";
  }

  /** Parses the name of a snapshot's folder. Returns empty for any other name. */
  public static Optional<SnapshotId> parseSnapshotId(String name) {
    return SNAPSHOT_PATTERN.matcher(name).matches()
        ? Optional.of(new SnapshotId(name))
        : Optional.empty();
  }

  /** Parses the name of a complete segment file. Returns empty for any other name. */
  public static Optional<SegmentFileName> parseSegmentFileName(String name) {
    Matcher matcher = SEGMENT_PATTERN.matcher(name);
    return matcher.matches() && matcher.group(3) == null
        ? Optional.of(
            new SegmentFileName(
                Integer.parseInt(matcher.group(1)), new AttemptId(matcher.group(2))))
        : Optional.empty();
  }

  /**
   * Whether {@code name} is the name of a segment file, either a complete one or one that an
   * attempt has not finished.
   */
  public static boolean isSegmentFile(String name) {
    return SEGMENT_PATTERN.matcher(name).matches();
  }

  /**
   * Whether this is the name of a segment file that is not in {@code referencedFiles}, the files
   * that the manifest references.
   */
  public static boolean isStray(String name, Set<SegmentFileName> referencedFiles) {
    return isSegmentFile(name)
        && parseSegmentFileName(name).filter(referencedFiles::contains).isEmpty();
  }
}
