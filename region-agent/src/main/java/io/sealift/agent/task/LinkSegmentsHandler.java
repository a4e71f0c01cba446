package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.grant.SourceManifestCache;
import io.sealift.agent.pull.SourceRegionClients;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.EqualSegmentLinker;
import io.sealift.agent.snapshot.OlderFiles;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import java.util.BitSet;

/**
 * Compares a copy's disks with their older versions. Checks that the store has room for what
 * differs, and links the equal segments.
 */
public record LinkSegmentsHandler(
    UnfinishedSnapshots unfinishedSnapshots,
    CommittedSnapshots snapshots,
    SourceRegionClients sources,
    AttemptMetrics metrics)
    implements TaskHandler<TaskMessage.LinkSegments> {

  @Override
  public ReportMessage.LinkingEnded run(AttemptContext context, TaskMessage.LinkSegments task)
      throws FailureException, ReportFailedException {
    long requiredBytes = 0;
    for (TaskMessage.DiskToLink disk : task.disks()) {
      unfinishedSnapshots.store().requireUnfinished(disk.snapshot().snapshotId());
      SourceManifestCache.VerifiedManifest source = sourceManifest(context, disk);
      try (UnfinishedSnapshot target =
              unfinishedSnapshots.open(disk.prepared(), disk.snapshot().geometry());
          OlderFiles older =
              OlderFiles.open(snapshots, disk.base(), disk.sharing(), target, context)) {
        requiredBytes += bytesToWrite(source, older);
        new StoreAdmission(unfinishedSnapshots.region(), unfinishedSnapshots.store())
            .require(requiredBytes);
        var _ = new EqualSegmentLinker(context, metrics).link(older, source.hashes());
      }
    }
    return new ReportMessage.LinkingEnded(context.head(), context.attempt(), context.agentId());
  }

  private SourceManifestCache.VerifiedManifest sourceManifest(
      AttemptContext context, TaskMessage.DiskToLink disk) throws FailureException {
    SourceSnapshot source =
        disk.snapshot()
            .source()
            .orElseThrow(() ->
                new FailureException(FailureCode.UNSUPPORTED, "a disk to link has no source"));
    String grantTicket = context.requireUsableTicket(disk.grantTicket());
    String pullTicket = context.requireUsableTicket(disk.pullTicket());
    try (DataKey sourceKey =
        sources.sourceKeys().get(source, grantTicket, context.trace(), context)) {
      return sources
          .manifests()
          .get(
              disk.snapshot(),
              disk.sourceDigest(),
              sourceKey,
              pullTicket,
              context.trace(),
              context);
    }
  }

  /**
   * Estimates what the copy adds to the store. A changed segment takes about as much as its overlay
   * in the source. If it takes more, its writer still stops at the store's reserve.
   */
  private long bytesToWrite(SourceManifestCache.VerifiedManifest source, OlderFiles older)
      throws FailureException {
    if (!unfinishedSnapshots.store().hasHardLinks() || !older.canBeShared()) {
      return source.manifest().storedBytes();
    }
    BitSet equal = older.equalSegments(source.hashes());
    return source.manifest().segments().stream()
        .filter(receipt -> !equal.get(receipt.segment()))
        .mapToLong(receipt -> receipt.file().bytes())
        .sum();
  }
}
