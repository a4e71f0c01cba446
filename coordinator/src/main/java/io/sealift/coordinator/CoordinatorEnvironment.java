package io.sealift.coordinator;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.api.ApiServices;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Everything outside a coordinator, except its files: time, threads, Kafka and the HTTP listeners.
 * Methods that start a part pass it to {@code opened}, and the coordinator closes it.
 */
public interface CoordinatorEnvironment {
  RoleRuntime runtime();

  MeterRegistry meters();

  KafkaClients kafka();

  /** Waits indefinitely until Kafka answers, and returns its topics. */
  TopicClients connect(KafkaHealth health) throws IOException, InterruptedException;

  /**
   * Reads the journal, and reads it again after an absence in which tombstones may have expired.
   */
  TopicSubscription readJournal(KafkaHealth health, RecordHandler handler);

  /**
   * Starts to report Kafka's health, the running coordinators, and topics that were deleted and
   * created again.
   *
   * @return describes the shortage, while a broker's disk is nearly full
   */
  Supplier<Optional<String>> watchKafka(
      KafkaHealth health,
      CoordinatorRoster roster,
      Supplier<Set<RegionId>> regions,
      Consumer<String> onTopicRecreated,
      Consumer<AutoCloseable> registerResource)
      throws InterruptedException;

  ApiPorts serve(ApiServices services, Consumer<AutoCloseable> registerResource)
      throws IOException, InterruptedException;

  /** Returns the rights of Kafka's super user, if the authority's directory has its certificate. */
  Optional<KafkaAdministration> kafkaAdmin(CertificateAuthoritySettings authority);
}
