package io.sealift.coordinator.query;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.TargetJson.FailureJson;
import java.util.Optional;

/** Tells users what to do after a failure. */
public final class FailureAdvice {
  private FailureAdvice() {}

  /**
   * Describes a target's failure with advice for the user. Suggests the retry command only if this
   * kind of job can be retried.
   */
  static FailureJson of(CopyJob job, RegionId region, TargetState.CreateFailed failed) {
    boolean isRetryAdvised = job.kind().canBeRetried() && of(failed.code()).contains("%s");
    return new FailureJson(
        failed.code(),
        failed.reason(),
        of(failed.code(), job.kind()),
        isRetryAdvised
            ? Optional.of(Remedy.of("to retry", "job retry", job.jobId(), "--region", region))
            : Optional.empty());
  }

  static String of(FailureCode code, JobKind kind) {
    if (code == FailureCode.DIGEST_MISMATCH && kind == JobKind.IMPORT) {
      return "The file has changed during the import, or the client has computed a wrong digest."
          + " Import the file again while nothing writes to it.";
    }
    return of(code).formatted(kind.canBeRetried() ? "retry this target" : "start a new job");
  }

  /** Returns one sentence of advice. Its {@code %s}, if any, is a placeholder for how to retry. */
  static String of(FailureCode code) {
    return switch (code) {
      case KEY_NOT_FOUND ->
          "Check the key id and that the key is in the target's region, then copy again with a key"
              + " that exists.";
      case KEY_DISABLED -> "Enable the key, then %s.";
      case KEY_PENDING_DELETION ->
          "Cancel the key's deletion and enable it, or copy again with another key.";
      case KEY_FOREIGN -> "Copy again with a key of your own account.";
      case KEY_SERVICE_UNAVAILABLE -> "Wait until the region's key service answers again, then %s.";
      case NO_SPACE ->
          "Delete images that are no longer needed in the target region, or add space, then %s.";
      case QUOTA_EXCEEDED ->
          "Delete images in the region, or ask an administrator to raise the quota, then try"
              + " again.";
      case STORE_UNAVAILABLE ->
          "Check the store's disk, or the S3 server and its credentials, then %s.";
      case STORE_FAILED ->
          "Unless the reason names another step: check the target region's store (disk, mount,"
              + " permissions), then %s.";
      case SOURCE_UNREACHABLE ->
          "Check that the source region has a running agent that the target region can reach, then"
              + " %s.";
      case SOURCE_GONE -> "The source was deleted: copy from another image.";
      case RIGHT_WITHDRAWN ->
          "Ask the source's owner to share it again, or an administrator to enable the account,"
              + " then %s.";
      case DIGEST_MISMATCH ->
          "The source's region has changed the image. Copy it from another region, or import it"
              + " again. If you trust that region, verify the image there, then %s.";
      case SOURCE_CORRUPT ->
          "The source is repaired if a region has a healthy copy. Then %s, or else import the image"
              + " again.";
      case TRANSFER_CORRUPT -> "Check the network between the regions, then %s.";
      case TICKET_REFUSED -> "Check that the agents of both regions reach Kafka, then %s.";
      case NO_TICKET -> "Wait a moment, then %s.";
      case PAUSED -> "Resume the target.";
      case CANCELLED -> "Copy the image again if you still need it.";
      case FILE_REFUSED -> "Check the file, then import it again.";
      case UPLOAD_ABANDONED -> "Import the image again.";
      case AGENT_STOPPING -> "When the region has a running agent, %s.";
      case NO_AGENT -> "Start an agent in the target region, then %s.";
      case STALLED -> "Check the disks and mounts of the region's agents, then %s.";
      case REGION_RESTORED -> "The job continues by itself when the region has a running agent.";
      case REGION_REMOVED -> "If the region was only its hub, %s. Otherwise use other regions.";
      case NOT_AT_HUB -> "Get the image to the hub, then %s.";
      case BANDWIDTH_OFF, UPLINK_BUSY -> "Change the region's bandwidth limit, then %s.";
      case NO_DATA -> "If the import has stopped, run it again to continue, or cancel the job.";
      case NEEDS_UPGRADE ->
          "Upgrade Sealift where the reason says, the head office first, then %s.";
      case UNSUPPORTED -> "Upgrade all agents to the coordinator's version, then %s.";
      case INTERNAL -> "First %s; if it fails again, look for its job id in 'sealift region logs'.";
    };
  }

  /** Returns one sentence about a copy that waits for the end of an outage. */
  public static String whileWaiting(FailureCode outage) {
    return switch (outage) {
      case SOURCE_UNREACHABLE ->
          "The copy continues by itself when the target region can reach an agent of the source"
              + " region.";
      case KEY_SERVICE_UNAVAILABLE ->
          "The copy continues by itself when the region's key service answers again.";
      case TICKET_REFUSED ->
          "The copy continues by itself when the source region's agents hear from a coordinator"
              + " again.";
      case TRANSFER_CORRUPT ->
          "The copy continues by itself when blocks arrive unchanged: check the network between the"
              + " regions.";
      case NO_TICKET ->
          "The copy continues by itself when the coordinator hears from this agent: see 'sealift"
              + " region logs'.";
      case NO_AGENT -> "The job continues by itself when an agent of the region is online again.";
      case NEEDS_UPGRADE ->
          "Upgrade Sealift there, the head office first. The copy then continues by itself.";
      case STALLED ->
          "The copy continues by itself, with another agent if there is one: check the disks and"
              + " mounts of this agent.";
      case STORE_UNAVAILABLE -> "The copy continues by itself when the store works again.";
      case NOT_AT_HUB -> "The copy starts by itself when the hub has the image.";
      case BANDWIDTH_OFF, UPLINK_BUSY ->
          "The copy continues by itself when the bandwidth limit allows it.";
      default -> "The copy continues by itself when the problem is solved.";
    };
  }
}
