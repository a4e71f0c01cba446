package io.sealift.coordinator.decision.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.key.KeyDirectiveFactory;
import io.sealift.coordinator.decision.message.JobDirectiveFactory;
import io.sealift.coordinator.state.CopyJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A release costs this for each site, so each record counts. */
class RuleCopyCostTest {

  @Test
  void aCopyOfOneSegmentWritesFewRecords() {
    TestName web = new TestName();
    web.imported();
    int before = web.cluster.journal.size();

    web.set(TestRule.to(FakeRegions.SOUTH));

    assertThat(web.availableIn(FakeRegions.SOUTH)).containsExactly(1);
    assertThat(web.cluster.journal.stream().skip(before).map(Map.Entry::getKey)).hasSize(30);
  }

  @Test
  void aReleaseWithItsRetentionAndArchivingSendsNoDirective() {
    TestName web = new TestName();
    web.imports(3);
    web.set(TestRule.to(FakeRegions.SOUTH, FakeRegions.WEST).keep(3));
    List<Object> directives = new ArrayList<>();
    web.cluster.afterBatch =
        () -> {
          directives.addAll(web.cluster.last.rights().keySet());
          directives.addAll(web.cluster.last.directedJobs());
          directives.addAll(JobDirectiveFactory.expired(web.cluster.last));
          directives.addAll(KeyDirectiveFactory.changed(web.cluster.last));
        };

    web.imported();
    web.pass(Duration.ofHours(25));

    assertThat(web.availableIn(FakeRegions.SOUTH)).containsExactlyInAnyOrder(2, 3, 4);
    assertThat(web.jobs()).noneMatch(CopyJob::succeededForRule);
    assertThat(directives).isEmpty();
  }
}
