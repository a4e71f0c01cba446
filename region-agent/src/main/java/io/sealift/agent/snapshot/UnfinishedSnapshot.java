package io.sealift.agent.snapshot;

import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentSealer;
import io.sealift.agent.store.AttemptFile;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.AttemptId;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.disk.Blocks;
import io.sealift.protocol.SegmentFileName;
import io.sealift.protocol.SegmentReceipt;
import java.util.Optional;

/** A snapshot that is prepared but not committed, with its data key. Closing wipes the key. */
public final class UnfinishedSnapshot implements AutoCloseable {
  private final SegmentStore store;
  private final SnapshotId id;
  private final SealContext content;
  private final DataKey dataKey;

  UnfinishedSnapshot(SegmentStore store, SnapshotId id, SealContext content, DataKey dataKey) {
    this.store = store;
    this.id = id;
    this.content = content;
    this.dataKey = dataKey;
  }

  public SealContext content() {
    return content;
  }

  public DataKey dataKey() {
    return dataKey;
  }

  /** Creates the file of one attempt at a segment, and waits until there is room for it. */
  public AttemptFile create(int segment, AttemptId attempt, StopSignal stop)
      throws FailureException {
    SnapshotGeometry geometry = content.geometry();
    AttemptFile file = store.create(id, segment, attempt);
    try {
      file.reserve(
          SegmentSealer.headLength(geometry, segment) + geometry.segmentLength(segment), stop);
      return file;
    } catch (FailureException e) {
      file.close();
      throw e;
    }
  }

  /** Returns a writer that takes exactly these blocks, and seals them into the file. */
  public SealingWriter writer(Blocks blocks, AttemptFile file, StageTimer timer) {
    return new SealingWriter(
        blocks, new SegmentSealer(dataKey, content, blocks.segment(), Salts.draw()), file, timer);
  }

  /** Returns the receipt of a complete file, after its head was proven authentic. */
  public SegmentReceipt receipt(SegmentFileName name) throws StoreException {
    try (StoredSegment segment = open(name)) {
      return segment.head().receipt(name.attempt());
    }
  }

  /** Returns a disk that has only the segment in this complete file. */
  public StoredDisk disk(SegmentFileName name) {
    return new StoredDisk(
        content.geometry(),
        content.geometry().segmentLength(name.segment()),
        segment -> segment == name.segment() ? Optional.of(open(name)) : Optional.empty());
  }

  private StoredSegment open(SegmentFileName name) throws StoreException {
    return StoredSegment.open(store.open(id, name), dataKey, content, id, name.segment());
  }

  @Override
  public void close() {
    dataKey.close();
  }
}
