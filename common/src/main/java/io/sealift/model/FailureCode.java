package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;

/**
 * The reason why a task or a target failed. Shown to users and in metrics, and used to decide
 * whether to try again.
 */
public enum FailureCode {
  KEY_NOT_FOUND(RecoveryKind.USER),
  KEY_DISABLED(RecoveryKind.USER),
  KEY_PENDING_DELETION(RecoveryKind.USER),
  KEY_FOREIGN(RecoveryKind.USER),
  KEY_SERVICE_UNAVAILABLE(RecoveryKind.TIME),
  /** The target region's store has too little space. */
  NO_SPACE(RecoveryKind.USER),
  /** A segment does not fit into the account's quota in the target region. */
  QUOTA_EXCEEDED(RecoveryKind.USER),
  /** The target region's store cannot be written. */
  STORE_FAILED(RecoveryKind.ANOTHER_TRY),
  /** An S3 server does not answer, throttles, or refuses the agent. Or a disk is read-only. */
  STORE_UNAVAILABLE(RecoveryKind.TIME),
  /** No agent of the source region answers, or the connection broke. */
  SOURCE_UNREACHABLE(RecoveryKind.TIME),
  /** The source's snapshot or one of its segments is gone. */
  SOURCE_GONE(RecoveryKind.USER),
  /**
   * A share was revoked, the account or the job's access key was disabled, or the region no longer
   * accepts such copies.
   */
  RIGHT_WITHDRAWN(RecoveryKind.USER),
  /** A file or a block is missing or altered in the source's store. */
  SOURCE_CORRUPT(RecoveryKind.USER),
  /** The data arrived unaltered from the source, but does not match the image's digest. */
  DIGEST_MISMATCH(RecoveryKind.USER),
  /**
   * The network altered a block. Retried like an outage, so that a bad network cannot fail a copy.
   */
  TRANSFER_CORRUPT(RecoveryKind.TIME),
  /** An agent refused the ticket, because it has expired or is unknown. */
  TICKET_REFUSED(RecoveryKind.TIME),
  /**
   * The task has no ticket for its agent, because the agent registered after the task was
   * published.
   */
  NO_TICKET(RecoveryKind.ANOTHER_TRY),
  /** The user paused the target; the attempt stopped, and left its segment for a later attempt. */
  PAUSED(RecoveryKind.ANOTHER_TRY),
  CANCELLED(RecoveryKind.USER),
  /** The user's file cannot be read or written, or has changed during its import. */
  FILE_REFUSED(RecoveryKind.USER),
  /** Nothing was uploaded to an import for a long time. */
  UPLOAD_ABANDONED(RecoveryKind.USER),
  /** The agent is stopping, so another attempt must copy its segment. */
  AGENT_STOPPING(RecoveryKind.ANOTHER_TRY),
  /** The region has no agent, or none took the task in time. */
  NO_AGENT(RecoveryKind.ANOTHER_TRY),
  /** An attempt hangs, usually in a read or write that does not return. */
  STALLED(RecoveryKind.TIME),
  /**
   * After a restore, the region's catalogue has not been compared with its store yet. This code
   * only explains why work waits; it never fails the work.
   */
  REGION_RESTORED(RecoveryKind.TIME),
  /** The target's region, or that of its source, was removed from the cluster. */
  REGION_REMOVED(RecoveryKind.USER),
  /** The region's hub does not have the image. */
  NOT_AT_HUB(RecoveryKind.USER),
  /** The bandwidth calendar of the region or of its source allows no transfers now. */
  BANDWIDTH_OFF(RecoveryKind.TIME),
  /** The source has a send limit, and serves other copies first. This never fails a copy. */
  UPLINK_BUSY(RecoveryKind.TIME),
  /** The client of an import has stopped sending. */
  NO_DATA(RecoveryKind.USER),
  /**
   * A machine needs a newer release of Sealift. The work goes on after its upgrade. A failure code
   * that this release does not know is also read as this one.
   */
  @JsonEnumDefaultValue
  NEEDS_UPGRADE(RecoveryKind.TIME),
  /** The agent does not know this message or format version. */
  UNSUPPORTED(RecoveryKind.USER),
  /** A defect: see the log of the agent. */
  INTERNAL(RecoveryKind.ANOTHER_TRY);

  private enum RecoveryKind {
    /**
     * Waiting resolves the failure: a service or network that the task needs is temporarily
     * unavailable.
     */
    TIME,
    ANOTHER_TRY,
    USER
  }

  private final RecoveryKind recovery;

  FailureCode(RecoveryKind recovery) {
    this.recovery = recovery;
  }

  /** Whether another attempt may succeed without a change by the user. */
  public boolean retryable() {
    return recovery != RecoveryKind.USER;
  }

  /**
   * Whether the cause is outside the task, for example a network between regions. Waiting helps,
   * and the failure does not count against the task.
   */
  public boolean isOutage() {
    return recovery == RecoveryKind.TIME;
  }

  /** Whether a region's S3 server or key service is unavailable. All kinds of work wait for it. */
  public boolean isServiceOutage() {
    return this == STORE_UNAVAILABLE || this == KEY_SERVICE_UNAVAILABLE;
  }

  /**
   * Whether a damaged source snapshot can cause this failure. That includes {@code KEY_NOT_FOUND},
   * because an altered manifest may name a key that does not exist.
   */
  public boolean mayBeDamage() {
    return blamesSource() || this == SOURCE_GONE || this == KEY_NOT_FOUND;
  }

  /**
   * Whether a copy or a reader got wrong bytes from its source, so that another source may succeed.
   */
  public boolean blamesSource() {
    return this == SOURCE_CORRUPT || this == DIGEST_MISMATCH;
  }
}
