package io.sealift.app.restore;

import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.layout.TrialDirectoryGuard;
import io.sealift.app.restore.JournalRestorer.Connection;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.net.kafka.KafkaReachability;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.file.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/**
 * Connects a restore to the Kafka that holds the journal. If this machine has the broker, a restore
 * authenticates with the broker's certificate, and starts the broker in this process unless it is
 * already running.
 *
 * @param broker the settings of this machine's broker
 */
record RestoreKafkaConnector(
    KafkaSettings coordinator,
    Optional<BrokerConfig> broker,
    Optional<TrialClusterLayout> trial,
    KafkaAdminOptions options) {

  /**
   * Connects to Kafka. If {@code replace} is set and the local broker is stopped, first renames its
   * data directory, so that the broker starts empty.
   */
  Connection open(boolean replace) throws IOException, CommandFailure {

    KafkaSettings settings =
        options.applyTo(coordinator, broker.map(BrokerConfig::certificateDirectory));
    if (trial.isPresent() && broker.isPresent()) {
      Optional<Closeable> lock = new TrialDirectoryGuard(trial.get()).tryLock();
      if (lock.isPresent()) {
        // Use any free port, because another program may have taken the stopped cluster's port.
        BrokerConfig config = broker.get().withPort(FreePortFinder.any());
        return startBroker(
            config,
            replace,
            settings.withBootstrapServers(config.host() + ":" + config.port()),
            lock.get());
      }
    } else if (broker.isPresent() && FreePortFinder.isFree(broker.get().port())) {
      return requireReachable(startBroker(broker.get(), replace, settings, () -> {}));
    }
    return new Connection(settings, () -> {});
  }

  /** Checks that the newly started broker is reachable at its configured address. */
  private static Connection requireReachable(Connection connection) throws IOException {
    String servers = connection.journal().kafka().settings().bootstrapServers();
    try {
      var _ = KafkaReachability.localAddress(servers);
      return connection;
    } catch (IOException e) {
      connection.close();
      throw new FailureWithRemedy.IoFailure(
          "%s does not lead to this machine".formatted(servers),
          Remedy.restore("if the server has another name or address now", "--host", "NEW"),
          e);
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // Kafka declares no narrower type.
  private static Connection startBroker(
      BrokerConfig config, boolean replace, KafkaSettings settings, Closeable lock)
      throws IOException, CommandFailure {
    boolean started = false;
    try {
      Directories.createMissingPrivate(config.dataDirectory());
      if (replace) {
        EmbeddedKafka.setAside(config.dataDirectory());
      }
      EmbeddedKafka kafka = config.start();
      started = true;
      return new Connection(
          settings,
          () -> {
            try (lock) {
              kafka.close();
              Directories.syncAll(config.dataDirectory());
            }
          });
    } catch (RuntimeException e) {
      throw new FailureWithRemedy.IoFailure(
          "cannot start Kafka in %s (%s)".formatted(config.dataDirectory(), e.getMessage()),
          Remedy.restore("if its files are damaged", "--replace-journal"),
          e);
    } finally {
      if (!started) {
        lock.close();
      }
    }
  }
}
