package io.sealift.coordinator.access;

import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the Kafka ACLs of the accounts' producers in sync with their access keys. Kafka checks the
 * ACLs on each request, so deleting them locks a producer out, and its client certificate need not
 * be revoked. Used by one thread at a time.
 */
final class ProducerAclReconciler {
  /**
   * How often topics and ACLs are provisioned even without a change, to recreate an account's event
   * topic that someone has deleted. The engine stalls while it cannot write to that topic.
   */
  private static final Duration REPROVISION_INTERVAL = Duration.ofSeconds(30);

  private final KafkaAdministration admin;
  private final short replicationFactor;
  private Optional<AccountKafkaAccess> applied = Optional.empty();
  private Instant appliedAt = Instant.EPOCH;

  ProducerAclReconciler(KafkaAdministration admin, short replicationFactor) {
    this.admin = admin;
    this.replicationFactor = replicationFactor;
  }

  void createTopics(AccountKafkaAccess access) throws IOException, InterruptedException {
    admin.provision(access.withoutUsers(), replicationFactor);
  }

  void reconcile(ClusterStateReplica replica, Instant now)
      throws IOException, InterruptedException {
    AccountKafkaAccess access = replica.read(state -> desiredAccess(state, now));
    boolean isDue =
        !access.accounts().isEmpty()
            && Duration.between(appliedAt, now).abs().compareTo(REPROVISION_INTERVAL) > 0;
    if (replica.incomplete().isEmpty() && (isDue || !applied.equals(Optional.of(access)))) {
      applied = Optional.empty();
      // Revoke the ACLs of all producers without a valid access key. This also covers keys dropped
      // by a restore or a rebuild.
      admin.revoke(access::excludes);
      admin.provision(access, replicationFactor);
      applied = Optional.of(access);
      appliedAt = now;
    }
  }

  /**
   * Returns the Kafka access that should exist: one Kafka user for each enabled, unexpired access
   * key of a producer. Keys from a restored backup are disabled until the restore is confirmed, so
   * they are left out too.
   */
  static AccountKafkaAccess desiredAccess(ClusterState state, Instant now) {
    Map<String, AccountId> users = new HashMap<>();
    Map<String, String> ownTopics = new HashMap<>();
    for (AccountId account : state.accessKeys().withProducers()) {
      List<StoredAccessKey> keys = state.account(account).orElseThrow().accessKeys();
      keys.stream()
          .filter(StoredAccessKey::hasOwnTopic)
          .forEach(
              key ->
                  ownTopics.put(
                      Principals.producer(key.id()), Topics.jobEvents(account, key.id())));
      keys.stream()
          .filter(key -> key.isKafkaProducer() && key.enabled())
          .filter(key -> now.isBefore(key.expiresAt().orElse(Instant.MAX)))
          .forEach(key -> users.put(Principals.producer(key.id()), account));
    }
    return new AccountKafkaAccess(state.accessKeys().withProducers(), users, ownTopics);
  }
}
