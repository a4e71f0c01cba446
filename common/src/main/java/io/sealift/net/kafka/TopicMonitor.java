package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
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
  private static final int IDLE_INTERVALS = 140;

  private static final Duration PATH_INTERVAL = Duration.ofSeconds(15);

  /**
   * The time between probes of the network path while Kafka responds, as a multiple of {@link
   * #PATH_INTERVAL}: five minutes. Probes are needed even then, because a path can pass small
   * requests but lose large packets.
   */
  private static final int HEALTHY_PATH_INTERVALS = 20;

  /**
   * The number of topic checks between two requests to the partitions' leaders, while they answer.
   */
  private static final int LEADER_INTERVALS = 5;

  /** This many requests take longer than Kafka needs to replace a dead leader. */
  private static final int MAX_LEADER_TIMEOUTS = 4;

  private final Topics names;
  private final KafkaHealth health;
  private final Supplier<Map<String, Set<AclOperation>>> requiredTopics;
  private Map<String, Set<AclOperation>> topics = Map.of();
  private final Consumer<String> recreationListener;
  private final Map<String, Uuid> topicIds = new HashMap<>();
  private final Map<String, Long> underreplicatedByTopic = new ConcurrentHashMap<>();
  private final Map<String, Set<Integer>> laggingBrokersByTopic = new HashMap<>();
  private final ClockStepSafeKafkaClient<Admin> admin;
  private final Worker topicWorker = SystemRuntime.INSTANCE.worker("topic-monitor");
  private volatile BooleanSupplier isResting = () -> false;
  private int skippedTopicChecks;
  private boolean checksLeaders;
  private final Set<TopicPartition> replicatedPartitions = new HashSet<>();
  private int skippedLeaderChecks;
  private int leaderTimeouts;
  private final Worker pathWorker = SystemRuntime.INSTANCE.worker("kafka-path");
  private int skippedPathChecks;

  private TopicMonitor(
      KafkaSettings settings,
      KafkaHealth health,
      Supplier<Map<String, Set<AclOperation>>> requiredTopics,
      Consumer<String> recreationListener) {
    this.names = settings.topics();
    this.health = health;
    this.requiredTopics = requiredTopics;
    this.recreationListener = recreationListener;
    this.admin = ClockStepSafeKafkaClient.admin(settings.admin(TIMEOUT));
  }

  /**
   * Starts to watch the topics of a role.
   *
   * @param regions the regions of the cluster; for an agent, only its region
   * @param recreationListener receives the name of a topic that was deleted and created again; must
   *     return quickly
   */
  public static TopicMonitor start(
      KafkaSettings settings,
      KafkaHealth health,
      KafkaRole role,
      Supplier<Set<RegionId>> regions,
      Consumer<String> recreationListener) {
    TopicMonitor monitor =
        new TopicMonitor(
            settings,
            health,
            () -> KafkaAcls.topicsOf(settings.topics(), regions.get(), role),
            recreationListener);
    monitor.checksLeaders = role.equals(KafkaRole.COORDINATOR);
    monitor.topicWorker.repeat(Duration.ZERO, INTERVAL, monitor::checkTopics);
    monitor.pathWorker.repeat(PATH_INTERVAL, PATH_INTERVAL, () -> monitor.checkPath(settings));
    return monitor;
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
        || (!isResting.getAsBoolean() && ++skippedPathChecks >= HEALTHY_PATH_INTERVALS)) {
      skippedPathChecks = 0;
      try {
        health.recordPathFault(KafkaPathProbe.findFault(settings));
      } catch (KafkaException | IllegalArgumentException e) {
        LOGGER.atDebug().setCause(e).log("the path to Kafka cannot be checked");
      }
    }
  }

  private void checkTopics() throws InterruptedException {
    if (isResting.getAsBoolean()
        && health.problem().isEmpty()
        && ++skippedTopicChecks < IDLE_INTERVALS) {
      return;
    }
    skippedTopicChecks = 0;
    topics = requiredTopics.get();
    topicIds.keySet().retainAll(topics.keySet());
    underreplicatedByTopic.keySet().retainAll(topics.keySet());
    laggingBrokersByTopic.keySet().retainAll(topics.keySet());
    Admin client;
    try {
      client = admin.get();
    } catch (KafkaException e) {
      health.markUnreachable();
      return;
    }
    boolean hasLeaders = !checksLeaders || doLeadersAnswer(client);
    replicatedPartitions.clear();
    var descriptions =
        client
            .describeTopics(
                topics.keySet(), new DescribeTopicsOptions().includeAuthorizedOperations(true))
            .topicNameValues();
    for (var entry : descriptions.entrySet()) {
      String topic = entry.getKey();
      String component = "topic " + topic;
      try {
        var description = AdminFutures.await(entry.getValue());
        if (hasLeaders) {
          health.markReachable();
        } else {
          health.markUnreachable();
        }
        description.partitions().stream()
            .filter(partition -> partition.replicas().size() > 1)
            .forEach(partition ->
                replicatedPartitions.add(new TopicPartition(topic, partition.partition())));
        findProblem(topic, description.partitions().size(), description.authorizedOperations())
            .ifPresentOrElse(
                problem -> health.report(component, problem), () -> health.markResolved(component));
        recordTopicId(topic, description.topicId());
        laggingBrokersByTopic.put(topic, laggingBrokers(description.partitions()));
        underreplicatedByTopic.put(
            topic,
            description.partitions().stream()
                .filter(partition -> partition.isr().size() < partition.replicas().size())
                .count());
      } catch (TimeoutException e) {
        health.markUnreachable();
      } catch (UnknownTopicOrPartitionException e) {
        health.report(component, "is missing: sealift init kafka creates it");
      } catch (KafkaException e) {
        health.report(component, e.toString());
      }
    }
    health.recordLaggingBrokers(
        laggingBrokersByTopic.values().stream().flatMap(Set::stream).distinct().sorted().toList());
  }

  /**
   * Returns false if the leader of a replicated partition stays silent. Without a majority, Kafka
   * elects no new leaders, and the remaining brokers still describe all topics as healthy.
   */
  private boolean doLeadersAnswer(Admin client) throws InterruptedException {
    if (leaderTimeouts > 0
        || (!replicatedPartitions.isEmpty() && ++skippedLeaderChecks >= LEADER_INTERVALS)) {
      skippedLeaderChecks = 0;
      Map<TopicPartition, OffsetSpec> request = new HashMap<>();
      replicatedPartitions.forEach(partition -> request.put(partition, OffsetSpec.latest()));
      try {
        var _ = AdminFutures.await(client.listOffsets(request).all());
        leaderTimeouts = 0;
      } catch (TimeoutException e) {
        leaderTimeouts++;
      } catch (KafkaException e) {
        // Any refusal is an answer. The descriptions show what it means.
        leaderTimeouts = 0;
      }
    }
    return leaderTimeouts < MAX_LEADER_TIMEOUTS;
  }

  /** Returns the ids of the brokers whose replica of a partition is not in sync. */
  private static Set<Integer> laggingBrokers(List<TopicPartitionInfo> partitions) {
    Set<Integer> ids = new HashSet<>();
    for (TopicPartitionInfo partition : partitions) {
      List<Integer> inSync = partition.isr().stream().map(Node::id).toList();
      partition.replicas().stream()
          .map(Node::id)
          .filter(id -> !inSync.contains(id))
          .forEach(ids::add);
    }
    return ids;
  }

  /** Number of partitions with too few replicas in sync, according to Kafka's last answer. */
  public long underreplicated() {
    return underreplicatedByTopic.values().stream().mapToLong(Long::longValue).sum();
  }

  private Optional<String> findProblem(
      String topic, int partitions, Set<AclOperation> authorizedOperations) {
    Set<AclOperation> missingOperations = new TreeSet<>(topics.getOrDefault(topic, Set.of()));
    missingOperations.removeAll(authorizedOperations);
    return missingOperations.isEmpty()
        ? TopicDescription.partitionProblem(names, topic, partitions)
        : Optional.of("no access rule allows this role to %s it".formatted(missingOperations));
  }

  private void recordTopicId(String topic, Uuid id) {
    Uuid previousId = topicIds.put(topic, id);
    if (previousId != null && !previousId.equals(id)) {
      LOGGER.atWarn().addKeyValue("topic", topic).log("topic was deleted and created again");
      recreationListener.accept(topic);
    }
  }

  @Override
  public void close() {
    topicWorker.close();
    pathWorker.close();
    admin.close(Duration.ofSeconds(1));
  }
}
