package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A year of daily builds, with 30 sites that fail, return, and have different speeds. */
class YearSimulationIT {
  private static final int DAYS = 365;
  private static final int STEPS_A_DAY = 3;
  private static final int SEGMENTS = 2;

  /** The work for a whole segment. With an older version in the region, it is 1. */
  private static final int WHOLE = 10;

  /** Sites with less work in a step are slower than the builds, so they are optional. */
  private static final double FAST = 2;

  /** Enough for the slowest site to finish two copies of changes. */
  private static final int LONG_ENOUGH = 10 * STEPS_A_DAY;

  private static final class Site {
    final RegionId region;
    final double speed;
    final Set<String> received = new HashSet<>();
    double credit;
    int wholeSegments;
    int downUntil;

    Site(RegionId region, double speed) {
      this.region = region;
      this.speed = speed;
    }
  }

  private final Random random = new Random(Long.getLong("sealift.simulation.seed", 66));
  private final List<Site> sites =
      IntStream.range(0, 30)
          .mapToObj(i ->
              new Site(new RegionId("shop-" + i), List.of(0.4, 1.0, 4.0, 30.0, 30.0).get(i % 5)))
          .toList();
  private final FakeRegions cluster =
      new FakeRegions(
          TestPolicies.defaults(
              Stream.concat(Stream.of(NORTH), sites.stream().map(site -> site.region))
                  .collect(Collectors.toSet())));
  private final TestName web = new TestName(cluster);
  private int step;

  @Test
  void eachSiteReachesTheLatestAndNoSegmentIsSentTwice() {
    build();
    setRule();
    int releasesWithoutASite = 0;
    List<Integer> latest = new ArrayList<>();
    for (step = 0; step < DAYS * STEPS_A_DAY; step++) {
      sites.stream()
          .filter(site -> isUp(site) && random.nextInt(150) == 0)
          .forEach(
              site -> site.downUntil = step + 1 + random.nextInt(random.nextBoolean() ? 4 : 90));
      passStep();
      if (step % STEPS_A_DAY == 0) {
        build();
      }
      latest.add(web.latest());
      releasesWithoutASite +=
          sites.stream()
                  .filter(site -> site.speed >= FAST && web.latest() > 0)
                  .anyMatch(site -> !web.availableIn(site.region).contains(web.latest()))
              ? 1
              : 0;
      if (step > 3 * LONG_ENOUGH && step % 10 == 0) {
        assertProgress(latest.get(step - LONG_ENOUGH));
      }
    }
    assertThat(releasesWithoutASite).isGreaterThan(DAYS / 3);

    sites.forEach(site -> site.downUntil = 0);
    for (int end = step + 2 * LONG_ENOUGH; step < end; step++) {
      passStep();
    }
    assertThat(web.latest()).isEqualTo(DAYS + 1);
    for (Site site : sites) {
      assertThat(web.availableIn(site.region))
          .as("%s", site.region)
          .endsWith(DAYS + 1)
          .hasSize(site.speed < FAST ? 2 : 3);
      assertThat(site.wholeSegments).as("%s", site.region).isEqualTo(SEGMENTS);
    }
    assertThat(web.availableIn(NORTH)).hasSize(5);
  }

  private void setRule() {
    TestRule rule = TestRule.to().all().keep(3).keepIn(NORTH, 5).noGrace();
    List<RegionId> slow =
        sites.stream().filter(site -> site.speed < FAST).map(site -> site.region).toList();
    slow.forEach(region -> rule.keepIn(region, 2));
    cluster.done(ACME, rule.optional(slow.toArray(RegionId[]::new)).command());
  }

  private void assertProgress(int earlier) {
    assertThat(web.latest()).as("the latest in step %d", step).isGreaterThan(earlier);
    for (Site site : sites) {
      if (site.downUntil + LONG_ENOUGH <= step
          && site.wholeSegments == SEGMENTS
          && step > 6 * LONG_ENOUGH) {
        assertThat(web.versions.latestIn(site.region).orElseThrow().version().number())
            .as("%s in step %d", site.region, step)
            .isGreaterThanOrEqualTo(earlier);
      }
    }
  }

  private boolean isUp(Site site) {
    return site.downUntil <= step;
  }

  private void build() {
    CopyJobId job =
        cluster.accepted(ACME, submitImport(web.request("web", empty(), empty(), empty())));
    work();
    TargetCopy target = cluster.target(job, NORTH);
    IntStream.range(0, SEGMENTS)
        .forEach(segment -> cluster.upload(target, target.snapshots().get(0), segment));
    cluster.done(
        ACME, complete(target, IntStream.range(0, SEGMENTS).boxed().toArray(Integer[]::new)));
    work();
  }

  private void passStep() {
    cluster.now = cluster.now.plusSeconds(86_400 / STEPS_A_DAY);
    cluster.journal.clear();
    cluster.events.clear();
    Stream.concat(Stream.of(NORTH), sites.stream().filter(this::isUp).map(site -> site.region))
        .forEach(region ->
            cluster
                .decider()
                .agentRegistered(
                    TestAgents.agent("agent-" + region, region, 4, 4, cluster.now), cluster.now));
    for (Site site : sites) {
      // Only a site with work saves up for its next segment.
      boolean isBusy =
          cluster.tasks.stream().anyMatch(task -> task.head().region().equals(site.region));
      site.credit = isUp(site) ? site.speed + (isBusy ? site.credit : 0) : 0;
    }
    cluster.pass(Duration.ZERO);
    work();
  }

  private void work() {
    List<TaskMessage> done;
    do {
      cluster.tasks.removeIf(task ->
          cluster
              .state
              .task(task.head().taskId())
              .filter(open -> open.dispatch() == task.head().dispatch())
              .isEmpty());
      List<TaskMessage> next = cluster.tasks.stream().filter(this::isDone).toList();
      cluster.tasks.removeAll(next);
      List<ReportMessage> reports = new ArrayList<>();
      cluster.reports = reports::add;
      next.forEach(web.stores::perform);
      if (!next.isEmpty()) {
        cluster.report(reports);
      }
      done = next;
    } while (!done.isEmpty());
  }

  /** Lets the task's site work on it. */
  private boolean isDone(TaskMessage task) {
    Optional<Site> site =
        sites.stream().filter(each -> each.region.equals(task.head().region())).findFirst();
    return site.isEmpty()
        || (isUp(site.get())
            && (!(task instanceof TaskMessage.CopySegment copy) || receives(site.get(), copy)));
  }

  private boolean receives(Site site, TaskMessage.CopySegment copy) {
    boolean hasBase = copy.base().flatMap(cluster.state::snapshot).isPresent();
    int work = hasBase ? 1 : WHOLE;
    if (site.credit < work) {
      return false;
    }
    site.credit -= work;
    site.wholeSegments += hasBase ? 0 : 1;
    String segment = copy.snapshot().digest() + "/" + copy.segment();
    assertThat(site.received.add(segment))
        .as("%s gets a new segment in step %d", site.region, step)
        .isTrue();
    return true;
  }
}
