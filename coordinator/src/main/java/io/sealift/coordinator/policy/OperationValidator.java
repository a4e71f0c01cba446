package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;

/** Decides how many operations an account may have, and which ones can be cancelled. */
public final class OperationValidator {
  private static final String FIELD = "operationId";

  /**
   * The maximum number of unfinished verifications per account and region. It keeps one account
   * from filling the queue that all accounts share.
   */
  private static final int MAX_VERIFICATIONS = 50;

  private OperationValidator() {}

  /**
   * Returns the image's queued verification, if any, so that a repeated request reuses it instead
   * of queuing another.
   *
   * @throws RefusedException with {@code CONFLICT} if there is none, and the account has no room
   *     for a new one
   */
  public static Optional<Operation> queuedVerification(ClusterState state, Image image) {
    List<Operation> unfinished =
        state
            .references()
            .operationsOf(image.account())
            .filter(operation -> operation.kind() instanceof Operation.Verification)
            .filter(operation -> operation.region().equals(image.region()))
            .toList();
    Optional<Operation> queued =
        unfinished.stream()
            .filter(operation -> operation.image().equals(Optional.of(image.imageId())))
            .filter(operation -> state.verifications().isQueued(operation.operationId()))
            .findFirst();
    if (queued.isEmpty() && unfinished.size() >= MAX_VERIFICATIONS) {
      throw RefusedException.conflict(
              "imageId",
              "the account has %d unfinished verifications in %s, which is the limit"
                  .formatted(MAX_VERIFICATIONS, image.region()))
          .remedy("see", "operation list");
    }
    return queued;
  }

  /**
   * Returns the account's operation to cancel, or empty if it is already cancelled.
   *
   * @throws RefusedException with {@code NOT_FOUND} if the account has no such operation, or with
   *     {@code CONFLICT} if it cannot cancel it
   */
  public static Optional<Operation> requireCancellable(
      ClusterState state, AccountId account, CopyJobId id) {

    Operation operation =
        state
            .operation(id)
            .filter(candidate -> candidate.account().equals(account))
            .orElseThrow(() -> RefusedException.notFound(FIELD, "there is no operation " + id));
    if (operation.state() == OperationState.CANCELLED) {
      return Optional.empty();
    }
    Optional<String> reason = whyNotCancellable(state, operation);
    if (reason.isPresent()) {
      throw RefusedException.conflict(FIELD, "cannot cancel %s: %s".formatted(id, reason.get()));
    }
    return Optional.of(operation);
  }

  /**
   * Returns why the operation cannot be cancelled. Empty if a cancel now would leave nothing half
   * done.
   */
  public static Optional<String> whyNotCancellable(ClusterState state, Operation operation) {
    if (operation.state() != OperationState.RUNNING) {
      return Optional.of("it has ended");
    }
    if (operation.kind() instanceof Operation.KeyChange) {
      return Optional.of(
          "an agent may already have changed the key; wait for the end, then change the key again");
    }
    if (operation.kind() instanceof Operation.Rebuild rebuild) {
      if (rebuild.automatic() || Restore.awaitsComparison(state, operation.region())) {
        return Optional.of("the region's recovery needs this rebuild");
      }
      if (rebuild.effect() == Operation.Effect.ADD
          && !rebuild.tally().equals(RebuildProgress.NONE)) {
        return Optional.of("it has already added some images or keys");
      }
    }
    return Optional.empty();
  }
}
