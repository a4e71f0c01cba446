package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.command.RosStackCommand;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.consequence.ConsequenceDecider;
import io.sealift.coordinator.decision.key.KeyChangePlanner;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.ImportDecider;
import io.sealift.coordinator.decision.lifecycle.JobControl;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.decision.region.KeyRingLossDecider;
import io.sealift.coordinator.decision.region.RegionDecider;
import io.sealift.coordinator.decision.region.RestoreDecider;
import io.sealift.coordinator.decision.region.StoreAssignmentDecider;
import io.sealift.coordinator.decision.scrub.FaultySourceDecider;
import io.sealift.coordinator.decision.scrub.RepairDecider;
import io.sealift.coordinator.decision.version.HostReportDecider;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.decision.version.VersionDecider;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.OperationValidator;
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.account.CopyKeyRestrictions;
import io.sealift.coordinator.policy.account.PushKeyRestrictions;
import io.sealift.coordinator.policy.catalog.KeyChangeValidator;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.protocol.message.CopyRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Executes or refuses a command sent by an API, and always writes the outcome to the journal. A
 * refused command changes nothing else.
 */
record CommandDecider(DecisionContext context) implements Decider {
  void decide(CommandMessage message) {
    if (state().find(CommandOutcome.key(message.commandId())).isPresent()) {
      return; // Already decided. Kafka can deliver a command again after a crash.
    }
    Optional<String> subject = Optional.empty();
    Optional<Refusal> refusal = Optional.empty();
    Optional<ImportAnswer> importAnswer = Optional.empty();
    Optional<ConsequenceList> consequences = Optional.empty();
    Conditions conditions = message.conditions().orElse(Conditions.NONE);
    BatchChanges.Savepoint savepoint = changes().savepoint();
    try {
      // Refuse the command if its access key was suspended after the API accepted it. Otherwise a
      // stolen key could still confirm the restore, or create a new, working key.
      if (message
          .accessKeyId()
          .map(SuspendedRight.AccessKey::key)
          .flatMap(state()::find)
          .isPresent()) {
        throw new RefusedException(RefusalReason.SUSPENDED_ACCESS_KEY, "");
      }
      message.accessKeyId().ifPresent(key -> requireAllowed(key, message.command()));
      BatchChanges.Savepoint start = ConsequenceDecider.prepare(context, message.command());
      switch (message.command()) {
        case Command.SubmitImport submit -> {
          importAnswer =
              Optional.of(new ImportDecider(context, message.account(), submit).decide());
          subject = importAnswer.flatMap(ImportAnswer::jobId).map(CopyJobId::value);
        }
        case Command.SubmitCopy submit ->
            subject = Optional.of(copy(message.account(), submit, message.accessKeyId()).value());
        case ImageVersionCommand.ReportHost report ->
            subject = Optional.of(hostReports(message).record(report.report()));
        case ImageVersionCommand.RemoveHost remove ->
            subject = Optional.of(hostReports(message).remove(remove.host()));
        default ->
            subject =
                Optional.of(execute(message.account(), message.command(), message.accessKeyId()));
      }
      List<Entity> entitiesWithLostRights = changes().withLostRights(savepoint);
      if (!entitiesWithLostRights.isEmpty()) {
        permissions().failUnauthorized(lifecycle(), entitiesWithLostRights);
      }
      ConsequenceList listed =
          new ConsequenceDecider(context, start, message.account(), message.command())
              .review(conditions);
      consequences =
          message.conditions().isPresent() || !listed.consequences().isEmpty()
              ? Optional.of(listed)
              : Optional.empty();
      if (conditions
          .consequences()
          .filter(seen -> !seen.equals(listed.consequencesDigest()))
          .isPresent()) {
        throw new RefusedException(RefusalReason.CONSEQUENCES_CHANGED, "");
      }
      if (conditions.dryRun()) {
        changes().undo(savepoint);
      }
    } catch (RefusedException e) {
      changes().undo(savepoint);
      refusal = Optional.of(e.refusal());
    }
    changes()
        .put(
            new CommandOutcome(
                message.commandId(), subject, refusal, importAnswer, consequences, engineTime()));
  }

  /** Also refuses a request that was in flight when its access key was disabled or expired. */
  private void requireAllowed(String accessKeyId, Command command) {
    if (state()
        .accessKeys()
        .find(accessKeyId)
        .filter(key -> !key.enabled() || key.expired())
        .isPresent()) {
      throw RefusedException.notPermitted(
          "authorization", "this access key is disabled, or has expired");
    }
    CopyKeyRestrictions.requireCommand(state(), accessKeyId, command);
    new PushKeyRestrictions(state(), accessKeyId).requireCommand(command);
  }

  private HostReportDecider hostReports(CommandMessage message) {
    return new HostReportDecider(context, message.account(), message.accessKeyId());
  }

  private String execute(AccountId account, Command command, Optional<String> accessKeyId) {
    return switch (command) {
      case Command.CompleteImport complete -> completeImport(account, complete);
      case Command.ControlJob control ->
          controlJob(lookup(account).requireJob(control.jobId().value()), control);
      case Command.CancelOperation cancel -> {
        OperationValidator.requireCancellable(state(), account, cancel.operationId())
            .ifPresent(lifecycle()::cancel);
        yield cancel.operationId().value();
      }
      case Command.SetQuota quota -> setQuota(account, quota);
      case Command.LimitJob limit ->
          limitJob(lookup(account).requireJob(limit.jobId().value()), limit);
      case Command.CreateKey create -> createKey(account, create);
      case Command.ChangeKey change ->
          startOperation(account, keyPlanner().change(account, change));
      case Command.DescribeKey describe ->
          startOperation(account, keyPlanner().describe(account, describe));
      case Command.SetKeyRotation rotation ->
          startOperation(account, keyPlanner().setRotation(account, rotation));
      case Command.VerifyImage verify -> verifyImage(account, verify);
      case Command.RebuildRegion rebuild -> {
        RegionId region = RebuildScheduler.requireAllowed(state(), account, rebuild);
        yield startOperation(
            account,
            region,
            RebuildScheduler.newRebuild(rebuild.effect()).withAdopt(rebuild.adopt()));
      }
      case Command.ConfirmRestore confirm -> {
        String restoredAt = new RestoreDecider(context).confirm(account, confirm);
        versionLifecycle().holdImportsOfSuspendedKeys();
        // Rules release nothing until the confirmation, so apply them in its transaction. Otherwise
        // sites would briefly go back to the version that was the latest in the backup.
        for (ImageNameId nameId : List.copyOf(state().names().withRules())) {
          var _ = new ReplicationReconciler(context).reconcile(nameId);
        }
        yield restoredAt;
      }
      case Command.AcceptStore accept ->
          new StoreAssignmentDecider(context)
              .replace(
                  account,
                  RequestFieldValidator.region("region", accept.region(), state().regions()));
      case Command.AcceptKeyRing accept ->
          new KeyRingLossDecider(context)
              .accept(
                  account,
                  RequestFieldValidator.region("region", accept.region(), state().regions()),
                  accept.effect());
      default -> delegate(account, command, accessKeyId);
    };
  }

  /** Passes a command to the decider of its family. */
  private String delegate(AccountId account, Command command, Optional<String> accessKeyId) {
    return switch (command) {
      case CatalogCommand catalogCommand ->
          new CatalogDecider(context).decide(account, catalogCommand);
      case AccountCommand accountCommand ->
          new CatalogDecider(context).decide(account, accountCommand);
      case RegionCommand regionCommand -> new RegionDecider(context).decide(account, regionCommand);
      case JoinTokenCommand tokenCommand ->
          new RegionDecider(context).decide(account, tokenCommand);
      case SnapshotRepairCommand.RepairImage repair ->
          new RepairDecider(context).startRequested(account, repair);
      case SnapshotRepairCommand.ReportMismatch report ->
          new FaultySourceDecider(context).onMismatchReported(account, report);
      case ImageVersionCommand versionCommand ->
          new VersionDecider(context, account, accessKeyId).decide(versionCommand);
      case RosStackCommand stack -> new RosStackDecider(context).decide(account, stack);
      default ->
          throw new IllegalStateException("no such command: " + command.getClass().getSimpleName());
    };
  }

  private String controlJob(CopyJob job, Command.ControlJob control) {
    Optional<CopyJobId> retryJobId =
        control.action() == Command.Action.RETRY
            ? new ReplicationReconciler(context).retry(job, control.region())
            : Optional.empty();
    return retryJobId
        .map(CopyJobId::value)
        .orElseGet(() -> new JobControl(context).control(job, control));
  }

  private String setQuota(AccountId caller, Command.SetQuota command) {
    QuotaValidator.requireValid(state(), caller, command);
    AccountId account = command.account();
    RegionId region = command.region();
    Optional<Quota> quota = command.bytes().map(bytes -> new Quota(account, region, bytes));
    if (!quota.equals(Quota.of(state(), account, region))) {
      quota.ifPresentOrElse(changes()::put, () -> changes().remove(Quota.key(account, region)));
      changes().emit(events().quota(state().usage().of(account, region)));
    }
    return account.value();
  }

  /**
   * Starts the creation of a key. The key's name is reserved at once, so that two requests cannot
   * get the same one.
   */
  private String createKey(AccountId account, Command.CreateKey create) {
    KeyChangePlanner.PlannedChange planned = keyPlanner().create(account, create);
    create
        .name()
        .ifPresent(name ->
            changes()
                .put(
                    new KeyChangeValidator(state(), account)
                        .newAlias(planned.region(), name, planned.change().keyId())));
    return startOperation(account, planned);
  }

  /** Starts a copy, or finds it by its token. The job of a copy key names that key. */
  CopyJobId copy(AccountId account, Command.SubmitCopy submit, Optional<String> accessKeyId) {
    Optional<String> copyKey =
        accessKeyId.filter(key -> CopyKeyRestrictions.of(state(), key).isPresent());
    CopyRequest request = submit.request();
    return jobs()
        .findByToken(account, request.requestToken(), request)
        .orElseGet(() -> jobs().copy(account, plan(account, submit), request, copyKey).jobId());
  }

  private CopyPlan plan(AccountId account, Command.SubmitCopy submit) {
    if (submit.request().dryRun().orElse(false)) {
      throw RefusedException.invalid("dryRun", "available only over HTTP");
    }
    return new CopyRequestValidator(state(), policy().catalog(), policy().maxTargets(), account)
        .check(submit.request(), submit.options());
  }

  private AccountScopedLookup lookup(AccountId account) {
    return new AccountScopedLookup(state(), account);
  }

  private KeyChangePlanner keyPlanner() {
    return new KeyChangePlanner(state(), ids(), now());
  }

  private String completeImport(AccountId account, Command.CompleteImport complete) {
    CopyJob job = lookup(account).requireJob(complete.jobId().value());
    TargetCopy target = state().targets(job).get(0);

    if (!target.imported()) {
      throw RefusedException.conflict("jobId", "job " + job.jobId() + " is not an import");
    }
    TargetState current = target.state();
    boolean isRepeated =
        current instanceof TargetState.Committing || current instanceof TargetState.Available;
    if (!isRepeated && !(current instanceof TargetState.Creating)) {
      throw RefusedException.conflict("jobId", "the import does not accept uploads now");
    }
    List<SnapshotId> listedSnapshots =
        complete.disks().stream().map(UploadedDisk::snapshotId).toList();
    if (!listedSnapshots.equals(target.snapshots())) {
      throw RefusedException.invalid("disks", "must name the import's snapshots in order");
    }
    // Check that the request lists exactly the uploaded segments. Do so for a repeated request too:
    // another client may have completed the import with more data.
    for (UploadedDisk disk : complete.disks()) {
      Collection<Integer> uploadedSegments =
          state()
              .snapshot(disk.snapshotId())
              .flatMap(Snapshot::committed)
              .<Collection<Integer>>map(manifest -> manifest.segments().stream().boxed().toList())
              .orElseGet(() -> state().segments().of(disk.snapshotId()).keySet());
      List<Integer> listedSegments = disk.dataSegments().stream().sorted().distinct().toList();
      if (!List.copyOf(uploadedSegments).equals(listedSegments)) {
        throw RefusedException.conflict(
            "disks",
            "must name exactly the %d uploaded segments of snapshot %s; %d were named"
                .formatted(uploadedSegments.size(), disk.snapshotId(), listedSegments.size()));
      }
    }
    if (!isRepeated) {
      lifecycle().commit(target);
    }
    return job.jobId().value();
  }

  private String limitJob(CopyJob job, Command.LimitJob limit) {
    Optional<Long> rate = job.maxBytesPerSecond();
    if (limit.maxBytesPerSecond().isPresent()) {
      long requestedRate = limit.maxBytesPerSecond().get();
      rate =
          requestedRate == 0
              ? Optional.empty()
              : RequestFieldValidator.rate(limit.maxBytesPerSecond());
    }
    if (job.state() != JobState.RUNNING) {
      throw RefusedException.conflict("jobId", "job %s has ended".formatted(job.jobId()));
    }
    changes()
        .put(
            job.withPriority(RequestFieldValidator.priority(limit.priority(), job.priority()))
                .withMaxBytesPerSecond(rate));
    changes().sendDirectives(job.jobId());
    return job.jobId().value();
  }

  private String verifyImage(AccountId account, Command.VerifyImage verify) {
    Image image = lookup(account).requireImage(Optional.empty(), verify.imageId().value());
    ImageUsabilityValidator.requireReadable(state(), image);
    Operation.Kind verification =
        new Operation.Verification(image.imageId(), image.snapshots(), Optional.empty());
    return OperationValidator.queuedVerification(state(), image)
        .map(queued -> queued.operationId().value())
        .orElseGet(() -> startOperation(account, image.region(), verification));
  }

  private String startOperation(AccountId account, KeyChangePlanner.PlannedChange planned) {
    return startOperation(account, planned.region(), planned.change());
  }

  private String startOperation(AccountId account, RegionId region, Operation.Kind kind) {
    Operation operation =
        Operation.started(newJobId(), account, region, kind, now()).withTrace(changes().cause());
    lifecycle().startOperation(operation);
    return operation.operationId().value();
  }
}
