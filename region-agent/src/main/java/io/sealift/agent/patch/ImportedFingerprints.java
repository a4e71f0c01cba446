package io.sealift.agent.patch;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.snapshot.SealedCacheFile;
import io.sealift.agent.snapshot.SiteCaches;
import io.sealift.agent.snapshot.UnfinishedSnapshot;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.patch.PageFingerprints;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.ReuseGranularity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Fills a snapshot's {@link FingerprintCache} during its import, which has the plain pages anyway.
 * So the next version's patch does not read the whole disk. A segment's place in that cache depends
 * on all segments before it, so each upload leaves a draft, and the commit collects the drafts.
 */
public record ImportedFingerprints(SiteCaches caches, UnfinishedSnapshot target) {
  /** Computes the fingerprints of one segment. Used by one thread at a time. */
  public final class Draft {
    private final BlockSet blocks;
    private final CacheKey key;
    private final PageHasher hasher;
    private final int[] numbers;
    private final byte[] record;

    private Draft(BlockSet blocks, CacheKey key) {
      this.blocks = blocks;
      this.key = key;
      this.hasher = key.pageHasher();
      this.numbers = blocks.numbers();
      this.record = new byte[numbers.length * bytesPerBlock()];
    }

    /** Returns a writer that also adds each block to this draft. */
    public SegmentWriter recording(SegmentWriter writer) {
      return block -> {
        writer.write(block);
        byte[] encoded =
            PageFingerprints.of(block.plain(), block.length(), hasher, ReuseGranularity.ANY_BYTES);
        int index = Arrays.binarySearch(numbers, block.number());
        System.arraycopy(encoded, 0, record, index * encoded.length, encoded.length);
      };
    }

    /** Writes the draft to the transfer cache. A failure is only logged. */
    public void save() {
      try (SealedCacheFile file = open(draftPath(blocks), key)) {
        file.write(0, record);
      }
    }
  }

  /** Starts the draft for a segment's data blocks. Empty if the site has no key for caches yet. */
  public Optional<Draft> draft(BlockSet blocks) {
    return caches.key().get().map(key -> new Draft(blocks, key));
  }

  /** Moves the drafts that this agent has into the snapshot's cache. */
  public void collect(DiskHashes hashes) {
    List<BlockSet> drafted =
        hashes.dataBlocks().stream().filter(blocks -> Files.exists(draftPath(blocks))).toList();
    Optional<CacheKey> key = caches.key().get();
    if (drafted.isEmpty() || key.isEmpty()) {
      return;
    }
    SealedCacheFile file = open(caches.cache().pagesPath(target.id()), key.get());
    try (var cache = new FingerprintCache(Optional.of(file), hashes, bytesPerBlock())) {
      for (BlockSet blocks : drafted) {
        try (SealedCacheFile draft = open(draftPath(blocks), key.get())) {
          cache.write(blocks.segment(), draft.read(0, blocks.count() * bytesPerBlock()));
          TransferCache.delete(draft.path());
        }
      }
    }
  }

  private Path draftPath(BlockSet blocks) {
    return caches.cache().pagesDraftPath(target.id(), blocks.segment());
  }

  private SealedCacheFile open(Path path, CacheKey key) {
    return new SealedCacheFile(path, key.fileKey(target.dataKey()));
  }

  private int bytesPerBlock() {
    return PageFingerprints.length(target.context().geometry(), ReuseGranularity.ANY_BYTES);
  }
}
