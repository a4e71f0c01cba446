package io.sealift.coordinator.request;

import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.NonceCache;
import io.sealift.coordinator.account.NonceClaim;
import io.sealift.coordinator.account.NonceLog;
import io.sealift.coordinator.engine.EngineUnavailableException;
import io.sealift.model.IdSource;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the nonces of requests between coordinators, over the topic {@code sealift.nonces}. The
 * topic has one partition, so all coordinators see the claims in the same order and agree on the
 * first claim of each nonce. The topic also carries the records of {@link KafkaAuditExchange}.
 */
public final class KafkaNonceLog implements NonceLog, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaNonceLog.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_UNSENT = 10_000;

  // How far back nonces are read at startup. A request is valid from WINDOW before its timestamp
  // to WINDOW after it, so it can be replayed for two windows. The rest allows for clock skew.
  private static final Duration REPLAY_LOOKBACK =
      Authenticator.MAX_CLOCK_SKEW.multipliedBy(2).plusMinutes(5);

  private final Topics topics;
  private final JsonMessageCodec<NonceClaim> codec = JsonMessageCodec.lenient(NonceClaim.class);
  private final Map<String, CompletableFuture<Boolean>> pendingClaims = new ConcurrentHashMap<>();
  private final TopicWriter producer;
  // The producer blocks while it has no metadata, so it must not run on a thread that serves
  // requests.
  private final Worker sender;
  private final Semaphore sendPermits = new Semaphore(MAX_UNSENT);
  private final TopicSubscription subscription;
  private final NonceCache nonces;
  private final IdSource ids;
  private final RoleRuntime runtime;
  private volatile Consumer<byte[]> auditListener = value -> {};

  public KafkaNonceLog(TopicClients kafka, NonceCache nonces, RoleRuntime runtime) {
    this.topics = kafka.topics();
    this.nonces = nonces;
    this.ids = runtime.ids();
    this.sender = runtime.worker("nonce-sender");
    this.runtime = runtime;
    Map<String, Object> properties = new HashMap<>();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis());
    properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis());
    properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis() / 2);

    this.producer = kafka.writer(properties);
    producer.connect();
    Instant since = runtime.instant().minus(REPLAY_LOOKBACK);
    this.subscription =
        kafka.read(() -> List.of(topics.nonces()), Optional.of(since), this::onRecord);
  }

  /**
   * Waits until this log has read all nonces that were claimed before it started.
   *
   * @throws TimeoutException if reading the topic makes no progress for {@code timeout}
   */
  public void awaitCaughtUp(Duration timeout) throws InterruptedException, TimeoutException {
    subscription.awaitCaughtUp(timeout);
  }

  /** Handles the deletion and recreation of the nonce topic. Does nothing for other topics. */
  public void onTopicRecreated(String topic) {
    subscription.onTopicRecreated(topic);
  }

  /** Returns an error message if the reader of the nonce topic has failed. Empty while it works. */
  public Optional<String> failure() {
    return subscription.failure().map(error -> "nonces cannot be read: " + error.getMessage());
  }

  @Override
  public void announce(String accessKeyId, String nonce, Instant expires) {
    send(new NonceClaim(accessKeyId, nonce, expires, ids.next()));
  }

  @Override
  public CompletionStage<Boolean> claim(String accessKeyId, String nonce, Instant expires) {
    NonceClaim claim = new NonceClaim(accessKeyId, nonce, expires, ids.next());
    CompletableFuture<Boolean> isFirst = new CompletableFuture<>();
    pendingClaims.put(claim.claimId(), isFirst);
    send(claim);
    return runtime
        .orTimeout(isFirst, TIMEOUT)
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                new EngineUnavailableException("Kafka did not accept the request within 5 s")))
        .whenComplete((first, error) -> pendingClaims.remove(claim.claimId()));
  }

  /** Passes the records of the audit exchange to this listener, on the reader's thread. */
  void onAuditRecord(Consumer<byte[]> listener) {
    auditListener = listener;
  }

  /** Sends a record of the audit exchange. If that fails, the search runs into its timeout. */
  void sendAuditRecord(byte[] value) {
    var record = new ProducerRecord<>(topics.nonces(), KafkaAuditExchange.RECORD_KEY, value);
    sender.execute(() -> {
      var _ = producer.send(record);
    });
  }

  private void send(NonceClaim claim) {
    try {
      if (!sendPermits.tryAcquire()) {
        throw new RejectedExecutionException("too many nonces are unsent");
      }
      sender.execute(() -> publish(claim));
    } catch (RejectedExecutionException e) {
      failClaim(claim, e);
    }
  }

  private void publish(NonceClaim claim) {
    sendPermits.release();
    var sent =
        producer.send(
            new ProducerRecord<>(topics.nonces(), claim.accessKeyId(), codec.encode(claim)));
    var _ =
        sent.whenComplete((metadata, error) -> {
          if (error != null) {
            failClaim(claim, error);
          }
        });
  }

  // Handles a nonce that could not be published, by failing the request that waits for it. A
  // read-only request does not wait, so its failure is only logged.
  private void failClaim(NonceClaim claim, Throwable error) {
    CompletableFuture<Boolean> isFirst = pendingClaims.get(claim.claimId());
    if (isFirst != null) {
      isFirst.completeExceptionally(error);
    } else {
      LOGGER.atDebug().addKeyValue("reason", error.toString()).log("nonce not published");
    }
  }

  private void onRecord(ConsumerRecord<String, byte[]> record) {
    try {
      byte[] value = record.value();
      if (value == null) {
        throw new MessageFormatException("message is empty");
      }
      if (KafkaAuditExchange.RECORD_KEY.equals(record.key())) {
        auditListener.accept(value);
        return;
      }
      NonceClaim claim = codec.decode(value);
      boolean isFirst = nonces.applyClaim(claim, runtime.instant());
      CompletableFuture<Boolean> pendingClaim = pendingClaims.get(claim.claimId());
      if (pendingClaim != null) {
        pendingClaim.complete(isFirst);
      }
    } catch (MessageFormatException e) {
      LOGGER
          .atWarn()
          .addKeyValue("topic", record.topic())
          .addKeyValue("offset", record.offset())
          .addKeyValue("reason", e.getMessage())
          .log("unreadable nonce skipped");
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ofSeconds(1));
    sender.close();
    subscription.close();
  }
}
