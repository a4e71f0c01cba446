package io.sealift.client.transfer;

import io.sealift.client.RestFailure;
import io.sealift.client.disk.LocalFileException;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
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
public final class SegmentTransferRunner {
  /**
   * The number of connections that lets the runner choose. It starts with three. While segments end
   * quickly, it uses one for each processor, or eight for segments so small that their round trips
   * would take most of the time. More large segments would only cost memory at the agent, and more
   * slow ones would keep other users waiting.
   */
  public static final int AUTOMATIC_CONNECTIONS = 0;

  private static final int USUAL_CONNECTIONS = 3;
  private static final int QUICK_CONNECTIONS = 8;
  private static final Duration QUICK_SEGMENT = Duration.ofSeconds(1);

  private static final long PROGRESS_INTERVAL_MILLIS = 200;
  private static final int MAX_ATTEMPTS = 100;
  private static final int MAX_PERSISTENT_FAILURES = 4;

  /**
   * The number of failed attempts tolerated before warning the user. An agent restart normally
   * causes one or two.
   */
  private static final int SILENT_ATTEMPTS = 2;

  /**
   * The grace period before failures cause a warning. It is shorter than the connect timeout, so
   * that a firewalled port is reported after the first attempt.
   */
  private static final Duration FAILURE_WARNING_DELAY = Duration.ofSeconds(4);

  /**
   * How long to wait for a busy agent. On a slow link, another transfer may hold its slot for
   * hours.
   */
  private static final Duration BUSY_TIMEOUT = Duration.ofHours(3);

  private static final Duration BUSY_WARNING_DELAY = Duration.ofSeconds(20);

  private final AgentTransferPermit.Source permitSource;
  private final int connections;
  private final Duration timeout;
  private final int maxAttempts;
  private final AtomicLong lastProgressNanos = new AtomicLong(System.nanoTime());
  private Session session;
  private volatile boolean failed;
  private volatile boolean wasQuick;

  /** The last problem of a segment that keeps failing, or empty after a success. */
  private volatile String retryReason = "";

  SegmentTransferRunner(
      AgentTransferPermit initialPermit,
      AgentTransferPermit.Source permitSource,
      int connections,
      Duration timeout) {
    this(initialPermit, permitSource, connections, timeout, MAX_ATTEMPTS);
  }

  /**
   * Creates a runner with a custom retry limit.
   *
   * @param maxAttempts the most failures of one segment in a row, without progress between them
   */
  SegmentTransferRunner(
      AgentTransferPermit initialPermit,
      AgentTransferPermit.Source permitSource,
      int connections,
      Duration timeout,
      int maxAttempts) {
    this.maxAttempts = maxAttempts;
    this.permitSource = permitSource;
    this.connections = connections;
    this.timeout = timeout;
    this.session = new Session(initialPermit);
  }

  /** A segment of a disk, with the size of its blocks that hold data. */
  record SegmentRef(int disk, int segment, long dataBytes) {}

  @FunctionalInterface
  interface TransferAction {
    void transfer(AgentClient agent, AgentTransferPermit.OfferedDisk disk, SegmentRef segmentRef)
        throws IOException, InterruptedException, FailureException;
  }

  /**
   * Transfers the segments in parallel, by calling {@code action} for each.
   *
   * @param reportProgress updates the progress display, and returns the bytes transferred so far,
   *     including partial segments; called regularly on the calling thread
   * @param onRetry gets the error message once when segments begin to fail repeatedly
   */
  void run(
      List<SegmentRef> segments,
      TransferAction action,
      LongSupplier reportProgress,
      Consumer<String> onRetry)
      throws IOException, InterruptedException {
    lastProgressNanos.set(System.nanoTime());
    ExecutorService workers = Executors.newCachedThreadPool();
    CompletionService<Boolean> completions = new ExecutorCompletionService<>(workers);
    try {
      int submitted = 0;
      int remaining = segments.size();
      boolean isReported = false;
      long previousBytes = 0;
      while (remaining > 0) {
        int finished = segments.size() - remaining;
        while (submitted < segments.size()
            && submitted - finished < connectionLimit(segments.get(submitted))) {
          SegmentRef segmentRef = segments.get(submitted++);
          completions.submit(() -> transferUnlessFailed(segmentRef, action));
        }
        // Results are taken in the order in which they arrive, so the first failure ends the
        // transfer.
        Future<Boolean> completed =
            completions.poll(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        remaining -= completed != null && result(completed) ? 1 : 0;
        String reason = retryReason;
        if (!reason.isEmpty() && !isReported) {
          onRetry.accept(reason);
        }
        isReported = !reason.isEmpty();
        long bytesDone = reportProgress.getAsLong();
        // Any new byte resets the timeout: on a slow link, one segment can outlast the timeout.
        if (bytesDone > previousBytes) {
          lastProgressNanos.set(System.nanoTime());
        }
        previousBytes = bytesDone;
      }
      var _ = reportProgress.getAsLong();
    } finally {
      workers.shutdownNow();
    }
  }

  private int connectionLimit(SegmentRef next) {
    if (connections != AUTOMATIC_CONNECTIONS) {
      return connections;
    }
    if (!wasQuick) {
      return USUAL_CONNECTIONS;
    }
    int forProcessors = Math.max(USUAL_CONNECTIONS, Runtime.getRuntime().availableProcessors());
    return next.dataBytes() <= SnapshotGeometry.SMALL_SEGMENT_DATA_BYTES
        ? QUICK_CONNECTIONS
        : Math.min(QUICK_CONNECTIONS, forProcessors);
  }

  private static boolean result(Future<Boolean> completed)
      throws IOException, InterruptedException {
    try {
      return completed.get();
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
  private boolean transferUnlessFailed(SegmentRef segmentRef, TransferAction action)
      throws IOException, InterruptedException {
    boolean succeeded = false;
    long startNanos = System.nanoTime();
    try {
      succeeded = !failed && transferWithRetries(segmentRef, action);
      wasQuick = System.nanoTime() - startNanos < QUICK_SEGMENT.toNanos();
      return succeeded;
    } finally {
      if (!succeeded) {
        failed = true;
      }
    }
  }

  private boolean transferWithRetries(SegmentRef segmentRef, TransferAction action)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
    int attempt = 0;
    int persistentFailures = 0;
    long previousProgressNanos = lastProgressNanos.get();
    while (true) {
      Session current = session();

      try {
        current.transfer(segmentRef, action);
        lastProgressNanos.set(System.nanoTime());
        retryReason = "";
        return true;
      } catch (CorruptDataException e) {
        permitSource.reject(current.permit.disks().get(segmentRef.disk()).snapshotId(), e);
      } catch (LocalFileException | TransferRefusedException e) {
        throw e;
      } catch (AgentBusyException e) {
        wasQuick = false;
        if (hasStalledFor(BUSY_TIMEOUT)) {
          throw e;
        }
        // Delay the "agent is busy" warning, because the agent may be busy with this command's own
        // transfers.
        retryReason = hasStalledFor(BUSY_WARNING_DELAY) ? String.valueOf(e.getMessage()) : "";
      } catch (IOException e) {
        // Reset the attempt count if data has arrived since the previous failure, so that a flaky
        // link is retried for as long as the transfer makes progress.
        long progressNanos = lastProgressNanos.get();
        attempt = progressNanos == previousProgressNanos ? attempt + 1 : 1;
        previousProgressNanos = progressNanos;
        attempt = e instanceof ServiceOutageException && !hasStalledFor(BUSY_TIMEOUT) ? 0 : attempt;
        // Count the errors that retries rarely fix, to give up on them early: TLS failures and a
        // full store.
        persistentFailures += e instanceof SSLException || e instanceof RegionFullException ? 1 : 0;
        if (persistentFailures == MAX_PERSISTENT_FAILURES
            || (e instanceof ProxyException proxy && proxy.isRefusal())
            || (e instanceof TunnelException tunnel && tunnel.isRefusal())
            || attempt == maxAttempts
            || (attempt > 1 && hasStalledFor(timeout))) {
          throw e;
        }
        if (attempt > SILENT_ATTEMPTS || hasStalledFor(FAILURE_WARNING_DELAY)) {
          retryReason = Objects.requireNonNullElse(e.getMessage(), "no connection to the agent");
        }
      }
      retries.pause();
      renewSession(current);
    }
  }

  private boolean hasStalledFor(Duration duration) {
    return System.nanoTime() - lastProgressNanos.get() > duration.toNanos();
  }

  private synchronized Session session() {
    return session;
  }

  private synchronized void renewSession(Session failedSession)
      throws IOException, InterruptedException {
    if (session != failedSession) {
      return;
    }
    try {
      session = new Session(permitSource.fetch());
    } catch (RestFailure e) {
      throw e;
    } catch (IOException e) {
      if (hasStalledFor(timeout)) {
        throw e;
      }
    }
  }

  private static final class Session {
    final AgentTransferPermit permit;
    final AgentClient agent;

    Session(AgentTransferPermit permit) {
      this.permit = permit;
      this.agent = new AgentClient(permit);
    }

    void transfer(SegmentRef segmentRef, TransferAction action)
        throws IOException, InterruptedException {
      try {
        action.transfer(agent, permit.disks().get(segmentRef.disk()), segmentRef);
      } catch (FailureException e) {
        throw AgentClient.failure(e);
      }
    }
  }
}
