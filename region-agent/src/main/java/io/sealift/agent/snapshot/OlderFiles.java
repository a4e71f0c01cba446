package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.BaseFrames;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.SegmentReceipt;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an unfinished snapshot use the files of its older version: all files of an equal segment, or
 * the base file for an overlay. Whatever cannot be used, because it is deleted, damaged or of
 * format 2, is left to the transfer. Only an outage is a failure. Confined to one thread.
 */
public final class OlderFiles implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(OlderFiles.class);

  private record Older(SnapshotId id, DiskHashes hashes, StoredDisk disk, FileSharing sharing) {}

  private final Optional<Older> older;
  private final UnfinishedSnapshot target;
  private final StopSignal stop;

  private OlderFiles(Optional<Older> older, UnfinishedSnapshot target, StopSignal stop) {
    this.older = older;
    this.target = target;
    this.stop = stop;
  }

  /**
   * Opens the older version, if there is one and the coordinator allows sharing.
   *
   * @throws FailureException in an outage of the store or the key service
   */
  public static OlderFiles open(
      CommittedSnapshots snapshots,
      Optional<SnapshotId> base,
      Optional<FileSharing> sharing,
      UnfinishedSnapshot target,
      StopSignal stop)
      throws FailureException {
    Optional<Older> older = Optional.empty();
    if (base.isPresent() && sharing.isPresent()) {
      try {
        UnlockedSnapshot snapshot = snapshots.openToRead(base.get(), Optional.empty());
        older =
            Optional.of(
                new Older(base.get(), snapshot.hashes(), snapshots.disk(snapshot), sharing.get()));
      } catch (StoreException | KmsException e) {
        requireNoOutage(e);
      }
    }
    return new OlderFiles(older, target, stop);
  }

  /**
   * Whether the older version has files that can be shared. Reads one head.
   *
   * @throws FailureException in an outage
   */
  public boolean canBeShared() throws FailureException {
    List<BlockSet> segments = older.map(version -> version.hashes().dataBlocks()).orElse(List.of());
    // If the first segment is damaged, as in a repair, the last one tells.
    return !segments.isEmpty()
        && (segment(segments.getFirst().segment()).isPresent()
            || segment(segments.getLast().segment()).isPresent());
  }

  /** Returns the newer disk's segments that equal the older version's. */
  public BitSet equalSegments(DiskHashes newer) {
    return older.map(version -> newer.equalSegments(version.hashes())).orElseGet(BitSet::new);
  }

  /**
   * Durably links the files of a segment, if it has these blocks in the older version.
   *
   * @throws FailureException in an outage, if the store cannot write, or if the work must stop
   */
  public Optional<SegmentReceipt> linkIfEqual(BlockHashes hashes) throws FailureException {
    DiskHashes newer =
        new DiskHashes(target.context().geometry(), List.of(DiskHashes.Segment.of(hashes)));
    Optional<SegmentReceipt> receipt =
        equalSegments(newer).isEmpty() ? Optional.empty() : linkEqual(hashes.blocks().segment());
    if (receipt.isPresent()) {
      target.store().syncLinks(target.id());
    }
    return receipt;
  }

  /** Links the files of one of the {@link #equalSegments}, without making them durable. */
  Optional<SegmentReceipt> linkEqual(int number) throws FailureException {
    Optional<StoredSegment> segment = segment(number);
    if (segment.isEmpty()) {
      return Optional.empty();
    }
    BlockSet blocks = segment.get().head().hashes().blocks();
    SegmentReceipt receipt = segment.get().receipt();
    return intact(blocks).count() == blocks.count() && link(receipt.files())
        ? Optional.of(
            receipt.withKeyMask(
                Optional.of(segment.get().decryptor().maskFor(target.dataKey(), target.context()))))
        : Optional.empty();
  }

  /**
   * Links a base file for an overlay with these blocks, and returns the frames that it provides.
   * Empty if the segment should get a file of its own. Completing the overlay makes the link
   * durable.
   *
   * @throws FailureException in an outage, if the store cannot write, or if the work must stop
   */
  public Optional<BaseFrames> linkBase(BlockHashes hashes) throws FailureException {
    Optional<StoredSegment> segment = segment(hashes.blocks().segment());
    if (segment.isEmpty()) {
      return Optional.empty();
    }
    SegmentHead head = segment.get().head();
    SegmentReceipt.File base =
        segment.get().receipt().baseFile().orElse(segment.get().receipt().file());
    BlockSet equal = hashes.equalIn(head.hashes()).and(head.blocksOfBase());
    BlockSet shared =
        isWorthSharing(equal, hashes, head, base) ? intact(equal) : equal.and(new BitSet());
    return isWorthSharing(shared, hashes, head, base) && link(List.of(base))
        ? Optional.of(segment.get().decryptor().framesOf(shared, base))
        : Optional.empty();
  }

  /**
   * An overlay has at most half of the blocks, because each later change writes it again. It uses
   * at least half of the base, whose other frames take space for as long as it exists.
   */
  private static boolean isWorthSharing(
      BlockSet shared, BlockHashes hashes, SegmentHead head, SegmentReceipt.File base) {
    long overhead =
        (long) SegmentEncryptor.headLength(shared.geometry(), shared.segment())
            + shared.geometry().blockSizeBytes();
    return 2 * shared.count() >= hashes.blocks().count()
        && 2 * head.storedLength(shared) >= base.bytes() - overhead;
  }

  private Optional<StoredSegment> segment(int number) throws FailureException {
    stop.check();
    try {
      return older.isEmpty()
              || !older.get().hashes().geometry().hasSameBlocksAs(target.context().geometry())
          ? Optional.empty()
          : older.get().disk().segment(number).filter(segment -> segment.decryptor().canBeShared());
    } catch (StoreException e) {
      requireNoOutage(e);
      return Optional.empty();
    }
  }

  /** Returns those of the blocks that may be shared, and checks them if that is required. */
  private BlockSet intact(BlockSet blocks) throws FailureException {
    Older version = older.orElseThrow();
    if (version.sharing() == FileSharing.AT_ONCE) {
      return blocks;
    }
    BitSet damaged = new BitSet();
    try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(blocks.geometry().blockSizeBytes())) {
      for (int block : blocks.numbers()) {
        stop.check();
        try {
          version.disk().check(blocks.segment(), block, buffer);
        } catch (StoreException | KmsException e) {
          requireNoOutage(e);
          damaged.set(block);
        }
      }
    }
    return blocks.without(damaged);
  }

  private boolean link(List<SegmentReceipt.File> files) throws FailureException {
    try {
      for (SegmentReceipt.File file : files) {
        if (!target.store().link(older.orElseThrow().id(), target.id(), file.name(), stop)) {
          return false;
        }
      }
      return true;
    } catch (StoreException e) {
      if (e.code() != FailureCode.SOURCE_CORRUPT) {
        throw e;
      }
      return false;
    }
  }

  private static void requireNoOutage(FailureException cause) throws FailureException {
    if (cause.code().isServiceOutage()) {
      throw cause;
    }
    LOGGER
        .atInfo()
        .addKeyValue("reason", cause.getMessage())
        .log("cannot share with the older version, storing more");
  }

  boolean needsCheck() {
    return older.filter(version -> version.sharing() == FileSharing.AFTER_CHECK).isPresent();
  }

  UnfinishedSnapshot target() {
    return target;
  }

  @Override
  public void close() {
    older.ifPresent(version -> version.disk().close());
  }
}
