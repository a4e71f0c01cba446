package io.sealift.agent.intake;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.Reporter;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes an agent's reports and registrations to Kafka. Connects lazily. */
public final class KafkaReporter implements Reporter, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaReporter.class);
  // How long to wait for Kafka's acknowledgement. It exceeds the producer's delivery timeout, so
  // that the producer's own error comes first.
  private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(45);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The most damage reports that are queued; further ones are dropped. The next read or scrub finds
   * that damage again.
   */
  private static final int MAX_DAMAGE_REPORTS = 1000;

  private final JsonMessageCodec<ReportMessage> reportCodec =
      JsonMessageCodec.stamping(ReportMessage.class);
  private final JsonMessageCodec<AgentMessage> agentCodec =
      JsonMessageCodec.stamping(AgentMessage.class);
  private final BlockingQueue<ReportMessage> damageReports =
      new LinkedBlockingQueue<>(MAX_DAMAGE_REPORTS);
  private final Set<String> failingTopics = ConcurrentHashMap.newKeySet();
  private final AtomicLong lostRecords = new AtomicLong();
  private final IdleState idleState;
  private final String reportsTopic;
  private final String agentsTopic;

  private final TopicWriter producer;
  private final Time time;
  private volatile boolean isClosed;
  private volatile CompletableFuture<Boolean> damageQueued = new CompletableFuture<>();

  /** Creates a reporter for an agent that rests after being idle for {@code restAfter}. */
  public KafkaReporter(TopicClients kafka, Time time, RegionId region, Duration restAfter) {
    this.time = time;
    this.idleState = new IdleState(restAfter);
    this.reportsTopic = kafka.topics().reports(region);
    this.agentsTopic = kafka.topics().agents(region);
    Map<String, Object> properties = new HashMap<>();

    // The brokers refuse compressed records from agents.
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none");
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 10_000);
    properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 10_000);
    properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 30_000);
    // Reconnect and refresh metadata rarely, to save an idle site's traffic. An error still
    // triggers a metadata refresh.
    properties.put(
        ProducerConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG,
        2 * AgentMessage.RESTING_HEARTBEAT_INTERVAL.toMillis());
    properties.put(
        ProducerConfig.METADATA_MAX_AGE_CONFIG, AgentMessage.RESTING_REPEAT_INTERVAL.toMillis());
    this.producer = kafka.writer(properties);
  }

  /** Returns the agent's idle state. A report about work, or a failed send, wakes the agent. */
  public IdleState idleState() {
    return idleState;
  }

  @Override
  public void sendBestEffort(ReportMessage message) {
    if (message instanceof ReportMessage.StoreInventory
        || message instanceof ReportMessage.KeyRingChecked) {
      if (idleState.isDue(message.getClass().getName(), message)) {
        sendAndForget(toRecord(message));
      }
    } else if (!(message instanceof ReportMessage.DamageSuspected)) {
      idleState.wake();
      sendAndForget(toRecord(message));
    } else if (!damageReports.contains(message)) {
      // Only queue the damage report: it may come from a host's read, which must not block.
      var _ = damageReports.offer(message);
      damageQueued.complete(true);
    }
  }

  /**
   * Waits up to a minute for a report about a damaged segment, and sends it to Kafka without
   * waiting for an acknowledgement.
   */
  public void sendDamage() throws InterruptedException {
    damageQueued = new CompletableFuture<>();
    if (damageReports.isEmpty()) {
      var _ = time.awaitDone(damageQueued, Duration.ofMinutes(1));
    }
    Optional.ofNullable(damageReports.poll()).map(this::toRecord).ifPresent(this::sendAndForget);
  }

  @Override
  public void publish(ReportMessage message) throws ReportFailedException {
    sendAndWait(toRecord(message));
  }

  @Override
  public Reporter withTrace(TraceParent trace) {
    return new Reporter() {
      @Override
      public void sendBestEffort(ReportMessage message) {
        sendAndForget(toTracedRecord(message));
      }

      @Override
      public void publish(ReportMessage message) throws ReportFailedException {
        sendAndWait(toTracedRecord(message));
      }

      private ProducerRecord<String, byte[]> toTracedRecord(ReportMessage message) {
        ProducerRecord<String, byte[]> record = toRecord(message);
        TraceHeader.put(record.headers(), trace);
        return record;
      }
    };
  }

  /**
   * Sends the agent's registration, or its request that the coordinators accept its store. Returns
   * at once; closing waits until it is sent.
   */
  public void register(AgentMessage message) {
    sendIfDue(message.agentId().value(), message);
  }

  public void claim(AgentMessage.IdClaimed claim) {
    sendIfDue("claim/" + claim.agentId(), claim);
  }

  /** Returns how many records have been lost, so that a sender of changes knows when to repeat. */
  public long lostRecordCount() {
    return lostRecords.get();
  }

  /** Publishes the results of the region's link probes, which replace the previous results. */
  public void report(AgentMessage.LinksProbed links) {
    sendAndForget(
        new ProducerRecord<>(agentsTopic, "links/" + links.region(), agentCodec.encode(links)));
  }

  /**
   * Reports which version of the site's view this agent has applied. The Kafka record replaces the
   * agent's previous such report, and stays when the agent unregisters.
   */
  public void report(AgentMessage.ViewApplied view) {
    sendIfDue("view/" + view.agentId(), view);
  }

  /**
   * Publishes a message about backups. It replaces the region's previous message of the same type.
   */
  public void reportBackups(AgentMessage message) {
    sendIfDue(StrictJson.nameOf(message.getClass()) + "/" + message.region(), message);
  }

  /**
   * Publishes the agent's health check results, and returns whether Kafka has acknowledged them.
   * Does not wake a resting agent.
   */
  public boolean deliver(AgentMessage.SiteDiagnosed report) throws InterruptedException {
    var record =
        new ProducerRecord<>(
            agentsTopic, "diagnosis/" + report.agentId(), agentCodec.encode(report));
    try {
      var _ = time.get(producer.send(record), PUBLISH_TIMEOUT);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  /**
   * Sends the agent's certificate to the coordinators for renewal. The record has its own Kafka
   * key, so that log compaction does not replace it with the agent's next registration.
   */
  void sendCertificate(AgentMessage.CertificateHeld message) {
    sendIfDue("certificate/" + message.agentId(), message);
  }

  private void sendIfDue(String key, AgentMessage message) {
    if (idleState.isDue(key, message)) {
      sendAndForget(new ProducerRecord<>(agentsTopic, key, agentCodec.encode(message)));
    }
  }

  /**
   * Removes the agent's registration with a tombstone.
   *
   * @throws ReportFailedException if Kafka did not acknowledge the tombstone
   */
  public void unregister(AgentId agentId) throws ReportFailedException {
    sendAndWait(new ProducerRecord<String, byte @Nullable []>(agentsTopic, agentId.value(), null));
  }

  private ProducerRecord<String, byte[]> toRecord(ReportMessage message) {
    String key =
        message instanceof AttemptReport report
            ? report.head().jobId().value()
            : message.agentId().value();
    return new ProducerRecord<>(reportsTopic, key, reportCodec.encode(message));
  }

  private void sendAndForget(ProducerRecord<String, byte[]> record) {
    if (isClosed) {
      return; // Maintenance can outlast the agent's stop. The next start reports these facts again.
    }
    var _ =
        producer
            .send(record)
            .whenComplete((metadata, error) -> onSendCompleted(record.topic(), error));
  }

  /**
   * Handles the result of a send. Logs only the first failure in a row, because an outage can last
   * for days.
   */
  private void onSendCompleted(String topic, @Nullable Throwable error) {
    if (error == null) {
      failingTopics.remove(topic);
      return;
    }
    lostRecords.incrementAndGet();
    idleState.wake();
    if (failingTopics.add(topic)) {
      LOGGER.atWarn().addKeyValue("topic", topic).setCause(error).log("report lost");
    }
  }

  private void sendAndWait(ProducerRecord<String, byte[]> record) throws ReportFailedException {
    idleState.wake();
    try {
      var _ = time.get(producer.send(record), PUBLISH_TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      throw new ReportFailedException(
          "cannot report to %s: %s".formatted(record.topic(), e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ReportFailedException(
          "cannot report to %s: interrupted".formatted(record.topic()), e);
    }
  }

  /** Immediately fails all pending reports, and any that are sent afterwards. */
  public void abort() {
    isClosed = true;
    producer.close(Duration.ZERO);
  }

  @Override
  public void close() {
    isClosed = true;
    producer.close(CLOSE_TIMEOUT);
  }
}
