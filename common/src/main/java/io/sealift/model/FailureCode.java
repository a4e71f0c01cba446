package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;

/**
 * The reason why a task or a target failed. Shown to users and in metrics, and used to decide
 * whether to try again.
 */
public enum FailureCode {
  KEY_NOT_FOUND(Cure.USER),
  KEY_DISABLED(Cure.USER),
  KEY_PENDING_DELETION(Cure.USER),
  KEY_FOREIGN(Cure.USER),
  KEY_SERVICE_UNAVAILABLE(Cure.TIME),
  /** The target region's store has too little space. */
  NO_SPACE(Cure.USER),
  /** A segment does not fit into the account's quota in the target region. */
  QUOTA_EXCEEDED(Cure.USER),
  /** The target region's store cannot be written. */
  STORE_FAILED(Cure.ANOTHER_TRY),
  /** An S3 server does not answer, throttles, or refuses the agent. Or a disk is read-only. */
  STORE_UNAVAILABLE(Cure.TIME),
  /** No agent of the source region answers, or the connection broke. */
  SOURCE_UNREACHABLE(Cure.TIME),
  /** The source's snapshot or one of its segments is gone. */
  SOURCE_GONE(Cure.USER),
  /** A share was revoked, the account was disabled, or the region no longer accepts such copies. */
  RIGHT_WITHDRAWN(Cure.USER),
  /** A file or a block is missing or altered in the source's store. */
  SOURCE_CORRUPT(Cure.USER),
  /** The source has sent authentic bytes, but not those that the digest names. */
  DIGEST_MISMATCH(Cure.USER),
  /**
   * The network altered a block. Retried like an outage, so that a bad network cannot fail a copy.
   */
  TRANSFER_CORRUPT(Cure.TIME),
  /** An agent refused the ticket, because it has expired or is unknown. */
  TICKET_REFUSED(Cure.TIME),
  /**
   * The task has no ticket for its agent, because the agent registered after the task was
   * published.
   */
  NO_TICKET(Cure.ANOTHER_TRY),
  /** The user paused the target; the attempt gave its segment back. */
  PAUSED(Cure.ANOTHER_TRY),
  CANCELLED(Cure.USER),
  /** The user's file cannot be read or written, or has changed during its import. */
  FILE_REFUSED(Cure.USER),
  /** Nothing was uploaded to an import for a long time. */
  UPLOAD_ABANDONED(Cure.USER),
  /** The agent is stopping, and gave its segment back. */
  AGENT_STOPPING(Cure.ANOTHER_TRY),
  /** The region has no agent, or none took the task in time. */
  NO_AGENT(Cure.ANOTHER_TRY),
  /** An attempt hangs, usually in a read or write that does not return. */
  STALLED(Cure.TIME),
  /** After a restore, the region is not compared with its store yet. Only a reason for waiting. */
  REGION_RESTORED(Cure.TIME),
  /** The target's region, or that of its source, was removed from the cluster. */
  REGION_REMOVED(Cure.USER),
  /** The region's hub does not have the image. */
  NOT_AT_HUB(Cure.USER),
  /** The region's bandwidth calendar allows no transfers now. */
  BANDWIDTH_OFF(Cure.TIME),
  /** The client of an import has stopped sending. */
  NO_DATA(Cure.USER),
  /**
   * A machine needs a newer release of Sealift. The work goes on after its upgrade. Also used for
   * codes that only a newer release knows, because a code decides what happens next.
   */
  @JsonEnumDefaultValue
  NEEDS_UPGRADE(Cure.TIME),
  /** The agent does not know this message or format version. */
  UNSUPPORTED(Cure.USER),
  /** A defect: see the log of the agent. */
  INTERNAL(Cure.ANOTHER_TRY);

  private enum Cure {
    /** Something outside the task is not available, and will return. */
    TIME,
    ANOTHER_TRY,
    USER
  }

  private final Cure cure;

  FailureCode(Cure cure) {
    this.cure = cure;
  }

  /** Whether another attempt may succeed without a change by the user. */
  public boolean retryable() {
    return cure != Cure.USER;
  }

  /**
   * Whether the cause is outside the task, for example a network between regions. Waiting helps,
   * and the failure does not count against the task.
   */
  public boolean isOutage() {
    return cure == Cure.TIME;
  }

  /** Whether a region's S3 server or key service is unavailable. All kinds of work wait for it. */
  public boolean isServiceOutage() {
    return this == STORE_UNAVAILABLE || this == KEY_SERVICE_UNAVAILABLE;
  }

  /**
   * Whether a damaged source snapshot can cause this failure. That includes {@code KEY_NOT_FOUND}, because an altered manifest may name a key that does not exist.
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
