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
      PatchWindow.MAX_DICTIONARY_BYTES / PageHasher.PAGE_BYTES;

  private final BitSet blocks = new BitSet();
  private final List<PatchInstruction> instructions = new ArrayList<>();
  private final NavigableSet<Long> dictionary = new TreeSet<>();

  /**
   * The ranges of the encoder's input buffer that were not found in the older version, and so must
   * be sent.
   */
  private final List<PatchInstruction> newRanges = new ArrayList<>();

  private int newBytes;

  /**
   * A block to add to the patch window, with the instructions that produce it.
   *
   * @param start the block's offset in the encoder's input buffer
   * @param dictionaryPages the pages of the older version that resemble the block's changed bytes
   */
  record Block(
      int number, int start, List<PatchInstruction> instructions, Set<Long> dictionaryPages) {}

  /**
   * Whether the block can be added without exceeding the patch window's size limits. An empty
   * window accepts any block.
   */
  boolean hasRoomFor(Block block, SnapshotGeometry geometry) {
    long additionalPages =
        block.dictionaryPages().stream().filter(page -> !dictionary.contains(page)).count();
    return blocks.isEmpty()
        || (newBytes + new PatchWindowHeader(List.of(), block.instructions()).newBytes()
                <= PatchWindow.maxNewBytes(geometry)
            && dictionary.size() + additionalPages <= MAX_DICTIONARY_PAGES);
  }

  void add(Block block) {
    blocks.set(block.number());
    int offset = block.start();
    for (PatchInstruction instruction : block.instructions()) {
      instruction.addTo(instructions);
      if (instruction.sourceOffset() == PatchInstruction.NEW) {
        new PatchInstruction(instruction.length(), offset).addTo(newRanges);
        newBytes += instruction.length();
      }
      offset += instruction.length();
    }
    for (long page : block.dictionaryPages()) {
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
      byte[] plain, DeltaBase base, boolean isFast, PatchBuffers buffers, StopSignal stop)
      throws FailureException {
    List<PatchInstruction> dictionaryRuns = new ArrayList<>();
    dictionary.forEach(page ->
        new PatchInstruction(PageHasher.PAGE_BYTES, page * PageHasher.PAGE_BYTES)
            .addTo(dictionaryRuns));
    PatchWindowHeader header = new PatchWindowHeader(dictionaryRuns, instructions);
    if (newBytes == 0) {
      return header.encode(new byte[0], 0);
    }
    DeltaBaseReadBatch reads = new DeltaBaseReadBatch();
    byte[] dictionaryBuffer = reads.addDictionary(header, buffers);
    reads.run(base, stop);
    ByteBuffer input = ByteBuffer.wrap(buffers.newBytes.zeros(newBytes));
    newRanges.forEach(run -> input.put(plain, (int) run.sourceOffset(), run.length()));
    int maxFrameBytes = (int) Zstd.compressBound(newBytes);
    byte[] frame = buffers.frame.zeros(maxFrameBytes);
    int level = isFast ? FAST_LEVEL : LEVEL;
    try (ZstdDictCompress zstdDictionary =
            new ZstdDictCompress(
                dictionaryBuffer,
                0,
                DeltaBaseReadBatch.DICTIONARY_START + header.dictionaryBytes(),
                level);
        ZstdCompressCtx zstd = new ZstdCompressCtx()) {
      zstd.setLevel(level).setWindowLog(WINDOW_LOG).loadDict(zstdDictionary);
      return header.encode(
          frame, zstd.compressByteArray(frame, 0, maxFrameBytes, input.array(), 0, newBytes));
    }
  }
}
