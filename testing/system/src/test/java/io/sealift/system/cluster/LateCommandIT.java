package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.engine.CopyRequestAuthenticator;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.KafkaCommandSender;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A request that was answered as not carried out is not carried out later. */
class LateCommandIT {
  private static final RegionId REGION = new RegionId("east");
  private static final Command COMMAND =
      new Command.CreateKey("east", Optional.empty(), Optional.empty(), Optional.empty());

  @TempDir private Path directory;
  private final KafkaHealth health =
      new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
  private final IdSource ids = new RandomIdSource();
  private final TraceParentFactory traces = new TraceParentFactory();

  @Test
  void aCommandThatTheEngineFinishesAfterItsRefusalIsNotCarriedOut() throws Exception {
    // The decision about the command needs an id, so the engine hangs in the middle of it.
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    // A takeover needs an id too, for its term.
    AtomicBoolean hasTakenOver = new AtomicBoolean();
    IdSource slowIds =
        () -> {
          if (hasTakenOver.getAndSet(true)) {
            refused.join();
          }
          return ids.next();
        };
    Supplier<EngineDecider> deciders =
        () ->
            new EngineDecider(
                TestPolicies.defaults(Set.of(REGION)), slowIds, TestSigner.SIGNER.verifier());
    CopyRequestAuthenticator authenticator = (state, headers, value, now) -> TestEngine.ACCOUNT;
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      ClusterStateReplica replica = new ClusterStateReplica();
      try (TestEngine engine =
              TestEngine.start(directory, kafka, "coordinator-1", deciders, health, authenticator);
          KafkaCommandSender sender = TestEngine.sender(kafka);
          TopicReader reader =
              TopicReader.fromBeginning(
                  kafka,
                  List.of(Topics.DEFAULT.journal()),
                  health,
                  new JournalFollower(replica, sender::onEntity))) {
        try {
          Awaitility.await().atMost(Duration.ofSeconds(30)).until(engine::isOwner);
          assertThat(sender.send(TestEngine.ACCOUNT, traces.newTrace(), COMMAND))
              .failsWithin(Duration.ofSeconds(30));
        } finally {
          refused.complete(true);
        }

        String next =
            sender
                .send(TestEngine.ACCOUNT, traces.newTrace(), COMMAND)
                .get()
                .subject()
                .orElseThrow();

        assertThat(
                replica.<List<String>>read(state ->
                    state.all(Operation.class, Operation.KIND).stream()
                        .map(Operation::key)
                        .toList()))
            .containsExactly(Operation.KIND + next);
        assertThat(engine.isOwner()).isTrue();
        assertThat(reader.failure()).isEmpty();
      }
    }
  }
}
