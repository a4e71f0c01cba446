package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the engine follows a bandwidth calendar. The time begins on a Thursday at midnight. */
class RegionRateTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  private Optional<Long> share() {
    return ((DirectiveMessage.RegionDirective) RegionRateLimit.directive(cluster.state, SOUTH))
        .bytesPerSecond();
  }

  @Test
  void agentsShareTheRateOfTheWindow() {
    web.administer(
        TestRegions.set(SOUTH, "'windows':[{'hours':'01:00-02:00','bytesPerSecond':8000000}]"));
    assertThat(share()).isEmpty();
    web.pass(Duration.ofHours(1));
    assertThat(share()).contains(8_000_000L);
    cluster.agent(SOUTH, "second", 4, 4);
    assertThat(share()).contains(4_000_000L);
    web.pass(Duration.ofHours(1));
    assertThat(share()).isEmpty();
  }

  @Test
  void aRegionThatIsOffHandsBackItsSegmentsAndFailsNoCopy() {
    web.imported();
    web.slow.add(SOUTH);
    TargetCopy target = web.copied("web", to(SOUTH));
    web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    web.administer(TestRegions.set(SOUTH, "'windows':[{'hours':'thu-sat','bytesPerSecond':0}]"));
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.PAUSED);
    web.recover(SOUTH);
    web.pass(Duration.ofDays(2));
    assertThat(cluster.state.openWork().tasksOf(target.id())).isEmpty();
    assertThat(web.waitingReason(target))
        .isEqualTo("region south-1 receives nothing until Sun 00:00 UTC");

    web.pass(Duration.ofDays(1));

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'zone':'Berlin'",
        "'maxBytesPerSecond':5",
        "'maxBytesPerSecond':-1",
        "'maxBytesPerSecond':0,'unlimited':true",
        "'via':'nowhere'"
      })
  void aBadValueChangesNothing(String fields) {
    assertThat(web.administer(TestRegions.set(SOUTH, fields + ",'scrubEverySeconds':5")))
        .isNotEmpty();
    assertThat(cluster.state.find(RegionSettings.KIND + SOUTH)).isEmpty();
    assertThat(Scrub.of(cluster.state, SOUTH).everySeconds()).isNotEqualTo(5);
  }

  @Test
  void slowJobsLeaveTheRateToOthers() {
    web.administer(TestRegions.set(SOUTH, "'maxBytesPerSecond':2000000"));
    web.slow.add(SOUTH);
    for (int number = 1; number <= 5; number++) {
      web.imported();
      CopyJobId job = web.copied("web", to(SOUTH)).jobId();
      web.run(new Command.LimitJob(job, Optional.of(number < 5 ? 65_536L : 0), Optional.empty()));
      web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    }

    assertThat(cluster.state.openWork().dispatchedSegments(SOUTH)).isEqualTo(5);
  }
}
