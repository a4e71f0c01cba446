package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Image;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Plays the agents that check snapshots, and find damage. */
public record TestDamage(FakeRegions cluster) {
  /** Makes the agents of all regions heard. */
  public void agents() {
    cluster.state.regions().forEach(region -> cluster.agents(region, 4, 4));
  }

  /** Copies an image, with another key. */
  public Image copy(Image image, RegionId region) {
    agents();
    var request =
        FakeRegions.copy(
            cluster.next(), image, FakeRegions.to(region, Optional.of(true), Optional.empty()));
    CopyJobId job = cluster.accepted(ACME, new Command.SubmitCopy(request));
    cluster.work();
    return cluster.image(cluster.target(job, region));
  }

  /** A user's check finds damage in the image's first disk. */
  public void damage(Image image) {
    cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    answer(cluster.take(TaskMessage.VerifySnapshots.class), true);
  }

  /** Reports a problem of the task's first snapshot. */
  public void answer(TaskMessage.VerifySnapshots task, boolean isDamage) {
    var problem =
        new SnapshotVerificationProblem(
            task.snapshots().get(0).snapshotId(),
            isDamage,
            new UntrustedText("block 1 does not open"));
    cluster.report(
        new ReportMessage.SnapshotsVerified(
            task.head(), cluster.attempt(), new AgentId("agent"), 1, 1, List.of(problem)));
  }

  public Image now(Image image) {
    return cluster.state.image(image.imageId()).orElseThrow();
  }

  /** Lets time pass, and the engine take two turns with all agents. */
  public void pass(Duration time) {
    cluster.pass(time);
    agents();
    agents();
  }
}
