package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.message.JobDirectiveFactory;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RateLimit;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.TargetDirective;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy ends at any rate that is allowed, however many agents its region has. */
class RateLimitTest {
  private final FakeRegions cluster = new FakeRegions();

  private Optional<Long> share(TargetCopy target) {
    return JobDirectiveFactory.of(
            cluster.state, target.jobId(), cluster.decider().roster(), cluster.now)
        .map(directives -> directives.targets().get(SOUTH))
        .flatMap(TargetDirective::maxBytesPerSecond);
  }

  @ParameterizedTest
  @CsvSource({
    "65536, 1, 65536",
    "2097152, 2, 1048576",
    "104857600, 4, 26214400",
  })
  void aLowRateIsNotSpreadOverManySegments(long rate, int segments, long share) {
    for (int agent = 1; agent <= 4; agent++) {
      cluster.agent(SOUTH, "agent-" + agent, 4, 4);
    }
    TargetCopy target =
        cluster.creating(
            copy("t", cluster.image(0, 1, 2, 3), 5, Optional.of(rate), to(SOUTH)), ACME);

    assertThat(cluster.state.openWork().tasksOf(target.id())).hasSize(segments);
    assertThat(share(target)).contains(share);
  }

  /** Returns the jobs that the last turn and the following ones direct. */
  private List<CopyJobId> directedFromNow() {
    List<CopyJobId> all = new ArrayList<>();
    while (!cluster.last.directedJobs().isEmpty()) {
      assertThat(cluster.last.directedJobs())
          .hasSizeLessThanOrEqualTo(RateLimitRebalancer.BATCH_SIZE);
      all.addAll(cluster.last.directedJobs());
      cluster.pass(Duration.ZERO);
    }
    return all;
  }

  private List<CopyJobId> limitedCopies(int count) {
    cluster.agent(SOUTH, "agent-1", 4, 0);
    List<CopyJobId> jobs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      AccountId account = new AccountId("account-" + i);
      Image image = cluster.image(account, "import", Optional.empty(), 0);
      jobs.add(
          cluster.creating(copy("t", image, 5, Optional.of(8L << 20), to(SOUTH)), account).jobId());
    }
    return jobs;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, RateLimitRebalancer.BATCH_SIZE, 2 * RateLimitRebalancer.BATCH_SIZE + 1})
  void aNewAgentChangesEachShareOnceInLimitedSteps(int copies) {
    List<CopyJobId> jobs = limitedCopies(copies);

    cluster.agent(SOUTH, "agent-2", 4, 0);

    assertThat(directedFromNow()).isEqualTo(jobs);
    cluster.agent(SOUTH, "agent-2", 4, 0);
    assertThat(cluster.last.directedJobs()).isEmpty();
  }

  @Test
  void sharesThatWereSentBeforeAnotherAgentCameAreSentAgain() {
    List<CopyJobId> jobs = limitedCopies(RateLimitRebalancer.BATCH_SIZE + 1);
    cluster.agent(SOUTH, "agent-2", 4, 0);

    cluster.agent(SOUTH, "agent-3", 4, 0);

    assertThat(directedFromNow()).containsAll(jobs);
  }

  @Test
  void theOthersGetTheShareOfASilentAgent() {
    List<CopyJobId> jobs = limitedCopies(1);
    cluster.agent(SOUTH, "agent-2", 4, 0);
    cluster.pass(AgentMessage.HEARTBEAT_TIMEOUT.plusSeconds(1));

    cluster.agent(SOUTH, "agent-1", 4, 0);

    assertThat(directedFromNow()).isEqualTo(jobs);
  }

  /** While they are silent, a directive gives the whole rate to each agent. */
  @Test
  void agentsThatReturnTogetherGetTheirSharesAgain() {
    List<CopyJobId> jobs = limitedCopies(1);
    cluster.agent(SOUTH, "agent-2", 4, 0);
    cluster.pass(AgentMessage.HEARTBEAT_TIMEOUT.plusSeconds(1));
    assertThat(share(cluster.target(jobs.get(0), SOUTH))).contains(8L << 20);

    cluster
        .decider()
        .agentRegistered(TestAgents.agent("agent-1", SOUTH, 4, 0, cluster.now), cluster.now);
    cluster.agent(SOUTH, "agent-2", 4, 0);

    assertThat(directedFromNow()).isEqualTo(jobs);
  }

  @Test
  void sharesOfAnUndoneBatchAreSentAgain() {
    List<CopyJobId> jobs = limitedCopies(1);
    cluster.agent(SOUTH, "agent-2", 4, 0);

    cluster.decider().batchUndone();
    cluster.pass(Duration.ZERO);

    assertThat(directedFromNow()).isEqualTo(jobs);
  }

  @Test
  void aSegmentsTicketIsValidForAsLongAsTheRateLimitLetsItTake() {
    assertThat(new RateLimit(64 << 10).timeFor(64 << 20)).isEqualTo(Duration.ofSeconds(1025));
    assertThat(new RateLimit(64 << 20).timeFor(64 << 20)).isEqualTo(Duration.ofSeconds(65));
  }

  /** The engine skips a decision for a minute after it has failed. */
  @Test
  void aFailedDecisionAboutSharesDelaysOnlyItsRegion() {
    CopyJobId south = limitedCopies(1).get(0);
    cluster.agent(FakeRegions.WEST, "agent-1", 4, 0);
    CopyJobId west =
        cluster
            .creating(
                copy("w", cluster.image(0), 5, Optional.of(8L << 20), to(FakeRegions.WEST)), ACME)
            .jobId();
    Set<String> failed = new HashSet<>();
    joins("agent-2", SOUTH);
    BatchChanges failing = new BatchChanges(cluster.state, cluster.now);
    for (Decision decision :
        cluster.decider().dueDecisions(failing, cluster.now, subject -> false)) {
      decision.action().run();
      if (failed.isEmpty() && failing.directedJobs().contains(south)) {
        failed.add(decision.subject());
      }
    }

    joins("agent-3", SOUTH);
    joins("agent-3", FakeRegions.WEST);
    BatchChanges next = new BatchChanges(cluster.state, cluster.now);
    cluster
        .decider()
        .dueDecisions(next, cluster.now, failed::contains)
        .forEach(each -> each.action().run());

    assertThat(next.directedJobs()).containsExactly(west);
  }

  private void joins(String agent, RegionId region) {
    cluster
        .decider()
        .agentRegistered(TestAgents.agent(agent, region, 4, 0, cluster.now), cluster.now);
  }
}
