package io.sealift.agent.snapshot;

import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.BaseFrames;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentToCommit;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A snapshot that is prepared but not committed, with its data key. Closing wipes the key. */
public final class UnfinishedSnapshot implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(UnfinishedSnapshot.class);

  private final SegmentStore store;
  private final SnapshotId id;
  private final SealContext context;
  private final DataKey dataKey;

  UnfinishedSnapshot(SegmentStore store, SnapshotId id, SealContext context, DataKey dataKey) {
    this.store = store;
    this.id = id;
    this.context = context;
    this.dataKey = dataKey;
  }

  SegmentStore store() {
    return store;
  }

  public SnapshotId id() {
    return id;
  }

  public SealContext context() {
    return context;
  }

  public DataKey dataKey() {
    return dataKey;
  }

  /**
   * Creates the file of one attempt at a segment, and waits until there is room for it.
   *
   * @throws FailureException as {@link SegmentStore#create} and {@link WritableSegmentFile#reserve}
   *     do
   */
  public WritableSegmentFile create(int segment, AttemptId attempt, StopSignal stop)
      throws FailureException {
    SnapshotGeometry geometry = context.geometry();
    WritableSegmentFile file = store.create(id, segment, attempt);
    try {
      file.reserve(SegmentEncryptor.maxFileLength(geometry, segment), stop);
      return file;
    } catch (FailureException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Returns a writer that encrypts the blocks listed in {@code hashes} into the file.
   *
   * @param base the blocks that the file leaves out. This method closes it
   * @param receivedBytes a counter to which the caller adds the bytes received over the network
   */
  public EncryptingSegmentWriter writer(
      BlockHashes hashes,
      Optional<BaseFrames> base,
      boolean compresses,
      WritableSegmentFile file,
      StageTimer timer,
      AtomicLong receivedBytes) {
    SegmentEncryptor encryptor =
        new SegmentEncryptor(dataKey, context, hashes, Salts.generate(), base);
    base.ifPresent(BaseFrames::close);
    return new EncryptingSegmentWriter(hashes, compresses, encryptor, file, timer, receivedBytes);
  }

  /** Whether an earlier attempt at the segment may have left blocks. */
  public boolean wasInterrupted(int segment, AttemptId attempt) {
    return !store.cache().otherParts(id, new SegmentFileName(segment, attempt)).isEmpty();
  }

  /**
   * Resumes a segment: passes the blocks that interrupted attempts have left to the receiver, and
   * adds the bytes that those attempts downloaded to the writer's traffic counter.
   *
   * @throws FailureException if the work is stopped or the writer fails, for example with {@code
   *     NO_SPACE}; an unreadable file of an earlier attempt is no failure
   */
  public void resume(AttemptId attempt, EncryptingSegmentWriter writer, SegmentReceiver receiver)
      throws FailureException {
    BlockSet blocks = writer.hashes().blocks();
    long initialBytes = writer.receivedBytes().get();
    for (Path partFile :
        store.cache().otherParts(id, new SegmentFileName(blocks.segment(), attempt))) {
      Optional<Runnable> releaseReserve = Optional.empty();
      try (FileChannel file = FileChannel.open(partFile);
          ResumableBlocks resumable = new ResumableBlocks(file, dataKey, context, blocks)) {
        writer
            .receivedBytes()
            .accumulateAndGet(initialBytes + resumable.receivedBytes(), Math::max);
        releaseReserve = store.cache().borrowReserve(resumable.frameBytes());
        // Reuse the earlier attempt's blocks only if the disk has room to copy them into the new
        // file. Otherwise they are transferred again.
        if (releaseReserve.isPresent()) {
          receiver.reuseLocalBlocks(resumable);
          writer.flush();
        }
        TransferCache.delete(partFile);
      } catch (IOException e) {
        LOGGER.atDebug().setCause(e).log("an earlier attempt has left no block");
        TransferCache.delete(partFile);
      } finally {
        releaseReserve.ifPresent(Runnable::run);
      }
    }
  }

  /**
   * Opens a segment whose files are complete, and authenticates its head.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if a file is missing or the head was altered
   */
  public StoredSegment open(SegmentToCommit segment) throws StoreException {
    StoredSegment stored =
        StoredSegment.open(
            store.open(id, segment.file()),
            base -> StoredSegment.requireLength(store.open(id, base.name()), base, id),
            dataKey,
            context,
            id,
            segment);
    try {
      stored.requireBase();
      return stored;
    } catch (StoreException e) {
      stored.close();
      throw e;
    }
  }

  @Override
  public void close() {
    dataKey.close();
  }
}
