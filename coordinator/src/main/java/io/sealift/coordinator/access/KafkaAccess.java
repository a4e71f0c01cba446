package io.sealift.coordinator.access;

import io.sealift.coordinator.state.Region;
import io.sealift.model.AccountId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The topics and access rules of regions and producers. Each call can be repeated. Thread-safe. */
public interface KafkaAccess {
  int lowestGeneration();

  /**
   * Creates the topics and rules before the journal has the region. Fails with a {@link
   * RefusedException}.
   */
  CompletionStage<Void> create(Region region);

  /**
   * Makes the access rules match the journal now: a new region or producer has access, and a
   * replaced machine or a disabled key has none.
   */
  CompletionStage<Void> updateAccess();

  /**
   * Deletes the rules and topics after the journal has the removal.
   *
   * @return the command that an operator must run, if the coordinator has no right to do this
   */
  CompletionStage<Optional<String>> delete(Region region);

  /**
   * Creates an account's topic before the journal has its first producer, because the engine writes
   * there from then on. Fails with a {@link RefusedException}.
   */
  CompletionStage<Void> createTopic(AccountId account);
}
