package io.sealift.agent.kms;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.StrictJson;
import java.util.Optional;

/**
 * The reason for using a key, for the audit log.
 *
 * @param purpose the kind of task, or of request to the agent
 * @param account the account that needs the key, if known
 * @param job the job that needs the key, if any
 * @param taskId the task that needs the key, if any
 * @param trace the trace of the work, if any
 */
public record KeyAuditContext(
    String purpose,
    Optional<AccountId> account,
    Optional<CopyJobId> job,
    Optional<String> taskId,
    Optional<TraceParent> trace) {
  public static KeyAuditContext of(TaskMessage task) {
    Optional<AccountId> account = Optional.empty();
    if (task instanceof TaskMessage.PrepareTarget prepare) {
      account = Optional.of(prepare.account());
    } else if (task instanceof TaskMessage.ChangeKey change) {
      account = Optional.of(change.account());
    }
    return of(StrictJson.nameOf(task.getClass()), account, task.head());
  }

  private static KeyAuditContext of(String purpose, Optional<AccountId> account, TaskHeader head) {
    return new KeyAuditContext(
        purpose,
        account,
        Optional.of(head.jobId()),
        Optional.of(head.taskId().value()),
        Optional.empty());
  }

  /** The audit context of work that does not belong to a task, but may belong to a job. */
  public static KeyAuditContext of(String purpose, Optional<CopyJobId> job) {
    return new KeyAuditContext(purpose, Optional.empty(), job, Optional.empty(), Optional.empty());
  }

  /** Returns the audit context for a user's transfer. For an upload, it includes the task id. */
  public static KeyAuditContext of(TransferTicket.OfUser ticket) {
    Optional<AccountId> account = Optional.of(ticket.account());
    return ticket instanceof TransferTicket.Upload upload
        ? of("upload", account, upload.head())
        : new KeyAuditContext(
            "download", account, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public KeyAuditContext in(TraceParent trace) {
    return new KeyAuditContext(purpose, account, job, taskId, Optional.of(trace));
  }
}
