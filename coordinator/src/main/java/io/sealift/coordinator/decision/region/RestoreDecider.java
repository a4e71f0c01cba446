package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.key.KeyChangePlanner;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.account.AccessKeyRecords;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides the two steps after the restore of a backup. Each region is compared with its store and
 * key ring automatically. An administrator confirms the access keys and shares.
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
   * Confirms a restore: reactivates all suspended access keys, shares and regions, except those
   * that the command lists. Returns the time of the restore. If no restore awaits confirmation, it
   * changes nothing and returns the current time.
   *
   * @throws RefusedException if the caller is no administrator, with {@code NOT_FOUND} if {@code
   *     except} lists an unknown right, or with {@code CONFLICT} if the restore is already
   *     confirmed and a listed right is still active
   */
  public String confirm(AccountId caller, Command.ConfirmRestore command) {
    new AccountScopedLookup(state(), caller).requireAdministrator();
    Optional<Instant> since = UnconfirmedImageName.waitingSince(state());
    if (since.isEmpty()) {
      command.except().forEach(new RevokedRightsValidator(state())::require);
      return now().toString();
    }
    List<SuspendedRight> rights = SuspendedRight.all(state());
    requireKnown(command.except(), rights);
    Set<String> except = Set.copyOf(command.except());
    List<Entity> accountsWithLostRights = new ArrayList<>();
    List<RegionId> regionsToRemove = new ArrayList<>();
    boolean onlyRegions = command.onlyRegions().orElse(false);
    for (SuspendedRight right : rights) {
      if (onlyRegions && !(right instanceof SuspendedRight.SuspendedRegion)) {
        continue;
      }
      changes().remove(right.key());
      if (right instanceof SuspendedRight.SuspendedRegion site) {
        if (except.contains(site.name())) {
          regionsToRemove.add(site.region());
        }
      } else if (except.contains(right.name())) {
        state().account(right.account()).ifPresent(accountsWithLostRights::add);
        if (right instanceof SuspendedRight.SuspendedShare suspendedShare) {
          new RevocationLog(context).recordShare(suspendedShare.share());
        } else {
          new RevocationLog(context).recordAccessKey(right.name(), true);
          apply(new AccessKeyRecords(state(), right.account(), right.name()).revoke());
        }
      } else {
        reinstate(right);
      }
    }
    regionsToRemove.forEach(
        region -> new RegionDecider(context).remove(Region.active(state(), region).orElseThrow()));
    if (onlyRegions) {
      return since.get().toString();
    }
    permissions().failUnauthorized(lifecycle(), accountsWithLostRights);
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
   * Refuses the confirmation of a restore if {@code except} lists an access key, share or region
   * that is neither suspended nor already revoked.
   */
  private void requireKnown(List<String> except, List<SuspendedRight> rights) {
    Set<String> unknown = new TreeSet<>(except);
    rights.forEach(right -> unknown.remove(right.name()));
    for (Revocations revocations : Revocations.all(state())) {
      for (Revocations.Entry entry : revocations.recovered(state()).toList()) {
        // `except` names a right that is revoked only because a site's list said so. Revoke it with
        // a new timestamp, so that another site's later list cannot make it valid again.
        if (unknown.remove(entry.recovery().orElseThrow().subject())) {
          new RevocationLog(context).renew(revocations.name(), entry);
        }
      }
    }
    // Accept rights that are already revoked. For example, an earlier partial confirmation may have
    // removed a region and its access keys.
    unknown.removeIf(new RevokedRightsValidator(state())::isWithdrawn);
    if (!unknown.isEmpty()) {
      throw RefusedException.notFound(
          "except",
          "no access key, share or region \"%s\" is suspended"
              .formatted(TextSanitizer.of(unknown.iterator().next())));
    }
  }

  private void reinstate(SuspendedRight right) {
    if (right instanceof SuspendedRight.SuspendedShare suspendedShare) {
      if (state().find(suspendedShare.share().key()).isEmpty()) {
        changes().put(suspendedShare.share());
        changes().renewRights(suspendedShare.share());
      }
    } else {
      Account account = state().account(right.account()).orElseThrow();
      changes().put(account.withKeyEnabled(right.name(), true));
    }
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
    if (restore.confirmed() && restore.compared().containsAll(state().regions())) {
      changes().remove(Restore.KEY);
      changes()
          .put(new FinishedRestore(restore.at(), restore.compared(), restore.highestVersion()));
    } else {
      changes().put(restore);
    }
  }
}
