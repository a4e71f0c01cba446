package io.sealift.coordinator.engine;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.runtime.schedule.RoleRuntime;

/**
 * The objects that the engine shares with the rest of its process.
 *
 * @param journal must keep running until the engine is closed
 */
public record EngineEnvironment(
    RoleRuntime runtime,
    MeterRegistry meters,
    JournalFollower journal,
    JournalHighWaterMark highWaterMark,
    KafkaHealth health,
    CoordinatorAuditLogger auditLogger) {}
