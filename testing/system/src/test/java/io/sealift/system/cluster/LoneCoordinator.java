package io.sealift.system.cluster;

import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.MetricsAddress;
import io.sealift.coordinator.account.LegacySignaturePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.runtime.config.ByteSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** A coordinator on free ports of this machine, for a single broker. */
final class LoneCoordinator {
  private LoneCoordinator() {}

  static CoordinatorSettings settings(
      Optional<String> id, Set<RegionId> regions, KafkaSettings kafka, Path data) {
    return new CoordinatorSettings(
        id,
        regions,
        kafka,
        data,
        Optional.empty(),
        "127.0.0.1",
        0,
        Optional.empty(),
        MetricsAddress.LOCAL,
        5,
        5,
        1,
        ByteSize.parse("256MiB"),
        Duration.ofDays(30),
        CatalogPolicy.DEFAULTS,
        LegacySignaturePolicy.ACCEPTED,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        AuditSettings.IN_LOG,
        LocalTargets.NONE,
        false);
  }
}
