package io.sealift.agent.environment;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.diagnosis.MachineProbes;
import io.sealift.agent.intake.AgentKafka;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.intake.ShareGroup;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.vault.VaultKey;
import io.sealift.agent.monitor.AgentHealthChecks;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaTopicClients;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.util.Optional;

/**
 * Everything that an agent gets from outside, apart from its settings and its files.
 *
 * @param runtime its time and its threads
 * @param masterKey the region's key in Vault, if it has one
 */
public record AgentEnvironment(
    RoleRuntime runtime,
    KafkaHealth health,
    TopicClients topics,
    AgentKafka kafka,
    Optional<ExternalMasterKey> masterKey,
    MachineProbes probes,
    AgentNetwork network,
    AgentHardware hardware) {
  /** Returns the environment of a real process. */
  public static AgentEnvironment system(RegionAgentSettings settings, RoleMetricsRegistry metrics) {
    var health = new KafkaHealth(metrics.registry(), SystemRuntime.INSTANCE);
    metrics.addCommonTag("region", settings.region().value());
    return new AgentEnvironment(
        SystemRuntime.INSTANCE,
        health,
        new KafkaTopicClients(settings.kafka().withLongFetches(), health),
        new ShareGroup(settings.kafka(), settings.region()),
        VaultKey.of(settings.keys().vault(), metrics.registry()),
        new AgentHealthChecks(settings),
        AgentNetwork.system(
            settings.headOffice(),
            KnownClientAddresses.load(
                settings.keys().directory(), ConnectionGuard.ADDRESSES_PER_USER)),
        AgentHardware.SYSTEM);
  }

  public KafkaReporter reporter(RegionAgentSettings settings) {
    return new KafkaReporter(topics, runtime, settings.region(), settings.limits().restAfter());
  }
}
