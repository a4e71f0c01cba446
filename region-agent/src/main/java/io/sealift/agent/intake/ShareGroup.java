package io.sealift.agent.intake;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.AdminFutures;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaPathProbe;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaStartupWait;
import io.sealift.net.kafka.ShareGroupLimits;
import io.sealift.net.kafka.TopicMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects an agent to a real Kafka, and to the share group (a work queue) from which a region's
 * agents take tasks. The group must be configured on the broker before the first agent joins.
 */
public record ShareGroup(KafkaSettings kafka, RegionId region) implements AgentKafka {
  private static final Logger LOGGER = LoggerFactory.getLogger(ShareGroup.class);

  /**
   * The duration of a record's acquisition lock: the minimum that Kafka allows by default. An agent
   * needs it only until a task's attempt starts.
   */
  private static final Duration LOCK_DURATION = Duration.ofSeconds(15);

  private static final Map<String, String> REQUIRED_SETTINGS =
      Map.of(
          "share.auto.offset.reset",
          "earliest",
          // Never hand out records of a transaction that was aborted.
          "share.isolation.level",
          "read_committed",
          "share.record.lock.duration.ms",
          Long.toString(LOCK_DURATION.toMillis()));

  /**
   * With these settings, the broker gives a member its partitions in the answer to its first
   * heartbeat. By default, the member waits for the second or third one, 5 s each. Older brokers
   * lack these settings and this delay.
   */
  private static final Map<String, String> FAST_ASSIGNMENT_SETTINGS =
      Map.of("share.assignment.interval.ms", "0", "share.assignor.offload.enable", "false");

  String name() {
    return kafka.topics().agentGroup(region);
  }

  @Override
  public TaskQueue joinQueue(int tasksPerFetch) {
    return new KafkaTaskQueue(kafka, region, tasksPerFetch);
  }

  @Override
  public Runnable monitor(
      KafkaHealth health, BooleanSupplier isResting, Consumer<String> onTopicRecreated) {
    var monitor =
        TopicMonitor.start(
            kafka, health, new KafkaRole.Agent(region), () -> Set.of(region), onTopicRecreated);
    monitor.restWhen(isResting);
    return monitor::close;
  }

  @Override
  public Optional<String> findNetworkFault() {
    return KafkaPathProbe.hiddenFault(kafka);
  }

  /**
   * Configures the group in the broker: new members get work at once and start at the oldest task,
   * and a task that was handed out but not acknowledged is soon handed out again. Blocks
   * indefinitely until Kafka is reachable and permits access.
   *
   * @param waitListener receives each new reason for the wait
   * @throws IllegalStateException if the broker refuses a necessary setting
   */
  @Override
  public void awaitAccess(Consumer<String> waitListener) throws InterruptedException {
    try {
      new KafkaStartupWait(kafka, waitListener).retryUntilSuccess(this::configure);
    } catch (KafkaException e) {
      throw new IllegalStateException(
          "cannot configure share group %s: %s".formatted(name(), AdminFutures.reasonOf(e)), e);
    }
  }

  private void configure(Admin admin) throws InterruptedException {
    try {
      applyRequiredSettings(admin);
    } catch (GroupAuthorizationException | PolicyViolationException e) {
      if (kafka.isDedicated()) {
        throw e;
      }
      // Keep waiting if Kafka does not admit the agent at all.
      AdminFutures.await(
          admin.describeTopics(List.of(kafka.topics().copyTasks(region))).allTopicNames());
      LOGGER
          .atWarn()
          .addKeyValue(
              "reason",
              "%s, so %s".formatted(e.getMessage(), ShareGroupLimits.LOSS_WITHOUT_SETTINGS))
          .log("Kafka refuses the settings of the share group");
      return;
    }
    for (Map.Entry<String, String> setting : FAST_ASSIGNMENT_SETTINGS.entrySet()) {
      setIfAllowed(admin, setting.getKey(), setting.getValue());
    }
    ShareGroupLimits.logProblems(admin, 1);
  }

  private void applyRequiredSettings(Admin admin) throws InterruptedException {
    try {
      alterConfig(admin, REQUIRED_SETTINGS, Set.of());
    } catch (InvalidConfigurationException e) {
      // The broker also validates the settings stored earlier, and may now reject the optional
      // ones. So try again, and delete those in the same request.
      alterConfig(admin, REQUIRED_SETTINGS, FAST_ASSIGNMENT_SETTINGS.keySet());
    }
  }

  private void setIfAllowed(Admin admin, String name, String value) throws InterruptedException {
    try {
      alterConfig(admin, Map.of(name, value), Set.of());
    } catch (InvalidConfigurationException | InvalidRequestException | PolicyViolationException e) {
      LOGGER
          .atInfo()
          .addKeyValue("reason", e.getMessage())
          .log("the broker refuses an optional setting of the share group");
    }
  }

  private void alterConfig(Admin admin, Map<String, String> settings, Set<String> deletedKeys)
      throws InterruptedException {
    List<AlterConfigOp> changes = new ArrayList<>();
    settings.forEach(
        (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), OpType.SET)));
    deletedKeys.forEach(
        key -> changes.add(new AlterConfigOp(new ConfigEntry(key, ""), OpType.DELETE)));
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, name());

    AdminFutures.await(admin.incrementalAlterConfigs(Map.of(group, changes)).all());
  }
}
