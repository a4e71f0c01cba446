package io.sealift.app.run;

import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.app.layout.Role;
import io.sealift.cli.terminal.SystemdNotifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.config.ConfigValues;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/** {@code kafka}: a single Kafka broker for the coordinators and agents of a small cluster. */
@Command(
    name = "kafka",
    description = {
      "Run a Kafka broker for a small cluster.",
      "It accepts only certificates from 'sealift init certificates'. Its settings come from a file"
          + " and the environment."
    })
public final class KafkaBrokerCommand extends ForegroundServiceCommand {

  public KafkaBrokerCommand() {
    super(Role.KAFKA);
  }

  @Override
  RunningRole start(ConfigValues values) throws CommandFailure {
    EmbeddedKafka kafka = startBroker(values);
    SystemdNotifier.ready("running");
    return new RunningRole(
        kafka,
        new CompletableFuture<>(),
        Map.of("kafka", kafka.bootstrapServers()),
        "ready " + kafka.bootstrapServers());
  }

  private static EmbeddedKafka startBroker(ConfigValues values) throws CommandFailure {
    try {
      return BrokerConfig.of(values).start();
    } catch (IOException e) {
      throw cannotStart(e);
    }
  }
}
