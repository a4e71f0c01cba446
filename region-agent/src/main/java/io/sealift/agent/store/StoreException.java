package io.sealift.agent.store;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.WriteFailureCause;
import io.sealift.runtime.schedule.RetryLoop;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The store refused an operation or failed, or a snapshot in it is missing or damaged. */
public final class StoreException extends FailureException {
  /** The C library's messages for a bad sector, and for a corrupt file or directory. */
  private static final List<String> DISK_ERRORS =
      List.of(
          "input/output error",
          "structure needs cleaning",
          "bad message",
          "is a directory",
          "not a directory",
          "too many levels of symbolic links");

  public StoreException(FailureCode code, String message) {
    super(code, message);
  }

  public StoreException(FailureCode code, String message, Throwable cause) {
    super(code, message, cause);
  }

  /**
   * Creates the exception for an I/O error, with the message {@code cannot <what>: <cause>}. A full
   * disk becomes {@link FailureCode#NO_SPACE}. A read-only one is an outage, so work waits for it.
   */
  public static StoreException of(String action, IOException cause) {
    return of(action, "the region's store", cause);
  }

  /**
   * Creates the exception for an I/O error outside the store.
   *
   * @param action the action that failed
   * @param location the location to name in the message if the disk is full or read-only
   */
  public static StoreException of(String action, String location, IOException cause) {
    Optional<WriteFailureCause> refusal = WriteFailureCause.ofDisk(cause);
    if (refusal.equals(Optional.of(WriteFailureCause.READ_ONLY))) {
      return new StoreException(
          FailureCode.STORE_UNAVAILABLE,
          "cannot %s: the disk of %s is read-only".formatted(action, location),
          cause);
    }
    if (refusal.isPresent()) {
      return new StoreException(
          FailureCode.NO_SPACE,
          "cannot %s: no space left in %s".formatted(action, location),
          cause);
    }
    return new StoreException(
        FailureCode.STORE_FAILED, "cannot %s: %s".formatted(action, reason(cause)), cause);
  }

  /**
   * Creates the exception for an error while reading one segment file. If the file is missing,
   * truncated or unreadable, the code is {@link FailureCode#SOURCE_CORRUPT}, because trying again
   * does not help. All other errors concern the whole store.
   */
  public static StoreException ofSegment(String segment, IOException cause) {
    if (cause instanceof NoSuchFileException) {
      return new StoreException(
          FailureCode.SOURCE_CORRUPT, segment + " is missing from the region's store", cause);
    }
    boolean diskError = isDiskError(cause);
    if (diskError || cause instanceof EOFException || cause instanceof AccessDeniedException) {
      return new StoreException(
          FailureCode.SOURCE_CORRUPT,
          "%s cannot be read from the region's store: %s"
              .formatted(segment, diskError ? "the disk reports an error" : reason(cause)),
          cause);
    }
    return of("read " + segment, cause);
  }

  /**
   * Whether this error suggests that a snapshot's file is missing, altered, or unreadable because
   * of a disk error. False if file permissions only denied access.
   */
  public boolean isDamage() {
    return isDiskError()
        || (code().mayBeDamage() && !(getCause() instanceof AccessDeniedException));
  }

  /** Whether the disk reported an error. The cause is a bad sector, or a disconnected disk. */
  public boolean isDiskError() {
    return !code().isOutage() && getCause() instanceof IOException cause && isDiskError(cause);
  }

  // Matches the message, because the JDK has no exception types for disk errors. Errors of a
  // network or of this process do not match.
  private static boolean isDiskError(IOException cause) {
    String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    return DISK_ERRORS.stream().anyMatch(message::contains);
  }

  /** Describes an error without its path, because users must not see paths. */
  public static String reason(IOException cause) {
    if (cause instanceof NoSuchFileException || cause instanceof FileNotFoundException) {
      return "it does not exist";
    }
    if (cause instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (cause instanceof FileSystemException file) {
      return file.getReason() == null ? file.getClass().getSimpleName() : file.getReason();
    }
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  public static StoreException notPrepared(SnapshotId snapshot) {
    return new StoreException(
        FailureCode.STORE_FAILED,
        "cannot write snapshot %s: it is not prepared, or deleted".formatted(snapshot));
  }

  /**
   * Sleeps for the next backoff delay if this exception is an outage that can still be retried.
   * Otherwise throws it.
   *
   * @throws StoreException this exception if it is not an outage or the retry deadline has passed,
   *     or one with {@code AGENT_STOPPING} after an interrupt
   */
  public void awaitRetry(RetryLoop retries) throws StoreException {
    if (!code().isOutage() || retries.isTimedOut()) {
      throw this;
    }
    try {
      retries.pause();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /**
   * Converts an interrupt into {@code AGENT_STOPPING}, and restores the thread's interrupt flag.
   */
  public static StoreException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new StoreException(FailureCode.AGENT_STOPPING, "the agent stops", cause);
  }
}
