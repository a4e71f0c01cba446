package io.sealift.coordinator.api;

import io.sealift.coordinator.access.KafkaAccessProvisioner;
import io.sealift.coordinator.access.LeftoverRights;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaRole;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** For an API without Kafka. */
final class NoKafkaAccess implements KafkaAccessProvisioner {
  volatile int generation = 1;
  volatile CompletionStage<Void> accessUpdate = CompletableFuture.allOf();

  @Override
  public int lowestGeneration() {
    return generation;
  }

  @Override
  public CompletionStage<Void> create(Region region) {
    return CompletableFuture.allOf();
  }

  @Override
  public CompletionStage<Void> updateAccess() {
    return accessUpdate;
  }

  @Override
  public CompletionStage<Optional<String>> delete(Region region) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  @Override
  public CompletionStage<Void> createTopics(AccountKafkaAccess access) {
    return CompletableFuture.allOf();
  }

  @Override
  public Optional<String> grantCommand(KafkaRole role) {
    return Optional.empty();
  }

  @Override
  public List<LeftoverRights> leftoverRights(ClusterState state, Instant now) {
    return List.of();
  }
}
