package io.sealift.benchmark.product;

import io.sealift.agent.envelope.Manifest;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.ReportMessage.SnapshotsDeleted;
import io.sealift.protocol.ReportMessage.TargetPrepared;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.protocol.TaskMessage;
import io.sealift.protocol.Transfer;
import io.sealift.ticket.TransferTicket;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures the agents' part of a copy, after a warm-up. The time starts with the first segment's
 * task in Kafka. It ends with the last segment's report, when every file is synced. Preflight and
 * commit are not included.
 *
 * @param source is copied to the other region
 */
public record AgentCopy(SourceImage source, TaskTopic topic) {
  public static final String NAME = "Sealift, agents";

  private static final int MAX_WARM_UPS = 12;

  /**
   * After this many bytes, the JIT compiler has little left to do. Before, it takes a seventh of
   * the time.
   */
  private static final long WARM_BYTES = 12L << 30;

  private static final AccountId ACCOUNT = new AccountId("bench");

  public Case asCase() {
    long warmUps = Math.min(MAX_WARM_UPS, WARM_BYTES / source.manifest().storedBytes());
    return new Case(NAME, this::run).warmUps((int) Math.max(1, warmUps));
  }

  private Sample run() throws IOException, InterruptedException {
    Manifest manifest = source.manifest();
    SourceSnapshot from =
        new SourceSnapshot(BenchCluster.SOURCE, manifest.snapshotId(), manifest.sealId());
    SnapshotPlan plan =
        new SnapshotPlan(
            new SnapshotId(SnapshotId.PREFIX + topic.newId()),
            manifest.geometry(),
            source.digest(),
            true,
            Optional.of(from));
    CopyJobId job = topic.newJob();
    Tickets tickets = tickets(job, from);
    PreparedSnapshot prepared = prepare(job, plan, tickets);
    List<TaskMessage> tasks = new ArrayList<>();
    for (SegmentReceipt receipt : manifest.segments()) {
      tasks.add(
          new TaskMessage.CopySegment(
              topic.head(job),
              plan,
              prepared,
              receipt.segment(),
              source.manifestDigest(),
              tickets.pull(),
              tickets.grant(),
              Transfer.PLAIN,
              Optional.empty()));
    }
    Stopwatch watch = Stopwatch.start();
    topic.perform(tasks, SegmentSealed.class);
    Sample sample = watch.stop();
    TaskMessage deletion =
        new TaskMessage.DeleteSnapshots(
            topic.head(topic.newJob()), List.of(plan.snapshotId()), List.of());
    topic.perform(List.of(deletion), SnapshotsDeleted.class);
    return sample;
  }

  private record Tickets(String pull, String grant) {}

  private Tickets tickets(CopyJobId job, SourceSnapshot from) {
    Instant expires = Instant.now().plus(Duration.ofMinutes(30));
    return new Tickets(
        topic
            .signer()
            .sign(
                new TransferTicket.Pull(
                    job,
                    from.region(),
                    BenchCluster.TARGET,
                    from.snapshotId(),
                    0,
                    source.manifest().geometry().segmentCount(),
                    expires)),
        topic
            .signer()
            .sign(
                new TransferTicket.Grant(
                    job, from.region(), BenchCluster.TARGET, from.snapshotId(), expires)));
  }

  private PreparedSnapshot prepare(CopyJobId job, SnapshotPlan plan, Tickets tickets)
      throws IOException, InterruptedException {
    TaskMessage.PrepareTarget task =
        new TaskMessage.PrepareTarget(
            topic.head(job),
            ACCOUNT,
            KeyReference.DEFAULT,
            source.manifest().storedBytes(),
            List.of(plan),
            List.of(tickets.grant()));
    return topic.perform(List.of(task), TargetPrepared.class).get(0).snapshots().get(0);
  }
}
