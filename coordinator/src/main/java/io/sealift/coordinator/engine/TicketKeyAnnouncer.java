package io.sealift.coordinator.engine;

import io.sealift.coordinator.policy.routing.PeerPlan;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.TicketKey;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces this coordinator's ticket key and clock to agents, before the first ticket and then
 * each minute. Agents need them to verify tickets and their expiry. Standby coordinators also sign
 * tickets, for imports and exports, so every coordinator announces its key. Also removes old
 * directives, such as keys that no coordinator announces any more and forged keys.
 */
public final class TicketKeyAnnouncer implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TicketKeyAnnouncer.class);

  public static final Duration INTERVAL = Duration.ofSeconds(10);

  /**
   * While no other directive arrives, the ticket key is announced only after this many times {@link
   * #INTERVAL}. This saves traffic, because every site downloads each announcement.
   */
  private static final int QUIET_INTERVALS = 6;

  private static final int TIMEOUT_MILLIS = 30_000;

  private final Topics topics;
  private final JsonMessageCodec<DirectiveMessage> codec =
      JsonMessageCodec.of(DirectiveMessage.class);
  private final JsonMessageCodec<DirectiveMessage> announcementCodec =
      JsonMessageCodec.stamping(DirectiveMessage.class);
  private final TopicWriter producer;
  private final Supplier<TicketKey> ticketKey;
  private final ExpiredDirectiveFinder expiredDirectives;
  private final AgentAddressPublisher addresses = new AgentAddressPublisher(this::send);
  private final List<TopicSubscription> subscriptions;
  private final Worker worker;
  private final RoleRuntime runtime;

  private long quietIntervals;
  private volatile Consumer<String> onRecreated = topic -> {};
  private volatile BooleanSupplier replaced = () -> false;

  private TicketKeyAnnouncer(
      TopicClients kafka, Supplier<TicketKey> ticketKey, RoleRuntime runtime) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, (long) TIMEOUT_MILLIS);
    properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
    properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS / 2);
    this.topics = kafka.topics();
    this.producer = kafka.writer(properties);
    producer.connect();
    this.ticketKey = ticketKey;
    this.runtime = runtime;
    this.worker = runtime.worker("ticket-key-announcer");
    this.expiredDirectives = new ExpiredDirectiveFinder(ticketKey.get().key(), runtime);
    this.subscriptions =
        Stream.of(expiredDirectives, addresses)
            .map(handler -> kafka.read(topics.directives(), handler))
            .toList();
  }

  /**
   * Announces the key, and repeats this until closed.
   *
   * @param interval must be the same for all coordinators, because each counts its own
   *     announcements to decide when another's key has expired
   * @throws IOException if Kafka did not accept the announcement within 30 s
   */
  public static TicketKeyAnnouncer start(
      TopicClients kafka,
      TicketSigner signer,
      ClusterStateReplica replica,
      RoleRuntime runtime,
      Duration interval)
      throws IOException, InterruptedException {
    Supplier<TicketKey> key =
        () -> {
          Instant now = runtime.instant();
          return signer
              .announcement()
              .withTimes(now, replica.read(state -> ClockReading.confirmed(state, now)));
        };
    TicketKeyAnnouncer announcer = new TicketKeyAnnouncer(kafka, key, runtime);
    boolean announced = false;
    try {
      announcer.publish(key.get());
      announced = true;
    } finally {
      if (!announced) {
        announcer.close();
      }
    }
    announcer.worker.repeat(interval, interval, announcer::tick);
    return announcer;
  }

  /**
   * Sends a directive straight to the directives topic, bypassing the engine and the journal. Waits
   * up to 30 s for Kafka.
   *
   * @throws IOException if Kafka refuses the record, or does not accept it in time
   */
  public void publish(DirectiveMessage message) throws IOException, InterruptedException {
    // Only the announcement is stamped. An agent of 0.3.0 stops using a key whose directive it
    // cannot read, and would refuse its hosts.
    send(message.key(), (message instanceof TicketKey ? announcementCodec : codec).encode(message));
  }

  private void send(String key, byte @Nullable [] value) throws IOException, InterruptedException {
    sendAll(List.of(key), value);
  }

  // Waits only after the last record, so that the sites fetch few batches instead of each record.
  private void sendAll(List<String> keys, byte @Nullable [] value)
      throws IOException, InterruptedException {
    try {
      List<CompletableFuture<?>> results = new ArrayList<>();
      for (String key : keys) {

        CompletableFuture<?> result =
            producer.send(new ProducerRecord<>(topics.directives(), key, value));
        if (result.isDone()) {
          result.get(); // Without a broker, each further record would block again.
        }
        results.add(result);
      }
      for (CompletableFuture<?> result : results) {
        runtime.get(result, Duration.ofMillis(TIMEOUT_MILLIS));
      }
    } catch (ExecutionException e) {
      throw new IOException("cannot publish a directive on " + topics.directives(), e);
    } catch (TimeoutException e) {
      throw new IOException(
          "Kafka did not accept a directive on %s within %d ms"
              .formatted(topics.directives(), TIMEOUT_MILLIS),
          e);
    }
  }

  /** Announces the key again if the directives topic was deleted and recreated. */
  public void onTopicRecreated(String topic) {
    subscriptions.forEach(subscription -> subscription.onTopicRecreated(topic));
    onRecreated.accept(topic);
    if (topic.equals(topics.directives())) {
      worker.execute(this::announceAgain);
    }
  }

  /**
   * Stops the announcements while the condition is true. Use it when another coordinator runs with
   * the same id: their keys would replace each other.
   */
  public void stopWhen(BooleanSupplier isReplaced) {
    replaced = isReplaced;
  }

  /**
   * Starts publishing the agents' addresses and the sites' peers, while {@code ownsEngine} is true.
   *
   * @param siteSender writes to the topic of a region's view, and returns false if that has failed
   */
  public void publishAddresses(
      LiveAgents agents,
      ClusterStateReplica replica,
      BooleanSupplier ownsEngine,
      BiPredicate<RegionId, SiteMessage> siteSender) {
    PeerPublisher publisher = new PeerPublisher(siteSender);
    onRecreated = topic -> publisher.onTopicRecreated(topics, topic);
    Supplier<PeerPlan> plan =
        () -> replica.read(state -> agents.peers().plan(state, runtime.instant()));
    worker.repeat(
        Duration.ZERO,
        AgentAddressPublisher.CHECK_INTERVAL,
        () ->
            addresses.step(agents, plan, publisher, ownsEngine.getAsBoolean(), runtime.instant()));
  }

  private void tick() throws InterruptedException {
    // Announce the key early after another directive or address, because a new agent needs the
    // coordinator's time from the announcement.
    boolean hasNewAddress = addresses.takeChanges();
    if (expiredDirectives.takeNewDirective()
        || hasNewAddress
        || ++quietIntervals >= QUIET_INTERVALS) {
      quietIntervals = 0;
      announceAgain();
    }
    removeExpiredDirectives();
  }

  // Repeats the announcement. A failure is harmless, because agents cache the ticket key.
  private void announceAgain() throws InterruptedException {
    if (replaced.getAsBoolean()) {
      return;
    }
    try {
      publish(ticketKey.get());
    } catch (IOException e) {
      LOGGER.atInfo().addKeyValue("reason", e.getMessage()).log("ticket key not announced");
    }
  }

  private void removeExpiredDirectives() throws InterruptedException {
    try {
      List<String> expired = expiredDirectives.find();
      sendAll(expired, null);
      for (String key : expired) {
        LOGGER.atInfo().addKeyValue("key", key).log("expired directive removed");
      }
    } catch (IOException e) {
      LOGGER.atInfo().addKeyValue("reason", e.getMessage()).log("old directives not removed");
    }
  }

  @Override
  public void close() {
    worker.close();
    subscriptions.forEach(TopicSubscription::close);
    producer.close(Duration.ofSeconds(1));
  }
}
