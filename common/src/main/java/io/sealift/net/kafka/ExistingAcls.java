package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The ACLs that a Kafka cluster has, seen from one installation. It decides which of them the
 * installation may delete: only those on its own topics and groups. Immutable.
 */
record ExistingAcls(Topics topics, Set<AclBinding> all) {
  ExistingAcls {
    all = Set.copyOf(all);
  }

  /** Returns the ACLs on the installation's own topics and groups. DENY rules are an operator's. */
  Stream<AclBinding> own() {
    return all.stream()
        .filter(acl -> topics.owns(acl.pattern().name()))
        .filter(acl -> acl.entry().permissionType() == AclPermissionType.ALLOW);
  }

  /** Returns the users that have the role of a coordinator or an agent; empty for other roles. */
  List<String> usersOf(KafkaRole role) {
    if (role instanceof KafkaRole.Agent agent) {
      return writersOf(topics.agents(agent.region()));
    }
    return role.equals(KafkaRole.COORDINATOR) ? writersOf(topics.journal()) : List.of();
  }

  private List<String> writersOf(String topic) {
    return own()
        .filter(acl ->
            acl.pattern()
                .equals(new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL)))
        .filter(acl -> acl.entry().operation() == AclOperation.WRITE)
        .map(KafkaAcls::userOf)
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether the user has rights outside the installation, and so may belong to another team. */
  boolean hasOtherRights(String user) {
    return all.stream()
        .filter(acl -> KafkaAcls.userOf(acl).equals(user))
        .map(AclBinding::pattern)
        .filter(resource -> resource.resourceType() != ResourceType.CLUSTER)
        .anyMatch(
            resource -> !topics.owns(resource.name()) && !resource.name().equals(topics.prefix()));
  }

  boolean hasAnyRight(String user) {
    return all.stream().anyMatch(acl -> KafkaAcls.userOf(acl).equals(user));
  }

  /**
   * Returns the ACLs of the matching users on the topics and groups of these regions. That includes
   * the right to read the directives, unless a user has further rights in the installation.
   */
  List<AclBinding> ofRegions(Collection<RegionId> regions, Predicate<String> isAffected) {
    Set<String> names = TopicDescription.namesOfRegions(topics, regions);
    Predicate<AclBinding> isInRegions = acl -> names.contains(acl.pattern().name());
    Predicate<AclBinding> isOnDirectives = acl -> acl.pattern().name().equals(topics.directives());
    Set<String> leavingUsers =
        own()
            .filter(isInRegions)
            .map(KafkaAcls::userOf)
            .collect(Collectors.toCollection(HashSet::new));
    own()
        .filter(isInRegions.or(isOnDirectives).negate())
        .map(KafkaAcls::userOf)
        .forEach(leavingUsers::remove);
    return own()
        .filter(
            isInRegions.or(isOnDirectives.and(acl -> leavingUsers.contains(KafkaAcls.userOf(acl)))))
        .filter(acl -> isAffected.test(KafkaAcls.userOf(acl)))
        .toList();
  }

  /** Whether a site's user has any right on the topics or the group of this region. */
  boolean grantsSite(RegionId region) {
    List<String> coordinators = usersOf(KafkaRole.COORDINATOR);
    return !usersOf(new KafkaRole.Agent(region)).isEmpty()
        || !ofRegions(List.of(region), user -> !coordinators.contains(user)).isEmpty();
  }

  /** Returns the users that may read events, each with the producer's role that allows it. */
  List<KafkaUser> producers() {
    return own()
        .filter(acl ->
            acl.pattern().resourceType() == ResourceType.TOPIC
                && acl.entry().operation() == AclOperation.READ)
        .<KafkaUser>mapMulti((acl, users) -> {
          String topic = acl.pattern().name();
          Optional<? extends KafkaRole> role =
              topic.equals(topics.jobEvents())
                  ? Optional.of(KafkaRole.SHARED_PRODUCER)
                  : KafkaRole.AccountProducer.reading(topics, topic);
          role.ifPresent(found -> users.accept(new KafkaUser(found, KafkaAcls.userOf(acl))));
        })
        .toList();
  }

  /** Returns the ACLs of these producers, except those that their users need as other producers. */
  List<AclBinding> ofProducers(Collection<KafkaRole.AccountProducer> roles) {
    Set<AclBinding> leaving = new HashSet<>();
    Set<AclBinding> staying = new HashSet<>();
    for (KafkaUser user : producers()) {
      (roles.contains(user.role()) ? leaving : staying)
          .addAll(KafkaAcls.of(topics, List.of(), user));
    }
    // An operator may have limited an ACL to one host.
    return own()
        .filter(acl -> {
          AclBinding forAnyHost = KafkaAcls.forAnyHost(acl);
          return leaving.contains(forAnyHost) && !staying.contains(forAnyHost);
        })
        .toList();
  }
}
