package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.LocalBlockSource;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.runtime.schedule.Time;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the base of a delta transfer: an older version of the disk, whose data need not be sent
 * again. Damaged parts of the base are treated as missing and are transferred instead, so they
 * never affect the new disk. Used by one thread at a time.
 */
public final class DeltaBase implements LocalBlockSource, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(DeltaBase.class);
  private static final long NO_BLOCK = -1;

  /**
   * How often the older version's disk is reopened, to check that its key has not been disabled.
   */
  private static final long ACCESS_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record OpenDisk(Disk disk, Opener opener, LongSupplier nanoTime) {}

  private final Optional<OpenDisk> openDisk;

  private long accessCheckedAtNanos;
  private boolean isRevoked;

  private int lastFailedSegment = -1;

  // The disk-wide number of the block that is cached in the array "held".
  private long cachedBlockNumber = NO_BLOCK;
  private byte[] cachedBlock = {};
  private int cachedLength;

  /**
   * Opens the disk of an older version. {@link DeltaBase} calls it again every few seconds, from
   * any thread, to notice if access has ended, for example because the disk's key was disabled.
   */
  @FunctionalInterface
  public interface Opener {
    /**
     * Opens the disk.
     *
     * @throws FailureException with {@code STORE_UNAVAILABLE} or {@code KEY_SERVICE_UNAVAILABLE} in
     *     an outage; with any other code, the transfer continues without a base
     */
    Disk open() throws FailureException;
  }

  private DeltaBase(Optional<OpenDisk> openDisk) {
    this.openDisk = openDisk;
    this.accessCheckedAtNanos = nanoTime();
  }

  private long nanoTime() {
    return openDisk.isPresent() ? openDisk.get().nanoTime().getAsLong() : 0;
  }

  /** Returns an empty base, for a transfer without an older version. */
  public static DeltaBase none() {
    return new DeltaBase(Optional.empty());
  }

  /**
   * Opens an older version. Returns an empty base if that fails, or if its block or segment size
   * differs from that of {@code newGeometry}.
   *
   * @param newGeometry the geometry of the disk that is received
   * @throws FailureException only in an outage, with {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  public static DeltaBase open(Time time, Opener opener, SnapshotGeometry newGeometry)
      throws FailureException {
    try {
      Disk disk = opener.open();
      if (disk.geometry().hasSameBlocksAs(newGeometry)) {
        return new DeltaBase(Optional.of(new OpenDisk(disk, opener, time::nanoTime)));
      }
      disk.close();
    } catch (FailureException e) {
      requireNoOutage(e);
      log(e);
    }
    return none();
  }

  /** Wraps an open disk, which must have the same block and segment sizes as the newer disk. */
  public static DeltaBase of(Disk disk) {
    return new DeltaBase(Optional.of(new OpenDisk(disk, () -> disk, () -> 0)));
  }

  /**
   * Whether there is an older version that can still be opened. Checks this every few seconds, and
   * stays false once opening has failed, for example because the key was disabled.
   *
   * @throws FailureException only in an outage, with {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  public boolean isPresent() throws FailureException {
    if (openDisk.isPresent()
        && !isRevoked
        && nanoTime() - accessCheckedAtNanos > ACCESS_CHECK_INTERVAL_NANOS) {
      try {
        openDisk.get().opener().open().close();
        accessCheckedAtNanos = nanoTime();
      } catch (FailureException e) {
        requireNoOutage(e);
        log(e);
        isRevoked = true;
      }
    }
    return openDisk.isPresent() && !isRevoked;
  }

  /**
   * Returns the hashes of a segment's blocks. Empty if they cannot be read.
   *
   * @throws FailureException only in an outage, with {@code STORE_UNAVAILABLE} or {@code
   *     KEY_SERVICE_UNAVAILABLE}
   */
  public Optional<BlockHashes> hashes(int segment) throws FailureException {
    return tryRead(segment, () -> disk().hashes(segment));
  }

  @Override
  public BlockSet candidates(BlockHashes newHashes) throws FailureException {
    return tryRead(newHashes.blocks().segment(), () -> disk().candidates(newHashes))
        .orElseGet(() -> newHashes.blocks().and(new BitSet()));
  }

  @Override
  public int readFrame(int segment, int block, byte[] target) throws FailureException {
    return tryRead(segment, () -> disk().readFrame(segment, block, target)).orElse(0);
  }

  /** Reads a block. Returns its length, or 0 if there is no such block or it cannot be read. */
  private int readBlock(int segment, int block, byte[] target) throws FailureException {
    return tryRead(
            segment,
            () -> block < geometry().blocksIn(segment) ? disk().read(segment, block, target) : 0)
        .orElse(0);
  }

  private interface DiskRead<T> {
    T read() throws FailureException;
  }

  /** Runs a read of one segment. Empty if the disk has no such segment, or the read fails. */
  private <T> Optional<T> tryRead(int segment, DiskRead<T> diskRead) throws FailureException {
    try {
      return hasSegment(segment) ? Optional.of(diskRead.read()) : Optional.empty();
    } catch (FailureException e) {
      handleReadFailure(segment, e);
      return Optional.empty();
    }
  }

  private boolean hasSegment(int segment) throws FailureException {
    return isPresent() && segment < geometry().segmentCount();
  }

  private Disk disk() {
    return openDisk.orElseThrow().disk();
  }

  /** An upper bound for the size of all blocks that hold data. */
  long maxDataBytes() {
    return openDisk.map(base -> base.disk().maxDataBytes()).orElse(0L);
  }

  /**
   * The older version's block size in bytes, or {@link Integer#MAX_VALUE} if there is no older
   * version.
   */
  int blockBytes() {
    return openDisk.map(base -> base.disk().geometry().blockSizeBytes()).orElse(Integer.MAX_VALUE);
  }

  /** The older version's geometry. Call it only if {@link #isPresent} is true. */
  SnapshotGeometry geometry() {
    return disk().geometry();
  }

  /**
   * Rethrows {@code cause} if the store or key service is down. After other failures, the transfer
   * sends the data that it could not reuse; but waiting for an outage to end is cheaper than
   * sending everything over a slow link.
   */
  private static void requireNoOutage(FailureException cause) throws FailureException {
    if (cause.code().isServiceOutage()) {
      throw cause;
    }
  }

  private void handleReadFailure(int segment, FailureException cause) throws FailureException {
    requireNoOutage(cause);
    if (segment != lastFailedSegment) {
      lastFailedSegment = segment;
      log(cause);
    }
  }

  private static void log(FailureException cause) {
    LOGGER
        .atInfo()
        .addKeyValue("reason", cause.getMessage())
        .log("cannot read the older version, transferring more");
  }

  /**
   * Reads bytes from any position of the disk. Returns the number of bytes read, which is less than
   * {@code length} if the disk ends or a block is damaged.
   */
  int read(long position, byte[] target, int offset, int length) throws FailureException {
    int bytesRead = 0;
    while (bytesRead < length
        && openDisk.isPresent()
        && position + bytesRead < geometry().sizeBytes()) {
      int offsetInBlock = cacheBlockAt(position + bytesRead);
      int count = Math.min(length - bytesRead, cachedLength - offsetInBlock);
      if (count <= 0) {
        break;
      }
      System.arraycopy(cachedBlock, offsetInBlock, target, offset + bytesRead, count);
      bytesRead += count;
    }
    return bytesRead;
  }

  /** Caches the block that contains this disk offset, and returns the offset within that block. */
  private int cacheBlockAt(long position) throws FailureException {
    SnapshotGeometry geometry = geometry();
    if (position / geometry.blockSizeBytes() != cachedBlockNumber) {
      cachedBlockNumber = position / geometry.blockSizeBytes();
      cachedBlock = cachedBlock.length == 0 ? new byte[geometry.blockSizeBytes()] : cachedBlock;
      int block = (int) (position % geometry.segmentSizeBytes() / geometry.blockSizeBytes());
      cachedLength = readBlock((int) (position / geometry.segmentSizeBytes()), block, cachedBlock);
    }
    return (int) (position % geometry.blockSizeBytes());
  }

  @Override
  public void close() {

    openDisk.map(OpenDisk::disk).ifPresent(Disk::close);
    Arrays.fill(cachedBlock, (byte) 0);
  }
}
