package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Kafka topics and ACLs that a cluster needs before it starts. Idempotent. Deletes only
 * the topics and ACLs of removed regions. Other unneeded ACLs may belong to an operator, so they
 * are only reported.
 */
public record ClusterProvisioner(KafkaSettings kafka) implements KafkaAdministration {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClusterProvisioner.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String ACLS_CHANGED = "the access rules were changed";

  /**
   * The result of {@link #provision}.
   *
   * @param topics names of the created topics
   * @param acls descriptions of the created ACLs and write quotas
   * @param unneededAcls unneeded ACLs that exist for Sealift's principals
   * @param warnings broker settings that will keep agents from working
   */
  public record Outcome(
      List<String> topics, List<String> acls, List<String> unneededAcls, List<String> warnings) {
    public Outcome {
      topics = List.copyOf(topics);
      acls = List.copyOf(acls);
      unneededAcls = List.copyOf(unneededAcls);
      warnings = List.copyOf(warnings);
    }
  }

  @Override
  public Outcome provision(
      Collection<RegionId> regions, Map<RegionId, String> agentPrincipals, short replicationFactor)
      throws IOException, InterruptedException {
    try {
      List<String> topics =
          new TopicProvisioner(kafka.admin()).provision(regions, replicationFactor);
      try (Admin admin = Admin.create(kafka.admin())) {
        return provisionAcls(
            admin,
            topics,
            regions,
            agentPrincipals,
            ShareGroupLimits.problems(admin, regions.size()));
      }
    } catch (KafkaException | TopicMismatchException e) {
      throw provisioningFailure(e);
    }
  }

  @Override
  public void provision(AccountKafkaAccess access, short replicationFactor)
      throws IOException, InterruptedException {
    if (access.accounts().isEmpty()) {
      return;
    }
    List<TopicDescription> topics =
        access.topics().stream()
            .map(name -> TopicDescription.ofProducers(name, replicationFactor))
            .toList();
    try (Admin admin = Admin.create(kafka.admin())) {
      TopicProvisioner.createMissing(admin, topics, replicationFactor);
      WriteQuotas.provision(admin, access.users().keySet());
      createMissingAcls(admin, KafkaAcls.of(access), listAcls(admin));
    } catch (KafkaException | TopicMismatchException e) {
      throw provisioningFailure(e);
    }
  }

  static IOException provisioningFailure(RuntimeException cause) {
    return new IOException("cannot prepare Kafka: " + cause.getMessage(), cause);
  }

  /**
   * The result of {@link #remove}.
   *
   * @param topics names of the deleted topics
   * @param acls descriptions of the deleted ACLs
   */
  public record Removed(List<String> topics, List<String> acls) {
    public Removed {
      topics = List.copyOf(topics);
      acls = List.copyOf(acls);
    }
  }

  /**
   * Deletes the topics and share groups of removed regions, and the access rules that only these
   * regions needed. Call it only after all running coordinators have dropped these regions, or they
   * will create the topics again.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  public Removed remove(Collection<RegionId> removedRegions)
      throws IOException, InterruptedException {
    Set<AclBinding> coordinatorAcls = new HashSet<>(KafkaAcls.of(removedRegions, Map.of()));
    coordinatorAcls.removeAll(KafkaAcls.of(List.of()));
    List<String> acls =
        new ArrayList<>(
            revoke(
                user ->
                    removedRegions.stream().anyMatch(region -> Principals.isAgent(user, region))));
    acls.addAll(describeAcls(deleteAcls(coordinatorAcls::contains)));
    return new Removed(deleteTopics(removedRegions), acls);
  }

  @Override
  public List<String> revoke(Predicate<String> isRevoked) throws IOException, InterruptedException {
    List<AclBinding> acls = deleteAcls(acl -> isRevoked.test(userOf(acl)));
    if (acls.isEmpty()) {
      return List.of();
    }
    try (Admin admin = Admin.create(kafka.admin())) {
      WriteQuotas.remove(admin, acls.stream().map(ClusterProvisioner::userOf).distinct().toList());
      return describeAcls(acls);
    } catch (KafkaException e) {
      throw new IOException("cannot delete write limits: " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> agentPrincipals() throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      return listAcls(admin).stream()
          .filter(acl -> acl.pattern().name().equals(Topics.DIRECTIVES))
          .map(ClusterProvisioner::userOf)
          .filter(user -> user.startsWith(Principals.AGENT_PREFIX))
          .toList();
    } catch (KafkaException e) {
      throw new IOException("cannot read access rules: " + e.getMessage(), e);
    }
  }

  private static String userOf(AclBinding acl) {
    return acl.entry().principal().replaceFirst("^" + KafkaAcls.user(""), "");
  }

  private List<AclBinding> deleteAcls(Predicate<AclBinding> shouldDelete)
      throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      List<AclBinding> acls = listAcls(admin).stream().filter(shouldDelete).toList();
      AdminFutures.await(admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList()).all());
      awaitBrokers(ACLS_CHANGED, () -> Collections.disjoint(listAcls(admin), acls));
      return acls;
    } catch (KafkaException e) {
      throw new IOException("cannot delete access rules: " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> deleteTopics(Collection<RegionId> removedRegions)
      throws IOException, InterruptedException {
    Set<String> topics = new TreeSet<>(topics(removedRegions));
    topics.removeAll(topics(List.of()));
    try (Admin admin = Admin.create(kafka.admin())) {
      // Delete the groups first, because a broker can refuse that just after deleting their topics.
      removeGroups(admin, removedRegions);
      topics.retainAll(AdminFutures.await(admin.listTopics().names()));
      for (var deletion : admin.deleteTopics(topics).topicNameValues().values()) {
        try {
          AdminFutures.await(deletion);
        } catch (UnknownTopicOrPartitionException e) {
          // Harmless: the client may have retried a deletion that a busy broker had already done.
          LOGGER.atDebug().addKeyValue("reason", e.toString()).log("topic is deleted already");
        }
      }
      awaitBrokers(
          "topics were deleted",
          () -> Collections.disjoint(AdminFutures.await(admin.listTopics().names()), topics));
      return List.copyOf(topics);
    } catch (KafkaException e) {
      throw new IOException(
          "cannot remove %s from Kafka: %s".formatted(removedRegions, e.getMessage()), e);
    }
  }

  private static void removeGroups(Admin admin, Collection<RegionId> regions)
      throws InterruptedException {
    List<String> groups = regions.stream().map(Topics::agentGroup).toList();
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
   * @throws IOException if Kafka refuses or does not answer
   */
  public List<String> deleteJournal() throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      if (!AdminFutures.await(admin.listTopics().names()).contains(Topics.JOURNAL)) {
        return List.of();
      }
      AdminFutures.await(admin.deleteTopics(List.of(Topics.JOURNAL)).all());
      awaitBrokers(
          "the journal was deleted",
          () -> !AdminFutures.await(admin.listTopics().names()).contains(Topics.JOURNAL));
      return List.of(Topics.JOURNAL);
    } catch (KafkaException e) {
      throw new IOException("cannot delete the journal: " + e.getMessage(), e);
    }
  }

  private static List<String> topics(Collection<RegionId> regions) {
    return TopicDescription.all(regions, (short) 1).stream().map(TopicDescription::name).toList();
  }

  private static Outcome provisionAcls(
      Admin admin,
      List<String> topics,
      Collection<RegionId> regions,
      Map<RegionId, String> agentPrincipals,
      List<String> warnings)
      throws InterruptedException, IOException {
    Set<AclBinding> requiredAcls = KafkaAcls.of(regions, agentPrincipals);
    Collection<AclBinding> existingAcls = listAcls(admin);
    List<AclBinding> missingAcls = createMissingAcls(admin, requiredAcls, existingAcls);
    Set<String> users = new HashSet<>();
    requiredAcls.forEach(acl -> users.add(acl.entry().principal()));
    List<AclBinding> unneededAcls = new ArrayList<>(existingAcls);
    // Do not report the coordinators' ACLs for other existing regions as unneeded.
    Set<AclBinding> allRegionAcls =
        KafkaAcls.of(
            AdminFutures.await(admin.listTopics().names()).stream()
                .filter(topic -> topic.startsWith(Topics.AGENTS_PREFIX))
                .map(Topics::regionOf)
                .toList(),
            Map.of());
    unneededAcls.removeIf(
        acl ->
            requiredAcls.contains(acl)
                || allRegionAcls.contains(acl)
                || KafkaAcls.allowsResponsesToProducers(acl)
                || !users.contains(acl.entry().principal()));
    List<String> created = new ArrayList<>(describeAcls(missingAcls));
    created.addAll(WriteQuotas.provision(admin, agentPrincipals.values()));
    return new Outcome(topics, created, describeAcls(unneededAcls), warnings);
  }

  /** Creates the missing ACLs, and returns them. */
  private static List<AclBinding> createMissingAcls(
      Admin admin, Set<AclBinding> requiredAcls, Collection<AclBinding> existingAcls)
      throws InterruptedException, IOException {
    List<AclBinding> missingAcls =
        requiredAcls.stream().filter(acl -> !existingAcls.contains(acl)).toList();
    AdminFutures.await(admin.createAcls(missingAcls).all());
    awaitBrokers(ACLS_CHANGED, () -> listAcls(admin).containsAll(missingAcls));
    return missingAcls;
  }

  private static Collection<AclBinding> listAcls(Admin admin)
      throws InterruptedException, IOException {
    try {
      return AdminFutures.await(admin.describeAcls(AclBindingFilter.ANY).values());
    } catch (SecurityDisabledException e) {
      throw new IOException(
          "cannot prepare Kafka: its brokers have no authorizer; set authorizer.class.name", e);
    }
  }

  /** A condition that is evaluated by querying the brokers. */
  private interface Condition {
    boolean isTrue() throws InterruptedException, IOException;
  }

  // Waits until a change has reached the brokers, which enforce it. Kafka's controller confirms the
  // change before that.
  private static void awaitBrokers(String change, Condition isPropagated)
      throws InterruptedException, IOException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, TIMEOUT);
    while (!isPropagated.isTrue()) {
      if (retries.isTimedOut()) {
        throw new IOException(
            "%s, but the brokers do not know it after %d s".formatted(change, TIMEOUT.toSeconds()));
      }
      retries.pause();
    }
  }

  private static List<String> describeAcls(Collection<AclBinding> acls) {
    return acls.stream()
        .map(
            acl ->
                "%s may %s %s %s"
                    .formatted(
                        acl.entry().principal(),
                        acl.entry().operation(),
                        acl.pattern().resourceType(),
                        acl.pattern().name()))
        .sorted()
        .toList();
  }
}
