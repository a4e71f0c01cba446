package io.sealift.system.cluster;

import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.net.kafka.KafkaSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A broker that hears everybody, and can be away for a while. */
public final class ClearKafka implements TestKafka {
  private final Path directory;
  private EmbeddedKafka kafka;

  public ClearKafka(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.kafka = new EmbeddedKafka(directory, 0);
  }

  /** Stops; {@link #startAgain} brings it back with all it had, at the same address. */
  void stop() {
    kafka.close();
  }

  void startAgain() {
    kafka = new EmbeddedKafka(directory, 0);
  }

  @Override
  public String bootstrapServers() {
    return kafka.bootstrapServers();
  }

  @Override
  public KafkaSettings clientOf(String principal) {
    return KafkaSettings.of(bootstrapServers());
  }

  @Override
  public void close() {
    kafka.close();
  }
}
