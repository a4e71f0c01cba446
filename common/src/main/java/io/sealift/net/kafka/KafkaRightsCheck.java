package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds what a role lacks in Kafka, by asking Kafka as that role. It changes nothing, and needs no
 * right to read ACLs.
 */
public final class KafkaRightsCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * What is missing.
   *
   * @param problems the features, topics, settings and ACLs that the role cannot work without
   * @param warnings the optional ones, each with what is lost
   */
  public record Findings(List<String> problems, List<String> warnings) {}

  private final Admin admin;
  private final Topics topics;
  private final Set<String> problems = new LinkedHashSet<>();
  private final List<String> warnings = new ArrayList<>();

  /** The topics that exist, each with the operations that this user may perform on it. */
  private final Map<String, Set<AclOperation>> allowedByTopic = new HashMap<>();

  private final Set<String> missingTopics = new HashSet<>();

  private KafkaRightsCheck(Admin admin, Topics topics) {
    this.admin = admin;
    this.topics = topics;
  }

  /**
   * Checks a coordinator or an agent.
   *
   * @param regions the regions that a coordinator needs, in addition to those that have topics
   * @throws IOException if the login fails, or Kafka does not answer
   */
  public static Findings run(
      KafkaSettings kafka, KafkaRole role, Collection<RegionId> regions, short replicationFactor)
      throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin(TIMEOUT))) {
      KafkaRightsCheck check = new KafkaRightsCheck(admin, kafka.topics());
      try {
        KafkaFeatureCheck.require(admin);
      } catch (UnsupportedVersionException e) {
        return new Findings(List.of(String.valueOf(e.getMessage())), List.of());
      }
      Set<RegionId> allRegions = new TreeSet<>(regions);
      allRegions.addAll(TopicProvisioner.existingRegions(admin, kafka.topics()));
      check.checkAcls(
          KafkaAcls.of(kafka.topics(), allRegions, KafkaUser.of(role)), replicationFactor);
      check.checkSettings(TopicDescription.all(kafka.topics(), allRegions, replicationFactor));
      return new Findings(List.copyOf(check.problems), List.copyOf(check.warnings));
    } catch (KafkaException e) {
      throw new IOException(AdminFutures.reasonOf(e), e);
    }
  }

  private void checkAcls(Set<AclBinding> acls, short replicationFactor)
      throws InterruptedException {
    describeTopics(
        acls.stream()
            .filter(acl ->
                acl.pattern().resourceType() == ResourceType.TOPIC
                    && !KafkaAcls.isForProducerTopics(topics, acl))
            .map(acl -> acl.pattern().name())
            .collect(Collectors.toSet()));
    for (AclBinding acl : acls) {
      String name = acl.pattern().name();
      String lack = "this user lacks the ACL " + KafkaAcls.describeRight(acl);
      if (KafkaAcls.isForProducerTopics(topics, acl)) {
        if (acl.entry().operation() == AclOperation.CREATE
            && !mayCreate(acl.pattern(), replicationFactor)) {
          warnings.add(lack + ", so 'account key-create --kafka' needs topics that exist");
        }
      } else if (acl.pattern().resourceType() != ResourceType.TOPIC) {
        // A request about a group can also be refused because of a topic, which has its own ACL.
        if (isAllowed(probe(acl), refusal -> !(refusal instanceof TopicAuthorizationException))) {
          continue;
        }
        if (acl.entry().operation() == AclOperation.ALTER_CONFIGS) {
          warnings.add(lack + ", so " + ShareGroupLimits.LOSS_WITHOUT_SETTINGS);
        } else {
          problems.add(lack);
        }
      } else if (missingTopics.contains(name)) {
        problems.add("topic %s is missing".formatted(name));
      } else if (isKnownToLack(name, acl.entry().operation())) {
        problems.add(lack);
      }
    }
  }

  /**
   * Kafka lists no rights on a topic without DESCRIBE. The rights to read, write and delete include
   * DESCRIBE, so they are missing too, but those for the topic's settings may exist.
   */
  private boolean isKnownToLack(String topic, AclOperation operation) {
    Set<AclOperation> allowed = allowedByTopic.getOrDefault(topic, Set.of());
    boolean isAboutSettings =
        operation == AclOperation.DESCRIBE_CONFIGS || operation == AclOperation.ALTER_CONFIGS;
    return !allowed.contains(operation) && !(allowed.isEmpty() && isAboutSettings);
  }

  private void describeTopics(Set<String> names) throws InterruptedException {
    var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    for (var topic : admin.describeTopics(names, options).topicNameValues().entrySet()) {
      try {
        allowedByTopic.put(
            topic.getKey(), AdminFutures.await(topic.getValue()).authorizedOperations());
      } catch (UnknownTopicOrPartitionException e) {
        missingTopics.add(topic.getKey());
      } catch (TopicAuthorizationException e) {
        allowedByTopic.put(topic.getKey(), Set.of());
      }
    }
  }

  private void checkSettings(List<TopicDescription> descriptions) throws InterruptedException {
    TopicInspection inspection =
        TopicInspection.of(
            admin,
            topics,
            descriptions.stream()
                .filter(topic ->
                    allowedByTopic
                        .getOrDefault(topic.name(), Set.of())
                        .contains(AclOperation.DESCRIBE_CONFIGS))
                .toList());
    problems.addAll(inspection.problems());
    warnings.addAll(inspection.warnings());
  }

  private boolean mayCreate(ResourcePattern resource, short replicationFactor)
      throws InterruptedException {
    String name = resource.name() + (resource.patternType() == PatternType.PREFIXED ? "any" : "");
    return isAllowed(
        admin
            .createTopics(
                List.of(new NewTopic(name, 1, replicationFactor)),
                new CreateTopicsOptions().validateOnly(true))
            .all(),
        refusal -> true);
  }

  /**
   * Sends a request that needs the ACL on a group or a transactional id, and that has no effect.
   * Kafka cannot list the rights on these before they exist.
   */
  private KafkaFuture<?> probe(AclBinding acl) {
    String name = acl.pattern().name();
    if (acl.pattern().resourceType() == ResourceType.TRANSACTIONAL_ID) {
      // This needs only DESCRIBE, which WRITE includes. A real write would fence the engine.
      return admin.describeTransactions(List.of(name)).all();
    }
    return switch (acl.entry().operation()) {
      case READ -> {
        // Kafka checks the group's ACL before it refuses this partition, which cannot exist.
        var partition = new TopicPartition(topics.directives(), Integer.MAX_VALUE);
        yield admin
            .alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(0)))
            .all();
      }
      case ALTER_CONFIGS ->
          admin
              .incrementalAlterConfigs(
                  Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of()),
                  new AlterConfigsOptions().validateOnly(true))
              .all();
      default -> admin.describeShareGroups(List.of(name)).all();
    };
  }

  private static boolean isAllowed(
      KafkaFuture<?> probe, Predicate<AuthorizationException> isRelevant)
      throws InterruptedException {
    try {
      AdminFutures.await(probe);
      return true;
    } catch (TimeoutException e) {
      throw e;
    } catch (ApiException e) {
      // Any other error comes after the check of the ACLs.
      return !(e instanceof AuthorizationException refusal && isRelevant.test(refusal));
    }
  }
}
