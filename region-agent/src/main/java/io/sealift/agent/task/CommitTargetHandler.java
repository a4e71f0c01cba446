package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealedManifestField;
import io.sealift.agent.envelope.UnverifiedManifest;
import io.sealift.agent.patch.ImportedFingerprints;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.ReportMessage.TargetCommitted;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SegmentToCommit;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.TaskMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the manifests of a target's snapshots, after checking that their files together match the
 * digests.
 */
public record CommitTargetHandler(UnfinishedSnapshots unfinishedSnapshots)
    implements TaskHandler<TaskMessage.CommitTarget> {

  @Override
  public TargetCommitted run(AttemptContext context, TaskMessage.CommitTarget task)
      throws FailureException {
    List<byte[]> manifests = new ArrayList<>();
    for (SnapshotToCommit toCommit : task.snapshots()) {
      manifests.add(buildManifest(context, toCommit));
    }
    List<CommittedSnapshot> committed = new ArrayList<>();
    for (int i = 0; i < manifests.size(); i++) {
      context.check();
      committed.add(commit(task.snapshots().get(i), manifests.get(i)));
    }
    return new TargetCommitted(context.head(), context.attempt(), context.agentId(), committed);
  }

  private byte[] buildManifest(AttemptContext context, SnapshotToCommit toCommit)
      throws FailureException {
    SnapshotId snapshot = toCommit.plan().snapshotId();
    try (UnfinishedSnapshot target =
        unfinishedSnapshots.open(toCommit.prepared(), toCommit.plan().geometry())) {
      DataKey dataKey = target.dataKey();
      List<SegmentReceipt> receipts = new ArrayList<>();
      List<DiskHashes.Segment> segments = new ArrayList<>();
      for (SegmentToCommit segment : toCommit.segments()) {
        context.check();
        try (StoredSegment stored = open(snapshot, segment, target)) {
          receipts.add(stored.receipt());
          segments.add(DiskHashes.Segment.of(stored.head().hashes()));
        }
      }
      // Check the digest: nothing else verifies an import, or detects an omitted segment.
      DiskHashes hashes = new DiskHashes(toCommit.plan().geometry(), segments);
      hashes.require(toCommit.plan().digest());
      new ImportedFingerprints(unfinishedSnapshots.caches(), target).collect(hashes);
      return ManifestCodec.encode(
          new Manifest(
              unfinishedSnapshots.region(),
              snapshot,
              target.context(),
              toCommit.prepared().wrappedKey(),
              receipts,
              SealedManifestField.of(hashes, dataKey, snapshot, Salts.generate()),
              SealedManifestField.of(toCommit.catalog(), dataKey, snapshot, Salts.generate())),
          dataKey);
    }
  }

  private static StoredSegment open(
      SnapshotId snapshot, SegmentToCommit segment, UnfinishedSnapshot target)
      throws FailureException {
    try {
      return target.open(segment);
    } catch (StoreException e) {
      if (e.code().isOutage()) {
        throw e;
      }
      // Avoid SOURCE_CORRUPT: the bad file is the target's own, so copying again may succeed.
      throw new FailureException(
          FailureCode.STORE_FAILED,
          "cannot commit segment %d of snapshot %s: %s"
              .formatted(segment.segment(), snapshot, e.getMessage()),
          e);
    }
  }

  private CommittedSnapshot commit(SnapshotToCommit toCommit, byte[] manifest)
      throws FailureException {
    SnapshotId snapshot = toCommit.plan().snapshotId();
    byte[] effectiveManifest = unfinishedSnapshots.store().commit(snapshot, manifest);

    UnverifiedManifest parsedManifest;
    Manifest committed;
    try {
      parsedManifest = ManifestCodec.parse(effectiveManifest);
      committed = parsedManifest.claims();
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
    if (!committed.segments().stream().map(SegmentToCommit::of).toList().equals(toCommit.segments())
        || !committed.sealId().equals(toCommit.prepared().sealId())) {
      throw new FailureException(
          FailureCode.INTERNAL,
          "snapshot %s is committed already, with other segments".formatted(snapshot));
    }
    // Delete nothing if a newer release wrote the manifest: its unknown fields may name files.
    if (Arrays.equals(effectiveManifest, manifest) || !parsedManifest.hasUnknownFields()) {
      unfinishedSnapshots.store().retain(snapshot, committed.files());
    }
    return committed.committedAs(effectiveManifest, unfinishedSnapshots.store().hasHardLinks());
  }
}
