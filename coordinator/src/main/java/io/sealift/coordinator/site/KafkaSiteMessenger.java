package io.sealift.coordinator.site;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.engine.DecisionEngine;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the coordinator's messages to the sites through Kafka. Periodically runs the {@link
 * ViewPublisher}, and sends the roll calls that wake idle agents.
 */
public final class KafkaSiteMessenger implements ViewPublisher.StateSource, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaSiteMessenger.class);
  private static final Duration PUBLISH_INTERVAL = Duration.ofMillis(50);

  private static final Duration ROLL_CALL_INTERVAL = Duration.ofMillis(200);

  /**
   * The pause after computing the sites' views, as a multiple of the time that this took. The pause
   * lets a burst of changes share one update.
   */
  private static final int PAUSE_FACTOR = 4;

  /**
   * Caps the pause between two computations of the sites' views, so that a revocation still reaches
   * the sites within seconds.
   */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final Topics topics;
  private final JsonMessageCodec<SiteMessage> codec = JsonMessageCodec.stamping(SiteMessage.class);
  private final Worker viewWorker;
  private final Worker rollCallWorker;
  private final TopicWriter producer;
  private final JournalFollower journalFollower;
  private final DecisionEngine engine;
  private final RoleRuntime runtime;

  public KafkaSiteMessenger(
      TopicClients kafka,
      JournalFollower journalFollower,
      DecisionEngine engine,
      RoleRuntime runtime) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 2_000);
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip");
    this.producer = kafka.writer(properties);
    producer.connect();
    this.topics = kafka.topics();
    this.journalFollower = journalFollower;
    this.engine = engine;
    this.runtime = runtime;
    this.viewWorker = runtime.worker("site-views");
    this.rollCallWorker = runtime.worker("roll-calls");
  }

  public void start(CatalogPolicy policy, SecretSealer sealer, LiveAgents agents) {

    rollCallWorker.repeat(
        ROLL_CALL_INTERVAL,
        ROLL_CALL_INTERVAL,
        () ->
            read(state -> agents.dueRollCalls(state, runtime.instant()))
                .forEach(region -> send(region, new SiteMessage.RollCall(runtime.instant()))));
    rollCallWorker.repeat(
        ROLL_CALL_INTERVAL, ROLL_CALL_INTERVAL, () -> agents.diagnoses().sendRequests(this::send));
    ViewPublisher publisher = new ViewPublisher(this, policy, sealer, this::send, agents.views());
    viewWorker.repeat(
        Duration.ZERO,
        PUBLISH_INTERVAL,
        () -> {
          long startNanos = runtime.nanoTime();
          publisher.step(runtime.instant());
          long pauseNanos = PAUSE_FACTOR * (runtime.nanoTime() - startNanos);
          runtime.sleep(Duration.ofNanos(Math.min(MAX_PAUSE.toNanos(), pauseNanos)));
        });
  }

  /**
   * Answers a machine's request to use an agent id, if this coordinator owns the engine and the
   * request is less than a second old. Ignores all other messages.
   */
  public void respondToIdClaim(AgentMessage message, Instant at, LiveAgents agents, Instant now) {
    if (message instanceof AgentMessage.IdClaimed claim) {
      var response = agents.answerClaim(claim, at);
      if (response.isPresent() && isOwner() && at.plusSeconds(1).isAfter(now)) {
        send(claim.region(), response.get());
      }
    }
  }

  @Override
  public long changeCount() {
    return journalFollower.catalogChanges();
  }

  @Override
  public boolean isOwner() {
    return engine.isOwner();
  }

  @Override
  public <T> T read(Function<ClusterState, T> query) {
    return journalFollower.read(query);
  }

  /**
   * Returns the channel for backup messages to the sites. It uses the Kafka topics of the views,
   * because only one region can read each of those topics.
   */
  public ClusterBackupService.SiteChannel forBackups(LiveAgents agents) {
    return new ClusterBackupService.SiteChannel(
        this::isOwner, region -> agents.isAlive(region, runtime.instant()), this::send);
  }

  /**
   * Writes to the topic of the region's view without waiting. Returns false if that fails at once.
   */
  public boolean send(RegionId region, SiteMessage message) {
    BiConsumer<RecordMetadata, @Nullable Throwable> logFailure =
        (metadata, error) -> {
          if (error != null) {

            LOGGER
                .atWarn()
                .addKeyValue("region", region)
                .addKeyValue("reason", error.toString())
                .log("site view not sent");
          }
        };
    // Each protocol has its own keys for the view, so that a site with an older one keeps its last
    // view. An agent of 0.3.0 would refuse all hosts if it could not read a record with its keys.
    String key =
        message instanceof ViewMessage
            ? ProtocolVersion.CURRENT + "/" + message.key()
            : message.key();
    var record = new ProducerRecord<>(topics.views(region), key, codec.encode(message));
    return !producer.send(record).whenComplete(logFailure).isCompletedExceptionally();
  }

  @Override
  public void close() {
    viewWorker.close();
    rollCallWorker.close();
    producer.close(Duration.ofSeconds(1));
  }
}
