package io.sealift.coordinator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.GrantedRoles;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.security.signature.AccessKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeftoverRightsFinderTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ALICE = new AccountId("alice");
  private static final RegionId SHOP = new RegionId("shop");

  private final ClusterState state = TestRegions.state();
  private final StoredAccessKey key =
      new StoredAccessKey(AccessKey.random(new RandomIdSource()).id(), "sealed", true)
          .withKafka(true);

  /** Returns the next command for each problem, while Kafka grants this role. */
  private List<String> steps(String role, boolean isFromAcls) {
    return new LeftoverRightsFinder(new BrokerClients(KafkaSettings.of("localhost:9092")))
        .find(new GrantedRoles(Set.of(KafkaRole.parse(role)), isFromAcls), state, NOW).stream()
            .map(rights -> rights.firstStep().orElse(rights.command()).command())
            .toList();
  }

  private void put(Entity entity) {
    state.apply(entity.key(), entity);
  }

  private List<String> stepsWith(boolean isFromAcls, StoredAccessKey... keys) {
    put(new Account(ALICE, AccountRole.OPERATOR, List.of(keys), NOW));
    return steps("producer:alice", isFromAcls);
  }

  @Test
  void aSuspendedSiteIsRemovedFirstAndThenLosesItsRights() {
    put(Region.configured(SHOP));
    assertThat(steps("agent-shop", true)).isEmpty();

    put(new SuspendedRight.SuspendedRegion(SHOP));
    assertThat(steps("agent-shop", true)).containsExactly("region remove");

    put(Region.configured(SHOP).removed());
    assertThat(steps("agent-shop", true)).containsExactly("init kafka");
  }

  @Test
  void aProducerIsAProblemOnlyWithoutAnyValidKey() {
    StoredAccessKey successor = key.withId(AccessKey.random(new RandomIdSource()).id());

    assertThat(stepsWith(false, key.withEnabled(false), successor)).isEmpty();
    assertThat(stepsWith(false, key.withEnabled(false))).containsExactly("account key-delete");
    assertThat(stepsWith(false, key.withExpiresAt(Optional.of(NOW))))
        .containsExactly("account key-delete");
    assertThat(stepsWith(false)).containsExactly("init kafka");
  }

  @Test
  void anAccountsTopicIsNoEvidenceWhileItsProducerReadsAnother() {
    var limited =
        key.withScope(Optional.of(new AccessScope(KeyPermission.COPY, List.of(), List.of("web"))));

    assertThat(stepsWith(false, limited)).isEmpty();
    assertThat(stepsWith(true, limited)).containsExactly("init kafka");
  }
}
