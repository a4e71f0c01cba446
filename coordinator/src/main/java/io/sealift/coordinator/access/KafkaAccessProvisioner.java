package io.sealift.coordinator.access;

import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaRole;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Manages the Kafka topics and ACLs of regions and producers. Calls are idempotent. Thread-safe.
 */
public interface KafkaAccessProvisioner {
  /**
   * Returns the lowest {@link Region#generation} for a region that is added or gets a new machine
   * now. That number is part of the region's Kafka user name, so a new number locks out old
   * certificates.
   */
  int lowestGeneration();

  /**
   * Creates a region's topics and ACLs, before the region is written to the journal. Fails with a
   * {@code RefusedException}: {@code CONFLICT} if the coordinator may not create topics, or {@code
   * UNAVAILABLE} if Kafka fails.
   */
  CompletionStage<Void> create(Region region);

  /**
   * Updates Kafka's ACLs to match the journal now. New regions and producers gain access; replaced
   * machines and disabled access keys lose it.
   */
  CompletionStage<Void> updateAccess();

  /**
   * Deletes a region's ACLs and topics, after its removal was written to the journal.
   *
   * @return the command that an operator must run, if the coordinator has no right to do this
   */
  CompletionStage<Optional<String>> delete(Region region);

  /**
   * Creates the Kafka topics for a producer's events. Call this before the producer's key is saved,
   * because the engine writes to the topics from then on. Refuses with {@code UNAVAILABLE} if Kafka
   * refuses or fails.
   */
  CompletionStage<Void> createTopics(AccountKafkaAccess access);

  /**
   * Returns the command with which an operator gives this role to a Kafka user. Empty if the
   * coordinator manages Kafka's users itself.
   */
  Optional<String> grantCommand(KafkaRole role);

  /**
   * Returns the sites and producers that are locked out, but still have rights on Kafka. It does
   * not wait for Kafka. Empty if the coordinator manages the ACLs itself.
   */
  List<LeftoverRights> leftoverRights(ClusterState state, Instant now);
}
