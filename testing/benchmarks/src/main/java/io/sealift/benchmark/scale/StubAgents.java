package io.sealift.benchmark.scale;

import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.IdSource;
import io.sealift.model.KeyId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessageAgentRegisteredBuilder;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.WrappedKey;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Agents that do nothing, and report at once that it is done. */
final class StubAgents {
  private static final String HASH = "ab".repeat(32);
  private static final long SEGMENT_BYTES = 64L << 20;

  /** Hashes and keys are random, because constants would compress better than real ones. */
  private final SplittableRandom random = new SplittableRandom(1);

  private final IdSource ids = new RandomIdSource();

  static AgentRegistered registration(
      AgentId agent, RegionId region, int slots, int freeSlots, Instant now) {
    return AgentMessageAgentRegisteredBuilder.builder()
        .agentId(agent)
        .region(region)
        .store(new StoreIdentity(new StoreId(StoreId.PREFIX + "bench"), Optional.empty()))
        .program(ProgramRelease.CURRENT)
        .blockEndpoint(new Endpoint("127.0.0.1", 7001))
        .controlEndpoint(new Endpoint("127.0.0.1", 7002))
        .certificateSha256(HASH)
        .grantPublicKey("Z3JhbnQ=")
        .signingPublicKey("c2lnbg==")
        .slots(slots)
        .freeSlots(freeSlots)
        .resting(false)
        .storeFreeBytes(1L << 40)
        .storeTotalBytes(1L << 41)
        .sealEngine("native")
        .sealBytesPerSecond(1_000_000)
        .storeStatus(StoreStatus.directory("/store"))
        .keyProtection(KeyProtection.DEFAULT)
        .at(now)
        .build();
  }

  byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private String hash() {
    return HexFormat.of().formatHex(randomBytes(32));
  }

  AttemptId attempt() {
    return new AttemptId(AttemptId.PREFIX + ids.next());
  }

  /** A segment full of data. */
  SegmentReceipt receipt(int segment, AttemptId attempt) {
    return new SegmentReceipt(segment, attempt, 1, SEGMENT_BYTES, SEGMENT_BYTES + 4096, HASH);
  }

  private CommittedSnapshot committed(SnapshotToCommit commit) {
    return CommittedSnapshot.of(
        commit.plan().snapshotId(),
        commit.plan().geometry(),
        commit.segments().stream().map(file -> receipt(file.segment(), file.attempt())).toList(),
        hash(),
        4096);
  }

  /** Returns the report of a successful attempt. */
  ReportMessage perform(TaskMessage task, AgentId agent) {
    AttemptId attempt = attempt();
    if (task instanceof TaskMessage.PrepareTarget prepare) {
      return new ReportMessage.TargetPrepared(
          task.head(),
          attempt,
          agent,
          prepare.snapshots().stream()
              .map(plan ->
                  new PreparedSnapshot(
                      plan.snapshotId(),
                      new SealId(SealId.PREFIX + ids.next()),
                      new WrappedKey(
                          new KeyId(KeyId.PREFIX + "bench"),
                          1,
                          Base64.getEncoder().encodeToString(randomBytes(60)))))
              .toList());
    }
    if (task instanceof TaskMessage.LinkSegments) {
      return new ReportMessage.LinkingEnded(task.head(), attempt, agent);
    }
    if (task instanceof TaskMessage.CopySegment copy) {
      return new ReportMessage.SegmentSealed(
          task.head(),
          attempt,
          agent,
          copy.snapshot().snapshotId(),
          receipt(copy.segment(), attempt));
    }
    if (task instanceof TaskMessage.CommitTarget commit) {
      return new ReportMessage.TargetCommitted(
          task.head(), attempt, agent, commit.snapshots().stream().map(this::committed).toList());
    }
    if (task instanceof TaskMessage.DeleteSnapshots delete) {
      return new ReportMessage.SnapshotsDeleted(task.head(), attempt, agent, delete.snapshots());
    }
    if (task instanceof TaskMessage.VerifySnapshots) {
      return new ReportMessage.SnapshotsVerified(task.head(), attempt, agent, 1, 1, List.of());
    }
    throw new IllegalStateException("unexpected task: " + task);
  }
}
