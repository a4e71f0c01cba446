package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every two seconds that Kafka responds, and that this process's topics exist, are
 * accessible and have not been recreated. Kafka's clients report none of this: they wait silently
 * for a broker, and resume at the old offset in a recreated topic. Runs on background threads.
 */
public final class TopicMonitor implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TopicMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * The number of polling intervals between topic checks while the agent is idle. This is just
   * under five minutes, after which Kafka's client would close the idle connection.
   */
  private static final int RESTING_INTERVALS = 140;

  private static final Duration PATH_INTERVAL = Duration.ofSeconds(15);

  /**
   * The time between probes of the network path while Kafka responds, as a multiple of {@link
   * #PATH_INTERVAL}: five minutes. Probes are needed even then, because a path can pass small
   * requests but lose large packets.
   */
  private static final int GOOD_PATH_INTERVALS = 20;

  private final KafkaHealth health;
  private final Supplier<Map<String, Set<AclOperation>>> wanted;
  private Map<String, Set<AclOperation>> topics = Map.of();
  private final Consumer<String> recreated;
  private final Map<String, Uuid> ids = new HashMap<>();
  private final Map<String, Long> underreplicated = new ConcurrentHashMap<>();
  private final ClockStepSafeKafkaClient<Admin> admin;
  private final Worker repeating = SystemRuntime.INSTANCE.worker("topic-monitor");
  private volatile BooleanSupplier isResting = () -> false;
  private int skipped;
  private final Worker pathChecks = SystemRuntime.INSTANCE.worker("kafka-path");
  private int skippedPaths;

  private TopicMonitor(
      KafkaSettings settings,
      KafkaHealth health,
      Supplier<Map<String, Set<AclOperation>>> wanted,
      Consumer<String> recreated) {
    this.health = health;
    this.wanted = wanted;
    this.recreated = recreated;
    this.admin = ClockStepSafeKafkaClient.admin(settings.admin(TIMEOUT));
  }

  /**
   * Starts to watch the topics of a role.
   *
   * @param principal the role, as in {@link Principals}
   * @param regions the regions of the cluster; for an agent, only its region
   * @param recreated receives the name of a topic that was deleted and created again; must return
   *     quickly
   */
  public static TopicMonitor start(
      KafkaSettings settings,
      KafkaHealth health,
      String principal,
      Supplier<Set<RegionId>> regions,
      Consumer<String> recreated) {
    TopicMonitor watch =
        new TopicMonitor(
            settings, health, () -> KafkaAcls.topicsOf(principal, regions.get()), recreated);
    watch.repeating.repeat(Duration.ZERO, INTERVAL, watch::look);
    watch.pathChecks.repeat(PATH_INTERVAL, PATH_INTERVAL, () -> watch.checkPath(settings));
    return watch;
  }

  /**
   * Reduces the frequency of the topic checks while the condition is true, for example while an
   * agent is idle.
   */
  public void restWhen(BooleanSupplier condition) {
    isResting = condition;
  }

  private void checkPath(KafkaSettings settings) {
    if (health.isUnreachable()
        || (!isResting.getAsBoolean() && ++skippedPaths >= GOOD_PATH_INTERVALS)) {
      skippedPaths = 0;
      try {
        health.pathHas(KafkaPathProbe.fault(settings));
      } catch (KafkaException | IllegalArgumentException e) {
        LOGGER.atDebug().setCause(e).log("the path to Kafka cannot be checked");
      }
    }
  }

  private void look() throws InterruptedException {
    if (isResting.getAsBoolean() && health.problem().isEmpty() && ++skipped < RESTING_INTERVALS) {
      return;
    }
    skipped = 0;
    topics = wanted.get();
    ids.keySet().retainAll(topics.keySet());
    underreplicated.keySet().retainAll(topics.keySet());
    Admin client;
    try {
      client = admin.get();
    } catch (KafkaException e) {
      health.unreachable();
      return;
    }
    var answers =
        client
            .describeTopics(
                topics.keySet(), new DescribeTopicsOptions().includeAuthorizedOperations(true))
            .topicNameValues();
    for (var answer : answers.entrySet()) {
      String topic = answer.getKey();
      String part = "topic " + topic;
      try {
        var found = AdminFutures.await(answer.getValue());
        health.reachable();
        problem(topic, found.partitions().size(), found.authorizedOperations())
            .ifPresentOrElse(problem -> health.report(part, problem), () -> health.resolved(part));
        identified(topic, found.topicId());
        underreplicated.put(
            topic,
            found.partitions().stream()
                .filter(partition -> partition.isr().size() < partition.replicas().size())
                .count());
      } catch (TimeoutException e) {
        health.unreachable();
      } catch (UnknownTopicOrPartitionException e) {
        health.report(part, "is missing: sealift init kafka creates it");
      } catch (KafkaException e) {
        health.report(part, e.toString());
      }
    }
  }

  /** Number of partitions with too few replicas in sync, according to Kafka's last answer. */
  public long underreplicated() {
    return underreplicated.values().stream().mapToLong(Long::longValue).sum();
  }

  private Optional<String> problem(String topic, int partitions, Set<AclOperation> rights) {
    Set<AclOperation> missing = new TreeSet<>(topics.getOrDefault(topic, Set.of()));
    missing.removeAll(rights);
    return missing.isEmpty()
        ? TopicDescription.partitionProblem(topic, partitions)
        : Optional.of("no access rule allows this role to %s it".formatted(missing));
  }

  private void identified(String topic, Uuid id) {
    Uuid before = ids.put(topic, id);
    if (before != null && !before.equals(id)) {
      LOGGER.atWarn().addKeyValue("topic", topic).log("topic was deleted and created again");
      recreated.accept(topic);
    }
  }

  @Override
  public void close() {
    repeating.close();
    pathChecks.close();
    admin.close(Duration.ofSeconds(1));
  }
}
