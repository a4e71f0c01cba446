package io.sealift.system.simulation.office;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.sealift.coordinator.ApiPorts;
import io.sealift.coordinator.CoordinatorEnvironment;
import io.sealift.coordinator.api.ApiServices;
import io.sealift.coordinator.api.RestApi;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.http.DirectRestCalls;
import io.sealift.coordinator.problem.WebhookClient;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.Worker;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one start of a coordinator gets from the simulation. */
final class SimulatedEnvironment implements CoordinatorEnvironment {
  private static final Duration CHECK = Duration.ofSeconds(2);

  /** The real monitor needs about this many checks' time to give up on a request. */
  private static final int CHECKS_UNTIL_UNREACHABLE = 3;

  /** A composite without members records nothing. */
  private final MeterRegistry meters = new CompositeMeterRegistry();

  private final SimulatedProcess process;
  private final MemoryBroker broker;
  private final KafkaClients kafka;
  private final WebhookClient.Transport webhooks;
  private final Map<String, Integer> epochs = new HashMap<>();
  private int failedChecks;
  private @Nullable JournalFollower journal;
  private @Nullable DirectRestCalls calls;

  SimulatedEnvironment(
      SimulatedProcess process,
      MemoryBroker broker,
      KafkaClients kafka,
      WebhookClient.Transport webhooks) {
    this.process = process;
    this.broker = broker;
    this.kafka = kafka;
    this.webhooks = webhooks;
  }

  @Override
  public SimulatedProcess runtime() {
    return process;
  }

  @Override
  public MeterRegistry meters() {
    return meters;
  }

  @Override
  public KafkaClients kafka() {
    return kafka;
  }

  @Override
  public Optional<KafkaAdministration> kafkaAdmin(CertificateAuthoritySettings authority) {
    return Optional.of(new MemoryAcls(broker, process));
  }

  @Override
  public TopicClients connect(KafkaHealth health) throws InterruptedException {
    while (!broker.isReachableFrom(process)) {
      process.sleep(CHECK);
    }
    return broker.clients(process);
  }

  @Override
  public TopicSubscription readJournal(KafkaHealth health, RecordHandler handler) {
    journal = (JournalFollower) handler;
    return broker.clients(process).read(Topics.DEFAULT.journal(), handler);
  }

  @Override
  public Supplier<Optional<String>> watchKafka(
      KafkaHealth health,
      CoordinatorRoster roster,
      Supplier<Set<RegionId>> regions,
      Consumer<String> recreated,
      Consumer<AutoCloseable> opened) {
    Worker monitor = process.worker("topic-monitor");
    opened.accept(monitor);
    monitor.repeat(Duration.ZERO, CHECK, () -> checkTopics(health, recreated));
    return Optional::empty;
  }

  private void checkTopics(KafkaHealth health, Consumer<String> recreated) {
    if (broker.isReachableFrom(process)) {
      failedChecks = 0;
      health.markReachable();
      for (String topic : broker.topics()) {
        Integer before = epochs.put(topic, broker.epoch(topic));
        if (before != null && before != broker.epoch(topic)) {
          recreated.accept(topic);
        }
      }
    } else if (++failedChecks >= CHECKS_UNTIL_UNREACHABLE) {
      health.markUnreachable();
    }
  }

  @Override
  public ApiPorts serve(ApiServices services, Consumer<AutoCloseable> opened) {
    RestApi api = RestApi.start(services, process.threads("api-worker"), 1, webhooks);
    opened.accept(api);
    calls = new DirectRestCalls(api);
    return new ApiPorts(0, 0);
  }

  DirectRestCalls calls() {
    return Objects.requireNonNull(calls, "the coordinator does not serve yet");
  }

  ClusterState engineState() {
    return Objects.requireNonNull(journal).read(state -> state);
  }
}
