package io.sealift.benchmark.product;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingPlace;
import io.sealift.agent.kms.local.KeySettings;
import io.sealift.agent.kms.local.KnownKeys;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreMarker;
import io.sealift.audit.AuditSettings;
import io.sealift.copy.AgentId;
import io.sealift.copy.ClusterId;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.Topics;
import io.sealift.protocol.DirectiveMessage;
import io.sealift.protocol.DirectiveMessage.StoreAccepted;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.StoreIdentity;
import io.sealift.telemetry.Telemetry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The only agent of a region, without a coordinator. */
public record BenchAgent(Telemetry telemetry, RegionAgent agent) implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final ClusterId CLUSTER = new ClusterId(ClusterId.PREFIX + "bench");

  /**
   * Starts the agent.
   *
   * @param home contains the region's store and keys, as a site does; created if it does not exist
   */
  public static BenchAgent start(RegionId region, Path home, KafkaSettings kafka)
      throws IOException, InterruptedException {
    RegionAgentSettings settings =
        new RegionAgentSettings(
            new AgentId("bench-" + region),
            region,
            kafka,
            Files.createDirectories(home.resolve("store")),
            Optional.empty(),
            new KeySettings(
                Files.createDirectories(home.resolve("keys")),
                Files.createDirectories(home.resolve("key-ring")).resolve("password"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            HOST,
            HOST,
            RegionAgentSettings.Ports.ANY,
            RegionAgentSettings.Limits.DEFAULT,
            new RegionAgentSettings.Management(HOST, Optional.empty()),
            AuditSettings.IN_LOG);
    Telemetry telemetry = new Telemetry();
    boolean started = false;
    try {
      accept(settings);
      BenchAgent agent = new BenchAgent(telemetry, RegionAgent.start(settings, telemetry));
      started = true;
      return agent;
    } catch (StoreException | KmsException e) {
      throw new IOException("cannot start the agent of region " + region, e);
    } finally {
      if (!started) {
        telemetry.close();
      }
    }
  }

  /**
   * Accepts the region's key ring and store. Normally, a coordinator does this before an agent
   * starts to work.
   */
  private static void accept(RegionAgentSettings settings)
      throws IOException, StoreException, KmsException, InterruptedException {
    RegionId region = settings.region();
    StoreIdentity identity =
        StoreMarker.open(settings.storeLocation(), region, new RandomIdSource()).identity();
    RegionKeyRing ring =
        new RegionKeyRing(
            KeyRingPlace.in(settings.keys().directory()),
            new KnownKeys(region),
            Clock.systemUTC(),
            Clock.systemUTC(),
            new SecureRandom());

    List<DirectiveMessage> directives =
        List.of(
            ring.createAlone(new RandomIdSource()),
            new StoreAccepted(region, identity.storeId(), identity.clusterId().orElse(CLUSTER)));
    try (KafkaProducer<String, byte[]> producer =
        new KafkaProducer<>(settings.kafka().producer())) {
      for (DirectiveMessage accepted : directives) {
        byte[] value = JsonMessageCodec.of(DirectiveMessage.class).encode(accepted);
        producer.send(new ProducerRecord<>(Topics.DIRECTIVES, accepted.key(), value)).get();
      }
    } catch (ExecutionException e) {
      throw new IOException("cannot accept the store of region " + region, e);
    }
  }

  @Override
  public void close() throws IOException {
    agent.close();
    telemetry.close();
  }
}
