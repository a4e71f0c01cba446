package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules cost nothing while their names are at rest. Counted in allocated bytes and in records. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("gate")
class RuleCostTest {
  private static final int ROUNDS = 11;

  /** Deeper trees may cost a little more. */
  private static final double RATIO = 1.5;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final TestName small = withRules(10);
  private final TestName large = withRules(10_000);

  /**
   * The further names use the snapshots of the first one, and belong to other accounts because of
   * its quota.
   */
  private static TestName withRules(int count) {
    TestName web = new TestName();
    web.imported();
    web.set(TestRule.to(NORTH, SOUTH).keep(2).noGrace());
    web.run(VersionAction.PIN, "web:1");
    ClusterState state = web.cluster.state;
    for (int i = 1; i < count; i++) {
      ImageNameId id = new ImageNameId(new AccountId("team-" + i / 50), "image-" + i);
      for (RegionId region : List.of(NORTH, SOUTH)) {
        Image like = web.image(1, region);
        Image image =
            new Image(
                new ImageId(ImageId.PREFIX + web.cluster.next()),
                region,
                id.account(),
                like.attributes(),
                like.status(),
                like.keyReference(),
                like.snapshots(),
                like.jobId(),
                Optional.empty(),
                like.createdAt(),
                id.version(1));
        state.apply(image.key(), image);
      }
      ImageNameRecord named =
          new ImageNameRecord(id, 0, web.versions.rule(), List.of(), Optional.empty());
      state.apply(named.key(), named);
    }
    for (int turn = 0; turn < count / 50; turn++) {
      web.cluster.pass(Duration.ZERO);
    }
    return web;
  }

  static Stream<Arguments> decisions() {
    return Stream.of(
        decision("time passes", web -> web.pass(Duration.ofSeconds(11))),
        decision(
            "a version is imported, copied and released, and another deleted", TestName::imported));
  }

  private static Arguments decision(String name, Consumer<TestName> decision) {
    return Arguments.of(name, decision);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("decisions")
  void aDecisionCostsTheSameWithTenThousandRules(String name, Consumer<TestName> decision) {
    long withTen = bytes(small, decision);

    assertThat(bytes(large, decision)).as(name).isLessThan((long) (RATIO * withTen));
  }

  @Test
  void rulesAtRestCauseNoRecordAlsoAfterATakeover() {
    large.pass(Duration.ofDays(400));
    large.pass(Duration.ofMinutes(1));
    large.cluster.journal.clear();

    large.cluster.takeOver(large.cluster.policy);
    for (int turn = 0; turn < 50; turn++) {
      large.pass(Duration.ofMinutes(1));
    }

    assertThat(large.cluster.journal).isEmpty();
  }

  private long bytes(TestName web, Consumer<TestName> decision) {
    return LongStream.range(0, ROUNDS)
        .map(round -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          decision.accept(web);
          return threads.getCurrentThreadAllocatedBytes() - before;
        })
        .sorted()
        .skip(ROUNDS / 2)
        .findFirst()
        .orElseThrow();
  }
}
