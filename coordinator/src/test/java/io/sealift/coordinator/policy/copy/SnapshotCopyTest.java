package io.sealift.coordinator.policy.copy;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand.CreateGroup;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.TaskMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is said of a snapshot's copy: it is no image's, so it bears it itself. */
final class SnapshotCopyTest {
  private final FakeRegions cluster = new FakeRegions();
  private final SnapshotId source = cluster.image(0).snapshots().get(0);

  @BeforeEach
  void group() {
    cluster.done(ACME, new CreateGroup("rg-1", "web"));
  }

  private static CopyTargetRequest named(Optional<String> name, Optional<Integer> days) {
    return new CopyTargetRequest(
        SOUTH.value(),
        Optional.empty(),
        Optional.empty(),
        name,
        Optional.of("before the upgrade"),
        Optional.of("rg-1"),
        Optional.of(Map.of("env", "prod")),
        days,
        Optional.empty());
  }

  private Command.SubmitCopy copy(CopyTargetRequest target) {
    return new Command.SubmitCopy(
        new CopyRequest(
            "t",
            NORTH.value(),
            Optional.empty(),
            Optional.of(source.value()),
            List.of(target),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }

  private SnapshotId copied(CopyTargetRequest target) {
    return cluster.target(cluster.accepted(ACME, copy(target)), SOUTH).snapshots().get(0);
  }

  private Snapshot snapshot(SnapshotId id) {
    return cluster.state.find(Snapshot.class, Snapshot.KIND + id).orElseThrow();
  }

  @Test
  void itIsCalledTaggedAndKeptAsItsUserAsked() {
    SnapshotId copy = copied(named(Optional.of("web-root"), Optional.of(30)));

    assertThat(snapshot(copy).name()).isEqualTo("web-root");
    assertThat(SnapshotAttributes.of(cluster.state, copy))
        .isEqualTo(
            new SnapshotAttributes(
                copy,
                Optional.of("before the upgrade"),
                Optional.of("rg-1"),
                Map.of("env", "prod"),
                Optional.of(30)));
  }

  @Test
  void withoutANameItIsCalledAsItsSource() {
    SnapshotId copy = copied(named(Optional.empty(), Optional.empty()));

    assertThat(snapshot(copy).name()).isEqualTo(snapshot(source).name());
    assertThat(SnapshotAttributes.of(cluster.state, copy).retentionDays()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 65_537})
  void aRetentionOutsideTheRulesIsRefused(int days) {
    assertThat(cluster.refusal(ACME, copy(named(Optional.of("web"), Optional.of(days)))))
        .isEqualTo("INVALID targets[0].retentionDays: must be 1 to 65536, not " + days);
  }

  @Test
  void anImageHasNoRetention() {
    CopyRequest request =
        FakeRegions.copy("t", cluster.image(0), named(Optional.of("web"), Optional.of(30)));

    assertThat(cluster.refusal(ACME, new Command.SubmitCopy(request)))
        .isEqualTo("INVALID targets[0].retentionDays: allowed only for a copy of a snapshot");
  }

  @Test
  void aFailedCopyIsNotRetriedWithoutItsAttributes() {
    CopyJobId job = cluster.accepted(ACME, copy(named(Optional.of("web"), Optional.of(30))));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);

    assertThat(
            cluster.refusal(
                ACME, new Command.ControlJob(job, Optional.empty(), Command.Action.RETRY)))
        .endsWith("copy the snapshot again");
  }
}
