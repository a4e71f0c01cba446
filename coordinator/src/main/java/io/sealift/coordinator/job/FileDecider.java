package io.sealift.coordinator.job;

import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.command.FileCommand;
import io.sealift.coordinator.command.FileCommand.ImportImageRequest;
import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.job.lifecycle.JobFactory;
import io.sealift.coordinator.job.lifecycle.TargetLifecycle;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.rules.ExportRules;
import io.sealift.coordinator.rules.FieldRules;
import io.sealift.coordinator.rules.ImportPlan;
import io.sealift.coordinator.rules.ImportRules;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.ImportSource;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.IdSource;
import java.time.Instant;
import java.util.Optional;

/** Checks commands for importing from files and exporting to files, and carries them out. */
record FileDecider(
    Changes changes,
    CatalogPolicy policy,
    JobFactory jobs,
    TargetLifecycle lifecycle,
    IdSource ids,
    Instant now) {
  String decide(AccountId account, FileCommand command) {
    if (command instanceof FileCommand.ImportImage wanted) {
      return importImage(account, wanted);
    } else if (command instanceof FileCommand.ExportImage wanted) {
      return export(account, wanted);
    }
    return cancel(account, (FileCommand.CancelTask) command);
  }

  private ClusterState state() {
    return changes.state();
  }

  private String importImage(AccountId account, FileCommand.ImportImage wanted) {
    ImportImageRequest request = wanted.request();
    Optional<CopyJobId> before = jobs.accepted(account, request.token(), request);
    if (before.isPresent()) {
      return before.get().value();
    }
    ImportPlan plan = ImportRules.files(state(), policy, account, request, wanted.found());
    CopyJobId id = jobs.importImage(account, plan, request).jobId();
    changes.put(new ImportSource(id, wanted.found()));
    return id.value();
  }

  private String export(AccountId account, FileCommand.ExportImage wanted) {
    Operation operation =
        Operation.begun(
                new CopyJobId(CopyJobId.PREFIX + ids.next()),
                account,
                FieldRules.region("region", wanted.request().region(), state().regions()),
                ExportRules.check(state(), account, wanted.request()),
                now)
            .withTrace(changes.cause());
    lifecycle.operate(operation);
    return operation.operationId().value();
  }

  /**
   * Cancels an import or export. A task that has already ended keeps its result, and the command is
   * refused.
   */
  private String cancel(AccountId account, FileCommand.CancelTask cancel) {
    Optional<TargetCopy> target =
        state()
            .job(cancel.taskId())
            .filter(job -> job.kind() == CopyJob.Kind.IMPORT && job.account().equals(account))
            .flatMap(job -> target(job, cancel.region()));
    if (target.isPresent()) {
      if (target.get().state().isEnd()) {
        throw over();
      }
      lifecycle.cancel(target.get());
      return cancel.taskId();
    }
    Operation operation =
        state()
            .operation(cancel.taskId())
            .filter(found -> found.account().equals(account))
            .filter(found -> found.region().value().equals(cancel.region()))
            .filter(found -> found.kind() instanceof Operation.Export)
            .orElseThrow(
                () -> new RefusedException(Reason.NO_SUCH_TASK, "taskId", cancel.taskId()));
    if (operation.state() != Operation.State.RUNNING) {
      throw over();
    }
    lifecycle.cancel(operation);
    return cancel.taskId();
  }

  private Optional<TargetCopy> target(CopyJob job, String region) {
    return state().targets(job).stream()
        .filter(target -> target.region().value().equals(region))
        .findFirst();
  }

  private static RefusedException over() {
    return new RefusedException(Reason.TASK_ENDED, "taskId");
  }
}
