package io.sealift.agent.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.rate.RateLimiter;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TargetDirectivesTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final CopyJobId JOB = new CopyJobId("j-1");
  private final TargetDirectives directives = new TargetDirectives(SystemRuntime.INSTANCE, SOUTH);

  @Test
  void withoutALimitNothingIsKeptBetweenAttempts() {
    RateLimiter first = directives.rateLimiter(JOB);
    assertThat(directives.rateLimiter(JOB)).isSameAs(first);

    directives.attemptEnded(JOB);

    assertThat(directives.rateLimiter(JOB)).isNotSameAs(first);
  }

  @Test
  void aLimitHoldsBetweenAttemptsUntilTheJobIsForgotten() {
    TargetDirective slow = new TargetDirective(TargetDirective.State.RUN, Optional.of(65_536L));
    directives.apply(new JobDirectives(JOB, Map.of(SOUTH, slow)));
    RateLimiter limited = directives.rateLimiter(JOB);
    directives.attemptEnded(JOB);
    assertThat(directives.rateLimiter(JOB)).isSameAs(limited);

    directives.remove(JOB);

    assertThat(directives.rateLimiter(JOB)).isNotSameAs(limited);
  }

  @Test
  void copiesUnderTheRegionsLimitLeaveTheSlotsToOtherTasks() {
    CopySlots slots = new CopySlots(SystemRuntime.INSTANCE, 1, 3, directives::isLimited);
    slots.take(JOB, StopSignal.NONE);
    assertThat(slots.free()).isZero();

    directives.apply(
        new DirectiveMessage.RegionDirective(
            SOUTH, Optional.of(65_536L), Optional.empty(), Optional.empty()));

    assertThat(slots.free()).isOne();
  }
}
