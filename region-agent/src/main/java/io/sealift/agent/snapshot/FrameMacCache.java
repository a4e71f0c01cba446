package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.FrameMac;
import io.sealift.blocks.disk.BlockCheckCache;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.SnapshotGeometry;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * Remembers a segment's passed checks as {@link FrameMac}s. It reads those of the older version,
 * and saves those of the reused blocks for the newer one. This is the only way in which a block is
 * stored without being hashed again: see docs/dev/design/transfer.md. Used by one thread at a time.
 */
final class FrameMacCache implements BlockCheckCache {
  private final FrameMac frameMac;
  private final SealedCacheFile newFile;
  private final long position;

  // One MAC for each block of the segment, or zeros.
  private final byte[] baseMacs;
  private final byte[] verifiedMacs;

  /** Takes ownership of {@code frameMac} and both files. */
  FrameMacCache(
      FrameMac frameMac,
      SealedCacheFile baseFile,
      SealedCacheFile newFile,
      SnapshotGeometry geometry,
      int segment) {
    // A short last segment also gets a whole record, so that it still fits after the disk has
    // grown.
    int length = (int) (geometry.segmentSizeBytes() / geometry.blockSizeBytes()) * FrameMac.LENGTH;
    this.frameMac = frameMac;
    this.newFile = newFile;
    this.position = (long) segment * SealedCacheFile.storedBytes(length);
    this.verifiedMacs = new byte[length];
    try (baseFile) {
      this.baseMacs = baseFile.read(position, length);
    }
  }

  @Override
  public boolean verify(
      BlockHashes hashes, int block, byte[] frame, int frameLength, BooleanSupplier hashCheck) {
    int offset = block * FrameMac.LENGTH;
    byte[] mac = Arrays.copyOfRange(baseMacs, offset, offset + FrameMac.LENGTH);
    if (Disk.isZero(mac, mac.length) || !frameMac.matches(mac, hashes, block, frame, frameLength)) {
      // Compute the MAC first. After the check, it could certify a bit that has flipped meanwhile.
      mac = frameMac.create(hashes, block, frame, frameLength);
      if (!hashCheck.getAsBoolean()) {
        return false;
      }
    }
    System.arraycopy(mac, 0, verifiedMacs, offset, FrameMac.LENGTH);
    return true;
  }

  @Override
  public void close() {
    try (frameMac;
        newFile) {
      newFile.write(position, verifiedMacs);
    }
  }
}
