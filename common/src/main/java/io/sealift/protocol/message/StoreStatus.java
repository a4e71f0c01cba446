package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The kind and the health of a region's store, as one agent sees them.
 *
 * @param location a directory, or {@code s3://BUCKET/PREFIX}
 * @param singleAgentReason why the region can have only one agent; absent if it can have several
 * @param problem why the store does not work now; absent while it works
 * @param writeProblem why the agent can only read
 * @param usedBytes the length of all snapshots' files; only from the agent that sweeps the store
 */
@RecordBuilder
public record StoreStatus(
    Kind kind,
    String location,
    Optional<UntrustedText> singleAgentReason,
    Optional<UntrustedText> problem,
    Optional<WriteProblem> writeProblem,
    Optional<Long> usedBytes)
    implements StoreStatusBuilder.With {
  /** A store without a known size reports this as its free and its total bytes: 1 PiB. */
  public static final long UNLIMITED_BYTES = 1L << 50;

  /** Where a store keeps its files. */
  public enum Kind {
    DIRECTORY,
    S3,
    /** A kind of store that only a newer release knows. */
    @JsonEnumDefaultValue
    OTHER
  }

  public StoreStatus {
    location = TextSanitizer.of(location);
    usedBytes = usedBytes.filter(bytes -> bytes >= 0);
  }

  /** The status of a healthy store in a directory. */
  public static StoreStatus directory(String path) {
    return new StoreStatus(
        Kind.DIRECTORY,
        path,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
