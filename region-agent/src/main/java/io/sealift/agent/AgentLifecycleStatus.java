package io.sealift.agent;

import io.sealift.net.kafka.KafkaHealth;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The progress of an agent's startup, and the reason why it is waiting. Thread-safe. */
final class AgentLifecycleStatus {
  private final KafkaHealth health;
  private final Consumer<String> onWaiting;
  private final Consumer<String> onServing;
  private final AtomicBoolean takesTasks = new AtomicBoolean();
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private final CompletableFuture<Void> servingOffline = new CompletableFuture<>();
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private volatile boolean hasView;
  private volatile boolean isServing;
  private volatile String waitingReason = "starting";

  /**
   * Creates the status of a starting agent. One-line status messages go to {@code onWaiting} until
   * the agent serves hosts, and to {@code onServing} afterwards.
   */
  AgentLifecycleStatus(KafkaHealth health, Consumer<String> onWaiting, Consumer<String> onServing) {
    this.health = health;
    this.onWaiting = onWaiting;
    this.onServing = onServing;
  }

  KafkaHealth health() {
    return health;
  }

  /**
   * Records that the agent has loaded its saved view. {@code serving} is false if {@code
   * --max-offline} forbids serving that view yet.
   */
  void markResumed(boolean serving) {
    hasView = true;
    isServing = serving;
    report("joining the cluster");
  }

  void reportWaiting(String reason) {
    waitingReason = reason;
    report("waiting: " + reason);
    if (hasView) {
      servingOffline.complete(null);
    }
  }

  private void report(String line) {
    if (isServing) {
      onServing.accept("serves hosts from its saved view; " + line);
    } else {
      onWaiting.accept(hasView ? "refuses hosts because of --max-offline; " + line : line);
    }
  }

  void markRunning() {
    hasView = true;
    isServing = true;
    takesTasks.set(true);
    waitingReason = "stopping";
    onServing.accept("running");
    joined.complete(null);
  }

  /**
   * Records that the agent no longer takes tasks. Returns whether it took tasks until now: false if
   * it never joined the cluster, or was already stopped.
   */
  boolean stopTasks() {
    return takesTasks.getAndSet(false);
  }

  Optional<String> whyNotReady() {
    return takesTasks.get() ? health.problem() : Optional.of(waitingReason);
  }

  /** Completes when the agent takes tasks. Fails if the cluster refuses the agent. */
  CompletableFuture<Void> joined() {
    return joined;
  }

  /**
   * Returns a future that completes when the agent starts to work offline: it cannot join the
   * cluster, but serves hosts from its saved view.
   */
  CompletableFuture<Void> servingOffline() {
    return servingOffline;
  }

  CompletableFuture<String> failure() {
    return failure;
  }
}
