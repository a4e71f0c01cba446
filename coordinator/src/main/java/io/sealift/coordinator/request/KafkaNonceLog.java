package io.sealift.coordinator.request;

import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.NonceCache;
import io.sealift.coordinator.account.NonceClaim;
import io.sealift.coordinator.account.NonceLog;
import io.sealift.coordinator.engine.EngineUnavailableException;
import io.sealift.model.IdSource;
import io.sealift.net.kafka.ClockStepSafeKafkaClient;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the nonces of requests between coordinators, over the topic {@code sealift.nonces}. The
 * topic has one partition, so all coordinators see the claims in the same order and agree on the
 * first claim of each nonce.
 */
public final class KafkaNonceLog implements NonceLog, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaNonceLog.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_UNSENT = 10_000;

  // How far back nonces are read at startup. A request is valid from WINDOW before its timestamp
  // to WINDOW after it, so it can be replayed for two windows. The rest allows for clock skew.
  private static final Duration STILL_COUNTS = Authenticator.WINDOW.multipliedBy(2).plusMinutes(5);

  private final JsonMessageCodec<NonceClaim> codec = JsonMessageCodec.lenient(NonceClaim.class);
  private final Map<String, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();
  private final ClockStepSafeKafkaClient<KafkaProducer<String, byte[]>> producer;
  // The producer blocks while it has no metadata, so it must not run on a thread that serves
  // requests.
  private final ThreadPoolExecutor sending =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(MAX_UNSENT),
          task -> new Thread(task, "nonce-sender"));
  private final TopicReader reader;
  private final NonceCache nonces;
  private final IdSource ids;
  private final Clock clock;

  public KafkaNonceLog(
      KafkaSettings settings, NonceCache nonces, KafkaHealth health, IdSource ids, Clock clock) {
    this.nonces = nonces;
    this.ids = ids;
    this.clock = clock;
    Map<String, Object> properties = settings.producer();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis());
    properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis());
    properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis() / 2);

    this.producer = ClockStepSafeKafkaClient.producer(properties);
    this.reader =
        TopicReader.following(
            Optional.of(clock.instant().minus(STILL_COUNTS)),
            settings,
            () -> List.of(Topics.NONCES),
            health,
            this::read);
  }

  /**
   * Waits until this log has read all nonces that were claimed before it started.
   *
   * @throws TimeoutException if reading the topic makes no progress for {@code timeout}
   */
  public void awaitCaughtUp(Duration timeout) throws InterruptedException, TimeoutException {
    reader.awaitCaughtUp(timeout);
  }

  /** Handles the deletion and recreation of the nonce topic. Does nothing for other topics. */
  public void recreated(String topic) {
    reader.recreated(topic);
  }

  /** Returns an error message if the reader of the nonce topic has failed. Empty while it works. */
  public Optional<String> failure() {
    return reader.failure().map(problem -> "nonces cannot be read: " + problem.getMessage());
  }

  @Override
  public void announce(String accessKeyId, String nonce, Instant expires) {
    send(new NonceClaim(accessKeyId, nonce, expires, ids.next()));
  }

  @Override
  public CompletionStage<Boolean> claim(String accessKeyId, String nonce, Instant expires) {
    NonceClaim claim = new NonceClaim(accessKeyId, nonce, expires, ids.next());
    CompletableFuture<Boolean> isFirst = new CompletableFuture<>();
    waiting.put(claim.claimId(), isFirst);
    send(claim);
    return isFirst
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            problem ->
                CompletableFuture.failedFuture(
                    new EngineUnavailableException("Kafka did not accept the request within 5 s")))
        .whenComplete((first, problem) -> waiting.remove(claim.claimId()));
  }

  private void send(NonceClaim claim) {
    try {
      sending.execute(() -> publish(claim));
    } catch (RejectedExecutionException e) {
      failed(claim, e);
    }
  }

  private void publish(NonceClaim claim) {
    try {
      Future<RecordMetadata> unused =
          producer
              .get()
              .send(
                  new ProducerRecord<>(Topics.NONCES, claim.accessKeyId(), codec.encode(claim)),
                  (metadata, problem) -> {
                    if (problem != null) {
                      failed(claim, problem);
                    }
                  });
    } catch (KafkaException e) {
      failed(claim, e);
    }
  }

  // Handles a nonce that could not be published, by failing the request that waits for it. A
  // read-only request does not wait, so its failure is only logged.
  private void failed(NonceClaim claim, Exception problem) {
    CompletableFuture<Boolean> isFirst = waiting.get(claim.claimId());
    if (isFirst != null) {
      isFirst.completeExceptionally(problem);
    } else {
      LOGGER.atDebug().addKeyValue("reason", problem.toString()).log("nonce not published");
    }
  }

  private void read(ConsumerRecord<String, byte[]> record) {
    try {
      byte[] value = record.value();
      if (value == null) {
        throw new MessageFormatException("message is empty");
      }
      NonceClaim claim = codec.decode(value);
      boolean isFirst = nonces.applyClaim(claim, clock.instant());
      CompletableFuture<Boolean> asked = waiting.get(claim.claimId());
      if (asked != null) {
        asked.complete(isFirst);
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
    sending.shutdown();
    producer.close(Duration.ofSeconds(1));
    reader.close();
  }
}
