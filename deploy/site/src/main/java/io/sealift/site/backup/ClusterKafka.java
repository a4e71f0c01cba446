package io.sealift.site.backup;

import io.sealift.client.report.CommandFailure;
import io.sealift.file.Owners;
import io.sealift.kafka.KafkaSettings;
import io.sealift.site.init.KafkaOptions;
import io.sealift.site.standalone.ClusterDirectory;
import io.sealift.site.standalone.ClusterFiles;
import io.sealift.site.standalone.EmbeddedKafka;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Optional;

/** The Kafka of {@code sealift up}. If the cluster is stopped, its broker runs in this process. */
record ClusterKafka(ClusterFiles files, KafkaOptions options) implements KafkaAccess {
  /** Whether the last start of the cluster, or the user, has named another Kafka. */
  boolean isExternal() throws IOException {
    return options.isGiven()
        || (Files.exists(files.kafkaProperties())
            && !Files.readString(files.kafkaProperties()).contains("sasl."));
  }

  KafkaSettings settings() throws IOException, CommandFailure {
    return (options.isGiven() ? options : KafkaOptions.of(files.kafkaProperties())).kafka();
  }

  @Override
  public Connection open(Use use) throws IOException, CommandFailure {
    Optional<ClusterDirectory> stopped =
        isExternal() ? Optional.empty() : ClusterDirectory.tryOpen(files.root());
    if (stopped.isEmpty()) {
      return Connection.to(settings());
    }
    ClusterDirectory directory = stopped.get();
    boolean started = false;
    try {
      ClusterDirectory.Broker broker = start(directory, use);
      started = true;
      return new Connection(
          broker.settings(),
          () -> {
            try (directory) {
              broker.close();
              directory.sync();
              Owners.inherit(files.kafka());
              Owners.inheritAll(files.kafka());
              Owners.inherit(files.kafkaProperties());
            }
          });
    } finally {
      if (!started) {
        directory.close();
      }
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // Kafka declares no narrower type.
  private ClusterDirectory.Broker start(ClusterDirectory directory, Use use) throws IOException {
    if (use == Use.BACK_UP && !Files.exists(files.kafka())) {
      throw new IOException("%s is missing: run sealift restore BACKUPS".formatted(files.kafka()));
    }
    if (use == Use.REPLACE) {
      EmbeddedKafka.setAside(files.kafka());
    }
    try {
      return directory.startKafka();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (RuntimeException e) {
      throw new IOException(
          "cannot start Kafka in %s (%s); if its files are damaged, run sealift restore BACKUPS --replace-journal"
              .formatted(files.kafka(), e.getMessage()),
          e);
    }
  }
}
