package io.sealift.coordinator.access;

import io.sealift.coordinator.state.Region;
import io.sealift.model.AccountId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Manages the Kafka topics and ACLs of regions and producers. Calls are idempotent. Thread-safe.
 */
public interface KafkaAccess {
  /** The lowest generation that a region may get now. It is part of the region's Kafka user. */
  int lowestGeneration();

  /**
   * Creates a region's topics and ACLs, before the region is written to the journal. Fails with a
   * {@code RefusedException}: {@code CONFLICT} if the coordinator may not create topics, or {@code
   * UNAVAILABLE} if Kafka fails.
   */
  CompletionStage<Void> create(Region region);

  /**
   * Makes the access rules match the journal now: a new region or producer has access, and a
   * replaced machine or a disabled key has none.
   */
  CompletionStage<Void> updateAccess();

  /**
   * Deletes a region's ACLs and topics, after its removal was written to the journal.
   *
   * @return the command that an operator must run, if the coordinator has no right to do this
   */
  CompletionStage<Optional<String>> delete(Region region);

  /**
   * Creates an account's topic before the journal has its first producer, because the engine writes
   * there from then on. Refuses with {@code CONFLICT} if the coordinator may not change ACLs, or
   * with {@code UNAVAILABLE} if Kafka fails.
   */
  CompletionStage<Void> createTopic(AccountId account);
}
