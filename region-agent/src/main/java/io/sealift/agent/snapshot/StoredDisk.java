package io.sealift.agent.snapshot;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/** A disk in this region's store. Each block is authenticated when it is read. */
public final class StoredDisk implements Disk {
  /** The segment files of a disk. */
  interface Segments extends AutoCloseable {
    /** Opens a segment. Empty if it holds no data. */
    Optional<StoredSegment> open(int segment) throws StoreException;

    /** Is called before each read. Fails if the data key may no longer be used. */
    default void confirmKey() throws KmsException {}

    /** Is called for each read that fails. */
    default void failed(int segment, StoreException cause) {}

    @Override
    default void close() {}
  }

  private final SnapshotGeometry geometry;
  private final long dataBytes;
  private final Segments segments;
  private Optional<StoredSegment> current = Optional.empty();
  private int currentNumber = -1;
  private int failedNumber = -1;
  private byte[] cipher = {};

  StoredDisk(SnapshotGeometry geometry, long dataBytes, Segments segments) {
    this.geometry = geometry;
    this.dataBytes = dataBytes;
    this.segments = segments;
  }

  @Override
  public SnapshotGeometry geometry() {
    return geometry;
  }

  @Override
  public long maxDataBytes() {
    return dataBytes;
  }

  @Override
  public Blocks dataBlocks(int segment) throws StoreException {
    try {
      return new Blocks(
          geometry,
          segment,
          segment(segment).map(stored -> stored.head().dataBlocks()).orElseGet(BitSet::new));
    } catch (StoreException e) {
      throw failed(segment, e);
    }
  }

  @Override
  public int read(int segment, int block, byte[] into) throws StoreException, KmsException {
    segments.confirmKey();
    int length = geometry.blockLength(segment, block);
    try {
      Optional<StoredSegment> stored = segment(segment);
      if (stored.isEmpty() || !stored.get().head().isSealed(block)) {
        Arrays.fill(into, 0, length, (byte) 0);
        return length;
      }
      cipher = cipher.length == 0 ? new byte[geometry.blockSizeBytes()] : cipher;
      return stored.get().openBlock(block, cipher, into);
    } catch (StoreException e) {
      throw failed(segment, e);
    }
  }

  private StoreException failed(int segment, StoreException cause) {
    if (segment != failedNumber) {
      failedNumber = segment;
      segments.failed(segment, cause);
    }
    return cause;
  }

  private Optional<StoredSegment> segment(int number) throws StoreException {
    if (number != currentNumber) {
      closeSegment();
      current = segments.open(number);
      currentNumber = number;
    }
    return current;
  }

  private void closeSegment() {
    current.ifPresent(StoredSegment::close);
    current = Optional.empty();
    currentNumber = -1;
  }

  /** Wipes the disk's data key. */
  @Override
  public void close() {
    closeSegment();
    segments.close();
  }
}
