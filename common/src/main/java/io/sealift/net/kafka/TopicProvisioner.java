package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterShareGroupOffsetsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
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

  private final KafkaSettings kafka;

  /** Creates a provisioner, which opens a new connection for each call. */
  public TopicProvisioner(KafkaSettings kafka) {
    this.kafka = kafka;
  }

  /**
   * The result of provisioning.
   *
   * @param created the names of the created topics
   * @param warnings the optional settings that topics lack, each with what is lost
   */
  record Result(List<String> created, List<String> warnings) {}

  /**
   * Creates missing topics, and returns when all topics exist.
   *
   * @return the names of the created topics
   * @throws TopicMismatchException if an existing topic is not as required
   * @throws KafkaException if Kafka lacks a feature, refuses or does not answer
   */
  public List<String> provision(Collection<RegionId> regions, short replicationFactor)
      throws InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      Result result =
          provision(
              admin,
              new KafkaRequirements(
                  kafka.topics(), List.copyOf(regions), List.of(), replicationFactor, false));
      if (!result.created().isEmpty()) {
        result
            .warnings()
            .forEach(warning ->
                LOGGER
                    .atWarn()
                    .addKeyValue("reason", warning)
                    .log("topics lack an optional setting"));
      }
      return result.created();
    }
  }

  static Result provision(Admin admin, KafkaRequirements required) throws InterruptedException {
    KafkaFeatureCheck.require(admin);
    Topics topics = required.topics();
    List<TopicDescription> descriptions = required.topicDescriptions();
    List<TopicDescription> missing = findMissing(admin, descriptions);
    Set<String> created = create(admin, missing, required.replicationFactor());
    TopicInspection inspection = inspect(admin, topics, descriptions);
    if (!inspection.problems().isEmpty()) {
      throw new TopicMismatchException(inspection.problems());
    }
    setStartOffsets(
        admin,
        topics,
        required.regions().stream()
            .filter(region -> created.contains(topics.copyTasks(region)))
            .toList());
    ShareGroupLimits.logProblems(admin, required.regions().size());
    return new Result(missing.stream().map(TopicDescription::name).toList(), inspection.warnings());
  }

  /**
   * Creates those of the producers' topics that are missing, and returns when a broker knows them.
   *
   * @throws KafkaException if Kafka refuses or does not answer
   */
  public void createEventTopics(AccountKafkaAccess access, short replicationFactor)
      throws InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      createEventTopics(admin, kafka.topics(), access, replicationFactor);
    }
  }

  static void createEventTopics(
      Admin admin, Topics topics, AccountKafkaAccess access, short replicationFactor)
      throws InterruptedException {
    List<TopicDescription> missing =
        findMissing(
            admin,
            access.topics(topics).stream()
                .map(name -> TopicDescription.ofProducers(name, replicationFactor))
                .toList());
    create(admin, missing, replicationFactor);
    var _ = inspect(admin, topics, missing);
  }

  /** Returns the regions of the installation that have topics, as far as this user can see them. */
  static List<RegionId> existingRegions(Admin admin, Topics topics) throws InterruptedException {
    return AdminFutures.await(admin.listTopics().names()).stream()
        .filter(topic -> Topics.isRegistrations(topic) && topics.owns(topic))
        .map(Topics::regionOf)
        .sorted()
        .toList();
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
                new TopicValidator(admin, replicationFactor)
                    .accepted(missing).stream()
                        .map(topic -> topic.toNewTopic(replicationFactor))
                        .toList())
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
  private static void setStartOffsets(Admin admin, Topics topics, List<RegionId> regions)
      throws InterruptedException {
    var options = new AlterShareGroupOffsetsOptions().timeoutMs(GROUP_TIMEOUT_MILLIS);
    Map<RegionId, KafkaFuture<Void>> futures = new HashMap<>();
    for (RegionId region : regions) {
      var startOffsets = Map.of(new TopicPartition(topics.copyTasks(region), 0), 0L);
      futures.put(
          region,
          admin.alterShareGroupOffsets(topics.agentGroup(region), startOffsets, options).all());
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

  // Retries the request, because a broker may not know a topic yet that another broker has just
  // created.
  private static TopicInspection inspect(
      Admin admin, Topics topics, List<TopicDescription> descriptions) throws InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, TIMEOUT);
    while (true) {
      try {
        return TopicInspection.of(admin, topics, descriptions);
      } catch (RetriableException e) {
        if (retries.isTimedOut()) {
          throw e;
        }
      }
      retries.pause();
    }
  }
}
