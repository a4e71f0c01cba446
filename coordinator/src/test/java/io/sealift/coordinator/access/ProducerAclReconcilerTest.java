package io.sealift.coordinator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaUser;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.security.signature.AccessKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProducerAclReconcilerTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ALICE = new AccountId("alice");

  private final ClusterState state = TestRegions.state();
  private final StoredAccessKey key =
      new StoredAccessKey(AccessKey.random(new RandomIdSource()).id(), "sealed", true)
          .withKafka(true);

  private AccountKafkaAccess wanted(StoredAccessKey... keys) {
    Account account = new Account(ALICE, AccountRole.OPERATOR, List.of(keys), NOW);
    state.apply(account.key(), account);
    return ProducerAclReconciler.desiredAccess(state, NOW);
  }

  @Test
  void aDisabledExpiredOrForgottenKeyHasNoAccess() {
    String user = Principals.producer(key.id());

    assertThat(wanted(key).users())
        .containsExactly(
            new KafkaUser(new KafkaRole.AccountProducer(ALICE, Optional.empty()), user));
    assertThat(
            List.of(
                wanted(key.withEnabled(false)),
                wanted(key.withExpiresAt(Optional.of(NOW))),
                wanted()))
        .allMatch(access -> access.excludes(user));
  }

  @Test
  void anAccountGetsEventsUntilItsLastProducerIsDeleted() {
    assertThat(wanted(key.withEnabled(false)).topics(Topics.DEFAULT))
        .contains("sealift.job-events.alice");
    assertThat(wanted(key.withKafka(false)).topics(Topics.DEFAULT)).isEmpty();
  }

  @Test
  void aProducerForNamedImagesHasItsOwnTopic() {
    var scope = new AccessScope(KeyPermission.COPY, List.of(), List.of("web"));

    assertThat(wanted(key).users())
        .extracting(user -> user.role().name())
        .containsExactly("producer:alice");
    assertThat(wanted(key.withScope(Optional.of(scope))).users())
        .extracting(user -> ((KafkaRole.AccountProducer) user.role()).eventTopic(Topics.DEFAULT))
        .containsExactly("sealift.job-events.alice." + key.id());
  }

  @Test
  void otherUsersOfKafkaKeepTheirRules() {
    assertThat(List.of("producer", "producer-billing", "agent-north"))
        .noneMatch(wanted(key)::excludes);
  }
}
