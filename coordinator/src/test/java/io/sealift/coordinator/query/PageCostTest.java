package io.sealift.coordinator.query;

import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The cost of a page in a long list. Counted in bytes allocated, which do not depend on the
 * machine.
 */
@Tag("gate")
class PageCostTest {
  private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ALICE = new AccountId("alice");
  private static final PageRequest PAGE = new PageRequest(Optional.of(2), Optional.of(3));
  private static final int MANY = 20_000;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final ClusterState state = new ClusterState();
  private final CatalogReader catalog =
      new CatalogReader(new ProgressAggregator(), new LiveAgents());
  private final JobReader jobs =
      new JobReader(new ProgressAggregator(), new LiveAgents(), Duration.ZERO);

  private void put(Entity entity) {
    state.apply(entity.key(), entity);
  }

  /**
   * Adds a job with its image and snapshot. Regions and states vary, and pairs have the same age.
   */
  private void add(int number) {
    RegionId region = new RegionId("region-" + number % 3);
    Instant at = NOON.plusSeconds(number / 2);
    boolean runs = number % 2 == 0;
    CopyJobId job = new CopyJobId("j-" + number);
    SnapshotId disk = new SnapshotId("s-" + number);
    put(
        new CopyJob(
            job,
            ALICE,
            JobKind.IMPORT,
            runs ? JobState.RUNNING : JobState.FAILED,
            new RequestToken("t-" + number),
            empty(),
            empty(),
            List.of(),
            List.of(region),
            0,
            empty(),
            at,
            runs ? empty() : Optional.of(at),
            empty(),
            Optional.empty(),
            empty()));
    put(
        new Snapshot(
            disk,
            region,
            ALICE,
            "disk",
            SnapshotGeometry.ofSize(1 << 20),
            KeyReference.DEFAULT,
            Snapshot.Status.CREATING,
            job,
            empty(),
            empty(),
            empty(),
            0,
            empty(),
            at,
            disk,
            TestDigests.of(disk),
            Optional.empty(),
            true,
            Optional.empty(),
            Optional.empty()));
    put(
        new Image(
            new ImageId("m-" + number),
            region,
            ALICE,
            new Image.Attributes("web", empty(), empty(), Map.of()),
            runs ? ImageStatus.CREATING : ImageStatus.CREATE_FAILED,
            KeyReference.DEFAULT,
            List.of(disk),
            job,
            empty(),
            at,
            VersionId.unnamed(ALICE, new ImageId("m-" + number))));
  }

  private long bytesOf(Supplier<?> page) {
    assertThat(page.get()).isNotNull();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertThat(page.get()).isNotNull();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private <T> List<T> cheap(Supplier<PageRequest.Slice<T>> page, int total) {
    IntStream.range(0, 50).forEach(this::add);
    long amongFew = bytesOf(page);
    IntStream.range(50, MANY).forEach(this::add);

    assertThat(bytesOf(page)).isLessThan(2 * amongFew);
    assertThat(page.get().total()).isEqualTo(total);
    return page.get().items();
  }

  @Test
  void aPageOfJobsCostsNoMoreAmongMany() {
    JobQuery query =
        new JobQuery(empty(), empty(), empty(), empty(), empty(), false, empty(), false, PAGE);

    assertThat(cheap(() -> jobs.jobs(new TestStateReader(state), ALICE, query, NOON), MANY))
        .extracting(job -> job.jobId().value())
        .containsExactly("j-19996", "j-19997", "j-19994");
  }

  @Test
  void aPageOfFailedJobsCostsNoMoreAmongMany() {
    JobQuery query =
        new JobQuery(
            Optional.of(JobQuery.State.FAILED),
            empty(),
            empty(),
            empty(),
            empty(),
            false,
            empty(),
            false,
            PAGE);

    assertThat(cheap(() -> jobs.jobs(new TestStateReader(state), ALICE, query, NOON), MANY / 2))
        .extracting(job -> job.jobId().value())
        .containsExactly("j-19995", "j-19993", "j-19991");
  }

  private static JobQuery byVersion(Optional<String> name) {
    return new JobQuery(empty(), empty(), empty(), name, empty(), true, empty(), false, PAGE);
  }

  @Test
  void jobsAreGroupedAndFilteredInShortReads() {
    IntStream.range(0, MANY).forEach(this::add);
    for (JobQuery query : List.of(byVersion(empty()), byVersion(Optional.of("web")))) {
      TestStateReader reader = new TestStateReader(state);
      long all =
          bytesOf(() -> {
            reader.reads.clear();
            return jobs.jobs(reader, ALICE, query, NOON);
          });

      assertThat(reader.reads).allSatisfy(bytes -> assertThat(bytes).isLessThan(all / 10));
    }
  }

  @Test
  void aJobThatIsArchivedBetweenTwoReadsIsLeftOut() {
    IntStream.range(0, 6).forEach(this::add);
    TestStateReader reader = new TestStateReader(state);
    reader.betweenReads = () -> state.apply(CopyJob.KIND + "j-3", null);

    assertThat(jobs.jobs(reader, ALICE, byVersion(empty()), NOON).items())
        .extracting(job -> job.jobId().value())
        .containsExactly("j-2", "j-0");
  }

  @Test
  void aPageOfImagesCostsNoMoreAmongMany() {
    ImageQuery query =
        new ImageQuery(
            empty(), empty(), empty(), empty(), empty(), empty(), empty(), empty(), PAGE);

    assertThat(
            cheap(
                () ->
                    catalog.images(
                        new TestStateReader(state), ALICE, Optional.empty(), query, NOON),
                MANY))
        .extracting(image -> image.imageId().value())
        .containsExactly("m-19996", "m-19997", "m-19994");
  }

  @Test
  void aPageOfSnapshotsCostsNoMoreAmongMany() {
    SnapshotQuery query = new SnapshotQuery(empty(), empty(), empty(), PAGE);

    assertThat(cheap(() -> catalog.snapshots(new TestStateReader(state), ALICE, query), MANY))
        .extracting(snapshot -> snapshot.snapshotId().value())
        .containsExactly("s-19996", "s-19997", "s-19994");
  }
}
