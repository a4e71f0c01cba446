package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.sealift.coordinator.command.AccountCommand.CreateGroup;
import io.sealift.coordinator.command.AccountCommand.DeleteGroup;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A decision costs the same in a small and in a large cluster. Counted in allocated bytes, which do
 * not depend on the machine.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("gate")
class DecisionCostTest {
  private static final int ROUNDS = 20;

  /** The parts of the cost that are allowed to grow: deeper trees, and longer lists in messages. */
  private static final double RATIO = 1.5;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Size small = new Size(10, 1, 20, 0);
  private final Size large = new Size(100_000, 400, 300, 500);

  /**
   * A cluster with waiting and running targets, further regions that each have a copy with a rate
   * limit and a stack, and as many regions without work. Each running target has another account.
   */
  static final class Size {
    final FakeRegions cluster;
    final Image source;
    final int waiting;
    final int agents;
    final int running;
    final List<RegionId> busyRegions = new ArrayList<>();

    Size(int waiting, int agents, int running, int otherRegions) {
      Set<RegionId> regions = new HashSet<>(Set.of(FakeRegions.NORTH, SOUTH, FakeRegions.WEST));
      for (int i = 0; i < otherRegions; i++) {
        regions.add(new RegionId("idle-" + i));
        busyRegions.add(new RegionId("busy-" + i));
      }
      regions.addAll(busyRegions);
      this.cluster = new FakeRegions(TestPolicies.defaults(regions));
      this.source = cluster.image(0, 1, 2, 3);
      this.waiting = waiting;
      this.agents = agents;
      this.running = running;
    }

    void create() {
      limit(ACME);
      busyRegions.forEach(this::occupy);
      hear();
      for (int i = 0; i < running; i++) {
        AccountId account = new AccountId("runs-" + i);
        limit(account);
        Image image = cluster.image(account, "import", Optional.empty(), 0, 1, 2, 3);
        cluster.creating(copy("copy", image, to(SOUTH)), account);
      }
      TargetCopy last = submit(image());
      while (!(last.state() instanceof TargetState.Waiting)) {
        last = submit(image());
      }
      for (int i = 1; i < waiting; i++) {
        repeat(cluster.job(last.jobId()), last);
      }
      Snapshot disk = cluster.state.snapshot(source.snapshots().get(0)).orElseThrow();
      var inRegion =
          new SourceSnapshot(
              disk.region(), disk.snapshotId(), disk.prepared().orElseThrow().sealId());
      for (int i = 0; i < waiting / 10; i++) {
        image();
        TestImages.twin(cluster, disk, Optional.of(inRegion));
        SnapshotId other = TestImages.twin(cluster, disk, Optional.empty());
        SnapshotAttributes attributes =
            SnapshotAttributes.of(cluster.state, other).withResourceGroup(Optional.of("rg-1"));
        cluster.state.apply(attributes.key(), attributes);
      }
      cluster.journal.clear();
    }

    private void limit(AccountId account) {
      Quota quota = new Quota(account, SOUTH, 1L << 50);
      cluster.state.apply(quota.key(), quota);
    }

    private void occupy(RegionId region) {
      AccountId account = new AccountId(region.value());
      Image image = cluster.image(account, "import", Optional.empty(), 0, 1, 2, 3);
      cluster.agents(region, 2, 0);
      CopyRequest copy = copy("copy", image, 5, Optional.of(1L << 20), to(region));
      cluster.done(
          account,
          new CreateStack(
              new StackRequest(
                  "stack",
                  copy,
                  Map.of(),
                  Optional.empty(),
                  Optional.of(600),
                  OnFailure.ROLL_BACK,
                  Map.of(),
                  Optional.empty())));
      cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
      cluster.take(TaskMessage.CopySegment.class);
    }

    Image image() {
      return TestImages.twin(cluster, source);
    }

    TargetCopy submit(Image image) {
      CopyJobId job =
          cluster.accepted(ACME, new Command.SubmitCopy(copy(cluster.next(), image, to(SOUTH))));
      return cluster.target(job, SOUTH);
    }

    /** Adds another waiting target like this one, without the cost of a command. */
    private void repeat(CopyJob job, TargetCopy target) {
      CopyJobId id = new CopyJobId(CopyJobId.PREFIX + cluster.next());
      CopyJob other =
          new CopyJob(
              id,
              job.account(),
              job.kind(),
              job.state(),
              new RequestToken(cluster.next()),
              job.sourceRegion(),
              Optional.of(new ImageId(ImageId.PREFIX + cluster.next())),
              job.sourceSnapshots(),
              job.targets(),
              job.priority(),
              job.maxBytesPerSecond(),
              job.createdAt(),
              job.finishedAt(),
              job.trace(),
              Optional.empty(),
              Optional.empty());
      cluster.state.apply(other.key(), other);
      TargetCopy waits =
          new TargetCopy(
              id,
              target.region(),
              target.account(),
              target.imported(),
              target.keyReference(),
              Optional.empty(),
              List.of(new SnapshotId(SnapshotId.PREFIX + cluster.next())),
              target.state(),
              target.bytesTotal(),
              0,
              1,
              target.createdAt(),
              target.transfer(),
              Optional.empty());
      cluster.state.apply(waits.key(), waits);
    }

    void hear() {
      for (int i = 0; i < agents; i++) {
        cluster.agent(SOUTH, "agent-" + i, 2, 1);
      }
    }

    void copySegment() {
      TaskMessage.CopySegment task = cluster.take(TaskMessage.CopySegment.class);
      cluster.perform(task);
    }

    void failSegment() {
      cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.STORE_FAILED);
    }

    void disableKey() {
      KeyId key = cluster.key(ACME, FakeRegions.WEST);
      cluster.done(ACME, new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));
      cluster.perform(cluster.take(TaskMessage.ChangeKey.class));
    }

    /** Many snapshots are copies of this disk. All but the first request are refused. */
    void takeSnapshot() {
      cluster.command(ACME, TestImages.snapshotOf(cluster, source.snapshots().get(0), "taken"));
    }

    /** Many snapshots of another account are in a group with the same id. */
    void deleteGroup() {
      cluster.done(FakeRegions.BOLD, new CreateGroup("rg-1", "web"));
      cluster.done(FakeRegions.BOLD, new DeleteGroup("rg-1"));
    }

    void deleteImage(Image image) {
      cluster.done(
          ACME,
          new CatalogCommand.DeleteImage(
              Optional.empty(), image.imageId().value(), SnapshotRetention.KEEP));
    }
  }

  @BeforeAll
  void create() {
    small.create();
    large.create();
  }

  static Stream<Arguments> decisions() {
    return Stream.of(
        decision("time passes", size -> size.cluster.pass(Duration.ofMillis(200))),
        decision("expiries are due", size -> size.cluster.pass(Duration.ofSeconds(11))),
        decision("an agent is heard", size -> size.cluster.agent(SOUTH, "agent-0", 2, 1)),
        decision("a copy is requested", size -> size.submit(size.image())),
        decision("a segment is copied", Size::copySegment),
        decision("a segment fails", Size::failSegment),
        decision("a snapshot is requested", Size::takeSnapshot),
        decision("a group is deleted", Size::deleteGroup),
        decision("a key is disabled", Size::disableKey),
        decision("an image is deleted", size -> size.deleteImage(size.image())));
  }

  private static Arguments decision(String name, Consumer<Size> decision) {
    return Arguments.of(name, decision);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("decisions")
  void aDecisionCostsTheSameInALargeCluster(String name, Consumer<Size> decision) {
    small.hear();
    large.hear();

    long inSmall = bytes(small, decision);
    long inLarge = bytes(large, decision);

    assertThat(inLarge).as(name).isLessThan((long) (RATIO * inSmall));
  }

  /** Returns the median, because a few decisions also do the work that is due every 10 s. */
  private long bytes(Size size, Consumer<Size> decision) {
    return LongStream.range(0, ROUNDS)
        .map(round -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          decision.accept(size);
          return threads.getCurrentThreadAllocatedBytes() - before;
        })
        .sorted()
        .skip(ROUNDS / 2)
        .findFirst()
        .orElseThrow();
  }
}
