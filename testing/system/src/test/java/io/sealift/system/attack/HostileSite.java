package io.sealift.system.attack;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.certificate.ClientCertificates;
import io.sealift.agent.environment.AgentNetwork;
import io.sealift.agent.grant.GrantKeyPair;
import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.intake.KafkaReporters;
import io.sealift.agent.transfer.AgentSigner;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.SegmentResponseBody;
import io.sealift.model.AgentId;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.tls.TlsCertificate;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * An attacker with a site's certificate. It poses as an agent, keeps a task's tickets, and obeys no
 * directive.
 */
final class HostileSite implements AutoCloseable {
  private static final AgentId ID = new AgentId("thief");

  private final RegionId region;
  private final KafkaConsumer<String, byte[]> consumer;
  private final AgentSigner signer = new AgentSigner(ID, new TicketVerifier(Clock.systemUTC()));
  private final GrantKeyPair keys = GrantKeyPair.generate();
  private final TlsCertificate certificate = ClientCertificates.create(ID, Clock.systemUTC());
  private final BlockClient blocks =
      new BlockClient(
          BlockConnection::open,
          signer,
          BlockConnection.Timeouts.DEFAULT,
          new SimpleMeterRegistry(),
          AgentDialers::of);
  private final TaskMessage.CopySegment task;
  private final AgentRegistered source;

  /** Takes the tickets of the region's last segment task. */
  HostileSite(KafkaSettings kafka, RegionId region) throws MessageFormatException {
    this.region = region;
    consumer = new KafkaConsumer<>(kafka.consumer());
    task = last(Topics.DEFAULT.copyTasks(region), TaskMessage.class, TaskMessage.CopySegment.class);
    source =
        all(
                Topics.DEFAULT.directives(),
                DirectiveMessage.class,
                DirectiveMessage.AgentAddress.class)
            .map(DirectiveMessage.AgentAddress::agent)
            .filter(agent -> agent.region().equals(disk().region()))
            .reduce((earlier, later) -> later)
            .orElseThrow();
    try (KafkaReporter reporter = KafkaReporters.of(kafka, region)) {
      reporter.register(
          new AgentRegistered(
              ID,
              region,
              source.store(),
              ProgramRelease.CURRENT,
              source.blockEndpoint(),
              source.controlEndpoint(),
              Optional.empty(),
              certificate.sha256(),
              Base64.getEncoder().encodeToString(keys.publicKey()),
              signer.publicKey(),
              0,
              0,
              false,
              0,
              0,
              "none",
              0,
              StoreStatus.directory("/store"),
              KeyProtection.DEFAULT,
              Instant.now(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));
    }
  }

  private SourceSnapshot disk() {
    return task.snapshot().source().orElseThrow();
  }

  private <M, T extends M> T last(String topic, Class<M> named, Class<T> type)
      throws MessageFormatException {
    return all(topic, named, type).reduce((earlier, later) -> later).orElseThrow();
  }

  private <M, T extends M> Stream<T> all(String topic, Class<M> named, Class<T> type)
      throws MessageFormatException {
    TopicPartition partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
    List<M> all = new ArrayList<>();
    while (consumer.position(partition) < end) {
      for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(200))) {
        if (record.value() != null) {
          all.add(JsonMessageCodec.of(named).decode(record.value()));
        }
      }
    }
    return all.stream().filter(type::isInstance).map(type::cast);
  }

  void readTask() throws MessageFormatException {
    var _ = last(Topics.DEFAULT.copyTasks(region), TaskMessage.class, TaskMessage.class);
  }

  void fetchKey() throws FailureException {
    new SourceControlPortClient(
            SystemRuntime.INSTANCE,
            signer,
            keys,
            AgentNetwork.system(Optional.empty(), KnownClientAddresses.inMemory())
                .control()
                .apply(certificate))
        .request(
            source,
            task.grantTicket(),
            disk().sealId(),
            new TraceParentFactory().newTrace(),
            StopSignal.NONE)
        .close();
  }

  /** Keeps its connection for the next call. */
  void fetchBlock() throws FailureException {
    try (SegmentResponseBody body =
        blocks.pull(
            source,
            new BlockClient.RangeRequest(
                BlockPortUrlPath.of(
                    BlockPortUrlPath.Kind.SEGMENTS, disk().snapshotId(), task.segment()),
                List.of(new ByteRange(0, 16)),
                task.pullTicket()),
            StopSignal.NONE)) {
      body.readFully(ByteBuffer.allocate(16));
    }
  }

  @Override
  public void close() {
    blocks.close();
    consumer.close();
  }
}
