package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.decision.scrub.ScrubScheduler;
import io.sealift.coordinator.rules.AccessKeyRecords;
import io.sealift.coordinator.rules.AccountScopedLookup;
import io.sealift.coordinator.rules.CatalogChange;
import io.sealift.coordinator.rules.HubRouting;
import io.sealift.coordinator.rules.JoinTokenValidator;
import io.sealift.coordinator.rules.JoinedMachineAccessKeys;
import io.sealift.coordinator.rules.RegionRemovalCheck;
import io.sealift.coordinator.rules.RegionSettingsValidator;
import io.sealift.coordinator.rules.RequestFieldValidator;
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
  private static final List<String> OF_REGION =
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
    for (Region known : policy().knownRegions()) {
      Optional<Region> recorded = Region.of(state(), known.region());
      if (recorded.isEmpty()) {
        changes().put(known);
      } else if (known.isRemoved()
          && known.generation() >= recorded.get().generation()
          && !known.equals(recorded.get())) {
        remove(known);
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
        tell("added", add.region());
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
        .forEach(
            name ->
                change(
                    RequestFieldValidator.region("region", name, state().regions()), set.change()));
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
    Region record = Region.active(state(), region).orElseThrow();
    if (roster().mayHaveAgent(region, engineTime())) {
      throw new RefusedException(RefusalReason.AGENT_RUNS, "region", region);
    }
    Optional<KeyRingId> ring = KeyRingRecord.of(state(), region).ringId();
    boolean keepsRing = ring.isPresent() && ring.equals(command.keyRingId());
    if (record.replacedAt().isPresent()
        && RegionStore.of(state(), region).isEmpty()
        && (keepsRing || ring.isEmpty())) {
      // The region already waits for a new machine, so its data is already marked as lost. Still
      // revoke its access again: a thief might have joined with the previous join token.
      endAccess(record, command);
      return new DataLossRecorder(context)
          .report(
              caller,
              region,
              new Operation.StoreReplacement(List.of()),
              "region %s still waits for its new machine".formatted(region));
    }
    if (!command.force()) {
      new RegionRemovalCheck(state(), region).requireOtherCopies();
    }
    String operation =
        keepsRing
            ? new StoreAssignmentDecider(context)
                .giveUp(caller, region, "keeps its key ring, and gave up its store")
            : new KeyRingLossDecider(context).giveUp(caller, region, Operation.Effect.ADD, true);
    Stream.of(RegionStore.KIND, PreexistingSnapshotsMarker.KIND, UnreadableSnapshotsMarker.KIND)
        .forEach(kind -> changes().remove(kind + region));
    Operation losses = state().operation(new CopyJobId(operation)).orElseThrow();
    changes().put(losses.withKind(DataLossRecorder.withCommandsOf(hostsIn(region), losses.kind())));
    endAccess(record, command);
    return operation;
  }

  /** Revokes the logins and the certificates of all machines that have joined so far. */
  private void endAccess(Region record, RegionCommand.ReplaceMachine command) {
    forgetMachines(record.region());
    changes().put(record.replaced(command.generation(), now()));
    tell("replaced", record.region());
  }

  /**
   * Disables the access keys of the region's joined machines, and removes the reports of its hosts.
   * A host that still works reports again within an hour.
   */
  private void forgetMachines(RegionId region) {
    JoinedMachineAccessKeys keys = new JoinedMachineAccessKeys(state(), region);
    for (String id : keys.ids()) {
      new RevocationLog(context).accessKey(id, true);
      apply(
          new AccessKeyRecords(state(), state().accessKeys().ownerOf(id).orElseThrow(), id)
              .revoked());
    }
    apply(keys.disable());
    hostsIn(region).forEach(host -> changes().remove(host.key()));
  }

  private List<FollowingHost> hostsIn(RegionId region) {
    return matching(
        FollowingHost.class, FollowingHost.KIND, host -> host.report().region().equals(region));
  }

  private void change(RegionId region, RegionChange change) {
    BatchChanges.Savepoint before = changes().savepoint();
    new ScrubScheduler(context).set(region, change);
    RegionSettings settings = RegionSettingsValidator.changed(state(), region, change);
    if (!settings.equals(RegionSettings.of(state(), region))) {
      changes().put(settings);
    }
    if (!changes().savepoint().equals(before)) {
      tell("changed", region);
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
    CatalogChange use =
        JoinTokenValidator.useToken(state(), (JoinTokenCommand.UseJoinToken) command, now());
    if (!use.put().isEmpty()) {
      apply(use);
      tell("joined", new RegionId(use.subject()));
    }
    return use.subject();
  }

  private void tell(String what, RegionId region) {
    changes().emit(events().region(what, region));
  }

  /**
   * Removes the region and all its records from the journal. Its agents get no further task, so its
   * store stays as it is.
   */
  void remove(Region record) {
    RegionId region = record.region();
    endWork(region);
    List.copyOf(state().images().in(region))
        .forEach(image -> lifecycle().removeImage(image.imageId()));
    List.copyOf(state().snapshots().in(region))
        .forEach(disk -> lifecycle().discard(region, disk.snapshotId()));
    removeAll(AgentTask.class, AgentTask.KIND, task -> task.region().equals(region));
    removeAll(
        PendingSnapshotDeletion.class,
        PendingSnapshotDeletion.KIND,
        garbage -> garbage.region().equals(region));
    removeAll(
        DigestMismatch.class, DigestMismatch.KIND, report -> report.reporter().isRegion(region));

    removeAll(Quota.class, Quota.KIND, quota -> quota.region().equals(region));
    removeAll(KeyAlias.class, KeyAlias.KIND, alias -> alias.region().equals(region));
    for (RegionKey key : state().references().keysIn(region)) {
      changes().remove(KeyAttributes.KIND + key.description().keyId());
      changes().remove(key.key());
    }
    new RegionRemovalCheck(state(), region)
        .rulesNaming()
        .forEach(
            named ->
                ledger().changeRule(named.with(named.rule().map(rule -> rule.without(region)))));
    HubRouting.behind(state(), region)
        .forEach(other -> changes().put(RegionSettings.of(state(), other).withoutHub()));
    OF_REGION.forEach(kind -> changes().remove(kind + region));
    forgetMachines(region);
    changes().put(record.removed());
    Restore.of(state()).ifPresent(new RestoreDecider(context)::keepOrEnd);
    tell("removed", region);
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
