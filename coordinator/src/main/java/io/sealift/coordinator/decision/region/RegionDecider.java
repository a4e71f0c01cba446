package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.decision.scrub.ScrubScheduler;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.account.AccessKeyRecords;
import io.sealift.coordinator.policy.account.JoinTokenValidator;
import io.sealift.coordinator.policy.account.JoinedMachineAccessKeys;
import io.sealift.coordinator.policy.catalog.RegionRemovalCheck;
import io.sealift.coordinator.policy.catalog.RegionSettingsValidator;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.RegionChange;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds, changes and removes regions, and lets machines join them. */
public record RegionDecider(DecisionContext context) implements Decider {
  private static final List<String> PER_REGION_KINDS =
      List.of(
          RegionStore.KIND,
          KeyRingRecord.KIND,
          Scrub.KIND,
          PreexistingSnapshotsMarker.KIND,
          UnreadableSnapshotsMarker.KIND,
          JoinTokens.KIND,
          RegionSettings.KIND,
          RegionRateLimit.KIND,
          RegionTraffic.KIND,
          RegionAbsence.KIND,
          SuspendedRight.SuspendedRegion.PREFIX);

  /**
   * Reconciles the journal with the regions that this coordinator knows locally: adds new
   * configured regions, and removes a region again if the journal has lost its removal.
   */
  public void reconcile() {
    for (Region knownRegion : policy().knownRegions()) {
      Optional<Region> recorded = Region.of(state(), knownRegion.region());
      if (recorded.isEmpty()) {
        changes().put(knownRegion);
      } else if (knownRegion.isRemoved()
          && knownRegion.generation() >= recorded.get().generation()
          && !knownRegion.equals(recorded.get())) {
        remove(knownRegion);
      }
    }
  }

  /**
   * Carries out a command about regions, and returns its outcome.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR} or {@code UNKNOWN_REGION}, with {@code
   *     INVALID} for bad settings, {@code AGENT_RUNS} if the machine to replace still runs, or
   *     {@code CONFLICT} if {@link RegionRemovalCheck} forbids the loss
   */
  public String decide(AccountId caller, RegionCommand command) {
    new AccountScopedLookup(state(), caller).requireAdministrator();
    if (command instanceof RegionCommand.AddRegion add) {
      if (!state().regions().contains(add.region())) {
        changes().put(Region.added(state(), add.region(), add.generation()));
        // The restored journal knew nothing of this region, so there is nothing to compare.
        Restore.of(state())
            .filter(restore -> !restore.compared().contains(add.region()))
            .ifPresent(restore -> changes().put(restore.plusCompared(add.region())));
        emitRegionEvent("added", add.region());
      }
      return add.region().value();
    }
    if (command instanceof RegionCommand.ReplaceMachine replace) {
      return replace(caller, replace);
    }
    if (command instanceof RegionCommand.RemoveRegion remove) {
      RegionId region = RequestFieldValidator.region("region", remove.region(), state().regions());
      new RegionRemovalCheck(state(), region).requireAllowed(remove.force());
      remove(Region.active(state(), region).orElseThrow());
      return region.value();
    }
    RegionCommand.SetRegions set = (RegionCommand.SetRegions) command;
    set.regions()
        .forEach(name ->
            change(RequestFieldValidator.region("region", name, state().regions()), set.change()));
    HubRouting.requireShortRoutes(state());
    return String.join(",", set.regions());
  }

  /**
   * Prepares a region for a new machine. Like a new region, it then accepts the first store and key
   * ring that an agent reports. It keeps its old key ring if the new machine restores that from a
   * backup.
   */
  private String replace(AccountId caller, RegionCommand.ReplaceMachine command) {
    RegionId region =
        RequestFieldValidator.region("region", command.region().value(), state().regions());
    Region regionRecord = Region.active(state(), region).orElseThrow();
    if (roster().mayHaveAgent(region, engineTime())) {
      throw new RefusedException(RefusalReason.AGENT_RUNS, "region", region);
    }
    Optional<KeyRingId> ring = KeyRingRecord.of(state(), region).ringId();
    boolean keepsRing = ring.isPresent() && ring.equals(command.keyRingId());
    if (regionRecord.replacedAt().isPresent()
        && RegionStore.of(state(), region).isEmpty()
        && (keepsRing || ring.isEmpty())) {
      // The region already waits for a new machine, so its data is already marked as lost. Still
      // revoke its access again: a thief might have joined with the previous join token.
      revokeAccess(regionRecord, command);
      return new DataLossRecorder(context)
          .recordOperation(
              caller,
              region,
              new Operation.StoreReplacement(List.of()),
              "region %s still waits for its new machine".formatted(region));
    }
    if (!command.force()) {
      new RegionRemovalCheck(state(), region).requireOtherCopies();
    }
    String operationId =
        keepsRing
            ? new StoreAssignmentDecider(context)
                .giveUp(caller, region, "keeps its key ring, and gave up its store")
            : new KeyRingLossDecider(context).giveUp(caller, region, Operation.Effect.ADD, true);
    Stream.of(RegionStore.KIND, PreexistingSnapshotsMarker.KIND, UnreadableSnapshotsMarker.KIND)
        .forEach(kind -> changes().remove(kind + region));
    Operation losses = state().operation(new CopyJobId(operationId)).orElseThrow();
    changes().put(losses.withKind(DataLossRecorder.withCommandsOf(hostsIn(region), losses.kind())));
    revokeAccess(regionRecord, command);
    return operationId;
  }

  /** Revokes the logins and the certificates of all machines that have joined so far. */
  private void revokeAccess(Region regionRecord, RegionCommand.ReplaceMachine command) {
    removeMachines(regionRecord.region());
    // No earlier machine is left that a restore could let in.
    changes().remove(new SuspendedRight.SuspendedRegion(regionRecord.region()).key());
    changes().put(regionRecord.replaced(command.generation(), now()));
    emitRegionEvent("replaced", regionRecord.region());
  }

  /**
   * Disables the access keys of the region's joined machines, and removes the reports of its hosts.
   * A host that still works reports again within an hour.
   */
  private void removeMachines(RegionId region) {
    JoinedMachineAccessKeys keys = new JoinedMachineAccessKeys(state(), region);
    for (String id : keys.ids()) {
      new RevocationLog(context).recordAccessKey(id, true);
      apply(
          new AccessKeyRecords(state(), state().accessKeys().ownerOf(id).orElseThrow(), id)
              .revoke());
    }
    apply(keys.disable(now()));
    hostsIn(region).forEach(host -> changes().remove(host.key()));
  }

  private List<FollowingHost> hostsIn(RegionId region) {
    return matching(
        FollowingHost.class, FollowingHost.KIND, host -> host.report().region().equals(region));
  }

  private void change(RegionId region, RegionChange change) {
    BatchChanges.Savepoint savepoint = changes().savepoint();
    new ScrubScheduler(context).configure(region, change);
    RegionSettings settings = RegionSettingsValidator.applyChange(state(), region, change);
    if (!settings.equals(RegionSettings.of(state(), region))) {
      changes().put(settings);
    }
    if (!changes().savepoint().equals(savepoint)) {
      emitRegionEvent("changed", region);
    }
  }

  /**
   * Creates or uses a join token, and returns its region.
   *
   * @throws RefusedException if {@link JoinTokenValidator} refuses the command
   */
  public String decide(AccountId caller, JoinTokenCommand command) {
    if (command instanceof JoinTokenCommand.CreateJoinToken create) {
      JoinTokens tokens = JoinTokenValidator.createToken(state(), caller, create, now());
      changes().put(tokens);
      return tokens.region().value();
    }
    CatalogChange tokenUse =
        JoinTokenValidator.useToken(state(), (JoinTokenCommand.UseJoinToken) command, now());
    if (!tokenUse.put().isEmpty()) {
      apply(tokenUse);
      emitRegionEvent("joined", new RegionId(tokenUse.subject()));
    }
    return tokenUse.subject();
  }

  private void emitRegionEvent(String change, RegionId region) {
    changes().emit(events().region(change, region));
  }

  /**
   * Removes the region and all its records from the journal. Its agents get no further task, so its
   * store stays as it is.
   */
  void remove(Region regionRecord) {
    RegionId region = regionRecord.region();
    endWork(region);
    List.copyOf(state().images().in(region))
        .forEach(image -> lifecycle().removeImage(image.imageId()));
    List.copyOf(state().snapshots().in(region))
        .forEach(disk -> lifecycle().discard(region, disk.snapshotId()));
    removeAll(AgentTask.class, AgentTask.KIND, task -> task.region().equals(region));
    removeAll(
        PendingSnapshotDeletion.class,
        PendingSnapshotDeletion.KIND,
        deletion -> deletion.region().equals(region));
    removeAll(
        DigestMismatch.class, DigestMismatch.KIND, report -> report.reporter().isRegion(region));

    removeAll(Quota.class, Quota.KIND, quota -> quota.region().equals(region));
    removeAll(KeyAlias.class, KeyAlias.KIND, alias -> alias.region().equals(region));
    for (RegionKey key : state().references().keysIn(region)) {
      changes().remove(KeyAttributes.KIND + key.description().keyId());
      changes().remove(key.key());
    }
    new RegionRemovalCheck(state(), region)
        .namesWithAffectedRules()
        .forEach(nameRecord ->
            versionLifecycle()
                .changeRule(
                    nameRecord.withRule(nameRecord.rule().map(rule -> rule.without(region)))));
    HubRouting.regionsBehind(state(), region)
        .forEach(other -> changes().put(RegionSettings.of(state(), other).withoutHub()));
    PER_REGION_KINDS.forEach(kind -> changes().remove(kind + region));
    removeMachines(region);
    changes().put(regionRecord.removed());
    Restore.of(state()).ifPresent(new RestoreDecider(context)::saveOrFinish);
    emitRegionEvent("removed", region);
  }

  private void endWork(RegionId region) {
    String reason = "region %s was removed".formatted(region);
    for (TargetCopy target : new RegionRemovalCheck(state(), region).openTargets()) {
      if (target.region().equals(region)) {
        lifecycle().failNow(target, FailureCode.REGION_REMOVED, reason);
      } else {
        lifecycle().fail(target, FailureCode.REGION_REMOVED, reason);
      }
    }
    matching(
            Operation.class,
            Operation.KIND,
            operation ->
                operation.region().equals(region) && operation.state() == OperationState.RUNNING)
        .forEach(operation -> changes().put(operation.failed(reason, now())));
  }

  private <E extends Entity> List<E> matching(Class<E> type, String kind, Predicate<E> isOfRegion) {
    return state().all(type, kind).stream().filter(isOfRegion).toList();
  }

  private <E extends Entity> void removeAll(Class<E> type, String kind, Predicate<E> isOfRegion) {
    matching(type, kind, isOfRegion).forEach(entity -> changes().remove(entity.key()));
  }
}
