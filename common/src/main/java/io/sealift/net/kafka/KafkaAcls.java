package io.sealift.net.kafka;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The access rules of each role in Kafka. Each role gets only the rights that it needs. Brokers
 * refuse everything that no rule allows. The rights to read and to write include the right to
 * describe.
 */
final class KafkaAcls {
  private static final String ANY_HOST = "*";
  private static final String ALL = ResourcePattern.WILDCARD_RESOURCE;

  private final Set<AclBinding> rules = new LinkedHashSet<>();

  private KafkaAcls() {}

  static Set<AclBinding> of(Collection<RegionId> regions) {
    return of(regions, Principals.agents(regions));
  }

  /**
   * Returns the Kafka ACLs of all roles.
   *
   * @param users the Kafka principal of each region that gets access
   */
  static Set<AclBinding> of(Collection<RegionId> regions, Map<RegionId, String> users) {
    KafkaAcls access = new KafkaAcls();
    users.forEach(access::agent);
    access.coordinator(regions);
    access.sharedProducer();
    access.monitor();
    return Set.copyOf(access.rules);
  }

  /**
   * Returns the ACLs that the accounts' Kafka clients need, plus the ACLs that let coordinators
   * write responses to them.
   */
  static Set<AclBinding> of(AccountKafkaAccess producers) {
    KafkaAcls access = new KafkaAcls();
    producers
        .users()
        .forEach(
            (user, account) -> access.producer(user, account, producers.eventTopic(user, account)));
    producers
        .topics()
        .forEach(topic -> access.topics(Principals.COORDINATOR, AclOperation.WRITE, topic));
    return Set.copyOf(access.rules);
  }

  /** Whether this ACL lets coordinators write to a topic that accounts' Kafka clients read. */
  static boolean answersProducers(AclBinding rule) {
    String topic = rule.pattern().name();
    return rule.entry().principal().equals(user(Principals.COORDINATOR))
        && (topic.equals(Topics.UNAUTHENTICATED) || topic.startsWith(Topics.JOB_EVENTS + "."));
  }

  /**
   * Returns the topics that a role's ACLs name literally (not by prefix), each with the allowed
   * operations.
   */
  static Map<String, Set<AclOperation>> topicsOf(String principal, Collection<RegionId> regions) {
    return of(regions).stream()
        .filter(rule -> rule.entry().principal().equals(user(principal)))
        .filter(rule -> rule.pattern().resourceType() == ResourceType.TOPIC)
        .filter(rule -> rule.pattern().patternType() == PatternType.LITERAL)
        .filter(rule -> rule.entry().operation() != AclOperation.DESCRIBE_CONFIGS)
        .collect(
            Collectors.groupingBy(
                rule -> rule.pattern().name(),
                Collectors.mapping(rule -> rule.entry().operation(), Collectors.toSet())));
  }

  /** Returns {@code User:PRINCIPAL}, the form in which Kafka's ACLs name a user. */
  static String user(String principal) {
    return "User:" + principal;
  }

  // Adds the ACLs of a region's agents. Only they may write the region's topics, so a record's
  // topic proves its origin. They read no topic that another region writes, so no site can flood
  // another. They may configure their share group, because its first member sets the start offset
  // and the lock duration.
  private void agent(RegionId region, String agent) {
    topics(
        agent,
        AclOperation.READ,
        Topics.copyTasks(region),
        Topics.views(region),
        Topics.DIRECTIVES);
    topics(agent, AclOperation.WRITE, Topics.reports(region), Topics.agents(region));
    allow(agent, ResourceType.GROUP, Topics.agentGroup(region), AclOperation.READ);
    allow(agent, ResourceType.GROUP, Topics.agentGroup(region), AclOperation.ALTER_CONFIGS);
  }

  private void coordinator(Collection<RegionId> regions) {
    String coordinator = Principals.COORDINATOR;
    topics(
        coordinator,
        AclOperation.READ,
        Topics.COPY_REQUESTS,
        Topics.COMMANDS,
        Topics.NONCES,
        Topics.DIRECTIVES,
        Topics.JOURNAL,
        Topics.ARCHIVE);
    topics(
        coordinator,
        AclOperation.WRITE,
        Topics.DEAD_LETTERS,
        Topics.COMMANDS,
        Topics.NONCES,
        Topics.DIRECTIVES,
        Topics.JOURNAL,
        Topics.ARCHIVE,
        Topics.JOB_EVENTS);
    allow(coordinator, ResourceType.GROUP, Topics.ENGINE_GROUP, AclOperation.READ);
    allow(
        coordinator,
        ResourceType.TRANSACTIONAL_ID,
        Topics.JOURNAL_TRANSACTIONAL_ID,
        AclOperation.WRITE);
    // Let coordinators read the free space on the brokers' disks, and their limits for share
    // groups.
    for (AclOperation operation : List.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)) {
      allow(coordinator, ResourceType.CLUSTER, Resource.CLUSTER_NAME, operation);
    }
    for (RegionId region : regions) {
      topics(coordinator, AclOperation.READ, Topics.reports(region), Topics.agents(region));
      topics(coordinator, AclOperation.WRITE, Topics.copyTasks(region), Topics.views(region));
      allow(coordinator, ResourceType.GROUP, Topics.agentGroup(region), AclOperation.DESCRIBE);
    }
    // Let coordinators read the topics' configuration, which they check at each start.
    TopicDescription.all(regions, (short) 1)
        .forEach(topic -> topics(coordinator, AclOperation.DESCRIBE_CONFIGS, topic.name()));
  }

  private void sharedProducer() {
    topics(Principals.PRODUCER, AclOperation.WRITE, Topics.COPY_REQUESTS);
    topics(Principals.PRODUCER, AclOperation.READ, Topics.JOB_EVENTS);
    allow(
        Principals.PRODUCER,
        new ResourcePattern(ResourceType.GROUP, Topics.USER_GROUPS, PatternType.PREFIXED),
        AclOperation.READ);
  }

  private void producer(String producer, AccountId account, String eventTopic) {
    topics(producer, AclOperation.WRITE, Topics.COPY_REQUESTS);
    topics(producer, AclOperation.READ, eventTopic, Topics.UNAUTHENTICATED);
    Topics.accountGroups(account)
        .forEach(group -> allow(producer, ResourceType.GROUP, group, AclOperation.READ));
  }

  private void monitor() {
    for (AclOperation operation : List.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)) {
      allow(Principals.MONITOR, ResourceType.TOPIC, ALL, operation);
      allow(Principals.MONITOR, ResourceType.GROUP, ALL, operation);
      allow(Principals.MONITOR, ResourceType.CLUSTER, Resource.CLUSTER_NAME, operation);
    }
  }

  private void topics(String principal, AclOperation operation, String... topics) {
    for (String topic : topics) {
      allow(principal, ResourceType.TOPIC, topic, operation);
    }
  }

  private void allow(String principal, ResourceType type, String name, AclOperation operation) {
    allow(principal, new ResourcePattern(type, name, PatternType.LITERAL), operation);
  }

  private void allow(String principal, ResourcePattern resource, AclOperation operation) {
    rules.add(
        new AclBinding(
            resource,
            new AccessControlEntry(user(principal), ANY_HOST, operation, AclPermissionType.ALLOW)));
  }
}
