package io.sealift.client.transfer;

import io.sealift.client.RestFailure;
import io.sealift.client.disk.LocalFileException;
import io.sealift.model.FailureException;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

/**
 * Transfers segments over several connections at once. A failed segment is tried again with a new
 * {@link AgentTransferPermit}, because the agent may have stopped or the ticket may have expired.
 * The transfer fails if no block arrives within the given timeout. It fails at once if retrying
 * does not help.
 */
final class SegmentTransferRunner {
  private static final long SHOW_MILLIS = 200;
  private static final int MAX_ATTEMPTS = 100;
  private static final int FEW_ATTEMPTS = 4;

  /**
   * The number of failed attempts tolerated before warning the user. An agent restart normally
   * causes one or two.
   */
  private static final int SILENT_ATTEMPTS = 2;

  /**
   * The grace period before failures cause a warning. It is shorter than the connect timeout, so
   * that a firewalled port is reported after the first attempt.
   */
  private static final Duration SILENT_FAILURES = Duration.ofSeconds(4);

  /**
   * How long to wait for a busy agent. On a slow link, another transfer may hold its slot for
   * hours.
   */
  private static final Duration BUSY_TIMEOUT = Duration.ofHours(3);

  private static final Duration SILENT_BUSY = Duration.ofSeconds(20);

  private final AgentTransferPermit.Source offers;
  private final int connections;
  private final Duration timeout;
  private final int maxAttempts;
  private final AtomicLong lastSuccess = new AtomicLong(System.nanoTime());
  private Session session;
  private volatile boolean failed;

  /** The last problem of a segment that keeps failing, or empty after a success. */
  private volatile String retryReason = "";

  SegmentTransferRunner(
      AgentTransferPermit first,
      AgentTransferPermit.Source offers,
      int connections,
      Duration timeout) {
    this(first, offers, connections, timeout, MAX_ATTEMPTS);
  }

  /**
   * Creates a runner with a custom retry limit.
   *
   * @param maxAttempts the most failures of one segment in a row, without progress between them
   */
  SegmentTransferRunner(
      AgentTransferPermit first,
      AgentTransferPermit.Source offers,
      int connections,
      Duration timeout,
      int maxAttempts) {
    this.maxAttempts = maxAttempts;
    this.offers = offers;
    this.connections = connections;
    this.timeout = timeout;
    this.session = new Session(first);
  }

  record SegmentRef(int disk, int segment) {}

  @FunctionalInterface
  interface TransferAction {
    void move(AgentClient agent, AgentTransferPermit.OfferedDisk disk, SegmentRef piece)
        throws IOException, InterruptedException, FailureException;
  }

  /**
   * Transfers the segments in parallel, by calling {@code mover} for each.
   *
   * @param show updates the progress display, and returns the bytes transferred so far, including
   *     partial segments; called regularly on the calling thread
   * @param retrying gets the error message once when segments begin to fail repeatedly
   */
  void run(
      List<SegmentRef> pieces, TransferAction mover, LongSupplier show, Consumer<String> retrying)
      throws IOException, InterruptedException {
    lastSuccess.set(System.nanoTime());
    ExecutorService workers = Executors.newFixedThreadPool(connections);
    CompletionService<Boolean> moved = new ExecutorCompletionService<>(workers);
    try {
      for (SegmentRef piece : pieces) {
        moved.submit(() -> moveUnlessFailed(piece, mover));
      }
      int left = pieces.size();
      boolean isReported = false;
      long before = 0;
      while (left > 0) {
        // Results are taken in the order in which they arrive, so the first failure ends the
        // transfer.
        Future<Boolean> ended = moved.poll(SHOW_MILLIS, TimeUnit.MILLISECONDS);
        left -= ended != null && result(ended) ? 1 : 0;
        String reason = retryReason;
        if (!reason.isEmpty() && !isReported) {
          retrying.accept(reason);
        }
        isReported = !reason.isEmpty();
        long done = show.getAsLong();
        // Any new byte resets the timeout: on a slow link, one segment can outlast the timeout.
        if (done > before) {
          lastSuccess.set(System.nanoTime());
        }
        before = done;
      }
      long unused = show.getAsLong();
    } finally {
      workers.shutdownNow();
    }
  }

  private static boolean result(Future<Boolean> ended) throws IOException, InterruptedException {
    try {
      return ended.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IllegalStateException("a transfer failed: " + e.getCause(), e.getCause());
    }
  }

  /**
   * Transfers a segment, unless another segment has already failed. Workers check this themselves,
   * because the main thread may cancel them late.
   */
  private boolean moveUnlessFailed(SegmentRef piece, TransferAction mover)
      throws IOException, InterruptedException {
    boolean done = false;
    try {
      done = !failed && moveWithRetries(piece, mover);
      return done;
    } finally {
      if (!done) {
        failed = true;
      }
    }
  }

  private boolean moveWithRetries(SegmentRef piece, TransferAction mover)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
    int attempt = 0;
    int hopeless = 0;
    long successBefore = lastSuccess.get();
    while (true) {
      Session current = session();

      try {
        current.move(piece, mover);
        lastSuccess.set(System.nanoTime());
        retryReason = "";
        return true;
      } catch (CorruptDataException e) {
        offers.reject(current.offer.disks().get(piece.disk()).snapshotId(), e);
      } catch (LocalFileException | TransferRefusedException e) {
        throw e;
      } catch (AgentBusyException e) {
        if (hasStoodFor(BUSY_TIMEOUT)) {
          throw e;
        }
        // Delay the "agent is busy" warning, because the agent may be busy with this command's own
        // transfers.
        retryReason = hasStoodFor(SILENT_BUSY) ? String.valueOf(e.getMessage()) : "";
      } catch (IOException e) {
        // Reset the attempt count if data has arrived since the previous failure, so that a flaky
        // link is retried for as long as the transfer makes progress.
        long success = lastSuccess.get();
        attempt = success == successBefore ? attempt + 1 : 1;
        successBefore = success;
        attempt = e instanceof ServiceOutageException && !hasStoodFor(BUSY_TIMEOUT) ? 0 : attempt;
        // Count the errors that retries rarely fix, to give up on them early: TLS failures and a
        // full store.
        hopeless += e instanceof SSLException || e instanceof RegionFullException ? 1 : 0;
        if (hopeless == FEW_ATTEMPTS
            || (e instanceof ProxyException proxy && proxy.isRefusal())
            || (e instanceof TunnelException tunnel && tunnel.isRefusal())
            || attempt == maxAttempts
            || (attempt > 1 && hasStoodFor(timeout))) {
          throw e;
        }
        if (attempt > SILENT_ATTEMPTS || hasStoodFor(SILENT_FAILURES)) {
          retryReason = Objects.requireNonNullElse(e.getMessage(), "no connection to the agent");
        }
      }
      retries.pause();
      renew(current);
    }
  }

  private boolean hasStoodFor(Duration time) {
    return System.nanoTime() - lastSuccess.get() > time.toNanos();
  }

  private synchronized Session session() {
    return session;
  }

  private synchronized void renew(Session failed) throws IOException, InterruptedException {
    if (session != failed) {
      return;
    }
    try {
      session = new Session(offers.fetch());
    } catch (RestFailure e) {
      throw e;
    } catch (IOException e) {
      if (hasStoodFor(timeout)) {
        throw e;
      }
    }
  }

  private static final class Session {
    final AgentTransferPermit offer;
    final AgentClient agent;

    Session(AgentTransferPermit offer) {
      this.offer = offer;
      this.agent = new AgentClient(offer);
    }

    void move(SegmentRef piece, TransferAction mover) throws IOException, InterruptedException {
      try {
        mover.move(agent, offer.disks().get(piece.disk()), piece);
      } catch (FailureException e) {
        throw AgentClient.failure(e);
      }
    }
  }
}
