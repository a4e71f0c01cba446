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
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Makes the patch windows for changed blocks of a disk. The same blocks and the same older version
 * always give the same windows. Confined to one thread, like its disks.
 *
 * @param pages the index of the older version's pages; empty without an older version. The windows
 *     are then only compressed
 * @param bytes the older version's data, if the sender has it. Similar old pages serve as the zstd
 *     dictionary, which keeps the patch small for slightly changed files
 */
public record PatchEncoder(
    Disk newer, Optional<DeltaBaseIndex> pages, DeltaBase bytes, StopSignal stop) {
  /**
   * When an old page resembles a new one, this many old pages before and after it also go into the
   * zstd dictionary, because edits shift a file's bytes by a few pages.
   */
  private static final int AROUND = 8;

  /** A callback that receives each encoded patch window, in ascending block order. */
  @FunctionalInterface
  public interface Sink {
    void accept(PatchWindow unit) throws FailureException;
  }

  /**
   * Encodes these non-zero blocks as patch windows. Skips a block if it is unchanged from the older
   * version, or if patching would not reduce its size.
   *
   * @param sink receives the patch windows, after the borrowed buffers have been returned
   * @throws FailureException if the newer disk or the index cannot be read, the older disk's store
   *     or key service has an outage, the work is stopped, or the sink fails
   */
  public void make(BlockSet blocks, PatchBuffers.Lender lender, Sink sink) throws FailureException {
    for (BlockSet left = blocks; !left.isEmpty(); ) {
      BlockSet window = left.first(PatchWindow.MAX_PLAIN_BYTES);
      List<PatchWindow> units = new ArrayList<>();
      lender.lend(buffers -> make(window, buffers, units));
      for (PatchWindow unit : units) {
        sink.accept(unit);
      }
      left = left.without(window.toBitSet());
    }
  }

  private void make(BlockSet window, PatchBuffers buffers, List<PatchWindow> units)
      throws FailureException {
    byte[] plain = read(window, buffers);
    PatchWindowBuilder draft = new PatchWindowBuilder();
    for (PatchWindowBuilder.Block block : search(window, plain)) {
      if (!draft.hasRoomFor(block, window.geometry())) {
        finish(draft, window, plain, buffers).ifPresent(units::add);
        draft = new PatchWindowBuilder();
      }
      draft.add(block);
    }
    finish(draft, window, plain, buffers).ifPresent(units::add);
  }

  private Optional<PatchWindow> finish(
      PatchWindowBuilder draft, BlockSet window, byte[] plain, PatchBuffers buffers)
      throws FailureException {
    stop.check();

    PatchWindow unit =
        new PatchWindow(
            window.and(draft.blocks()),
            draft.compress(plain, bytes, pages.isEmpty(), buffers, stop));
    return unit.bytes().length < unit.blocks().bytes() ? Optional.of(unit) : Optional.empty();
  }

  private byte[] read(BlockSet window, PatchBuffers buffers) throws FailureException {
    ByteBuffer plain = ByteBuffer.wrap(buffers.plain.zeros((int) window.bytes()));
    byte[] one = buffers.fresh.zeros(window.geometry().blockSizeBytes());
    for (int block : window.numbers()) {
      stop.check();
      plain.put(one, 0, newer.read(window.segment(), block, one));
    }
    return plain.array();
  }

  /**
   * Searches the older version for the content of the window's blocks. The blocks are matched
   * together, because moved data crosses block boundaries.
   */
  private List<PatchWindowBuilder.Block> search(BlockSet window, byte[] plain)
      throws FailureException {
    int length = (int) window.bytes();
    long[] places = places(window);
    Optional<PageMatcher> matcher =
        pages.isEmpty()
            ? Optional.empty()
            : Optional.of(new PageMatcher(pages.get(), plain, length, places));
    Deque<PatchInstruction> steps =
        new ArrayDeque<>(
            matcher
                .map(PageMatcher::steps)
                .orElse(List.of(new PatchInstruction(length, PatchInstruction.NEW))));
    List<PatchWindowBuilder.Block> blocks = new ArrayList<>();
    int start = 0;
    for (int number : window.numbers()) {
      List<PatchInstruction> own = take(steps, window.length(number));
      PatchInstruction unchanged =
          new PatchInstruction(
              window.length(number), places[start / PageHasher.BYTES] * PageHasher.BYTES);
      if (!own.equals(List.of(unchanged))) {
        boolean hasDictionary = matcher.isPresent() && bytes.isPresent();
        blocks.add(
            new PatchWindowBuilder.Block(
                number,
                start,
                own,
                hasDictionary ? near(matcher.get(), own, start, places) : Set.of()));
      }
      start += window.length(number);
    }
    return blocks;
  }

  /** Returns the disk-wide page numbers of all pages in these blocks. */
  private static long[] places(BlockSet window) {
    return Arrays.stream(window.numbers())
        .mapToObj(
            block -> {
              long first =
                  window.geometry().blockOffset(window.segment(), block) / PageHasher.BYTES;
              return LongStream.range(first, first + PageHasher.count(window.length(block)));
            })
        .flatMapToLong(numbers -> numbers)
        .toArray();
  }

  /**
   * Removes and returns the first patch instructions of the queue that together produce this many
   * bytes. Splits the last instruction if necessary.
   */
  private static List<PatchInstruction> take(Deque<PatchInstruction> steps, int bytes) {
    List<PatchInstruction> taken = new ArrayList<>();
    for (int left = bytes; left > 0; ) {
      PatchInstruction step = steps.removeFirst();
      int length = Math.min(left, step.length());
      taken.add(step.slice(0, length));
      if (length < step.length()) {
        steps.addFirst(step.slice(length, step.length() - length));
      }
      left -= length;
    }
    return taken;
  }

  /**
   * Returns the numbers of the older version's pages that probably resemble a block's unmatched
   * bytes. They go into the zstd dictionary with which those bytes are compressed.
   */
  private static Set<Long> near(
      PageMatcher matcher, List<PatchInstruction> steps, int start, long[] places)
      throws FailureException {
    Set<Long> near = new TreeSet<>();
    int at = start;
    for (int i = 0; i < steps.size(); at += steps.get(i++).length()) {
      if (steps.get(i).from() != PatchInstruction.NEW) {
        continue;
      }
      // Add the old pages that adjoin the ranges copied before and after these new bytes. Changes
      // are rarely page-aligned, so those pages probably match in part.
      if (i > 0 && steps.get(i - 1).isCopy()) {
        near.add((steps.get(i - 1).from() + steps.get(i - 1).length()) / PageHasher.BYTES);
      }
      if (i + 1 < steps.size() && steps.get(i + 1).isCopy()) {
        near.add((steps.get(i + 1).from() - 1) / PageHasher.BYTES);
      }
      for (int page = at / PageHasher.BYTES;
          page < PageHasher.count(at + steps.get(i).length());
          page++) {
        near.add(places[page]);
        long similar = matcher.similar(page);
        for (long old = similar - AROUND; similar >= 0 && old <= similar + AROUND; old++) {
          near.add(old);
        }
      }
    }
    Set<Long> known = new TreeSet<>();
    for (long page : near) {
      if (matcher.isKnown(page)) {
        known.add(page);
      }
    }
    return known;
  }
}
