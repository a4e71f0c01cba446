package io.sealift.coordinator.job;

import static io.sealift.coordinator.job.TestCluster.ACME;
import static io.sealift.coordinator.job.TestCluster.SOUTH;
import static io.sealift.coordinator.job.TestCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.api.FamilyJson;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.view.CatalogReader;
import io.sealift.coordinator.view.FamilyReader;
import io.sealift.coordinator.view.JobReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A view gets the journal record by record, so a request can see a part of a batch. */
class HalfReadBatchTest {
  private final TestFamily web = new TestFamily();

  @Test
  void aFamilyCanBeReadAfterEachRecord() {
    web.imported();
    web.set(TestRule.to(SOUTH, WEST).keep(2));
    web.imports(4);
    web.pass(Duration.ofDays(2));
    assertThat(web.availableIn(SOUTH)).containsExactly(4, 5);
    ProgressAggregator progress = new ProgressAggregator();
    LiveAgents agents = new LiveAgents();
    FamilyReader reader =
        new FamilyReader(
            new CatalogReader(progress, agents),
            new JobReader(progress, agents, Duration.ZERO),
            web.cluster.policy.catalog());
    ClusterState view = new ClusterState();
    FamilyVersions family = new FamilyVersions(view, TestFamily.WEB, ACME);

    List<FamilyJson> answers = new ArrayList<>();
    for (var record : web.cluster.journal) {
      view.apply(record.getKey(), record.getValue().orElse(null));
      answers.add(reader.json(family, family.rule(), Integer.MAX_VALUE, web.cluster.now));
    }

    assertThat(answers.stream().flatMap(answer -> answer.latest().stream()).distinct())
        .containsExactly(1, 2, 3, 4, 5);
  }
}
