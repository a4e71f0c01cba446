package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.ImageQuery;
import io.sealift.coordinator.query.IncrementalRuleScanner;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.query.TestStateReader;
import io.sealift.coordinator.site.IncrementalStateCheck;
import io.sealift.coordinator.site.ViewPublisher;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.ImageId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Thirty sites keep all versions of a nightly image. Costs are counted in allocated bytes. */
@Tag("gate")
class LongHistoryCostTest {
  private static final int YEAR = 365;
  private static final int LARGE = 10_000;

  /** A cluster whose rule has brought this many versions to all sites. */
  private static final class Fleet {
    final TestName web;
    final ClusterState state;
    final TestStateReader journal;
    final List<ViewHead> heads = new ArrayList<>();
    ViewPublisher publisher;

    Fleet(int sites, int versions) {
      Set<RegionId> regions = new HashSet<>(Set.of(NORTH));
      IntStream.range(1, sites).forEach(i -> regions.add(new RegionId("shop-" + i)));
      web = new TestName(new FakeRegions(TestPolicies.defaults(regions)));
      state = web.cluster.state;
      web.imported();
      web.set(TestRule.to().all());
      for (RegionId region : regions) {
        put(
            KeyRingRecord.of(state, region)
                .withRingId(Optional.of(new KeyRingId(KeyRingId.PREFIX + "1"))));
        Image first = web.image(1, region);
        for (int number = 2; number <= versions; number++) {
          put(
              first
                  .withImageId(new ImageId(ImageId.PREFIX + web.cluster.next()))
                  .withVersion(TestName.WEB.version(number)));
        }
      }
      journal = new TestStateReader(state);
      publisher = newPublisher();
    }

    ViewPublisher newPublisher() {
      return new ViewPublisher(
          journal,
          web.cluster.policy.catalog(),
          IncrementalStateCheck.SEALER,
          (region, message) -> !(message instanceof ViewHead head) || heads.add(head),
          new LiveAgents().views());
    }

    void put(Entity entity) {
      state.apply(entity.key(), entity);
    }

    void publish() {
      journal.changes++;
      publisher.step(web.cluster.now);
    }

    /** Returns the costs of one release: its decisions, a check of the rule, and the views. */
    List<Long> release() {
      return List.of(
          bytes(web::imported),
          bytes(() ->
              new IncrementalRuleScanner<>()
                  .next(
                      state,
                      (versions, retained) ->
                          Optional.of(
                              retained.wanted().stream().map(retained::awaitedRegions).toList()))),
          bytes(this::publish));
    }

    void assertShortReads() {
      assertThat(Collections.max(journal.reads))
          .isLessThan(journal.reads.stream().mapToLong(Long::longValue).sum() / 5);
    }
  }

  private static long bytes(Runnable work) {
    long before = TestStateReader.allocatedBytes();
    work.run();
    return TestStateReader.allocatedBytes() - before;
  }

  private static List<Long> releaseAfter(int versions) {
    Fleet fleet = new Fleet(30, versions);
    // The first release fills the caches.
    var _ = fleet.release();
    return fleet.release();
  }

  @Test
  void aReleaseCostsAboutTheSameAfterAYear() {
    List<Long> first = releaseAfter(2);
    List<Long> later = releaseAfter(YEAR);

    assertThat(later.get(0)).as("decisions").isLessThan(first.get(0) * 3 / 2);
    assertThat(later.get(1)).as("checks").isLessThan(first.get(1) * 3 / 2);
    // A changed page has a 256th of the old images, and the head lists more pages.
    assertThat(later.get(2)).as("views").isLessThan(first.get(2) * 5 / 2);
  }

  @Test
  void theEngineDecidesWhileALargeViewIsComputedAndTheViewIsStillWhole() {
    Fleet fleet = new Fleet(1, LARGE);
    fleet.journal.betweenReads =
        () -> fleet.web.share(fleet.web.image(LARGE - fleet.journal.reads.size(), NORTH), true);
    fleet.publish();
    fleet.assertShortReads();

    // The last share came after the last read.
    fleet
        .state
        .shares()
        .of(fleet.web.image(LARGE - fleet.journal.reads.size(), NORTH))
        .forEach(share -> fleet.state.apply(share.key(), null));
    fleet.journal.betweenReads = () -> {};
    fleet.publisher = fleet.newPublisher();
    fleet.publish();
    assertThat(fleet.heads)
        .hasSize(2)
        .extracting(ViewHead::id)
        .containsOnly(fleet.heads.get(0).id());
  }

  @Test
  void aLongListIsReadInPartsAndLeavesOutAnImageThatIsDeletedMeanwhile() {
    Fleet fleet = new Fleet(1, LARGE);
    Image last = fleet.web.image(LARGE, NORTH);
    fleet.journal.betweenReads = () -> fleet.state.apply(last.key(), null);
    ImageQuery all =
        new ImageQuery(
            empty(),
            empty(),
            empty(),
            empty(),
            empty(),
            empty(),
            empty(),
            empty(),
            new PageRequest(empty(), empty()));

    var list =
        new CatalogReader(new ProgressAggregator(), new LiveAgents())
            .images(fleet.journal, ACME, empty(), all, Instant.EPOCH);

    assertThat(list.items()).hasSize(LARGE - 1).hasSize(list.total());
    fleet.assertShortReads();
  }
}
