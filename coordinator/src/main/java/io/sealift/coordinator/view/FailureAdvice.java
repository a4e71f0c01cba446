package io.sealift.coordinator.view;

import io.sealift.api.JobKind;
import io.sealift.copy.FailureCode;

/** Tells users what to do after a failure. */
public final class FailureAdvice {
  private FailureAdvice() {}

  /** Returns the advice for a failed target of a job, without a retry that would be refused. */
  public static String of(FailureCode code, JobKind kind) {
    return kind.canBeRetried()
        ? of(code)
        : of(code)
            .replaceAll("retry (this target|the job)", "start a new job")
            .replaceAll("Retry (this target|the job)", "Start a new job");
  }

  /** Returns one sentence of advice for a failed target. */
  public static String of(FailureCode code) {
    return switch (code) {
      case KEY_NOT_FOUND ->
          "Check the key id and that the key is in the target's region, then copy again with a key"
              + " that exists.";
      case KEY_DISABLED -> "Enable the key, then retry this target.";
      case KEY_PENDING_DELETION ->
          "Cancel the key's deletion and enable it, or copy again with another key.";
      case KEY_FOREIGN -> "Copy again with a key of your own account.";
      case KEY_SERVICE_UNAVAILABLE ->
          "Wait until the region's key service answers again, then retry this target.";
      case NO_SPACE ->
          "Delete images that are no longer needed in the target region, or add space, then retry"
              + " this target.";
      case QUOTA_EXCEEDED ->
          "Delete images in the region, or ask an administrator to raise the quota, then try"
              + " again.";
      case STORE_UNAVAILABLE -> "Check the S3 server and its credentials, then retry this target.";
      case STORE_FAILED ->
          "Unless the reason names another step: check the target region's store (disk, mount,"
              + " permissions), then retry this target.";
      case SOURCE_UNREACHABLE ->
          "Check that the source region has a running agent that the target region can reach, then"
              + " retry this target.";
      case SOURCE_GONE -> "The source was deleted: copy from another image.";
      case RIGHT_WITHDRAWN ->
          "Ask the source's owner to share it again, or an administrator to enable the account,"
              + " then retry this target.";
      case SOURCE_CORRUPT ->
          "The source is repaired if a region has a healthy copy. Then retry this target, or else"
              + " import the image again.";
      case TRANSFER_CORRUPT -> "Check the network between the regions, then retry this target.";
      case TICKET_REFUSED ->
          "Check that the agents of both regions reach Kafka, then retry this target.";
      case NO_TICKET -> "Wait a moment, then retry this target.";
      case PAUSED -> "Resume the target.";
      case CANCELLED -> "Copy the image again if you still need it.";
      case FILE_REFUSED -> "Check the file, then import it again.";
      case UPLOAD_ABANDONED -> "Import the image again.";
      case AGENT_STOPPING -> "Retry this target once the region has a running agent.";
      case NO_AGENT -> "Start an agent in the target region, then retry this target.";
      case STALLED -> "Check the disks and mounts of the region's agents, then retry this target.";
      case REGION_RESTORED -> "The job continues by itself when the region has a running agent.";
      case REGION_REMOVED ->
          "Retry the job if the region was only its hub. Otherwise use other regions.";
      case NOT_AT_HUB -> "Get the image to the hub, then retry the job.";
      case BANDWIDTH_OFF -> "Change the region's bandwidth calendar, then retry this target.";
      case NO_DATA -> "If the import has stopped, run it again to continue, or cancel the job.";
      case UNSUPPORTED ->
          "Upgrade all agents to the coordinator's version, then retry this target.";
      case INTERNAL ->
          "Retry this target; if it fails again, look for its job id in the agents' logs.";
    };
  }

  /** Returns one sentence about a copy that waits for the end of an outage. */
  public static String meanwhile(FailureCode outage) {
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
          "The copy continues by itself when the coordinator hears from this agent: check its log.";
      case NO_AGENT ->
          "The copy continues by itself when the region has an agent of the coordinators' release.";
      case STALLED ->
          "The copy continues by itself, with another agent if there is one: check the disks and"
              + " mounts of this agent.";
      case STORE_UNAVAILABLE -> "The copy continues by itself when the store works again.";
      case NOT_AT_HUB -> "The copy starts by itself when the hub has the image.";
      case BANDWIDTH_OFF -> "The copy continues by itself when the calendar allows it.";
      default -> "The copy continues by itself when the problem is solved.";
    };
  }
}
