package io.sealift.benchmark.product;

import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.TopicProvisioner;
import io.sealift.site.broker.EmbeddedKafka;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Two regions with one agent each, and a separate broker. There is no coordinator, because it would
 * delete snapshots that it does not know. The source region uses the store of a cluster.
 */
public final class AgentPair implements AutoCloseable {
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final String kafkaServers;

  public AgentPair(BenchCluster cluster, Path directory) throws IOException, InterruptedException {
    boolean started = false;
    try {
      EmbeddedKafka kafka =
          opened(new EmbeddedKafka(Files.createDirectories(directory.resolve("kafka")), 0));
      this.kafkaServers = kafka.bootstrapServers();
      KafkaSettings settings = KafkaSettings.of(kafkaServers);
      new TopicProvisioner(settings.admin())
          .provision(List.of(BenchCluster.SOURCE, BenchCluster.TARGET), (short) 1);
      Path source = cluster.region(BenchCluster.SOURCE);
      opened(BenchAgent.start(BenchCluster.SOURCE, source, settings));
      opened(BenchAgent.start(BenchCluster.TARGET, directory.resolve("target"), settings));
      started = true;
    } finally {
      if (!started) {
        close();
      }
    }
  }

  String kafkaServers() {
    return kafkaServers;
  }

  private <T extends AutoCloseable> T opened(T part) {
    parts.push(part);
    return part;
  }

  @Override
  @SuppressWarnings("checkstyle:IllegalCatch") // AutoCloseable declares no narrower type.
  public void close() throws IOException {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }
}
