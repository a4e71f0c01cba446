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
  private static final String RULES_CHANGED = "the access rules were changed";

  /**
   * The result of {@link #provision}.
   *
   * @param topics names of the created topics
   * @param rules descriptions of the created ACLs and write quotas
   * @param others unneeded ACLs that exist for Sealift's principals
   * @param warnings broker settings that will keep agents from working
   */
  public record Outcome(
      List<String> topics, List<String> rules, List<String> others, List<String> warnings) {
    public Outcome {
      topics = List.copyOf(topics);
      rules = List.copyOf(rules);
      others = List.copyOf(others);
      warnings = List.copyOf(warnings);
    }
  }

  @Override
  public Outcome provision(
      Collection<RegionId> regions, Map<RegionId, String> agents, short replicationFactor)
      throws IOException, InterruptedException {
    try {
      List<String> topics =
          new TopicProvisioner(kafka.admin()).provision(regions, replicationFactor);
      try (Admin admin = Admin.create(kafka.admin())) {
        return allow(
            admin, topics, regions, agents, ShareGroupLimits.problems(admin, regions.size()));
      }
    } catch (KafkaException | TopicMismatchException e) {
      throw notPrepared(e);
    }
  }

  @Override
  public void provision(AccountKafkaAccess producers, short replicationFactor)
      throws IOException, InterruptedException {
    if (producers.accounts().isEmpty()) {
      return;
    }
    List<TopicDescription> topics =
        producers.topics().stream()
            .map(name -> TopicDescription.ofProducers(name, replicationFactor))
            .toList();
    try (Admin admin = Admin.create(kafka.admin())) {
      TopicProvisioner.createMissing(admin, topics, replicationFactor);
      WriteQuotas.provision(admin, producers.users().keySet());
      createRules(admin, KafkaAcls.of(producers), present(admin));
    } catch (KafkaException | TopicMismatchException e) {
      throw notPrepared(e);
    }
  }

  static IOException notPrepared(RuntimeException cause) {
    return new IOException("cannot prepare Kafka: " + cause.getMessage(), cause);
  }

  /**
   * The result of {@link #remove}.
   *
   * @param topics names of the deleted topics
   * @param rules descriptions of the deleted ACLs
   */
  public record Removed(List<String> topics, List<String> rules) {
    public Removed {
      topics = List.copyOf(topics);
      rules = List.copyOf(rules);
    }
  }

  /**
   * Deletes the topics and share groups of removed regions, and the access rules that only these
   * regions needed. Call it only after all running coordinators have dropped these regions, or they
   * will create the topics again.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  public Removed remove(Collection<RegionId> gone) throws IOException, InterruptedException {
    Set<AclBinding> ofCoordinators = new HashSet<>(KafkaAcls.of(gone, Map.of()));
    ofCoordinators.removeAll(KafkaAcls.of(List.of()));
    List<String> rules =
        new ArrayList<>(
            revoke(user -> gone.stream().anyMatch(region -> Principals.isAgent(user, region))));
    rules.addAll(words(deleteRules(ofCoordinators::contains)));
    return new Removed(deleteTopics(gone), rules);
  }

  @Override
  public List<String> revoke(Predicate<String> isRevoked) throws IOException, InterruptedException {
    List<AclBinding> rules = deleteRules(rule -> isRevoked.test(userOf(rule)));
    if (rules.isEmpty()) {
      return List.of();
    }
    try (Admin admin = Admin.create(kafka.admin())) {
      WriteQuotas.remove(admin, rules.stream().map(ClusterProvisioner::userOf).distinct().toList());
      return words(rules);
    } catch (KafkaException e) {
      throw new IOException("cannot delete write limits: " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> agents() throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      return present(admin).stream()
          .filter(rule -> rule.pattern().name().equals(Topics.DIRECTIVES))
          .map(ClusterProvisioner::userOf)
          .filter(user -> user.startsWith(Principals.AGENTS))
          .toList();
    } catch (KafkaException e) {
      throw new IOException("cannot read access rules: " + e.getMessage(), e);
    }
  }

  private static String userOf(AclBinding rule) {
    return rule.entry().principal().replaceFirst("^" + KafkaAcls.user(""), "");
  }

  private List<AclBinding> deleteRules(Predicate<AclBinding> isGone)
      throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      List<AclBinding> rules = present(admin).stream().filter(isGone).toList();
      AdminFutures.await(admin.deleteAcls(rules.stream().map(AclBinding::toFilter).toList()).all());
      awaitBrokers(RULES_CHANGED, () -> Collections.disjoint(present(admin), rules));
      return rules;
    } catch (KafkaException e) {
      throw new IOException("cannot delete access rules: " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> deleteTopics(Collection<RegionId> gone)
      throws IOException, InterruptedException {
    Set<String> topics = new TreeSet<>(topics(gone));
    topics.removeAll(topics(List.of()));
    try (Admin admin = Admin.create(kafka.admin())) {
      // Delete the groups first, because a broker can refuse that just after deleting their topics.
      removeGroups(admin, gone);
      topics.retainAll(AdminFutures.await(admin.listTopics().names()));
      for (var answer : admin.deleteTopics(topics).topicNameValues().values()) {
        try {
          AdminFutures.await(answer);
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
      throw new IOException("cannot remove %s from Kafka: %s".formatted(gone, e.getMessage()), e);
    }
  }

  private static void removeGroups(Admin admin, Collection<RegionId> regions)
      throws InterruptedException {
    List<String> groups = regions.stream().map(Topics::agentGroup).toList();
    for (var answer : admin.deleteShareGroups(groups).deletedGroups().values()) {
      try {
        AdminFutures.await(answer);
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

  private static Outcome allow(
      Admin admin,
      List<String> topics,
      Collection<RegionId> regions,
      Map<RegionId, String> agents,
      List<String> warnings)
      throws InterruptedException, IOException {
    Set<AclBinding> wanted = KafkaAcls.of(regions, agents);
    Collection<AclBinding> present = present(admin);
    List<AclBinding> missing = createRules(admin, wanted, present);
    Set<String> users = new HashSet<>();
    wanted.forEach(rule -> users.add(rule.entry().principal()));
    List<AclBinding> others = new ArrayList<>(present);
    // Do not report the coordinators' ACLs for other existing regions as unneeded.
    Set<AclBinding> ofAll =
        KafkaAcls.of(
            AdminFutures.await(admin.listTopics().names()).stream()
                .filter(topic -> topic.startsWith(Topics.ALL_AGENTS))
                .map(Topics::regionOf)
                .toList(),
            Map.of());
    others.removeIf(
        rule ->
            wanted.contains(rule)
                || ofAll.contains(rule)
                || KafkaAcls.answersProducers(rule)
                || !users.contains(rule.entry().principal()));
    List<String> made = new ArrayList<>(words(missing));
    made.addAll(WriteQuotas.provision(admin, agents.values()));
    return new Outcome(topics, made, words(others), warnings);
  }

  /** Creates the missing ACLs, and returns them. */
  private static List<AclBinding> createRules(
      Admin admin, Set<AclBinding> wanted, Collection<AclBinding> present)
      throws InterruptedException, IOException {
    List<AclBinding> missing = wanted.stream().filter(rule -> !present.contains(rule)).toList();
    AdminFutures.await(admin.createAcls(missing).all());
    awaitBrokers(RULES_CHANGED, () -> present(admin).containsAll(missing));
    return missing;
  }

  private static Collection<AclBinding> present(Admin admin)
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
  private static void awaitBrokers(String change, Condition known)
      throws InterruptedException, IOException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, TIMEOUT);
    while (!known.isTrue()) {
      if (retries.isOver()) {
        throw new IOException(
            "%s, but the brokers do not know it after %d s".formatted(change, TIMEOUT.toSeconds()));
      }
      retries.pause();
    }
  }

  private static List<String> words(Collection<AclBinding> rules) {
    return rules.stream()
        .map(
            rule ->
                "%s may %s %s %s"
                    .formatted(
                        rule.entry().principal(),
                        rule.entry().operation(),
                        rule.pattern().resourceType(),
                        rule.pattern().name()))
        .sorted()
        .toList();
  }
}
