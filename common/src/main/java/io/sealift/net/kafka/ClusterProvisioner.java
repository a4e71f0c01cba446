package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Kafka topics, ACLs and quotas that an installation needs before it starts.
 * Idempotent. Deletes only the topics and ACLs of removed regions, producers and replaced users,
 * and never anything outside the installation's own topics and groups. Other unneeded ACLs may
 * belong to an operator, so they are only reported.
 *
 * <p>A tenant with rights only on the installation's prefix cannot manage ACLs or quotas. It gets
 * the topics and a warning.
 */
public record ClusterProvisioner(KafkaSettings kafka) implements KafkaAdministration {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClusterProvisioner.class);

  /**
   * What a call has created or deleted.
   *
   * @param topics names of the topics
   * @param acls descriptions of the ACLs and write quotas
   * @param unneededAcls unneeded ACLs that exist for Sealift's principals
   * @param warnings what Kafka lacks or has refused, each with its consequence
   */
  public record Outcome(
      List<String> topics, List<String> acls, List<String> unneededAcls, List<String> warnings) {
    /** The outcome of a call that had nothing to do. */
    public static final Outcome NONE = new Outcome(List.of(), List.of(), List.of(), List.of());

    public Outcome {
      topics = List.copyOf(topics);
      acls = List.copyOf(acls);
      unneededAcls = List.copyOf(unneededAcls);
      warnings = List.copyOf(warnings);
    }
  }

  /** Returns the requirements of these regions and users on this Kafka. */
  public KafkaRequirements requirements(
      Collection<RegionId> regions, List<KafkaUser> users, short replicationFactor) {
    return new KafkaRequirements(
        kafka.topics(), List.copyOf(regions), users, replicationFactor, kafka.isDedicated());
  }

  @Override
  public Outcome provision(
      Collection<RegionId> regions, Map<RegionId, String> agentPrincipals, short replicationFactor)
      throws IOException, InterruptedException {
    List<KafkaUser> agents =
        agentPrincipals.entrySet().stream()
            .map(agent -> new KafkaUser(new KafkaRole.Agent(agent.getKey()), agent.getValue()))
            .toList();
    return provision(requirements(regions, agents, replicationFactor), List.of());
  }

  /**
   * Creates what is missing, and waits until it has reached the brokers.
   *
   * @param requested the requirements with the users that the caller has chosen; see {@link
   *     KafkaRequirements#withDefaultUsers} for the others
   * @param agentRegions the regions whose agents get access even if no user is named for them
   * @throws IOException if Kafka lacks a feature, refuses or does not answer, or if an existing
   *     topic is not as required
   */
  public Outcome provision(KafkaRequirements requested, Collection<RegionId> agentRegions)
      throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      TopicProvisioner.Result topics = TopicProvisioner.provision(admin, requested);
      List<String> warnings = new ArrayList<>(topics.warnings());
      warnings.addAll(ShareGroupLimits.problems(admin, requested.regions().size()));
      List<String> created = new ArrayList<>();
      List<String> unneeded = List.of();
      try {
        AclClient acls = new AclClient(admin, kafka.topics());
        ExistingAcls existing = acls.read();
        KafkaRequirements required = withOwnUsers(requested, agentRegions, existing, warnings);
        warnings.addAll(required.warnings());
        created.addAll(acls.createMissing(required.acls(), existing));
        unneeded = unneededAcls(admin, required, existing);
        created.addAll(createQuotas(admin, required, existing, warnings));
      } catch (ClusterAuthorizationException e) {
        warnings.add(
            tenantWarning(
                e,
                "it has created none. Unless all roles log in as this user, give the output of"
                    + " --dry-run to the team that runs Kafka"));
      }
      return new Outcome(topics.created(), created, unneeded, warnings);
    } catch (KafkaException | TopicMismatchException e) {
      throw provisioningFailure(e);
    }
  }

  @Override
  public void provision(AccountKafkaAccess access, short replicationFactor)
      throws IOException, InterruptedException {
    if (access.producers().isEmpty()) {
      return;
    }
    try (Admin admin = Admin.create(kafka.admin())) {
      TopicProvisioner.createEventTopics(admin, kafka.topics(), access, replicationFactor);
      Map<String, Double> quotas = new TreeMap<>();
      access.users().forEach(user -> quotas.put(user.name(), WriteQuotas.DEFAULT_BYTES_PER_SECOND));
      WriteQuotas.provision(admin, quotas);
      AclClient acls = new AclClient(admin, kafka.topics());
      acls.createMissing(
          requirements(List.of(), List.copyOf(access.users()), replicationFactor).acls(),
          acls.read());
    } catch (KafkaException | TopicMismatchException e) {
      throw provisioningFailure(e);
    }
  }

  /** Adds the default users, except for optional ones whose name belongs to another team. */
  private static KafkaRequirements withOwnUsers(
      KafkaRequirements requested,
      Collection<RegionId> agentRegions,
      ExistingAcls existing,
      List<String> warnings) {
    List<KafkaUser> users =
        new ArrayList<>(requested.withDefaultUsers(agentRegions, existing::usersOf).users());
    users.removeIf(user ->
        !requested.users().contains(user)
            && Set.of(KafkaRole.SHARED_PRODUCER, KafkaRole.MONITOR).contains(user.role())
            && existing.hasOtherRights(user.name()));
    users.stream()
        .filter(user ->
            user.role().equals(KafkaRole.COORDINATOR) && existing.hasOtherRights(user.name()))
        .forEach(user ->
            warnings.add(
                "%s also has rights outside %s; if another installation uses it, choose another with --user coordinator=NAME"
                    .formatted(user.principal(), requested.topics())));
    for (String earlier : existing.usersOf(KafkaRole.COORDINATOR)) {
      if (!users.contains(new KafkaUser(KafkaRole.COORDINATOR, earlier))) {
        warnings.add(
            "%s keeps the rights of a coordinator; delete its ACLs when no coordinator uses it, and name all regions in --regions, so that the new user has their rights"
                .formatted(KafkaAcls.principal(earlier)));
      }
    }
    return requested.withUsers(users);
  }

  private static List<String> createQuotas(
      Admin admin, KafkaRequirements required, ExistingAcls existing, List<String> warnings)
      throws InterruptedException {
    Map<String, Double> quotas = new TreeMap<>(required.writeQuotas());
    quotas.keySet().removeIf(existing::hasOtherRights);
    try {
      return WriteQuotas.provision(admin, quotas);
    } catch (ClusterAuthorizationException | PolicyViolationException | InvalidRequestException e) {
      if (required.isDedicated()) {
        throw e;
      }
      warnings.add(
          "Kafka refuses to set write quotas, so a faulty site can write as fast as its link"
              + " allows");
      return List.of();
    }
  }

  private static List<String> unneededAcls(
      Admin admin, KafkaRequirements required, ExistingAcls existing) throws InterruptedException {
    Topics topics = required.topics();
    // Do not report the coordinators' ACLs for other existing regions as unneeded.
    Set<AclBinding> needed =
        new KafkaRequirements(
                topics,
                TopicProvisioner.existingRegions(admin, topics),
                required.users(),
                required.replicationFactor(),
                true)
            .acls();
    Set<String> users = required.users().stream().map(KafkaUser::name).collect(Collectors.toSet());
    return AclClient.describe(
        existing.all().stream()
            .filter(acl -> users.contains(KafkaAcls.userOf(acl)) && !needed.contains(acl))
            .filter(acl -> !KafkaAcls.isForProducerTopics(topics, acl))
            .toList());
  }

  /**
   * Returns the warning for a user that may not manage ACLs. On a dedicated Kafka, that is an
   * error.
   */
  private String tenantWarning(ClusterAuthorizationException refusal, String consequence) {
    if (kafka.isDedicated()) {
      throw refusal;
    }
    return "this Kafka user may not manage ACLs, so " + consequence;
  }

  static IOException provisioningFailure(RuntimeException cause) {
    String reason =
        cause instanceof ClusterAuthorizationException
            ? "this user may not manage ACLs and quotas; name a super user with --admin-config"
            : AdminFutures.reasonOf(cause);
    return new IOException("cannot prepare Kafka: " + reason, cause);
  }

  /**
   * Deletes the topics and share groups of removed regions, and the ACLs that only these regions
   * needed. Call it only after all running coordinators have dropped these regions, or they will
   * create the topics again.
   *
   * @param newUsers the agents among them replace the other users of their regions
   * @throws IOException if Kafka refuses or does not answer
   */
  public Outcome remove(Collection<RegionId> removedRegions, List<KafkaUser> newUsers)
      throws IOException, InterruptedException {
    List<String> deleted = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    try (Admin admin = Admin.create(kafka.admin())) {
      AclClient acls = new AclClient(admin, kafka.topics());
      try {
        for (KafkaUser user : newUsers) {
          if (user.role() instanceof KafkaRole.Agent agent) {
            ExistingAcls existing = acls.read();
            deleted.addAll(
                acls.delete(
                    existing.ofRegions(
                        List.of(agent.region()),
                        name ->
                            existing.usersOf(agent).contains(name)
                                && !newUsers.contains(new KafkaUser(agent, name))
                                && !existing.usersOf(KafkaRole.COORDINATOR).contains(name))));
          }
        }
        if (!removedRegions.isEmpty()) {
          deleted.addAll(acls.delete(acls.read().ofRegions(removedRegions, name -> true)));
        }
      } catch (ClusterAuthorizationException e) {
        warnings.add(
            tenantWarning(
                e,
                "if a region had another user before, that user keeps its rights; ask the team that"
                    + " runs Kafka to delete its ACLs"));
      }
    } catch (KafkaException e) {
      throw provisioningFailure(e);
    }
    return new Outcome(
        removedRegions.isEmpty() ? List.of() : deleteTopics(removedRegions),
        deleted,
        List.of(),
        warnings);
  }

  @Override
  public List<String> revoke(Predicate<String> isRevoked) throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      AclClient acls = new AclClient(admin, kafka.topics());
      return acls.delete(
          acls.read().own().filter(acl -> isRevoked.test(KafkaAcls.userOf(acl))).toList());
    } catch (KafkaException e) {
      throw new IOException("cannot delete access rules: " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> agentPrincipals() throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      return new AclClient(admin, kafka.topics())
          .read()
          .own()
          .filter(acl -> acl.pattern().name().equals(kafka.topics().directives()))
          .map(KafkaAcls::userOf)
          .filter(user -> user.startsWith(Principals.AGENT_PREFIX))
          .toList();
    } catch (KafkaException e) {
      throw new IOException("cannot read access rules: " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> deleteTopics(Collection<RegionId> removedRegions)
      throws IOException, InterruptedException {

    try (Admin admin = Admin.create(kafka.admin())) {
      // Delete the groups first, because a broker can refuse that just after deleting their topics.
      removeGroups(admin, removedRegions);
      return deleteExisting(admin, TopicDescription.namesOfRegions(kafka.topics(), removedRegions));
    } catch (KafkaException e) {
      throw new IOException(
          "cannot remove %s from Kafka: %s".formatted(removedRegions, e.getMessage()), e);
    }
  }

  /** Whether this user may delete ACLs. */
  public boolean mayManageAcls() throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
      return AdminFutures.await(admin.describeCluster(options).authorizedOperations())
          .contains(AclOperation.ALTER);
    } catch (KafkaException e) {
      throw provisioningFailure(e);
    }
  }

  /**
   * Deletes the ACLs of producers, if this user may, and then the topics of their events.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  public Outcome removeProducers(List<KafkaRole.AccountProducer> producers)
      throws IOException, InterruptedException {
    if (producers.isEmpty()) {
      return Outcome.NONE;
    }
    try (Admin admin = Admin.create(kafka.admin())) {
      AclClient acls = new AclClient(admin, kafka.topics());
      List<String> deleted =
          mayManageAcls() ? acls.delete(acls.read().ofProducers(producers)) : List.of();
      List<String> names = producers.stream().map(role -> role.eventTopic(kafka.topics())).toList();
      return new Outcome(deleteExisting(admin, names), deleted, List.of(), List.of());
    } catch (KafkaException e) {
      throw provisioningFailure(e);
    }
  }

  private static List<String> deleteExisting(Admin admin, Collection<String> names)
      throws IOException, InterruptedException {
    Set<String> topics = new TreeSet<>(names);
    topics.retainAll(AdminFutures.await(admin.listTopics().names()));
    for (var deletion : admin.deleteTopics(topics).topicNameValues().values()) {
      try {
        AdminFutures.await(deletion);
      } catch (UnknownTopicOrPartitionException e) {
        // Harmless: the client may have retried a deletion that a busy broker had already done.
        LOGGER.atDebug().addKeyValue("reason", e.toString()).log("topic is deleted already");
      }
    }
    AdminFutures.awaitBrokers(
        "topics were deleted",
        () -> Collections.disjoint(AdminFutures.await(admin.listTopics().names()), topics));
    return List.copyOf(topics);
  }

  private void removeGroups(Admin admin, Collection<RegionId> regions) throws InterruptedException {
    List<String> groups = regions.stream().map(kafka.topics()::agentGroup).toList();
    for (var deletion : admin.deleteShareGroups(groups).deletedGroups().values()) {
      try {
        AdminFutures.await(deletion);
      } catch (GroupIdNotFoundException
          | GroupNotEmptyException
          | UnknownTopicOrPartitionException e) {
        // Leave the group if it still has members. It is harmless once its task topic is deleted.
        LOGGER.atDebug().addKeyValue("reason", e.toString()).log("share group not deleted");
      }
    }
  }

  /**
   * Deletes the journal, if it exists, and with it the state of the whole cluster. {@link
   * #provision} creates an empty journal. All coordinators must be stopped first.
   *
   * @return the names of the deleted topics
   * @throws IOException if Kafka lacks a feature, refuses or does not answer
   */
  public List<String> deleteJournal() throws IOException, InterruptedException {
    String journal = kafka.topics().journal();
    try (Admin admin = Admin.create(kafka.admin())) {
      KafkaFeatureCheck.require(admin);
      if (!AdminFutures.await(admin.listTopics().names()).contains(journal)) {
        return List.of();
      }
      AdminFutures.await(admin.deleteTopics(List.of(journal)).all());
      AdminFutures.awaitBrokers(
          "the journal was deleted",
          () -> !AdminFutures.await(admin.listTopics().names()).contains(journal));
      return List.of(journal);
    } catch (KafkaException e) {
      throw new IOException("cannot delete the journal: " + e.getMessage(), e);
    }
  }
}
