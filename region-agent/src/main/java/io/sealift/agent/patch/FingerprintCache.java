package io.sealift.agent.patch;

import io.sealift.agent.snapshot.SealedCacheFile;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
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
  private final DiskHashes diskHashes;
  private final int bytesPerBlock;
  private final Optional<SealedCacheFile> file;

  /** The offset of each segment's record. Only blocks with data take space. */
  private final Map<Integer, Long> positions = new HashMap<>();

  /** Takes ownership of the file. Without one, the cache stays empty. */
  FingerprintCache(Optional<SealedCacheFile> file, DiskHashes diskHashes, int bytesPerBlock) {
    this.file = file;
    this.diskHashes = diskHashes;
    this.bytesPerBlock = bytesPerBlock;
    long position = 0;
    for (BlockSet blocks : diskHashes.dataBlocks()) {
      positions.put(blocks.segment(), position);
      position += SealedCacheFile.storedBytes(blocks.count() * bytesPerBlock);
    }
  }

  /**
   * Returns the fingerprints of a segment's data blocks, in order, with zeros for unknown blocks.
   */
  byte[] read(int segment) {
    int length = diskHashes.dataBlocks(segment).count() * bytesPerBlock;
    return file.map(cacheFile -> cacheFile.read(position(segment), length))
        .orElseGet(() -> new byte[length]);
  }

  /**
   * Adds the fingerprints of the blocks that this snapshot shares with an older version.
   *
   * @param fingerprints the fingerprints of all blocks in {@code baseBlocks}, in order
   */
  void inherit(BlockSet sharedBlocks, BlockSet baseBlocks, byte[] fingerprints) {
    if (file.isEmpty() || sharedBlocks.isEmpty()) {
      return;
    }
    int[] baseNumbers = baseBlocks.numbers();
    int[] newNumbers = diskHashes.dataBlocks(sharedBlocks.segment()).numbers();
    // A patch against another base may have added other blocks before.
    byte[] record = read(sharedBlocks.segment());
    for (int block : sharedBlocks.numbers()) {
      System.arraycopy(
          fingerprints,
          Arrays.binarySearch(baseNumbers, block) * bytesPerBlock,
          record,
          Arrays.binarySearch(newNumbers, block) * bytesPerBlock,
          bytesPerBlock);
    }
    write(sharedBlocks.segment(), record);
  }

  /**
   * Adds the fingerprints that a patch has computed for a segment, by the numbers of their blocks.
   */
  void add(int segment, Map<Integer, byte[]> fingerprints) {
    if (file.isEmpty() || fingerprints.isEmpty()) {
      return;
    }
    int[] numbers = diskHashes.dataBlocks(segment).numbers();
    byte[] record = read(segment);
    fingerprints.forEach((block, encoded) ->
        System.arraycopy(
            encoded,
            0,
            record,
            Arrays.binarySearch(numbers, block) * bytesPerBlock,
            bytesPerBlock));
    write(segment, record);
  }

  /** Replaces the fingerprints of all data blocks of a segment. */
  void write(int segment, byte[] record) {
    file.ifPresent(cacheFile -> cacheFile.write(position(segment), record));
  }

  private long position(int segment) {
    return Objects.requireNonNull(positions.get(segment));
  }

  @Override
  public void close() {
    file.ifPresent(SealedCacheFile::close);
  }
}
