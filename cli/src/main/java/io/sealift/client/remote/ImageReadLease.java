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
  private static final Duration GRANT_TTL = Duration.ofSeconds(5);

  private static final Duration REFUSAL_TTL = Duration.ofSeconds(2);

  private final String imageName;
  private final UserMessages messages;
  private final DownloadSourceSelector sourceSelector;
  private final AtomicReference<String> lastWarning = new AtomicReference<>("");
  private final AtomicBoolean waitsForAgent = new AtomicBoolean();
  private volatile long validUntilNanos = System.nanoTime();
  private volatile boolean closed;

  // Guards the fields below.
  private final Lock lock = new ReentrantLock();
  private Optional<DownloadJson> offer = Optional.empty();
  private String lastStatus = "";
  private String refusalReason = "";

  ImageReadLease(SiteRequestRouter sites, ImageJson image, UserMessages messages) {
    this.imageName = ImageNames.version(image);
    this.messages = messages;
    this.sourceSelector =
        new DownloadSourceSelector(sites, image, () -> askHeadOffice(sites, image), this::warn);
  }

  static DownloadJson askHeadOffice(SiteRequestRouter sites, ImageJson image)
      throws IOException, InterruptedException {
    return sites
        .client()
        .callWithin(
            RemoteImagePool.HEAD_OFFICE_TIMEOUT, TransferApi.READ_IMAGE.of(image.imageId()));
  }

  DownloadSourceSelector sourceSelector() {
    return sourceSelector;
  }

  /**
   * Returns the agent's address and the tickets for reading the image, renewing them if the lease
   * has expired. Waits indefinitely during an outage, and throws if access is refused.
   */
  DownloadJson await() throws FailureException, InterruptedException {
    lock.lockInterruptibly();
    try {
      if (validUntilNanos - System.nanoTime() <= 0) {
        for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST);
            !tryRenew(); ) {
          retries.pause();
        }
      }
      return offer.orElseThrow(
          () -> new FailureException(FailureCode.TICKET_REFUSED, refusalReason));
    } finally {
      lock.unlock();
    }
  }

  private boolean tryRenew() throws InterruptedException {
    if (closed) {
      throw new InterruptedException("the image was closed");
    }
    try {
      DownloadJson response = sourceSelector.fetchOffer();
      String notice = response.notice().orElse("");
      if (updateStatus(notice)) {
        info(notice.isEmpty() ? "reading from region " + response.region() : notice);
      }
      offer = Optional.of(response);
    } catch (IOException e) {
      boolean isRefused = sourceSelector.isFinal(e);
      String line = (isRefused ? "reads fail: " : "reads wait: ") + reason(e);
      if (updateStatus(line)) {
        messages.warn(imageName + ": " + line);
      }
      if (!isRefused) {
        return false;
      }
      offer = Optional.empty();
      refusalReason = reason(e);
    }
    validUntilNanos = System.nanoTime() + (offer.isPresent() ? GRANT_TTL : REFUSAL_TTL).toNanos();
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

  static String reason(IOException failure) {
    return failure instanceof FailureWithRemedy withRemedy
        ? withRemedy.reason()
        : String.valueOf(failure.getMessage());
  }

  private boolean updateStatus(String status) {
    boolean isNew = !status.equals(lastStatus);
    lastStatus = status;
    return isNew;
  }

  void onAgentFailure(IOException failure) {
    if (!waitsForAgent.getAndSet(true)) {
      warn("reads wait: " + reason(failure));
    }
  }

  void onAgentResponse() {
    if (waitsForAgent.getAndSet(false)) {
      lastWarning.set("");
      info("reads continue");
    }
  }

  /** Prints a warning, unless it repeats the last one. */
  void warn(String line) {
    if (!lastWarning.getAndSet(line).equals(line)) {
      messages.warn(imageName + ": " + line);
    }
  }

  private void info(String line) {
    messages.accept(imageName + ": " + line);
  }
}
