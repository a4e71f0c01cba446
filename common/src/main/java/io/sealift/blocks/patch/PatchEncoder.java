package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Makes the patch windows for changed blocks of a disk. The same blocks and the same older version
 * always give the same windows. Confined to one thread, like its disks.
 *
 * @param baseIndex the index of the older version's pages; empty without an older version. The
 *     windows are then only compressed
 * @param base the older version's data, if the sender has it. Similar old pages serve as the zstd
 *     dictionary, which keeps the patch small for slightly changed files
 * @param fingerprints if present, receives the fingerprints and anchors of each encoded block by
 *     its number, for the next version's patch
 */
public record PatchEncoder(
    Disk newDisk,
    Optional<DeltaBaseIndex> baseIndex,
    DeltaBase base,
    StopSignal stop,
    Optional<Map<Integer, byte[]>> fingerprints) {
  /** Creates an encoder that keeps no fingerprints. */
  public PatchEncoder(
      Disk newDisk, Optional<DeltaBaseIndex> baseIndex, DeltaBase base, StopSignal stop) {
    this(newDisk, baseIndex, base, stop, Optional.empty());
  }

  /**
   * When an old page resembles a new one, this many old pages before and after it also go into the
   * zstd dictionary, because edits shift a file's bytes by a few pages.
   */
  private static final int NEIGHBOR_PAGES = 8;

  /** A callback that receives each encoded patch window, in ascending block order. */
  @FunctionalInterface
  public interface Sink {
    void accept(PatchWindow window) throws FailureException;
  }

  /**
   * Encodes these non-zero blocks as patch windows. Skips a block if it is unchanged from the older
   * version, or if patching would not reduce its size.
   *
   * @param sink receives the patch windows, after the borrowed buffers have been returned
   * @throws FailureException if the newer disk or the index cannot be read, the older disk's store
   *     or key service has an outage, the work is stopped, or the sink fails
   */
  public void encode(BlockSet blocks, PatchBuffers.Lender lender, Sink sink)
      throws FailureException {
    for (BlockSet remainingBlocks = blocks; !remainingBlocks.isEmpty(); ) {
      BlockSet window = remainingBlocks.first(PatchWindow.MAX_PLAIN_BYTES);
      List<PatchWindow> windows = new ArrayList<>();
      lender.lend(buffers -> encode(window, buffers, windows));
      for (PatchWindow patchWindow : windows) {
        sink.accept(patchWindow);
      }
      remainingBlocks = remainingBlocks.without(window.toBitSet());
    }
  }

  private void encode(BlockSet window, PatchBuffers buffers, List<PatchWindow> windows)
      throws FailureException {
    byte[] plain = readBlocks(window, buffers);
    PatchWindowBuilder builder = new PatchWindowBuilder();
    for (PatchWindowBuilder.Block block : matchBlocks(window, plain)) {
      if (!builder.hasRoomFor(block, window.geometry())) {
        buildWindow(builder, window, plain, buffers).ifPresent(windows::add);
        builder = new PatchWindowBuilder();
      }
      builder.add(block);
    }
    buildWindow(builder, window, plain, buffers).ifPresent(windows::add);
  }

  private Optional<PatchWindow> buildWindow(
      PatchWindowBuilder builder, BlockSet window, byte[] plain, PatchBuffers buffers)
      throws FailureException {
    stop.check();

    PatchWindow patchWindow =
        new PatchWindow(
            window.and(builder.blocks()),
            builder.compress(plain, base, baseIndex.isEmpty(), buffers, stop));
    return patchWindow.bytes().length < patchWindow.blocks().bytes()
        ? Optional.of(patchWindow)
        : Optional.empty();
  }

  private byte[] readBlocks(BlockSet window, PatchBuffers buffers) throws FailureException {
    ByteBuffer plain = ByteBuffer.wrap(buffers.plain.zeros((int) window.bytes()));
    byte[] blockBuffer = buffers.newBytes.zeros(window.geometry().blockSizeBytes());
    for (int block : window.numbers()) {
      stop.check();
      plain.put(blockBuffer, 0, newDisk.read(window.segment(), block, blockBuffer));
    }
    return plain.array();
  }

  /**
   * Searches the older version for the content of the window's blocks. The blocks are matched
   * together, because moved data crosses block boundaries.
   */
  private List<PatchWindowBuilder.Block> matchBlocks(BlockSet window, byte[] plain)
      throws FailureException {
    int length = (int) window.bytes();
    long[] pageNumbers = pageNumbers(window);
    Optional<PageMatcher> matcher =
        baseIndex.isEmpty()
            ? Optional.empty()
            : Optional.of(new PageMatcher(baseIndex.get(), plain, length, pageNumbers));
    Deque<PatchInstruction> instructions =
        new ArrayDeque<>(
            matcher
                .map(PageMatcher::instructions)
                .orElse(List.of(new PatchInstruction(length, PatchInstruction.NEW))));
    List<PatchWindowBuilder.Block> blocks = new ArrayList<>();
    int start = 0;
    for (int number : window.numbers()) {
      if (fingerprints.isPresent() && baseIndex.filter(DeltaBaseIndex::hasAnchors).isPresent()) {
        int pagesPerBlock = PageHasher.pageCount(window.geometry().blockSizeBytes());
        fingerprints
            .get()
            .put(
                number,
                matcher
                    .orElseThrow()
                    .encodedFingerprints(start / PageHasher.PAGE_BYTES, pagesPerBlock));
      }
      List<PatchInstruction> blockInstructions =
          takeInstructions(instructions, window.length(number));
      PatchInstruction unchanged =
          new PatchInstruction(
              window.length(number),
              pageNumbers[start / PageHasher.PAGE_BYTES] * PageHasher.PAGE_BYTES);
      if (!blockInstructions.equals(List.of(unchanged))) {
        boolean hasDictionary = matcher.isPresent() && base.isPresent();
        blocks.add(
            new PatchWindowBuilder.Block(
                number,
                start,
                blockInstructions,
                hasDictionary
                    ? dictionaryPages(matcher.get(), blockInstructions, start, pageNumbers)
                    : Set.of()));
      }
      start += window.length(number);
    }
    return blocks;
  }

  /** Returns the disk-wide page numbers of all pages in these blocks. */
  private static long[] pageNumbers(BlockSet window) {
    return Arrays.stream(window.numbers())
        .mapToObj(block -> {
          long first =
              window.geometry().blockOffset(window.segment(), block) / PageHasher.PAGE_BYTES;
          return LongStream.range(first, first + PageHasher.pageCount(window.length(block)));
        })
        .flatMapToLong(numbers -> numbers)
        .toArray();
  }

  /**
   * Removes and returns the first patch instructions of the queue that together produce this many
   * bytes. Splits the last instruction if necessary.
   */
  private static List<PatchInstruction> takeInstructions(
      Deque<PatchInstruction> instructions, int bytes) {
    List<PatchInstruction> taken = new ArrayList<>();
    for (int remainingBytes = bytes; remainingBytes > 0; ) {
      PatchInstruction instruction = instructions.removeFirst();
      int length = Math.min(remainingBytes, instruction.length());
      taken.add(instruction.slice(0, length));
      if (length < instruction.length()) {
        instructions.addFirst(instruction.slice(length, instruction.length() - length));
      }
      remainingBytes -= length;
    }
    return taken;
  }

  /**
   * Returns the numbers of the older version's pages that probably resemble a block's unmatched
   * bytes. They go into the zstd dictionary with which those bytes are compressed.
   */
  private static Set<Long> dictionaryPages(
      PageMatcher matcher, List<PatchInstruction> instructions, int start, long[] pageNumbers)
      throws FailureException {
    Set<Long> candidatePages = new TreeSet<>();
    int offset = start;
    for (int i = 0; i < instructions.size(); offset += instructions.get(i++).length()) {
      if (instructions.get(i).sourceOffset() != PatchInstruction.NEW) {
        continue;
      }
      // Add the old pages that adjoin the ranges copied before and after these new bytes. Changes
      // are rarely page-aligned, so those pages probably match in part.
      if (i > 0 && instructions.get(i - 1).isCopy()) {
        candidatePages.add(
            (instructions.get(i - 1).sourceOffset() + instructions.get(i - 1).length())
                / PageHasher.PAGE_BYTES);
      }
      if (i + 1 < instructions.size() && instructions.get(i + 1).isCopy()) {
        candidatePages.add((instructions.get(i + 1).sourceOffset() - 1) / PageHasher.PAGE_BYTES);
      }
      for (int page = offset / PageHasher.PAGE_BYTES;
          page < PageHasher.pageCount(offset + instructions.get(i).length());
          page++) {
        candidatePages.add(pageNumbers[page]);
        long similarPage = matcher.anchorMatch(page);
        for (long basePage = similarPage - NEIGHBOR_PAGES;
            similarPage >= 0 && basePage <= similarPage + NEIGHBOR_PAGES;
            basePage++) {
          candidatePages.add(basePage);
        }
      }
    }
    Set<Long> knownPages = new TreeSet<>();
    for (long page : candidatePages) {
      if (matcher.hasBasePage(page)) {
        knownPages.add(page);
      }
    }
    return knownPages;
  }
}
