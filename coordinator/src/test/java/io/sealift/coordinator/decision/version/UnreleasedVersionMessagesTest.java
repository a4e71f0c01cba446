package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.ImageNameQuery;
import io.sealift.coordinator.query.ImageNameReader;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.query.TestStateReader;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The texts for users while a rule has not released the newest version. */
class UnreleasedVersionMessagesTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void releaseTheFirstVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
  }

  private Optional<String> notice() {
    ImageReference bare = ImageReference.require(cluster.state, ACME, "web");
    return bare.notice(bare.in(SOUTH));
  }

  @Test
  void aBareNameSaysThatANewerVersionIsOnItsWay() {
    web.imported();

    assertThat(notice()).contains("web:2 is newer, but not released yet; this is web:1");
  }

  @Test
  void aFailedImportIsNotOnItsWay() {
    TargetCopy upload = web.uploaded(ACME, web.request("web", empty(), empty(), empty()));
    assertThat(notice()).isPresent();

    web.stores.complete(upload);
    cluster.fail(cluster.take(TaskMessage.CommitTarget.class), FailureCode.NO_SPACE);

    assertThat(cluster.image(upload).status()).isEqualTo(ImageStatus.CREATE_FAILED);
    assertThat(notice()).isEmpty();
  }

  @Test
  void aCopyBehindAPausedOneNamesTheJobToResume() {
    web.imported();
    web.slow.add(WEST);
    web.set(TestRule.to(SOUTH, WEST));
    CopyJobId job = web.image(1, WEST).jobId();
    cluster.control(job, Command.Action.PAUSE);
    LiveAgents agents = new LiveAgents();
    cluster
        .state
        .regions()
        .forEach(region ->
            agents.recordRegistration(
                TestAgents.agent("a-" + region, region, 4, 4, cluster.now), cluster.now));
    ProgressAggregator progress = new ProgressAggregator();
    ImageNameReader reader =
        new ImageNameReader(
            new CatalogReader(progress, agents),
            new JobReader(progress, agents, Duration.ZERO),
            cluster.policy.catalog());
    ImageNameQuery all =
        new ImageNameQuery(
            empty(), empty(), empty(), empty(), empty(), false, new PageRequest(empty(), empty()));

    NameJson named =
        reader
            .names(new TestStateReader(cluster.state), ACME, empty(), all, cluster.now)
            .items()
            .get(0);

    assertThat(named.versions().get(0).regions())
        .flatMap(copy ->
            copy.remedy().map(remedy -> remedy.appendTo(copy.reason().orElseThrow())).stream()
                .toList())
        .contains("waits for a paused copy; to continue: sealift job resume " + job);
  }
}
