package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The changes of topics and ACLs that a running coordinator makes as Kafka's super user. */
public interface KafkaAdministration {
  /**
   * Creates the missing topics and ACLs, and waits until they have reached the brokers.
   *
   * @param agentPrincipals the Kafka principal of each region that gets access
   * @throws IOException if Kafka refuses or does not answer, or if an existing topic is not as
   *     required
   */
  ClusterProvisioner.Outcome provision(
      Collection<RegionId> regions, Map<RegionId, String> agentPrincipals, short replicationFactor)
      throws IOException, InterruptedException;

  /**
   * Creates the missing topics, quotas and ACLs for the accounts' Kafka clients. Never removes
   * access; use {@link #revoke} for that.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  void provision(AccountKafkaAccess access, short replicationFactor)
      throws IOException, InterruptedException;

  /**
   * Deletes all ACLs and quotas of the matching Kafka users, which also affects their open
   * connections. Returns descriptions of the deleted ACLs.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  List<String> revoke(Predicate<String> isRevoked) throws IOException, InterruptedException;

  /**
   * Returns the Kafka users that have the ACLs of a region agent.
   *
   * @throws IOException if Kafka refuses, does not answer, or has no authorizer
   */
  List<String> agentPrincipals() throws IOException, InterruptedException;

  /**
   * Deletes the topics and share groups of removed regions. Returns the topics' names.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  List<String> deleteTopics(Collection<RegionId> removedRegions)
      throws IOException, InterruptedException;
}
