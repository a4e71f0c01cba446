package io.sealift.agent.patch;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.snapshot.SealedCacheFile;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The cached page fingerprints of one snapshot. They are only hints: a wrong one can make a patch
 * larger or useless, but the receiver hashes each block that a patch builds. Safe for use by many
 * threads.
 */
final class FingerprintCache implements AutoCloseable {
  private final DiskHashes disk;
  private final int bytesPerBlock;
  private final Optional<SealedCacheFile> file;

  /** The offset of each segment's record. Only blocks with data take space. */
  private final Map<Integer, Long> positions = new HashMap<>();

  /** Opens the cache, and closes the snapshot. Without a key, the cache stays empty. */
  FingerprintCache(
      TransferCache files, Optional<CacheKey> key, UnlockedSnapshot snapshot, int bytesPerBlock) {
    try (snapshot) {
      Path path = files.pages(snapshot.manifest().snapshotId());
      this.disk = snapshot.hashes();
      this.file = key.map(secret -> new SealedCacheFile(path, secret.fileKey(snapshot.dataKey())));
    }
    this.bytesPerBlock = bytesPerBlock;
    long position = 0;
    for (BlockSet blocks : disk.dataBlocks()) {
      positions.put(blocks.segment(), position);
      position += SealedCacheFile.storedBytes(blocks.count() * bytesPerBlock);
    }
  }

  /**
   * Returns the fingerprints of a segment's data blocks, in order, with zeros for unknown blocks.
   */
  byte[] read(int segment) {
    int length = disk.dataBlocks(segment).count() * bytesPerBlock;
    return file.map(cache -> cache.read(position(segment), length))
        .orElseGet(() -> new byte[length]);
  }

  /**
   * Adds the fingerprints of the blocks that this snapshot shares with an older version.
   *
   * @param prints the fingerprints of all blocks in {@code older}, in order
   */
  void inherit(BlockSet equal, BlockSet older, byte[] prints) {
    if (file.isEmpty() || equal.isEmpty()) {
      return;
    }
    int[] from = older.numbers();
    int[] to = disk.dataBlocks(equal.segment()).numbers();
    // A patch against another base may have added other blocks before.
    byte[] record = read(equal.segment());
    for (int block : equal.numbers()) {
      System.arraycopy(
          prints,
          Arrays.binarySearch(from, block) * bytesPerBlock,
          record,
          Arrays.binarySearch(to, block) * bytesPerBlock,
          bytesPerBlock);
    }
    file.get().write(position(equal.segment()), record);
  }

  private long position(int segment) {
    return Objects.requireNonNull(positions.get(segment));
  }

  @Override
  public void close() {
    file.ifPresent(SealedCacheFile::close);
  }
}
