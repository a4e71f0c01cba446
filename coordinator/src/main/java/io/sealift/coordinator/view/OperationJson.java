package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.rules.OperationRules;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyTask;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetId;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.copy.KeyId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An operation as users see it.
 *
 * @param cancellable whether its owner can cancel it now
 * @param subject the version of its image, or the name of its key
 * @param keyId the key that the operation creates or changes
 * @param imageId the image that the operation reads
 * @param waitingReason the outage, agent or other work that a running operation waits for
 * @param lines the report of a rebuild or of the replacement of a store or key ring
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record OperationJson(
    CopyJobId operationId,
    AccountId account,
    Kind kind,
    Operation.State state,
    RegionId region,
    Instant createdAt,
    boolean cancellable,
    Optional<String> subject,
    Optional<KeyId> keyId,
    Optional<ImageId> imageId,
    Optional<String> waitingReason,
    Optional<String> failure,
    Optional<String> result,
    Optional<List<String>> lines) {
  /** The work of the operation. */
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

  public static OperationJson of(ClusterState state, Operation operation) {
    Kind kind;
    Optional<KeyId> keyId = Optional.empty();
    Optional<ImageId> imageId = operation.image();
    Optional<List<String>> lines = Optional.empty();
    if (operation.kind() instanceof Operation.KeyChange change) {
      kind = Kind.valueOf("KEY_" + change.action());
      keyId = Optional.of(change.keyId());

    } else if (operation.kind() instanceof Operation.Rebuild rebuild) {
      kind = rebuild.effect() == Operation.Effect.ADD ? Kind.REBUILD : Kind.REBUILD_DRY_RUN;
      lines = Optional.of(rebuild.tally().lines());
    } else if (operation.kind() instanceof Operation.StoreReplacement replacement) {
      kind = Kind.STORE_REPLACEMENT;
      lines = Optional.of(replacement.lines());
    } else if (operation.kind() instanceof Operation.KeyRingReplacement replacement) {
      kind =
          replacement.effect() == Operation.Effect.ADD
              ? Kind.KEY_RING_REPLACEMENT
              : Kind.KEY_RING_REPLACEMENT_DRY_RUN;
      lines = Optional.of(replacement.lines());
    } else {
      kind = Kind.VERIFICATION;
    }
    return new OperationJson(
        operation.operationId(),
        operation.account(),
        kind,
        operation.state(),
        operation.region(),
        operation.createdAt(),
        OperationRules.whyNotCancellable(state, operation).isEmpty(),
        keyId.isPresent()
            ? keyId.map(id -> KeyAlias.nameOf(state, KeyReference.of(id)))
            : imageId.flatMap(state::image).map(image -> image.version().toString()),
        keyId,
        imageId,
        state.work().tasksOf(new TargetId(operation.operationId(), operation.region())).stream()
            .flatMap(task -> task.outage().stream())
            .map(CopyTask.Outage::reason)
            .findFirst(),
        operation.failure(),
        operation.result(),
        lines);
  }

  OperationJson waitingFor(String reason) {
    return new OperationJson(
        operationId,
        account,
        kind,
        state,
        region,
        createdAt,
        cancellable,
        subject,
        keyId,
        imageId,
        Optional.of(reason),
        failure,
        result,
        lines);
  }
}
