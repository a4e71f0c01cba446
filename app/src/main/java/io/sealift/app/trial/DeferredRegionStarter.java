package io.sealift.app.trial;

import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Starts the agents of a region as soon as its S3 server and its Vault work. An agent would wait
 * for them by itself, but would hold up the start of the whole cluster. Thread-safe.
 */
final class DeferredRegionStarter implements AutoCloseable {
  private static final int SHUTDOWN_TIMEOUT_SECONDS = 10;
  private static final int NOTICE_DELAY_SECONDS = 10;

  private final Set<RegionId> waitingRegions = ConcurrentHashMap.newKeySet();
  private final ExecutorService executor =
      Executors.newCachedThreadPool(task -> new Thread(task, "region-start"));
  private final Consumer<String> notices;
  private final BiConsumer<RegionId, String> onFailure;

  /** A region with its S3 and Vault settings, and the tasks that start its agents. */
  record RegionStart(RegionId region, StoreAndKeySettings settings, List<Runnable> agentStarts) {}

  /**
   * Creates a starter with no regions waiting yet.
   *
   * @param notices receives a message when a region starts or stops waiting, or its reason changes
   * @param onFailure receives the region and the error message when a start fails permanently
   */
  DeferredRegionStarter(Consumer<String> notices, BiConsumer<RegionId, String> onFailure) {
    this.notices = notices;
    this.onFailure = onFailure;
  }

  Set<RegionId> waitingRegions() {
    return Set.copyOf(waitingRegions);
  }

  /**
   * Returns whether the region's S3 server and Vault work now. If not, retries in the background,
   * and starts the region's agents when they do.
   */
  boolean canStartNow(RegionStart start) {
    Future<?> notice =
        executor.submit(() -> {
          TimeUnit.SECONDS.sleep(NOTICE_DELAY_SECONDS);
          notices.accept("waiting for the servers of region " + start.region());
          return true;
        });
    try {
      Optional<String> problem = serverProblem(start);
      if (problem.isPresent()) {
        waitingRegions.add(start.region());
        reportWaiting(start, problem.get());
        executor.execute(() -> startLater(start, problem));
      }
      return problem.isEmpty();
    } catch (IOException e) {
      reportFailure(start, e);
      return false;
    } finally {
      notice.cancel(true);
    }
  }

  private void reportWaiting(RegionStart start, String problem) {
    notices.accept(
        "region %s has no agent yet: %s; trying again".formatted(start.region(), problem));
  }

  /**
   * Tests the region's S3 server and Vault, and returns the error message if one fails. Such a
   * failure is worth retrying.
   *
   * @throws IOException for a configuration error that retrying cannot fix, such as more agents
   *     than the store supports
   */
  private static Optional<String> serverProblem(RegionStart start) throws IOException {
    try {
      start.settings().check(start.region(), start.agentStarts().size());
      return Optional.empty();
    } catch (IOException e) {
      if (e.getCause() instanceof FailureException) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // No caller could report a failed start.
  private void startLater(RegionStart start, Optional<String> firstProblem) {
    try {
      RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.KEY_SERVICE);
      for (Optional<String> problem = firstProblem;
          problem.isPresent() && !executor.isShutdown(); ) {
        retries.pause();
        String previousProblem = problem.get();
        problem = serverProblem(start);
        problem
            .filter(text -> !text.equals(previousProblem) && !executor.isShutdown())
            .ifPresent(text -> reportWaiting(start, text));
      }
      if (!executor.isShutdown()) {
        notices.accept(
            "the servers of region %s work; starting its agents".formatted(start.region()));
        // Start the agents on this thread, so that close() can interrupt their start.
        start.agentStarts().forEach(Runnable::run);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException | Error e) {
      reportFailure(start, e);
    } finally {
      waitingRegions.remove(start.region());
    }
  }

  private void reportFailure(RegionStart start, Throwable problem) {
    if (!executor.isShutdown()) {
      onFailure.accept(start.region(), problem.getMessage() + "; correct this, and start again");
    }
  }

  /** Interrupts the background threads, and waits up to ten seconds for them to end. */
  @Override
  public void close() {
    executor.shutdownNow();
    try {
      executor.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
