package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.version.Families;
import io.sealift.cli.terminal.Waits;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.RestFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.ImageUpload;
import io.sealift.client.transfer.RegionFullException;
import io.sealift.client.transfer.TransferOffer;
import io.sealift.client.transfer.TransferProgress;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the job of an import to its end. */
final class ImportJob {
  private static final int CONFLICT = 409;
  private static final int MAX_CONFLICTS = 5;

  private final ApiClient client;
  private final String jobId;
  private boolean uploaded;

  ImportJob(ApiClient client, String jobId) {
    this.client = client.withTimeout(JobWatcher.TIMEOUT);
    this.jobId = jobId;
  }

  /** Uploads the disks. Returns the job when it has ended. */
  JsonNode run(ImageUpload upload, TransferProgress progress, Waits waits)
      throws IOException, InterruptedException {
    JobWatcher watcher = new JobWatcher(client, jobId, waits);
    for (int conflicts = 1; ; conflicts++) {
      JsonNode job = ApiJson.tree(watcher.untilStarted());
      if (!job.path("targets").path(0).path("state").asText().equals("CREATING")) {
        JsonNode ended = ApiJson.tree(watcher.untilEnd(ProgressDisplay.SILENT));
        if (!uploaded && JobWatcher.exitCode(ended) == ExitCode.DONE) {
          // An earlier run completed the image, and the files may have changed since.
          upload.compare(this::download, progress);
        }
        return ended;
      }
      try {
        upload(upload, progress);
      } catch (RegionFullException e) {
        throw new IOException(
            "region %s is full; delete images there, or give up: sealift job cancel %s"
                .formatted(job.at("/targets/0/region").asText(), jobId),
            e);
      } catch (RestFailure e) {
        // The job may be paused or cancelled: read its state again.
        if (e.status() != CONFLICT || conflicts > MAX_CONFLICTS) {
          throw e;
        }
      }
    }
  }

  private void upload(ImageUpload upload, TransferProgress progress)
      throws IOException, InterruptedException {
    String path = "/v1/imports/" + jobId;
    ObjectNode empty = StrictJson.mapper().createObjectNode();
    TransferOffer.Source offers =
        () -> TransferOffer.read(client.postRepeatable(path + "/upload", empty));
    TransferOffer offer = offers.fetch();
    List<BitSet> dataSegments = upload.run(offer, offers, progress);

    ObjectNode complete = StrictJson.mapper().createObjectNode();
    ArrayNode disks = complete.putArray("disks");
    for (int disk = 0; disk < dataSegments.size(); disk++) {
      String snapshotId = offer.disks().get(disk).snapshotId().value();
      ArrayNode segments = disks.addObject().put("snapshotId", snapshotId).putArray("dataSegments");
      dataSegments.get(disk).stream().forEach(segments::add);
    }
    client.postRepeatable(path + "/complete", complete);
    uploaded = true;
  }

  private TransferOffer download() throws IOException, InterruptedException {
    JsonNode job = client.get("/v1/jobs/" + jobId, Map.of());
    String imageId = job.path("targets").path(0).path("imageId").asText();
    return TransferOffer.read(
        client.postRepeatable(
            "/v1/images/%s/download".formatted(imageId), StrictJson.mapper().createObjectNode()));
  }

  /** Whether the job has ended without an image, because it timed out or was cancelled. */
  boolean hasFailed() throws IOException, InterruptedException {
    try {
      JsonNode job =
          client.withTimeout(JobWatcher.START_TIMEOUT).get("/v1/jobs/" + jobId, Map.of());
      return JobWatcher.hasEnded(job) && JobWatcher.exitCode(job) != ExitCode.DONE;
    } catch (RestFailure e) {
      // The next request of the import reports the reason.
      return false;
    }
  }

  /** Whether the job still runs, and its name has got a newer version meanwhile. */
  boolean isOvertaken() throws IOException, InterruptedException {
    try {
      JsonNode job =
          client.withTimeout(JobWatcher.START_TIMEOUT).get("/v1/jobs/" + jobId, Map.of());
      return !JobWatcher.hasEnded(job)
          && Families.own(client, job.path("name").asText(), NewestVersion.VERSIONS)
              .path("versions")
              .valueStream()
              .anyMatch(
                  version ->
                      version.path("version").asInt() > job.path("version").asInt()
                          && !Set.of("CREATING", "FAILED")
                              .contains(version.path("state").asText()));
    } catch (RestFailure e) {
      return false;
    }
  }

  /** Cancels a job that cannot succeed. Returns the outcome in words. */
  String cancel() throws InterruptedException {
    try {
      client
          .withTimeout(JobWatcher.START_TIMEOUT)
          .postRepeatable(
              "/v1/jobs/%s/cancel".formatted(jobId), StrictJson.mapper().createObjectNode());
      return "the import was cancelled";
    } catch (RestFailure e) {
      return "the import has ended";
    } catch (IOException e) {
      return "cancel it with: sealift job cancel " + jobId;
    }
  }
}
