package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.key.KeyChangePlanner;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides the two steps after the restore of a backup. Each region is compared with its store and
 * key ring automatically. An administrator confirms the restore.
 */
public record RestoreDecider(DecisionContext context) implements Decider {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

  /**
   * Starts comparing the restored catalogue with the region's store, if that comparison is due. The
   * region must have an agent. The comparison waits until no agent works for an earlier journal,
   * because such work would change the store after it was listed.
   */
  public void compare(RegionId region) {
    if (!Restore.awaitsComparison(state(), region)
        || roster()
            .hasAgentBeforeEpoch(region, JournalRevision.journalEpoch(state()), engineTime())) {
      return;
    }
    CopyJobId id = Restore.of(state()).orElseThrow().comparisonOperationId(region);
    Optional<Operation> previous = state().operation(id);
    // Retry a comparison RETRY after it ended. With abs(), a clock set back cannot block this.
    boolean due =
        previous.isEmpty()
            || previous
                .get()
                .endedAt()
                .filter(ended -> Duration.between(ended, now()).abs().compareTo(RETRY_DELAY) > 0)
                .isPresent();
    if (due) {
      lifecycle()
          .startOperation(
              Operation.started(
                  id,
                  Account.FIRST_ADMINISTRATOR,
                  region,
                  previous
                      .map(Operation::kind)
                      .orElse(RebuildScheduler.newRebuild(Operation.Effect.ADD)),
                  now()));
    }
  }

  /**
   * Resumes the region's targets if this finished rebuild was the comparison that the region
   * awaited after a restore.
   */
  void onCompared(Operation rebuild) {
    RegionId region = rebuild.region();
    if (Restore.awaitsComparison(state(), region)) {
      saveOrFinish(Restore.of(state()).orElseThrow().plusCompared(region));
      postponeDeletions(region);
      changes().emit(events().compared(rebuild));
      state().references().targetsIn(region).toList().forEach(this::resume);
    }
  }

  private void resume(TargetCopy target) {
    // If the target was cancelled after the backup, agents still refuse the tickets for its image.
    target.image(state()).ifPresent(changes()::renewRights);
    permissions()
        .missingRight(target)
        .ifPresentOrElse(
            missing -> lifecycle().fail(target, missing.code(), missing.reason()),
            () -> lifecycle().restart(target));
  }

  /**
   * Confirms a restore, and returns its time. The rights that the command does not name stay
   * suspended unless the sites' lists clear them. If no restore awaits confirmation, it only
   * decides the named rights, and returns the current time.
   *
   * @throws RefusedException if the caller is no administrator, with {@code NOT_FOUND} for an
   *     unknown name, or with {@code CONFLICT} if the restore is already confirmed and a right in
   *     {@code except} is active
   */
  public String confirm(AccountId caller, Command.ConfirmRestore command) {
    new AccountScopedLookup(state(), caller).requireAdministrator();
    Optional<Instant> since = UnconfirmedImageName.waitingSince(state());
    if (since.isEmpty()) {
      command.except().forEach(new RevokedRightsValidator(state())::requireInactive);
    }
    new SuspendedRightsDecider(context).applyNames(command);
    if (since.isEmpty() || command.onlyRegions()) {
      return since.orElse(now()).toString();
    }
    List.copyOf(state().byPrefix(UnconfirmedImageName.KIND).keySet()).forEach(changes()::remove);
    Restore.of(state())
        .filter(restore -> !restore.confirmed())
        .ifPresent(restore -> {
          saveOrFinish(restore.withConfirmed(true));
          restore.compared().forEach(this::postponeDeletions);
        });
    changes().emit(events().confirmed(caller));
    return since.get().toString();
  }

  /**
   * Postpones scheduled key deletions to at least the shortest waiting period from now. The backup
   * may contain a deletion that was cancelled later, so owners need time to cancel it again.
   */
  private void postponeDeletions(RegionId region) {
    if (Restore.isUnconfirmed(state())) {
      return;
    }
    Instant earliest = now().plus(Duration.ofDays(KeyChangePlanner.MIN_DELETION_DAYS));
    for (RegionKey key : List.copyOf(state().references().keysIn(region))) {
      if (!key.isDestroyed()
          && !state().openWork().hasRunningKeyChange(key.description().keyId())) {
        changes()
            .putIfChanged(
                key.withReportedDescription(key.description().notDeletedBefore(earliest)));
      }
    }
  }

  void saveOrFinish(Restore restore) {
    changes().put(restore);
    if (!restore.confirmed()) {
      return;
    }
    new SuspendedRightsDecider(context).reinstateCleared();
    if (restore.compared().containsAll(state().regions())) {
      changes().remove(Restore.KEY);
      changes()
          .put(new FinishedRestore(restore.at(), restore.compared(), restore.highestVersion()));
    }
  }
}
