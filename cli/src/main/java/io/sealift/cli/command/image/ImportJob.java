package io.sealift.cli.command.image;

import io.sealift.api.JobApi;
import io.sealift.api.JobJson;
import io.sealift.api.Remedy;
import io.sealift.api.TargetStateName;
import io.sealift.api.TransferApi;
import io.sealift.api.VersionJson;
import io.sealift.api.VersionJson.VersionState;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.ProgramName;
import io.sealift.cli.terminal.Waits;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.Advised;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.ImageUpload;
import io.sealift.client.transfer.RegionFullException;
import io.sealift.client.transfer.TransferOffer;
import io.sealift.client.transfer.TransferProgress;
import java.io.IOException;
import java.util.List;

/** Runs the job of an import to its end. */
final class ImportJob {
  private static final int MAX_CONFLICTS = 5;

  private final ApiClient client;
  private final String jobId;
  private final ProgramName program;

  ImportJob(ApiClient client, String jobId, ProgramName program) {
    this.program = program;
    this.client = client.withTimeout(JobWatcher.TIMEOUT);
    this.jobId = jobId;
  }

  /** Uploads the disks. Returns the job when it has ended. */
  JobJson run(ImageUpload upload, TransferProgress progress, Waits waits)
      throws IOException, InterruptedException {
    JobWatcher watcher = new JobWatcher(client, jobId, waits, program);
    for (int conflicts = 1; ; conflicts++) {
      JobJson job = watcher.untilStarted();
      if (!job.targets().get(0).state().is(TargetStateName.CREATING)) {
        return watcher.untilEnd(ProgressDisplay.SILENT);
      }
      try {
        client.call(
            TransferApi.COMPLETE_IMPORT.of(jobId),
            upload.run(TransferOffer.ofUpload(client, jobId), progress));
      } catch (RegionFullException e) {
        throw new Advised.IoFailure(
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

  /** Whether the job has ended without an image, because it timed out or was cancelled. */
  boolean hasFailed() throws IOException, InterruptedException {
    try {
      JobJson job = client.withTimeout(JobWatcher.START_TIMEOUT).call(JobApi.GET_JOB.of(jobId));
      return JobWatcher.hasEnded(job) && JobWatcher.exitCode(job) != ExitCode.DONE;
    } catch (RestFailure e) {
      // The next request of the import reports the reason.
      return false;
    }
  }

  /** Whether the job still imports a new version, and its name has got a newer one meanwhile. */
  boolean isOvertaken() throws IOException, InterruptedException {
    try {
      JobJson job = client.withTimeout(JobWatcher.START_TIMEOUT).call(JobApi.GET_JOB.of(jobId));
      List<Integer> finished =
          NewestVersion.versions(client, job.name().orElse("")).stream()
              .filter(
                  version -> !version.state().isAnyOf(VersionState.CREATING, VersionState.FAILED))
              .map(VersionJson::version)
              .toList();
      int own = job.version().orElse(0);
      return !JobWatcher.hasEnded(job)
          && !finished.contains(own)
          && finished.stream().anyMatch(number -> number > own);
    } catch (RestFailure e) {
      return false;
    }
  }

  /** Cancels a job that cannot succeed. Returns the outcome in words. */
  String cancel() throws InterruptedException {
    try {
      client.withTimeout(JobWatcher.START_TIMEOUT).call(JobApi.CANCEL_JOB.of(jobId));
      return "the import was cancelled";
    } catch (RestFailure e) {
      return "the import has ended";
    } catch (IOException e) {
      return "cancel it with: " + program.command("job cancel", jobId);
    }
  }
}
