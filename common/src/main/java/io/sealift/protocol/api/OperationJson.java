package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An operation as users see it.
 *
 * @param cancellable whether its owner can cancel it now
 * @param subject what the operation works on, for display: an image's version, or a key's name
 * @param keyId the key that the operation creates or changes
 * @param imageId the image that the operation reads
 * @param waitingReason the outage, agent or other work that a running operation waits for
 * @param lines the report of a rebuild or of the replacement of a store or key ring
 */
@RecordBuilder
public record OperationJson(
    CopyJobId operationId,
    AccountId account,
    Kind kind,
    OperationState state,
    RegionId region,
    Instant createdAt,
    boolean cancellable,
    Optional<String> subject,
    Optional<KeyId> keyId,
    Optional<ImageId> imageId,
    Optional<String> waitingReason,
    Optional<String> failure,
    Optional<String> result,
    Optional<List<String>> lines)
    implements OperationJsonBuilder.With {
  /** The type of an operation. */
  public enum Kind {
    KEY_CREATE,
    KEY_ENABLE,
    KEY_DISABLE,
    KEY_SCHEDULE_DELETION,
    KEY_CANCEL_DELETION,
    KEY_ROTATE,
    KEY_SET_ROTATION,
    KEY_DESCRIBE,
    VERIFICATION,
    REBUILD,
    REBUILD_DRY_RUN,
    STORE_REPLACEMENT,
    KEY_RING_REPLACEMENT,
    KEY_RING_REPLACEMENT_DRY_RUN
  }

  public OperationJson waitingFor(String reason) {
    return withWaitingReason(Optional.of(reason));
  }
}
