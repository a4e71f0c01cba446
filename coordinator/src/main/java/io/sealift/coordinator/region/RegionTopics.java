package io.sealift.coordinator.region;

import io.sealift.coordinator.state.Region;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The part of adding and removing a region that happens in Kafka. Can be repeated. Thread-safe. */
public interface RegionTopics {
  int lowestGeneration();

  /**
   * Creates the topics and rules before the journal has the region. Fails with a {@link
   * RefusedException}.
   */
  CompletionStage<Void> create(Region region);

  /**
   * Makes the access rules match the journal now: a new region has access, and a replaced machine
   * has none.
   */
  CompletionStage<Void> updateAccess();

  /**
   * Deletes the rules and topics after the journal has the removal.
   *
   * @return the command that an operator must run, if the coordinator has no right to do this
   */
  CompletionStage<Optional<String>> delete(Region region);
}
