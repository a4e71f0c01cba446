package io.sealift.client.remote;

import io.sealift.client.ImageNames;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.transfer.DownloadSourceSelector;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Caches, for a short time, the permission to read one image and the address of the agent that
 * serves it. Every read checks the lease, even on a block cache hit. State changes are reported to
 * the user. Thread-safe.
 */
final class ImageReadLease {
  /**
   * How long a successful permission check is cached. Chosen so that reads stop within 10 seconds
   * of a revocation.
   */
  private static final Duration GRANTED = Duration.ofSeconds(5);

  private static final Duration REFUSED = Duration.ofSeconds(2);

  private final String name;
  private final UserMessages notes;
  private final DownloadSourceSelector offers;
  private final AtomicReference<String> lastWarning = new AtomicReference<>("");
  private final AtomicBoolean waitsForAgent = new AtomicBoolean();
  private volatile long validUntilNanos = System.nanoTime();
  private volatile boolean closed;

  // Guards the fields below.
  private final Lock asking = new ReentrantLock();
  private Optional<DownloadJson> offer = Optional.empty();
  private String state = "";
  private String refusal = "";

  ImageReadLease(SiteRequestRouter sites, ImageJson image, UserMessages notes) {
    this.name = ImageNames.version(image);
    this.notes = notes;
    this.offers =
        new DownloadSourceSelector(sites, image, () -> askOffice(sites, image), this::warn);
  }

  static DownloadJson askOffice(SiteRequestRouter sites, ImageJson image)
      throws IOException, InterruptedException {
    return sites
        .client()
        .callWithin(RemoteImagePool.OFFICE_LIMIT, TransferApi.READ_IMAGE.of(image.imageId()));
  }

  DownloadSourceSelector offers() {
    return offers;
  }

  /**
   * Returns the agent's address and the tickets for reading the image, renewing them if the lease
   * has expired. Waits indefinitely during an outage, and throws if access is refused.
   */
  DownloadJson await() throws FailureException, InterruptedException {
    asking.lockInterruptibly();
    try {
      if (validUntilNanos - System.nanoTime() <= 0) {
        for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST);
            !isDecided(); ) {
          retries.pause();
        }
      }
      return offer.orElseThrow(() -> new FailureException(FailureCode.TICKET_REFUSED, refusal));
    } finally {
      asking.unlock();
    }
  }

  private boolean isDecided() throws InterruptedException {
    if (closed) {
      throw new InterruptedException("the image was closed");
    }
    try {
      DownloadJson answer = offers.ask();
      String notice = answer.notice().orElse("");
      if (changes(notice)) {
        note(notice.isEmpty() ? "reading from region " + answer.region() : notice);
      }
      offer = Optional.of(answer);
    } catch (IOException e) {
      boolean isRefused = offers.isFinal(e);
      String line = (isRefused ? "reads fail: " : "reads wait: ") + reason(e);
      if (changes(line)) {
        notes.warn(name + ": " + line);
      }
      if (!isRefused) {
        return false;
      }
      offer = Optional.empty();
      refusal = reason(e);
    }
    validUntilNanos = System.nanoTime() + (offer.isPresent() ? GRANTED : REFUSED).toNanos();
    return true;
  }

  /**
   * Expires the lease after an agent has failed or refused a read, so that the next read requests
   * permission again.
   */
  void invalidate() {
    validUntilNanos = System.nanoTime();
  }

  /** Closes the lease, which aborts reads that are waiting for an outage to end. */
  void close() {
    closed = true;
  }

  static String reason(IOException problem) {
    return problem instanceof FailureWithRemedy advised
        ? advised.reason()
        : String.valueOf(problem.getMessage());
  }

  private boolean changes(String now) {
    boolean isNew = !now.equals(state);
    state = now;
    return isNew;
  }

  void agentFails(IOException problem) {
    if (!waitsForAgent.getAndSet(true)) {
      warn("reads wait: " + reason(problem));
    }
  }

  void agentAnswers() {
    if (waitsForAgent.getAndSet(false)) {
      lastWarning.set("");
      note("reads continue");
    }
  }

  /** Prints a warning, unless it repeats the last one. */
  void warn(String line) {
    if (!lastWarning.getAndSet(line).equals(line)) {
      notes.warn(name + ": " + line);
    }
  }

  private void note(String line) {
    notes.accept(name + ": " + line);
  }
}
