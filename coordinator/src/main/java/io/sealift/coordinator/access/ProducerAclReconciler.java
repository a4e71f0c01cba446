package io.sealift.coordinator.access;

import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaUser;
import io.sealift.net.kafka.Principals;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;

/**
 * Keeps the Kafka ACLs of the accounts' producers in sync with their access keys. Kafka checks the
 * ACLs on each request, so deleting them locks a producer out, and its client certificate need not
 * be revoked. If Kafka's users are not Sealift's own, only the producers' topics are kept. Used by
 * one thread at a time.
 */
final class ProducerAclReconciler {
  /**
   * How often topics and ACLs are provisioned even without a change, to recreate an account's event
   * topic that someone has deleted. The engine stalls while it cannot write to that topic.
   */
  private static final Duration REPROVISION_INTERVAL = Duration.ofSeconds(30);

  private final KafkaClients clients;
  private final Optional<KafkaAdministration> admin;
  private final short replicationFactor;
  private Optional<AccountKafkaAccess> applied = Optional.empty();
  private Instant appliedAt = Instant.EPOCH;

  ProducerAclReconciler(
      KafkaClients clients, Optional<KafkaAdministration> admin, short replicationFactor) {
    this.clients = clients;
    this.admin = admin;
    this.replicationFactor = replicationFactor;
  }

  void createTopics(AccountKafkaAccess access) throws IOException, InterruptedException {
    provision(access.withoutUsers());
  }

  private void provision(AccountKafkaAccess access) throws IOException, InterruptedException {
    if (admin.isPresent()) {
      admin.get().provision(access, replicationFactor);
    } else if (!access.producers().isEmpty()) {
      try {
        clients.createEventTopics(access, replicationFactor);
      } catch (KafkaException e) {
        throw new IOException("cannot create the topics of producers: " + e.getMessage(), e);
      }
    }
  }

  void reconcile(ClusterStateReplica replica, Instant now)
      throws IOException, InterruptedException {
    AccountKafkaAccess access = replica.read(state -> desiredAccess(state, now));
    boolean isDue =
        !access.producers().isEmpty()
            && Duration.between(appliedAt, now).abs().compareTo(REPROVISION_INTERVAL) > 0;
    if (replica.incomplete().isEmpty() && (isDue || !applied.equals(Optional.of(access)))) {
      applied = Optional.empty();
      // Revoke the ACLs of all producers without a valid access key. This also covers keys dropped
      // by a restore or a rebuild.
      if (admin.isPresent()) {
        admin.get().revoke(access::excludes);
      }
      provision(access);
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
    Set<KafkaRole.AccountProducer> producers = new HashSet<>();
    Set<KafkaUser> users = new HashSet<>();
    for (AccountId account : state.accessKeys().withProducers()) {
      producers.add(new KafkaRole.AccountProducer(account, Optional.empty()));
      for (StoredAccessKey key : state.account(account).orElseThrow().accessKeys()) {
        var role =
            new KafkaRole.AccountProducer(
                account, Optional.of(key.id()).filter(id -> key.hasOwnTopic()));
        producers.add(role);
        if (key.isKafkaProducer()
            && key.enabled()
            && now.isBefore(key.expiresAt().orElse(Instant.MAX))) {
          users.add(new KafkaUser(role, Principals.producer(key.id())));
        }
      }
    }
    return new AccountKafkaAccess(producers, users);
  }
}
