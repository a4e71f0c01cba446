package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;

/**
 * The topics, ACLs and write quotas that an installation needs in Kafka. {@link ClusterProvisioner}
 * creates them, and {@code init kafka --dry-run} prints them for the team that runs Kafka.
 * Immutable.
 *
 * @param regions the regions that need topics
 * @param users the users that need ACLs
 * @param isDedicated whether Kafka's users are those of Sealift's own certificates. Only then do
 *     roles get rights on the Kafka cluster as a whole
 */
public record KafkaRequirements(
    Topics topics,
    List<RegionId> regions,
    List<KafkaUser> users,
    short replicationFactor,
    boolean isDedicated) {

  public KafkaRequirements {
    regions = List.copyOf(regions);
    users = List.copyOf(users);
  }

  /**
   * Adds a user for each necessary role that has none yet. The default name is that of the role. On
   * a Kafka that is not dedicated, it starts with a prefix other than the default one, so that two
   * installations do not share a user by accident. The optional roles {@code producer} and {@code
   * monitor} are added only on a dedicated Kafka: elsewhere, these names may belong to other teams.
   *
   * @param agentRegions the regions whose agents need access
   * @param currentUsers returns the names of the users that have a role already; they keep it
   */
  public KafkaRequirements withDefaultUsers(
      Collection<RegionId> agentRegions, Function<KafkaRole, List<String>> currentUsers) {
    List<KafkaRole> roles = new ArrayList<>(List.of(KafkaRole.COORDINATOR));
    agentRegions.forEach(region -> roles.add(new KafkaRole.Agent(region)));
    if (isDedicated) {
      roles.addAll(List.of(KafkaRole.SHARED_PRODUCER, KafkaRole.MONITOR));
    }
    users.forEach(user -> roles.remove(user.role()));
    String namePrefix = isDedicated || topics.equals(Topics.DEFAULT) ? "" : topics.prefix();
    List<KafkaUser> allUsers = new ArrayList<>(users);
    for (KafkaRole role : roles) {
      List<String> names = isDedicated ? List.of() : currentUsers.apply(role);
      (names.isEmpty() ? List.of(namePrefix + role.name()) : names)
          .forEach(name -> allUsers.add(new KafkaUser(role, name)));
    }
    return withUsers(allUsers);
  }

  KafkaRequirements withUsers(List<KafkaUser> newUsers) {
    return new KafkaRequirements(topics, regions, newUsers, replicationFactor, isDedicated);
  }

  /** Returns the topics of the installation, of its regions and of the users that are producers. */
  public List<TopicDescription> topicDescriptions() {
    Stream<String> eventTopics =
        users.stream()
            .flatMap(user ->
                user.role() instanceof KafkaRole.AccountProducer producer
                    ? Stream.of(topics.unauthenticated(), producer.eventTopic(topics))
                    : Stream.empty());
    return Stream.concat(
            TopicDescription.all(topics, regions, replicationFactor).stream(),
            eventTopics
                .distinct()
                .map(name -> TopicDescription.ofProducers(name, replicationFactor)))
        .toList();
  }

  /** Returns the ACLs of all users, ordered by user. */
  public Set<AclBinding> acls() {
    Set<AclBinding> acls = new LinkedHashSet<>();
    for (KafkaUser user : users) {
      acls.addAll(KafkaAcls.of(topics, regions, user));
      if (isDedicated) {
        acls.addAll(KafkaAcls.onCluster(user));
      }
    }
    return acls;
  }

  /**
   * Returns the bytes per second that each user may write to a broker, by user name. A user with
   * several roles gets no quota, and neither does a producer that Sealift has not created.
   */
  public Map<String, Double> writeQuotas() {
    Map<String, Double> quotas = new TreeMap<>();
    for (KafkaUser user : users) {
      if (user.role() instanceof KafkaRole.Agent) {
        quotas.put(user.name(), WriteQuotas.DEFAULT_BYTES_PER_SECOND);
      } else if (isDedicated && user.equals(KafkaUser.of(KafkaRole.SHARED_PRODUCER))) {
        quotas.put(user.name(), WriteQuotas.SHARED_PRODUCER_BYTES_PER_SECOND);
      }
    }
    quotas.keySet().removeAll(rolesOfSharedUsers().keySet());
    return quotas;
  }

  /** Returns a warning for each user with several roles, because nothing separates these roles. */
  public List<String> warnings() {
    return rolesOfSharedUsers().entrySet().stream()
        .map(shared ->
            "%s has the roles %s, so each of them has the rights of all; give each role its own user"
                .formatted(
                    KafkaAcls.principal(shared.getKey()), String.join(", ", shared.getValue())))
        .toList();
  }

  private Map<String, Set<String>> rolesOfSharedUsers() {
    Map<String, Set<String>> roles = new TreeMap<>();
    users.forEach(user ->
        roles.computeIfAbsent(user.name(), name -> new TreeSet<>()).add(user.role().name()));
    roles.values().removeIf(names -> names.size() == 1);
    return roles;
  }
}
