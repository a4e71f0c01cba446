package io.sealift.agent.intake;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaTopicClients;
import io.sealift.runtime.schedule.SystemRuntime;

/** Creates reporters for tests that write to a real Kafka as a region. */
public final class KafkaReporters {
  private KafkaReporters() {}

  public static KafkaReporter of(KafkaSettings kafka, RegionId region) {
    var health = new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
    return new KafkaReporter(
        new KafkaTopicClients(kafka, health), SystemRuntime.INSTANCE, region, IdleState.REST_AFTER);
  }
}
