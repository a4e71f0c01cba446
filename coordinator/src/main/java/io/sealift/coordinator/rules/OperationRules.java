package io.sealift.coordinator.rules;

import io.sealift.coordinator.refusal.RefusedException;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildTally;
import io.sealift.coordinator.state.Restore;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides how many operations an account may have, and which ones can be cancelled. */
public final class OperationRules {
  private static final String FIELD = "operationId";

  /** Three images in each of 30 regions fit. Other work in the queue waits behind them. */
  private static final int MAX_VERIFICATIONS = 100;

  private OperationRules() {}

  /** Refuses a verification if the account already has too many unfinished ones. */
  public static void requireRoomForVerification(ClusterState state, AccountId account) {
    Stream<Operation> running =
        state
            .references()
            .operationsOf(account)
            .filter(operation -> operation.kind() instanceof Operation.Verification);
    if (running.count() >= MAX_VERIFICATIONS) {
      throw RefusedException.conflict(
          "imageId",
          "the account has %d unfinished verifications, which is the limit; see sealift operation list"
              .formatted(MAX_VERIFICATIONS));
    }
  }

  /**
   * Returns the operation, or empty if it is already cancelled. An administrator can cancel those
   * of all accounts.
   *
   * @throws RefusedException if the account has no such operation, or cannot cancel it
   */
  public static Optional<Operation> toCancel(ClusterState state, AccountId account, CopyJobId id) {
    boolean isAdministrator = new AccountResources(state, account).isAdministrator();
    Operation operation =
        state
            .operation(id)
            .filter(found -> isAdministrator || found.account().equals(account))
            .orElseThrow(() -> RefusedException.notFound(FIELD, "there is no operation " + id));
    if (operation.state() == Operation.State.CANCELLED) {
      return Optional.empty();
    }
    Optional<String> reason = whyNotCancellable(state, operation);
    if (reason.isPresent()) {
      throw RefusedException.conflict(FIELD, "cannot cancel %s: %s".formatted(id, reason.get()));
    }
    return Optional.of(operation);
  }

  /** Returns empty if a cancel now would leave nothing half done. */
  public static Optional<String> whyNotCancellable(ClusterState state, Operation operation) {
    if (operation.state() != Operation.State.RUNNING) {
      return Optional.of("it has ended");
    }
    if (operation.kind() instanceof Operation.KeyChange) {
      return Optional.of(
          "an agent may already have changed the key; wait for the end, then change the key again");
    }
    if (operation.kind() instanceof Operation.Rebuild rebuild) {
      if (rebuild.automatic() || Restore.holds(state, operation.region())) {
        return Optional.of("the region's recovery needs this rebuild");
      }
      if (rebuild.effect() == Operation.Effect.ADD && !rebuild.tally().equals(RebuildTally.NONE)) {
        return Optional.of("a part of the catalogue is already rebuilt");
      }
    }
    return Optional.empty();
  }
}
