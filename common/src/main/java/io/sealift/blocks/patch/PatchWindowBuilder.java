package io.sealift.blocks.patch;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDictCompress;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds one patch window: collects the patch instructions block by block, and then compresses the
 * bytes that the older version lacks. Confined to one thread.
 */
final class PatchWindowBuilder {
  /**
   * The zstd level for patches. Level 3 would be twice as fast, but its patches are 10 % larger.
   * Size matters more, because a patch is compressed once and sent to many sites.
   */
  private static final int LEVEL = 9;

  /**
   * The zstd level for a first import, in which all bytes are new. A core then compresses about 250
   * MB/s.
   */
  private static final int FAST_LEVEL = 3;

  /**
   * The base-2 logarithm of zstd's maximum match distance. With 16 MiB, even the last byte being
   * compressed can refer to the start of the dictionary.
   */
  private static final int WINDOW_LOG = 24;

  private static final int MAX_DICTIONARY_PAGES =
      PatchWindow.MAX_DICTIONARY_BYTES / PageHasher.BYTES;

  private final BitSet blocks = new BitSet();
  private final List<PatchInstruction> steps = new ArrayList<>();
  private final NavigableSet<Long> dictionary = new TreeSet<>();

  /**
   * The ranges of the encoder's input buffer that were not found in the older version, and so must
   * be sent.
   */
  private final List<PatchInstruction> fresh = new ArrayList<>();

  private int newBytes;

  /**
   * A block to add to the patch window, with the instructions that produce it.
   *
   * @param start the block's offset in the encoder's input buffer
   * @param near the pages of the older version that resemble the block's changed bytes
   */
  record Block(int number, int start, List<PatchInstruction> steps, Set<Long> near) {}

  /**
   * Whether the block can be added without exceeding the patch window's size limits. An empty
   * window accepts any block.
   */
  boolean hasRoomFor(Block block, SnapshotGeometry geometry) {
    long morePages = block.near().stream().filter(page -> !dictionary.contains(page)).count();
    return blocks.isEmpty()
        || (newBytes + new PatchWindowHeader(List.of(), block.steps()).newBytes()
                <= PatchWindow.maxNewBytes(geometry)
            && dictionary.size() + morePages <= MAX_DICTIONARY_PAGES);
  }

  void add(Block block) {
    blocks.set(block.number());
    int at = block.start();
    for (PatchInstruction step : block.steps()) {
      step.addTo(steps);
      if (step.from() == PatchInstruction.NEW) {
        new PatchInstruction(step.length(), at).addTo(fresh);
        newBytes += step.length();
      }
      at += step.length();
    }
    for (long page : block.near()) {
      if (dictionary.size() < MAX_DICTIONARY_PAGES) {
        dictionary.add(page);
      }
    }
  }

  BitSet blocks() {
    return blocks;
  }

  /**
   * Compresses the new bytes, and returns the encoded patch window.
   *
   * @param plain the plain bytes of the blocks
   * @param isFast whether to use a faster zstd level, which compresses less
   */
  byte[] compress(
      byte[] plain, DeltaBase older, boolean isFast, PatchBuffers buffers, StopSignal stop)
      throws FailureException {
    List<PatchInstruction> runs = new ArrayList<>();
    dictionary.forEach(
        page -> new PatchInstruction(PageHasher.BYTES, page * PageHasher.BYTES).addTo(runs));
    PatchWindowHeader plan = new PatchWindowHeader(runs, steps);
    if (newBytes == 0) {
      return plan.encode(new byte[0], 0);
    }
    DeltaBaseReadBatch reads = new DeltaBaseReadBatch();
    byte[] old = reads.addDictionary(plan, buffers);
    reads.run(older, stop);
    ByteBuffer input = ByteBuffer.wrap(buffers.fresh.zeros(newBytes));
    fresh.forEach(run -> input.put(plain, (int) run.from(), run.length()));
    int bound = (int) Zstd.compressBound(newBytes);
    byte[] frame = buffers.frame.zeros(bound);
    int level = isFast ? FAST_LEVEL : LEVEL;
    try (ZstdDictCompress loaded =
            new ZstdDictCompress(
                old, 0, DeltaBaseReadBatch.DICTIONARY_START + plan.dictionaryBytes(), level);
        ZstdCompressCtx zstd = new ZstdCompressCtx()) {
      zstd.setLevel(level).setWindowLog(WINDOW_LOG).loadDict(loaded);
      return plan.encode(
          frame, zstd.compressByteArray(frame, 0, bound, input.array(), 0, newBytes));
    }
  }
}
