package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.RefusalReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which running imports a push key controls. */
class PushKeyTest {
  private static final String CI = "ak-ci";
  private static final String OTHER = "ak-other";

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final ImportRequest request = web.request("web", empty(), empty(), empty());
  private CopyJobId job;

  @BeforeEach
  void anImportOfOneOfTwoPushKeys() {
    for (String key : List.of(CI, OTHER)) {
      var scope = new AccessScope(KeyPermission.PUSH, List.of(), List.of());
      assertThat(
              web.administer(
                  new AccountCommand.AddAccessKey(
                      ACME.value(),
                      new AccountCommand.NewKey(key, "sealed"),
                      Optional.of(scope),
                      empty(),
                      empty(),
                      false)))
          .isEmpty();
    }
    job = importing(CI).importAnswer().orElseThrow().jobId().orElseThrow();
    web.work();
  }

  private CommandOutcome send(String key, Command command) {
    return cluster.command(
        new CommandMessage("c-" + cluster.next(), ACME, command, Optional.of(key)));
  }

  private CommandOutcome importing(String key) {
    return send(
        key,
        new Command.SubmitImport(
            request.withRequestToken("t-" + cluster.next()), Optional.of(key)));
  }

  private Command cancel() {
    return new Command.ControlJob(job, empty(), Command.Action.CANCEL);
  }

  @Test
  void anotherPushKeyNeitherCancelsNorCompletesIt() {
    for (Command command : List.of(cancel(), complete(cluster.target(job, NORTH)))) {
      assertThat(send(OTHER, command).refusal().orElseThrow().message())
          .contains("only its own imports");
    }
    assertThat(cluster.target(job, NORTH).state()).isInstanceOf(TargetState.Creating.class);
  }

  @Test
  void itsOwnKeyContinuesAndCancelsIt() {
    assertThat(importing(CI).importAnswer().flatMap(ImportAnswer::jobId)).contains(job);
    assertThat(send(CI, cancel()).refusal()).isEmpty();
  }

  @Test
  void theSuccessorOfItsKeyContinuesAndCancelsIt() {
    assertThat(
            web.administer(
                new AccountCommand.ChangeAccessKey(
                    ACME.value(), CI, AccountCommand.KeyChange.DISABLE, Optional.of(OTHER))))
        .isEmpty();

    assertThat(importing(OTHER).importAnswer().flatMap(ImportAnswer::jobId)).contains(job);
    assertThat(send(OTHER, cancel()).refusal()).isEmpty();
  }

  @Test
  void anotherPushKeyWithTheSameFileWaitsAndStartsItsOwnImportOnceThisOneIsIdle() {
    assertThat(importing(OTHER).refusal().orElseThrow().reason())
        .isEqualTo(RefusalReason.IMPORT_RUNNING);

    web.pass(Duration.ofSeconds(11));

    ImportAnswer answer = importing(OTHER).importAnswer().orElseThrow();
    assertThat(answer.jobId().orElseThrow()).isNotEqualTo(job);
    assertThat(answer.unfinished()).isEmpty();
    assertThat(cluster.job(job).state()).isEqualTo(JobState.RUNNING);
  }
}
