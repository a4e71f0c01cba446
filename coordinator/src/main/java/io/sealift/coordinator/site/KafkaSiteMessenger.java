package io.sealift.coordinator.site;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.engine.DecisionEngine;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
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
  private static final Duration STEP = Duration.ofMillis(50);

  private static final Duration CALL_STEP = Duration.ofMillis(200);

  /**
   * The pause after computing the sites' views, as a multiple of the time that this took. The pause
   * lets a burst of changes share one update.
   */
  private static final int PAUSE_FACTOR = 4;

  /**
   * Caps the pause between two computations of the sites' views, so that a revocation still reaches
   * the sites within seconds.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  private final JsonMessageCodec<ViewMessage> codec = JsonMessageCodec.of(ViewMessage.class);
  private final Worker thread;
  private final Worker calling;
  private final TopicWriter producer;
  private final JournalFollower followed;
  private final DecisionEngine engine;
  private final RoleRuntime runtime;

  public KafkaSiteMessenger(
      TopicClients topics, JournalFollower followed, DecisionEngine engine, RoleRuntime runtime) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 2_000);
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip");
    this.producer = topics.writer(properties);
    producer.connect();
    this.followed = followed;
    this.engine = engine;
    this.runtime = runtime;
    this.thread = runtime.worker("site-views");
    this.calling = runtime.worker("roll-calls");
  }

  public void start(CatalogPolicy policy, SecretSealer sealer, LiveAgents agents) {

    calling.repeat(
        CALL_STEP,
        CALL_STEP,
        () ->
            read(state -> agents.dueRollCalls(state, runtime.instant()))
                .forEach(region -> send(region, new ViewMessage.RollCall(runtime.instant()))));
    calling.repeat(CALL_STEP, CALL_STEP, () -> agents.diagnoses().sendRequests(this::send));
    ViewPublisher publisher = new ViewPublisher(this, policy, sealer, this::send, agents.views());
    thread.repeat(
        Duration.ZERO,
        STEP,
        () -> {
          long began = runtime.nanoTime();
          publisher.step(runtime.instant());
          long pause = PAUSE_FACTOR * (runtime.nanoTime() - began);
          runtime.sleep(Duration.ofNanos(Math.min(LONGEST_PAUSE.toNanos(), pause)));
        });
  }

  /**
   * Answers a machine's request to use an agent id, if this coordinator owns the engine and the
   * request is less than a second old. Ignores all other messages.
   */
  public void answer(AgentMessage message, Instant at, LiveAgents agents, Instant now) {
    if (message instanceof AgentMessage.IdClaimed claim) {
      var answer = agents.answer(claim, at);
      if (answer.isPresent() && isOwner() && at.plusSeconds(1).isAfter(now)) {
        send(claim.region(), answer.get());
      }
    }
  }

  @Override
  public long changes() {
    return followed.catalogChanges();
  }

  @Override
  public boolean isOwner() {
    return engine.isOwner();
  }

  @Override
  public <T> T read(Function<ClusterState, T> question) {
    return followed.read(question);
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
  public boolean send(RegionId region, ViewMessage message) {
    BiConsumer<RecordMetadata, @Nullable Throwable> noted =
        (written, problem) -> {
          if (problem != null) {

            LOGGER
                .atWarn()
                .addKeyValue("region", region)
                .addKeyValue("reason", problem.toString())
                .log("site view not sent");
          }
        };
    var record = new ProducerRecord<>(Topics.views(region), message.key(), codec.encode(message));
    return !producer.send(record).whenComplete(noted).isCompletedExceptionally();
  }

  @Override
  public void close() {
    thread.close();
    calling.close();
    producer.close(Duration.ofSeconds(1));
  }
}
