package io.sealift.coordinator;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.api.ApiServices;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.engine.KafkaGroupMonitor;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.BrokerDiskMonitor;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaStartupWait;
import io.sealift.net.kafka.KafkaTopicClients;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicMonitor;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The operating system, real brokers and real ports.
 *
 * @param waitReasonListener receives the reason why Kafka is unreachable at the start
 */
record SystemEnvironment(
    CoordinatorSettings settings, RoleMetricsRegistry metrics, Consumer<String> waitReasonListener)
    implements CoordinatorEnvironment {
  @Override
  public RoleRuntime runtime() {
    return SystemRuntime.INSTANCE;
  }

  @Override
  public MeterRegistry meters() {
    return metrics.registry();
  }

  @Override
  public KafkaClients kafka() {
    return new BrokerClients(settings.kafka());
  }

  @Override
  public TopicClients connect(KafkaHealth health) throws IOException, InterruptedException {
    new KafkaStartupWait(settings.kafka(), waitReasonListener).awaitReachable();
    return new KafkaTopicClients(settings.kafka(), health);
  }

  @Override
  public TopicSubscription readJournal(KafkaHealth health, RecordHandler handler) {
    return TopicReader.ofJournal(settings.kafka(), health, handler, runtime());
  }

  @Override
  public Supplier<Optional<String>> watchKafka(
      KafkaHealth health,
      CoordinatorRoster roster,
      Supplier<Set<RegionId>> regions,
      Consumer<String> onTopicRecreated,
      Consumer<AutoCloseable> registerResource)
      throws InterruptedException {
    KafkaSettings kafka = settings.kafka();
    var topicMonitor =
        TopicMonitor.start(kafka, health, KafkaRole.COORDINATOR, regions, onTopicRecreated);
    registerResource.accept(topicMonitor);
    meters().gauge(MetricNames.KAFKA_UNDERREPLICATED, topicMonitor, TopicMonitor::underreplicated);
    registerResource.accept(KafkaGroupMonitor.start(kafka, regions, roster, meters()));
    var diskMonitor = BrokerDiskMonitor.start(kafka, settings.diskReserve().bytes(), meters());
    registerResource.accept(diskMonitor);
    return diskMonitor::shortage;
  }

  @Override
  public ApiPorts serve(ApiServices services, Consumer<AutoCloseable> registerResource)
      throws IOException, InterruptedException {
    return ApiPorts.open(settings, services, metrics, registerResource);
  }

  @Override
  public Optional<KafkaAdministration> kafkaAdmin(CertificateAuthoritySettings authority) {
    return authority.kafkaAdmin(settings.kafka()).map(ClusterProvisioner::new);
  }
}
