package io.sealift.coordinator.api;

import io.sealift.coordinator.region.RegionTopics;
import io.sealift.coordinator.state.Region;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** For an API without Kafka. */
final class NoRegionTopics implements RegionTopics {
  @Override
  public int lowestGeneration() {
    return 1;
  }

  @Override
  public CompletionStage<Void> create(Region region) {
    return CompletableFuture.allOf();
  }

  @Override
  public CompletionStage<Optional<String>> delete(Region region) {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
