package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealedManifestField;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.UnverifiedManifest;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.ReportMessage.TargetCommitted;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.TaskMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes the manifests of a target's snapshots, after checking that their files together match the
 * digests.
 */
public record CommitTargetHandler(UnfinishedSnapshots unfinished)
    implements TaskHandler<TaskMessage.CommitTarget> {

  @Override
  public TargetCommitted run(AttemptContext context, TaskMessage.CommitTarget task)
      throws FailureException {
    List<byte[]> manifests = new ArrayList<>();
    for (SnapshotToCommit commit : task.snapshots()) {
      manifests.add(manifest(context, commit));
    }
    List<CommittedSnapshot> committed = new ArrayList<>();
    for (int i = 0; i < manifests.size(); i++) {
      context.check();
      committed.add(commit(task.snapshots().get(i), manifests.get(i)));
    }
    return new TargetCommitted(context.head(), context.attempt(), context.agentId(), committed);
  }

  private byte[] manifest(AttemptContext context, SnapshotToCommit commit) throws FailureException {
    SnapshotId snapshot = commit.plan().snapshotId();
    try (UnfinishedSnapshot opened = unfinished.open(commit.prepared(), commit.plan().geometry())) {
      DataKey dataKey = opened.dataKey();
      List<SegmentReceipt> receipts = new ArrayList<>();
      List<DiskHashes.Segment> segments = new ArrayList<>();
      for (SegmentFileName name : commit.segments()) {
        context.check();
        SegmentHead head = head(snapshot, name, opened);
        receipts.add(head.receipt(name.attempt()));
        segments.add(DiskHashes.Segment.of(head.hashes()));
      }
      // Check the digest: nothing else verifies an import, or detects an omitted segment.
      DiskHashes hashes = new DiskHashes(commit.plan().geometry(), segments);
      hashes.require(commit.plan().digest());
      return ManifestCodec.encode(
          new Manifest(
              unfinished.region(),
              snapshot,
              opened.content(),
              commit.prepared().wrappedKey(),
              receipts,
              SealedManifestField.of(hashes, dataKey, snapshot, Salts.generate()),
              SealedManifestField.of(commit.catalog(), dataKey, snapshot, Salts.generate())),
          dataKey);
    }
  }

  private static SegmentHead head(
      SnapshotId snapshot, SegmentFileName name, UnfinishedSnapshot opened)
      throws FailureException {
    try {
      return opened.head(name);
    } catch (StoreException e) {
      if (e.code().isOutage()) {
        throw e;
      }
      // Avoid SOURCE_CORRUPT: the bad file is the target's own, so copying again may succeed.
      throw new FailureException(
          FailureCode.STORE_FAILED,
          "cannot commit segment %d of snapshot %s: %s"
              .formatted(name.segment(), snapshot, e.getMessage()),
          e);
    }
  }

  private CommittedSnapshot commit(SnapshotToCommit commit, byte[] manifest)
      throws FailureException {
    SnapshotId snapshot = commit.plan().snapshotId();
    byte[] inEffect = unfinished.store().commit(snapshot, manifest);
    Set<SegmentFileName> named = new HashSet<>(commit.segments());
    UnverifiedManifest found;
    Manifest committed;
    try {
      found = ManifestCodec.parse(inEffect);
      committed = found.claims();
    } catch (EnvelopeException e) {
      if (e.code() == FailureCode.NEEDS_UPGRADE) {
        throw e;
      }
      throw new FailureException(
          FailureCode.INTERNAL,
          "snapshot %s is committed already, with a manifest that cannot be read"
              .formatted(snapshot),
          e);
    }
    Set<SegmentFileName> holds = new HashSet<>();
    for (SegmentReceipt receipt : committed.segments()) {
      holds.add(CommittedSnapshots.fileOf(receipt));
    }
    if (!holds.equals(named) || !committed.sealId().equals(commit.prepared().sealId())) {
      throw new FailureException(
          FailureCode.INTERNAL,
          "snapshot %s is committed already, with other segments".formatted(snapshot));
    }
    // Delete nothing if a newer release wrote the manifest: its unknown fields may name files.
    if (Arrays.equals(inEffect, manifest) || !found.hasUnknownFields()) {
      unfinished.store().retain(snapshot, named);
    }
    return committed.committedAs(inEffect);
  }
}
