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
  private static final String ANY_RESOURCE = ResourcePattern.WILDCARD_RESOURCE;

  private final Set<AclBinding> bindings = new LinkedHashSet<>();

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
    KafkaAcls acls = new KafkaAcls();
    users.forEach(acls::allowAgent);
    acls.allowCoordinator(regions);
    acls.allowSharedProducer();
    acls.allowMonitor();
    return Set.copyOf(acls.bindings);
  }

  /**
   * Returns the ACLs that the accounts' Kafka clients need, plus the ACLs that let coordinators
   * write responses to them.
   */
  static Set<AclBinding> of(AccountKafkaAccess kafkaAccess) {
    KafkaAcls acls = new KafkaAcls();
    kafkaAccess
        .users()
        .forEach(
            (user, account) ->
                acls.allowProducer(user, account, kafkaAccess.eventTopic(user, account)));
    kafkaAccess
        .topics()
        .forEach(topic -> acls.allowTopics(Principals.COORDINATOR, AclOperation.WRITE, topic));
    return Set.copyOf(acls.bindings);
  }

  /** Whether this ACL lets coordinators write to a topic that accounts' Kafka clients read. */
  static boolean allowsResponsesToProducers(AclBinding acl) {
    String topic = acl.pattern().name();
    return acl.entry().principal().equals(user(Principals.COORDINATOR))
        && (topic.equals(Topics.UNAUTHENTICATED) || topic.startsWith(Topics.JOB_EVENTS + "."));
  }

  /**
   * Returns the topics that a role's ACLs name literally (not by prefix), each with the allowed
   * operations.
   */
  static Map<String, Set<AclOperation>> topicsOf(String principal, Collection<RegionId> regions) {
    return of(regions).stream()
        .filter(acl -> acl.entry().principal().equals(user(principal)))
        .filter(acl -> acl.pattern().resourceType() == ResourceType.TOPIC)
        .filter(acl -> acl.pattern().patternType() == PatternType.LITERAL)
        .filter(acl -> acl.entry().operation() != AclOperation.DESCRIBE_CONFIGS)
        .collect(
            Collectors.groupingBy(
                acl -> acl.pattern().name(),
                Collectors.mapping(acl -> acl.entry().operation(), Collectors.toSet())));
  }

  /** Returns {@code User:PRINCIPAL}, the form in which Kafka's ACLs name a user. */
  static String user(String principal) {
    return "User:" + principal;
  }

  // Adds the ACLs of a region's agents. Only they may write the region's topics, so a record's
  // topic proves its origin. They read no topic that another region writes, so no site can flood
  // another. They may configure their share group, because its first member sets the start offset
  // and the lock duration.
  private void allowAgent(RegionId region, String principal) {
    allowTopics(
        principal,
        AclOperation.READ,
        Topics.copyTasks(region),
        Topics.views(region),
        Topics.DIRECTIVES);
    allowTopics(principal, AclOperation.WRITE, Topics.reports(region), Topics.agents(region));
    allow(principal, ResourceType.GROUP, Topics.agentGroup(region), AclOperation.READ);
    allow(principal, ResourceType.GROUP, Topics.agentGroup(region), AclOperation.ALTER_CONFIGS);
  }

  private void allowCoordinator(Collection<RegionId> regions) {
    String coordinator = Principals.COORDINATOR;
    allowTopics(
        coordinator,
        AclOperation.READ,
        Topics.COPY_REQUESTS,
        Topics.COMMANDS,
        Topics.NONCES,
        Topics.DIRECTIVES,
        Topics.JOURNAL,
        Topics.ARCHIVE);
    allowTopics(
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
      allowTopics(coordinator, AclOperation.READ, Topics.reports(region), Topics.agents(region));
      allowTopics(coordinator, AclOperation.WRITE, Topics.copyTasks(region), Topics.views(region));
      allow(coordinator, ResourceType.GROUP, Topics.agentGroup(region), AclOperation.DESCRIBE);
    }
    // Let coordinators read the topics' configuration, which they check at each start.
    TopicDescription.all(regions, (short) 1)
        .forEach(topic -> allowTopics(coordinator, AclOperation.DESCRIBE_CONFIGS, topic.name()));
  }

  private void allowSharedProducer() {
    allowTopics(Principals.PRODUCER, AclOperation.WRITE, Topics.COPY_REQUESTS);
    allowTopics(Principals.PRODUCER, AclOperation.READ, Topics.JOB_EVENTS);
    allow(
        Principals.PRODUCER,
        new ResourcePattern(ResourceType.GROUP, Topics.USER_GROUP_PREFIX, PatternType.PREFIXED),
        AclOperation.READ);
  }

  private void allowProducer(String principal, AccountId account, String eventTopic) {
    allowTopics(principal, AclOperation.WRITE, Topics.COPY_REQUESTS);
    allowTopics(principal, AclOperation.READ, eventTopic, Topics.UNAUTHENTICATED);
    Topics.accountGroups(account)
        .forEach(group -> allow(principal, ResourceType.GROUP, group, AclOperation.READ));
  }

  private void allowMonitor() {
    for (AclOperation operation : List.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)) {
      allow(Principals.MONITOR, ResourceType.TOPIC, ANY_RESOURCE, operation);
      allow(Principals.MONITOR, ResourceType.GROUP, ANY_RESOURCE, operation);
      allow(Principals.MONITOR, ResourceType.CLUSTER, Resource.CLUSTER_NAME, operation);
    }
  }

  private void allowTopics(String principal, AclOperation operation, String... topics) {
    for (String topic : topics) {
      allow(principal, ResourceType.TOPIC, topic, operation);
    }
  }

  private void allow(String principal, ResourceType type, String name, AclOperation operation) {
    allow(principal, new ResourcePattern(type, name, PatternType.LITERAL), operation);
  }

  private void allow(String principal, ResourcePattern resource, AclOperation operation) {
    bindings.add(
        new AclBinding(
            resource,
            new AccessControlEntry(user(principal), ANY_HOST, operation, AclPermissionType.ALLOW)));
  }
}
