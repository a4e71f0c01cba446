package io.sealift.protocol.api;

/**
 * The state of a job. All states except {@code RUNNING} are final, unless the user retries the job.
 */
public enum JobState {
  RUNNING,
  SUCCEEDED,
  PARTIALLY_SUCCEEDED,
  FAILED,
  CANCELLED
}
