package io.sealift.agent.task;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.StoredDisk;
import io.sealift.agent.snapshot.StoredSegment;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SnapshotVerificationRange;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the frames that a check need not read, because it has just read them for an older version
 * that shares their file. If anything is unknown, the frame counts as unread.
 */
record CheckedFrames(
    SegmentStore store, SnapshotVerificationRange range, Optional<StoredDisk> checked)
    implements AutoCloseable {

  static CheckedFrames of(
      SegmentStore store, CommittedSnapshots snapshots, SnapshotVerificationRange range) {
    try {
      return new CheckedFrames(
          store,
          range,
          range.checkedBefore().isPresent() && store.hasHardLinks()
              ? Optional.of(
                  snapshots.disk(snapshots.openCached(range.checkedBefore().get()), (_, _) -> {}))
              : Optional.empty());
    } catch (StoreException | KmsException e) {
      return new CheckedFrames(store, range, Optional.empty());
    }
  }

  /** Returns the blocks of this segment whose frames are checked. */
  BitSet in(StoredSegment segment) {
    BitSet blocks = new BitSet();
    Map<SegmentFileName, Boolean> isShared = new HashMap<>();
    checkedSegment(segment.receipt().segment())
        .ifPresent(other -> {
          for (int block : segment.head().hashes().equalIn(other.head().hashes()).numbers()) {
            SegmentFileName file = segment.fileOf(block);
            blocks.set(
                block,
                file.equals(other.fileOf(block))
                    && isShared.computeIfAbsent(file, this::isSameFile));
          }
        });
    return blocks;
  }

  private Optional<StoredSegment> checkedSegment(int number) {
    try {
      return checked.isPresent() ? checked.get().segment(number) : Optional.empty();
    } catch (StoreException e) {
      return Optional.empty();
    }
  }

  private boolean isSameFile(SegmentFileName file) {
    return store.isSameFile(range.snapshotId(), range.checkedBefore().orElseThrow(), file);
  }

  @Override
  public void close() {
    checked.ifPresent(StoredDisk::close);
  }
}
