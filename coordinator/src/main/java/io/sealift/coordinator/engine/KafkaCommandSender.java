package io.sealift.coordinator.engine;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.Topics;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands over Kafka, and waits until their outcomes appear in this coordinator's replica of
 * the cluster state.
 */
public final class KafkaCommandSender implements CommandSender, AutoCloseable {
  /** How long the sender waits for an outcome. The engine ignores older commands. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  // The maximum time to wait for the Kafka producer to accept a command.
  private static final Duration ENQUEUE_TIMEOUT = Duration.ofSeconds(2);

  // The time in which the engine must decide a command. It is shorter than TIMEOUT, to leave time
  // for the commit and for the result to reach this coordinator.
  private static final Duration DECISION_TIMEOUT = TIMEOUT.minusSeconds(1);

  private final Topics topics;
  private final JsonMessageCodec<CommandMessage> codec = JsonMessageCodec.of(CommandMessage.class);
  private final Map<String, CompletableFuture<CommandOutcome>> pendingOutcomes =
      new ConcurrentHashMap<>();
  private final CommandDeadline deadline;
  private final TopicWriter producer;
  // The producer blocks while it has no metadata, so it must not run on an event loop.
  private final Worker sendWorker;
  private final RoleRuntime runtime;
  private final IdSource ids;

  public KafkaCommandSender(TopicClients kafka, RoleRuntime runtime) {
    Map<String, Object> properties = new HashMap<>();
    int deliveryMillis = (int) TIMEOUT.minus(ENQUEUE_TIMEOUT).toMillis();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, ENQUEUE_TIMEOUT.toMillis());
    properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, deliveryMillis);
    properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, deliveryMillis / 2);
    this.topics = kafka.topics();
    this.producer = kafka.writer(properties);
    producer.connect();
    this.runtime = runtime;
    this.ids = runtime.ids();
    this.deadline = new CommandDeadline(runtime);
    this.sendWorker = runtime.worker("command-sender");
  }

  @Override
  public CompletableFuture<CommandOutcome> send(
      AccountId account,
      TraceParent trace,
      Command command,
      Optional<String> accessKeyId,
      Conditions conditions) {
    CommandMessage message =
        new CommandMessage(ids.next(), account, command, accessKeyId, Optional.of(conditions));
    long startNanos = runtime.nanoTime();
    CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
    pendingOutcomes.put(message.commandId(), outcome);
    sendWorker.execute(() -> publish(message, trace, outcome, startNanos));
    return runtime
        .orTimeout(outcome, TIMEOUT)
        .exceptionallyCompose(problem ->
            CompletableFuture.failedFuture(
                new EngineUnavailableException(
                    problem instanceof TimeoutException
                        ? "no decision arrived within 10 s, so the request may or may not have"
                            + " been carried out; check it when 'sealift status' shows that"
                            + " Kafka answers"
                        : "Kafka did not accept the command; see 'sealift status'")))
        .whenComplete((done, problem) -> pendingOutcomes.remove(message.commandId()));
  }

  private void publish(
      CommandMessage message,
      TraceParent trace,
      CompletableFuture<CommandOutcome> outcome,
      long startNanos) {
    ProducerRecord<String, byte[]> record =
        new ProducerRecord<>(topics.commands(), message.commandId(), codec.encode(message));
    TraceHeader.put(record.headers(), trace);
    try {
      ensureBrokerTime(startNanos);
      deadline.put(record.headers(), DECISION_TIMEOUT.minus(elapsedSince(startNanos)));
      var _ =
          producer
              .send(record)
              .whenComplete((metadata, problem) -> {
                if (problem == null) {
                  deadline.updateBrokerTime(metadata);
                } else if (!(problem instanceof RetriableException)) {
                  // Fail at once only for a permanent error. After a retriable error, Kafka may
                  // have stored the command, so wait for the result or the timeout.
                  outcome.completeExceptionally(problem);
                }
              });
    } catch (KafkaException e) {
      outcome.completeExceptionally(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      outcome.completeExceptionally(e);
    }
  }

  /**
   * Writes an empty record to learn the broker's time from its timestamp, unless that time is
   * already known.
   */
  private void ensureBrokerTime(long startNanos) throws InterruptedException {
    Duration remaining = ENQUEUE_TIMEOUT.minus(elapsedSince(startNanos));
    if (remaining.isNegative()) {
      throw new KafkaException("Kafka did not answer in time");
    }
    if (deadline.isKnown()) {
      return;
    }
    ProducerRecord<String, byte[]> empty = new ProducerRecord<>(topics.commands(), null);
    try {
      deadline.updateBrokerTime(runtime.get(producer.send(empty), remaining));
    } catch (ExecutionException | TimeoutException e) {
      throw new KafkaException("cannot read the broker's time", e);
    }
  }

  private Duration elapsedSince(long startNanos) {
    return Duration.ofNanos(runtime.nanoTime() - startNanos);
  }

  /**
   * Completes a waiting command's future if this entity is its {@link CommandOutcome}. Called for
   * each entity read from the journal.
   */
  public void onEntity(Entity entity) {
    if (entity instanceof CommandOutcome decided) {
      @Nullable CompletableFuture<CommandOutcome> outcome =
          pendingOutcomes.get(decided.commandId());
      if (outcome != null) {
        outcome.complete(decided);
      }
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ofSeconds(1));
    sendWorker.close();
  }
}
