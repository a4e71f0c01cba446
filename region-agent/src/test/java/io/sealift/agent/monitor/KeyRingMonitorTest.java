package io.sealift.agent.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRingMonitorTest {
  private static final RegionId NORTH = new RegionId("north");
  private static final KafkaSettings NOWHERE = KafkaSettings.of("127.0.0.1:9");

  @TempDir Path directory;

  /** A new key ring would open none of them, and its keys would vanish with the next mount. */
  @Test
  void aStoreWithSnapshotsGetsNoNewKeyRingAlsoIfTheJournalKnowsNone() throws Exception {
    Path store = directory.resolve("store");
    Path keyRing = Files.createDirectory(directory.resolve("keys"));
    RegionAgentSettings settings =
        new RegionAgentSettings(
            new AgentId("north-1"),
            NORTH,
            NOWHERE,
            store,
            Optional.empty(),
            KeyRingSettings.in(keyRing),
            "127.0.0.1",
            "127.0.0.1",
            RegionAgentSettings.Ports.ANY,
            RegionAgentSettings.Limits.DEFAULT,
            new RegionAgentSettings.Management("127.0.0.1", Optional.empty()),
            AuditSettings.IN_LOG,
            Optional.empty(),
            false);
    KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(NORTH);
    RegionKeyRing ring =
        new RegionKeyRing(
            KeyRingLocator.in(keyRing),
            keyDirectives,
            Clock.systemUTC(),
            Clock.systemUTC(),
            new SecureRandom());
    try (KeyRingMonitor watch =
        new KeyRingMonitor(
            settings, ring, keyDirectives, report -> {}, () -> false, SystemRuntime.INSTANCE)) {
      assertThatThrownBy(watch::start)
          .isInstanceOf(KmsException.class)
          .hasMessageStartingWith("there is no key ring in %s".formatted(keyRing));
    }
    assertThat(keyRing).isEmptyDirectory();
  }
}
