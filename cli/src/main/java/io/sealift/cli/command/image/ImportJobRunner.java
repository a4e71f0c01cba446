package io.sealift.cli.command.image;

import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.WaitReasonTracker;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.AgentTransferPermit;
import io.sealift.client.transfer.ImageUpload;
import io.sealift.client.transfer.RegionFullException;
import io.sealift.client.transfer.TransferProgress;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.TargetStateName;
import io.sealift.protocol.api.TransferApi;
import java.io.IOException;

/** Runs the job of an import to its end. */
final class ImportJobRunner {
  private static final int MAX_CONFLICTS = 5;

  private final ApiClient client;
  private final String jobId;
  private final CommandHintFormatter hints;

  ImportJobRunner(ApiClient client, String jobId, CommandHintFormatter hints) {
    this.hints = hints;
    this.client = client.withTimeout(ApiClient.JOB_TIMEOUT);
    this.jobId = jobId;
  }

  /** Uploads the disks. Returns the job when it has ended. */
  JobJson run(ImageUpload upload, TransferProgress progress, WaitReasonTracker waitReasons)
      throws IOException, InterruptedException {
    JobWatcher watcher = new JobWatcher(client, jobId, waitReasons, hints);
    for (int conflicts = 1; ; conflicts++) {
      JobJson job = watcher.awaitStart();
      if (job.targets().get(0).state() != TargetStateName.CREATING) {
        return watcher.awaitEnd(ProgressDisplay.SILENT);
      }
      try {
        client.call(
            TransferApi.COMPLETE_IMPORT.of(jobId),
            upload.run(AgentTransferPermit.ofUpload(client, jobId), progress));
      } catch (RegionFullException e) {
        throw new FailureWithRemedy.IoFailure(
            "region %s is full".formatted(job.targets().get(0).region()),
            Remedy.of("delete images there, or give up", "job cancel", jobId),
            e);
      } catch (RestFailure e) {
        // The job may be paused or cancelled: read its state again.
        if (!e.isConflict() || conflicts > MAX_CONFLICTS) {
          throw e;
        }
      }
    }
  }

  /** Cancels a job that cannot succeed. Returns a message that tells the user the outcome. */
  String cancel() throws InterruptedException {
    try {
      client.withTimeout(JobWatcher.START_TIMEOUT).call(JobApi.CANCEL_JOB.of(jobId));
      return "the import was cancelled";
    } catch (RestFailure e) {
      return "the import has ended";
    } catch (IOException e) {
      return "cancel it with: " + hints.command("job cancel", jobId);
    }
  }

  /**
   * Returns a hint on how to cancel the import job, for a command that exits and leaves the job
   * running.
   */
  String cancelHint() {
    return "if nobody continues the import: " + hints.command("job cancel", jobId);
  }
}
