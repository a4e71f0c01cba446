package io.sealift.net.kafka;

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
 * The ACLs of each role in Kafka. Each role gets only the rights that it needs. Brokers refuse
 * everything that no ACL allows. The rights to read and to write include the right to describe.
 */
final class KafkaAcls {
  private static final String ANY_HOST = "*";
  private static final String USER_TYPE = "User:";

  private final Topics topics;
  private final KafkaUser user;
  private final Set<AclBinding> bindings = new LinkedHashSet<>();

  private KafkaAcls(Topics topics, KafkaUser user) {
    this.topics = topics;
    this.user = user;
  }

  /** Returns the ACLs that a user needs on the installation's own topics and groups. */
  static Set<AclBinding> of(Topics topics, Collection<RegionId> regions, KafkaUser user) {
    KafkaAcls acls = new KafkaAcls(topics, user);
    switch (user.role()) {
      case KafkaRole.Agent agent -> acls.allowAgent(agent.region());
      case KafkaRole.AccountProducer producer -> acls.allowProducer(producer);
      case KafkaRole.Coordinator _ -> acls.allowCoordinator(regions);
      case KafkaRole.SharedProducer _ -> acls.allowSharedProducer();
      case KafkaRole.Monitor _ -> acls.allowMonitor();
    }
    return acls.bindings;
  }

  /**
   * Returns the optional ACLs of a user on the Kafka cluster as a whole. They let coordinators read
   * the free space on the brokers' disks and the limits for share groups, but also show the ACLs
   * and settings of other teams.
   */
  static List<AclBinding> onCluster(KafkaUser user) {
    var cluster =
        new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);
    return Set.of(KafkaRole.COORDINATOR, KafkaRole.MONITOR).contains(user.role())
        ? List.of(
            binding(user, cluster, AclOperation.DESCRIBE),
            binding(user, cluster, AclOperation.DESCRIBE_CONFIGS))
        : List.of();
  }

  /**
   * Returns the topics that a running role reads or writes, each with these operations. The topics
   * of producers are left out, because they are created on demand.
   */
  static Map<String, Set<AclOperation>> topicsOf(
      Topics topics, Collection<RegionId> regions, KafkaRole role) {
    return of(topics, regions, KafkaUser.of(role)).stream()
        .filter(acl -> acl.pattern().resourceType() == ResourceType.TOPIC)
        .filter(acl -> !isForProducerTopics(topics, acl))
        .filter(acl -> acl.entry().operation() != AclOperation.DESCRIBE_CONFIGS)
        .collect(
            Collectors.groupingBy(
                acl -> acl.pattern().name(),
                Collectors.mapping(acl -> acl.entry().operation(), Collectors.toSet())));
  }

  /** Whether this ACL is about topics that the accounts' Kafka clients read. */
  static boolean isForProducerTopics(Topics topics, AclBinding acl) {
    String name = acl.pattern().name();
    return name.equals(topics.unauthenticated()) || name.startsWith(topics.accountEventsPrefix());
  }

  /** Returns {@code User:NAME}, the form in which Kafka's ACLs name a user. */
  static String principal(String userName) {
    return USER_TYPE + userName;
  }

  /** Returns the name of an ACL's user, without {@code User:}. */
  static String userOf(AclBinding acl) {
    return acl.entry().principal().replaceFirst("^" + USER_TYPE, "");
  }

  static AclBinding forAnyHost(AclBinding acl) {
    AccessControlEntry entry = acl.entry();
    return new AclBinding(
        acl.pattern(),
        new AccessControlEntry(
            entry.principal(), ANY_HOST, entry.operation(), entry.permissionType()));
  }

  /** Describes the right that an ACL gives, such as {@code READ TOPIC sealift.directives}. */
  static String describeRight(AclBinding acl) {
    return "%s %s %s%s"
        .formatted(
            acl.entry().operation(),
            acl.pattern().resourceType(),
            acl.pattern().name(),
            acl.pattern().patternType() == PatternType.PREFIXED ? "*" : "");
  }

  // Adds the ACLs of a region's agents. Only they may write the region's topics, so a record's
  // topic proves its origin. They read no topic that another region writes, so no site can flood
  // another. They may configure their share group, because its first member sets the start offset
  // and the lock duration.
  private void allowAgent(RegionId region) {
    allowTopics(
        AclOperation.READ, topics.copyTasks(region), topics.views(region), topics.directives());
    allowTopics(AclOperation.WRITE, topics.reports(region), topics.agents(region));
    allow(ResourceType.GROUP, topics.agentGroup(region), AclOperation.READ);
    allow(ResourceType.GROUP, topics.agentGroup(region), AclOperation.ALTER_CONFIGS);
  }

  private void allowCoordinator(Collection<RegionId> regions) {
    allowTopics(
        AclOperation.READ,
        topics.copyRequests(),
        topics.commands(),
        topics.nonces(),
        topics.directives(),
        topics.journal(),
        topics.archive());
    allowTopics(
        AclOperation.WRITE,
        topics.deadLetters(),
        topics.commands(),
        topics.nonces(),
        topics.directives(),
        topics.journal(),
        topics.archive(),
        topics.jobEvents());
    allow(ResourceType.GROUP, topics.engineGroup(), AclOperation.READ);
    allow(ResourceType.TRANSACTIONAL_ID, topics.journalTransactionalId(), AclOperation.WRITE);
    // Let coordinators create the topics of each new producer, and write its events.
    for (AclOperation operation :
        List.of(AclOperation.CREATE, AclOperation.WRITE, AclOperation.DESCRIBE_CONFIGS)) {
      allowTopics(operation, topics.unauthenticated());
      allowPrefix(ResourceType.TOPIC, topics.accountEventsPrefix(), operation);
    }
    for (RegionId region : regions) {
      allowTopics(AclOperation.READ, topics.reports(region), topics.agents(region));
      allowTopics(AclOperation.WRITE, topics.copyTasks(region), topics.views(region));
      allow(ResourceType.GROUP, topics.agentGroup(region), AclOperation.DESCRIBE);
    }
    // Let coordinators read the topics' configuration, which they check at each start.
    TopicDescription.names(topics, regions)
        .forEach(topic -> allowTopics(AclOperation.DESCRIBE_CONFIGS, topic));
  }

  private void allowSharedProducer() {
    allowTopics(AclOperation.WRITE, topics.copyRequests());
    allowTopics(AclOperation.READ, topics.jobEvents());
    allowPrefix(ResourceType.GROUP, topics.userGroupPrefix(), AclOperation.READ);
  }

  private void allowProducer(KafkaRole.AccountProducer producer) {
    allowTopics(AclOperation.WRITE, topics.copyRequests());
    allowTopics(AclOperation.READ, producer.eventTopic(topics), topics.unauthenticated());
    allowPrefix(
        ResourceType.GROUP, topics.accountGroupPrefix(producer.account()), AclOperation.READ);
  }

  private void allowMonitor() {
    for (AclOperation operation : List.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)) {
      allowPrefix(ResourceType.TOPIC, topics.prefix(), operation);
      allowPrefix(ResourceType.GROUP, topics.prefix(), operation);
    }
  }

  private void allowTopics(AclOperation operation, String... names) {
    for (String name : names) {
      allow(ResourceType.TOPIC, name, operation);
    }
  }

  private void allow(ResourceType type, String name, AclOperation operation) {
    bindings.add(binding(user, new ResourcePattern(type, name, PatternType.LITERAL), operation));
  }

  private void allowPrefix(ResourceType type, String prefix, AclOperation operation) {
    bindings.add(binding(user, new ResourcePattern(type, prefix, PatternType.PREFIXED), operation));
  }

  private static AclBinding binding(
      KafkaUser user, ResourcePattern resource, AclOperation operation) {
    return new AclBinding(
        resource,
        new AccessControlEntry(user.principal(), ANY_HOST, operation, AclPermissionType.ALLOW));
  }
}
