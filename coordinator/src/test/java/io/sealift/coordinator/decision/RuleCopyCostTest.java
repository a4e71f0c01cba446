package io.sealift.coordinator.decision;

import static org.assertj.core.api.Assertions.assertThat;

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
}
