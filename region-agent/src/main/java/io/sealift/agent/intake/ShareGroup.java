package io.sealift.agent.intake;

import io.sealift.copy.RegionId;
import io.sealift.kafka.AdminAnswers;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.ShareGroupLimits;
import io.sealift.kafka.Topics;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The share group of a region's agents, with the settings that the broker needs before the first
 * member joins.
 */
public record ShareGroup(RegionId region) {
  private static final Logger LOGGER = LoggerFactory.getLogger(ShareGroup.class);
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final Duration ACCESS_TIMEOUT = Duration.ofSeconds(90);

  /** Kafka's shortest lock by default. An agent needs it only until a task's attempt starts. */
  private static final Duration LOCK = Duration.ofSeconds(15);

  private static final Map<String, String> NECESSARY =
      Map.of(
          "share.auto.offset.reset",
          "earliest",
          // Never hand out records of a transaction that was aborted.
          "share.isolation.level",
          "read_committed",
          "share.record.lock.duration.ms",
          Long.toString(LOCK.toMillis()));

  /**
   * The broker then gives a member its partitions in the answer to its first heartbeat. By default,
   * the member waits for the second or third one, 5 s each. Older brokers lack these settings and
   * this delay.
   */
  private static final Map<String, String> PROMPT_ASSIGNMENT =
      Map.of("share.assignment.interval.ms", "0", "share.assignor.offload.enable", "false");

  String name() {
    return Topics.agentGroup(region);
  }

  String topic() {
    return Topics.copyTasks(region);
  }

  /**
   * Configures the group in the broker: new members get work at once and start at the oldest task,
   * and a task that was handed out but not acknowledged is soon handed out again.
   *
   * @throws IllegalStateException if the broker refuses a necessary setting or does not answer
   */
  public void configure(KafkaSettings kafka) {
    try (Admin admin = Admin.create(kafka.admin())) {
      awaitAccess(admin);
      for (Map.Entry<String, String> setting : PROMPT_ASSIGNMENT.entrySet()) {
        setIfAllowed(admin, setting.getKey(), setting.getValue());
      }
      ShareGroupLimits.log(admin, 1);
    } catch (KafkaException e) {
      throw new IllegalStateException(
          "cannot configure share group %s: %s".formatted(name(), e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "cannot configure share group %s: interrupted".formatted(name()), e);
    }
  }

  /** In a new cluster, the coordinator may still be creating the access rules. */
  private void awaitAccess(Admin admin) throws InterruptedException {
    Retries retries = new Retries(Backoff.REQUEST, ACCESS_TIMEOUT);
    boolean logged = false;
    while (true) {
      try {
        setNecessary(admin);
        return;
      } catch (AuthorizationException e) {
        String reason =
            "Kafka gives region %s no access: no coordinator has started, the region was removed, or a restore is not confirmed"
                .formatted(region);
        if (retries.isOver()) {
          throw new IllegalStateException(reason, e);
        }
        if (!logged) {
          LOGGER.atInfo().addKeyValue("reason", reason).log("waiting for access to Kafka");
          logged = true;
        }
      } catch (TimeoutException e) {
        if (retries.isOver()) {
          throw e;
        }
      }
      retries.pause();
    }
  }

  private void setNecessary(Admin admin) throws InterruptedException {
    try {
      change(admin, NECESSARY, Set.of());
    } catch (InvalidConfigurationException e) {
      // A broker also checks the stored settings, and its limits may have changed since then.
      change(admin, NECESSARY, PROMPT_ASSIGNMENT.keySet());
    }
  }

  private void setIfAllowed(Admin admin, String name, String value) throws InterruptedException {
    try {
      change(admin, Map.of(name, value), Set.of());
    } catch (InvalidConfigurationException | InvalidRequestException | PolicyViolationException e) {
      LOGGER
          .atInfo()
          .addKeyValue("reason", e.getMessage())
          .log("the broker refuses an optional setting of the share group");
    }
  }

  private void change(Admin admin, Map<String, String> set, Set<String> deleted)
      throws InterruptedException {
    List<AlterConfigOp> changes = new ArrayList<>();
    set.forEach(
        (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), OpType.SET)));
    deleted.forEach(key -> changes.add(new AlterConfigOp(new ConfigEntry(key, ""), OpType.DELETE)));
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, name());
    AlterConfigsOptions options = new AlterConfigsOptions().timeoutMs(TIMEOUT_MILLIS);
    AdminAnswers.value(admin.incrementalAlterConfigs(Map.of(group, changes), options).all());
  }
}
