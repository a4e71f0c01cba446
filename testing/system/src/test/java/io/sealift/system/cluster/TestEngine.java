package io.sealift.system.cluster;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.engine.CopyRequestAuthenticator;
import io.sealift.coordinator.engine.DecisionEngine;
import io.sealift.coordinator.engine.EngineEnvironment;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.engine.KafkaCommandSender;
import io.sealift.coordinator.engine.OutboxMessageFactory;
import io.sealift.coordinator.engine.UserEventRouter;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaTopicClients;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** A coordinator's engine, with the reader of the journal that it follows. */
record TestEngine(TopicReader reader, DecisionEngine engine) implements AutoCloseable {
  static final AccountId ACCOUNT = new AccountId("admin");
  private static final Account.StoredAccessKey ACCESS_KEY =
      new Account.StoredAccessKey("ak-admin", "sealed", true);
  private static final OutboxMessageFactory.Administrator ADMINISTRATOR =
      new OutboxMessageFactory.Administrator() {
        @Override
        public AccountId accountId() {
          return ACCOUNT;
        }

        @Override
        public Account account(Optional<Account> existing) {
          return existing.orElseGet(() ->
              new Account(ACCOUNT, AccountRole.ADMINISTRATOR, List.of(ACCESS_KEY), Instant.EPOCH));
        }
      };

  /** Starts an engine that keeps its files in the directory. */
  static TestEngine start(
      Path directory,
      KafkaSettings kafka,
      String id,
      Set<RegionId> regions,
      KafkaHealth health,
      CopyRequestAuthenticator authenticator)
      throws IOException {
    Supplier<EngineDecider> deciders =
        () ->
            new EngineDecider(
                TestPolicies.defaults(regions), new RandomIdSource(), TestSigner.SIGNER.verifier());
    return start(directory, kafka, id, deciders, health, authenticator);
  }

  static TestEngine start(
      Path directory,
      KafkaSettings kafka,
      String id,
      Supplier<EngineDecider> deciders,
      KafkaHealth health,
      CopyRequestAuthenticator authenticator)
      throws IOException {
    IdSource ids = new RandomIdSource();
    JournalFollower journal = new JournalFollower(new ClusterStateReplica(), entity -> {});
    AuditTrail trail =
        new AuditTrail(
            new AuditTrail.Destinations(line -> {}),
            id,
            new SimpleMeterRegistry(),
            ids,
            Clock.systemUTC());
    return new TestEngine(
        TopicReader.fromBeginning(kafka, List.of(Topics.DEFAULT.journal()), health, journal),
        DecisionEngine.start(
            new BrokerClients(kafka),
            new DecisionEngine.Member(id, Duration.ofSeconds(6)),
            deciders,
            authenticator,
            new OutboxMessageFactory(
                Topics.DEFAULT,
                new UserEventRouter(
                    Topics.DEFAULT, new ProgressAggregator()::of, new RandomIdSource()),
                new TicketSigner("tk" + ids.next(), SystemRuntime.INSTANCE.monotonic()),
                TestSigner.SIGNER,
                ADMINISTRATOR),
            new EngineEnvironment(
                SystemRuntime.INSTANCE,
                new SimpleMeterRegistry(),
                journal,
                JournalHighWaterMark.open(directory.resolve(id)),
                health,
                new CoordinatorAuditLogger(trail, key -> Optional.empty()))));
  }

  static KafkaCommandSender sender(KafkaSettings kafka) {
    var health = new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
    return new KafkaCommandSender(new KafkaTopicClients(kafka, health), SystemRuntime.INSTANCE);
  }

  boolean isOwner() {
    return engine.isOwner();
  }

  @Override
  public void close() {
    engine.close();
    reader.close();
  }
}
