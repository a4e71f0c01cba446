package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the topics of a cluster, and checks the existing ones. Can run any number of times, also
 * in several processes at once.
 */
public final class TopicProvisioner {
  private static final Logger LOGGER = LoggerFactory.getLogger(TopicProvisioner.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int GROUP_TIMEOUT_MILLIS = 10_000;

  private final Map<String, Object> clientProperties;

  /**
   * Creates a provisioner, which opens a new connection for each call.
   *
   * @param clientProperties properties of an admin client, from {@link KafkaSettings#admin}
   */
  public TopicProvisioner(Map<String, Object> clientProperties) {
    this.clientProperties = Map.copyOf(clientProperties);
  }

  /**
   * Creates missing topics, and returns when all topics exist.
   *
   * @return the names of the created topics
   * @throws TopicMismatchException if an existing topic is not as required
   * @throws KafkaException if Kafka is too old, refuses or does not answer
   */
  public List<String> provision(Collection<RegionId> regions, short replicationFactor)
      throws InterruptedException {
    List<TopicDescription> topics = TopicDescription.all(regions, replicationFactor);
    try (Admin admin = Admin.create(clientProperties)) {
      KafkaVersionCheck.require(admin);
      List<TopicDescription> missing = findMissing(admin, topics);
      Set<String> created = create(admin, missing, replicationFactor);
      verify(admin, topics);
      setStartOffsets(
          admin,
          regions.stream().filter(region -> created.contains(Topics.copyTasks(region))).toList());
      ShareGroupLimits.logProblems(admin, regions.size());
      return missing.stream().map(TopicDescription::name).toList();
    }
  }

  /** Creates those of the topics that are missing, and returns when a broker knows them. */
  static void createMissing(Admin admin, List<TopicDescription> topics, short replicationFactor)
      throws InterruptedException {
    List<TopicDescription> missing = findMissing(admin, topics);
    create(admin, missing, replicationFactor);
    verify(admin, missing);
  }

  private static List<TopicDescription> findMissing(Admin admin, List<TopicDescription> topics)
      throws InterruptedException {
    Set<String> existingNames = AdminFutures.await(admin.listTopics().names());
    return topics.stream().filter(topic -> !existingNames.contains(topic.name())).toList();
  }

  /**
   * Creates the missing topics, and returns their names. Omits topics that another process has
   * created in the meantime.
   */
  private static Set<String> create(
      Admin admin, List<TopicDescription> missing, short replicationFactor)
      throws InterruptedException {
    Set<String> created = new HashSet<>();
    var results =
        admin
            .createTopics(
                missing.stream().map(topic -> topic.toNewTopic(replicationFactor)).toList())
            .values();
    for (var result : results.entrySet()) {
      try {
        AdminFutures.await(result.getValue());
        created.add(result.getKey());
        LOGGER.atInfo().addKeyValue("topic", result.getKey()).log("topic created");
      } catch (TopicExistsException e) {
        LOGGER
            .atDebug()
            .addKeyValue("topic", result.getKey())
            .log("topic was created by another process");
      }
    }
    return created;
  }

  /**
   * Initializes each region's share group at offset 0, so that its first agent gets work without
   * waiting for a second heartbeat. Call this only for newly created task topics: on an older one,
   * it would redeliver all tasks.
   */
  private static void setStartOffsets(Admin admin, List<RegionId> regions)
      throws InterruptedException {
    var options = new AlterShareGroupOffsetsOptions().timeoutMs(GROUP_TIMEOUT_MILLIS);
    Map<RegionId, KafkaFuture<Void>> futures = new HashMap<>();
    for (RegionId region : regions) {
      var startOffsets = Map.of(new TopicPartition(Topics.copyTasks(region), 0), 0L);
      futures.put(
          region,
          admin.alterShareGroupOffsets(Topics.agentGroup(region), startOffsets, options).all());
    }
    for (var entry : futures.entrySet()) {
      try {
        AdminFutures.await(entry.getValue());
      } catch (KafkaException e) {
        // Harmless, for example if agents have already joined the group: at worst, their first task
        // arrives a few seconds later.
        LOGGER
            .atInfo()
            .addKeyValue("region", entry.getKey())
            .addKeyValue("reason", e.getMessage())
            .log("share group not prepared; the broker does this for the first agent");
      }
    }
  }

  private static void verify(Admin admin, List<TopicDescription> topics)
      throws InterruptedException {
    List<String> names = topics.stream().map(TopicDescription::name).toList();
    List<ConfigResource> resources =
        names.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name)).toList();
    var descriptions = awaitWithRetries(() -> admin.describeTopics(names).allTopicNames());
    Map<ConfigResource, Config> configs =
        awaitWithRetries(() -> admin.describeConfigs(resources).all());
    List<String> problems = new ArrayList<>();
    for (TopicDescription topic : topics) {
      Config config = configs.get(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
      var description = descriptions.get(topic.name());
      if (config != null && description != null) {
        problems.addAll(
            topic.problems(description.partitions().size(), AdminFutures.settings(config)));
      }
    }
    if (!problems.isEmpty()) {
      throw new TopicMismatchException(problems);
    }
  }

  // Retries the request, because a broker may not know a topic yet that another broker has just
  // created.
  private static <T> T awaitWithRetries(Supplier<KafkaFuture<T>> request)
      throws InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, TIMEOUT);
    while (true) {
      try {
        return AdminFutures.await(request.get());
      } catch (RetriableException e) {
        if (retries.isTimedOut()) {
          throw e;
        }
      }
      retries.pause();
    }
  }
}
