package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Region;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The head office keeps a bounded last result of each site, until the site is removed. */
class SiteDiagnosisStoreTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  @Test
  void resultsOutliveTheCoordinatorButNotTheirRegion(@TempDir Path work) throws Exception {
    SiteDiagnosisStore first = new LiveAgents().diagnoses();
    for (int i = 0; i < 20; i++) {
      first.onAgentMessage(
          new AgentMessage.SiteDiagnosed(
              new AgentId("agent-" + i),
              SOUTH,
              0,
              List.of(),
              List.of(),
              List.of(new UntrustedText("full\"\nrun $(this)")),
              Optional.of("Asia/Tokyo")),
          NOW);
    }
    first.persistIn(work, SystemRuntime.INSTANCE).close();

    LiveAgents next = new LiveAgents();
    AutoCloseable saving = next.diagnoses().persistIn(work, SystemRuntime.INSTANCE);
    assertThat(next.diagnoses().of(SOUTH, NOW.plusSeconds(999_999)).agents())
        .hasSize(8)
        .allSatisfy(agent -> {
          assertThat(agent.at()).isEqualTo(NOW);
          assertThat(agent.online()).isFalse();
          assertThat(agent.log()).containsExactly("\"full?run (this)\"");
        });

    assertThat(next.diagnoses().zone(SOUTH)).contains("Asia/Tokyo");
    next.applyRegionRecord(Region.configured(SOUTH).removed(), NOW);
    saving.close();
    assertThat(next.diagnoses().of(SOUTH, NOW).agents()).isEmpty();
    assertThat(work).isEmptyDirectory();
  }
}
