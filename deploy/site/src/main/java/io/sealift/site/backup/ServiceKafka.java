package io.sealift.site.backup;

import io.sealift.client.report.CommandFailure;
import io.sealift.config.ConfigValues;
import io.sealift.file.Directories;
import io.sealift.file.Owners;
import io.sealift.kafka.KafkaSettings;
import io.sealift.site.init.KafkaOptions;
import io.sealift.site.run.KafkaCommand;
import io.sealift.site.standalone.EmbeddedKafka;
import io.sealift.site.standalone.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The Kafka of a coordinator that runs as its own process. If this machine has the broker, a
 * restore uses its rights, and runs it in this process while it is stopped.
 *
 * @param broker the settings of this machine's broker
 */
record ServiceKafka(KafkaSettings coordinator, Optional<ConfigValues> broker, KafkaOptions options)
    implements KafkaAccess {
  @Override
  public Connection open(Use use) throws IOException, CommandFailure {
    Optional<ConfigValues> own = broker.filter(unused -> use != Use.BACK_UP);
    KafkaSettings settings =
        options.over(coordinator, own.map(values -> values.get(KafkaCommand.CERTIFICATE)));
    if (own.isEmpty() || !FreePort.isFree(own.get().get(KafkaCommand.PORT))) {
      return Connection.to(settings);
    }
    Path data = own.get().get(KafkaCommand.DATA);
    Owners.createDirectory(data);
    if (use == Use.REPLACE) {
      EmbeddedKafka.setAside(data);
    }
    boolean started = false;
    try {
      EmbeddedKafka kafka = KafkaCommand.startBroker(own.get());
      started = true;
      return new Connection(
          settings,
          () -> {
            kafka.close();
            Owners.inheritAll(data);
            Directories.syncAll(data);
          });
    } finally {
      if (!started) {
        Owners.inheritAll(data);
      }
    }
  }
}
