package io.sealift.blocks.patch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** The windows that turn one disk into another. All of them are checked against the limits. */
public record MemoryPatch(MemoryDisk newer, ReuseGranularity reuse, List<PatchWindow> windows) {
  public static final PageHasher PAGES = new PageHasher(7);

  /** For page tables, whose files have no names. */
  public static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  static final long ENOUGH_MEMORY = 1 << 30;

  /** How much a sender knows of the older version. */
  public enum Knowledge {
    BYTES(ReuseGranularity.ANY_BYTES),
    FINGERPRINTS(ReuseGranularity.ANY_BYTES),
    WHOLE_PAGES(ReuseGranularity.WHOLE_PAGES);

    private final ReuseGranularity reuse;

    Knowledge(ReuseGranularity reuse) {
      this.reuse = reuse;
    }
  }

  public static MemoryPatch of(MemoryDisk older, MemoryDisk newer, Knowledge knowledge)
      throws FailureException, MessageFormatException {
    if (knowledge == Knowledge.BYTES) {
      try (FingerprintTable table = table(older)) {
        return of(newer, table, older.asOlder(), ENOUGH_MEMORY);
      }
    }
    try (FingerprintExchange exchange = startExchange(newer, knowledge.reuse)) {
      var _ = complete(exchange, answers(older, knowledge.reuse), newer::hashes);
      return of(newer, exchange.table().orElseThrow(), DeltaBase.none(), ENOUGH_MEMORY);
    }
  }

  static MemoryPatch of(MemoryDisk newer, FingerprintTable table, DeltaBase base, long indexBytes)
      throws FailureException, MessageFormatException {
    DeltaBaseIndex baseIndex = new DeltaBaseIndex(table, indexBytes, StopSignal.NONE);
    PatchEncoder maker =
        new PatchEncoder(newer.disk(), Optional.of(baseIndex), base, StopSignal.NONE);
    PatchBuffers buffers = new PatchBuffers();
    List<PatchWindow> windows = new ArrayList<>();
    for (BlockSet blocks : dataBlocks(newer)) {
      maker.encode(blocks, buffers::lend, windows::add);
    }
    for (PatchWindow window : windows) {
      assertThat(window.bytes().length)
          .isLessThanOrEqualTo(PatchWindow.maxBytes(newer.geometry()))
          .isLessThan((int) window.blocks().bytes());
      assertThat(window.bytes().length % PatchWindow.PADDING).isZero();
      var _ =
          PatchWindowHeader.decode(ByteBuffer.wrap(window.bytes()), window.blocks(), table.reuse());
    }
    return new MemoryPatch(newer, table.reuse(), windows);
  }

  static List<BlockSet> dataBlocks(MemoryDisk disk) throws FailureException {
    List<BlockSet> all = new ArrayList<>();
    for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
      all.add(disk.disk().dataBlocks(segment));
    }
    return all;
  }

  /** The table of a sender that has the older version. */
  static FingerprintTable table(MemoryDisk older) throws FailureException {
    FingerprintTable table =
        new FingerprintTable(older.geometry(), PAGES, ReuseGranularity.ANY_BYTES, TEMPORARY);
    for (BlockSet blocks : dataBlocks(older)) {
      add(table, blocks, older.asOlder());
    }
    return table;
  }

  public static FingerprintExchange startExchange(MemoryDisk newer, ReuseGranularity reuse)
      throws FailureException {
    return new FingerprintExchange(
        newer.list(), PAGES, reuse, TEMPORARY, FingerprintExchange.MAX_OUTLINE_BYTES);
  }

  static FingerprintResponder answers(MemoryDisk older, ReuseGranularity reuse) {
    return new FingerprintResponder(older.asOlder(), PAGES, reuse, StopSignal.NONE);
  }

  /** Asks all questions that are left, and returns their answers. */
  static List<byte[]> complete(
      FingerprintExchange exchange,
      FingerprintResponder responder,
      FingerprintExchange.NewerHashes hashes)
      throws FailureException, MessageFormatException {
    List<byte[]> all = new ArrayList<>();
    for (var next = exchange.nextRequest(); next.isPresent(); next = exchange.nextRequest()) {
      all.add(responder.respond(next.get()));
      exchange.accept(all.getLast(), hashes);
    }
    return all;
  }

  /**
   * Applies the windows, which must give the newer disk's blocks. Returns the bytes that would
   * cross a link: the windows, and the changed blocks that are in none of them.
   */
  long cost(MemoryDisk older) throws FailureException, MessageFormatException {
    PatchApplier applier = new PatchApplier(older.asOlder(), reuse, StopSignal.NONE);
    PatchBuffers buffers = new PatchBuffers();
    List<BlockSet> left = dataBlocks(newer);
    long cost = 0;
    for (PatchWindow sent : windows) {
      int segment = sent.blocks().segment();
      PatchWindow window = PatchWindow.decode(newer.geometry(), segment, sent.encode());
      byte[] plain = applier.apply(window, buffers);
      int at = 0;
      for (int block : window.blocks().numbers()) {
        assertThat(left.get(segment).contains(block)).as("block %d is wanted", block).isTrue();
        assertThat(holds(plain, at, window.blocks(), block))
            .as("block %d is right", block)
            .isTrue();
        at += window.blocks().length(block);
      }
      left.set(segment, left.get(segment).without(window.blocks().toBitSet()));
      cost += window.bytes().length;
    }
    for (BlockSet blocks : left) {
      for (int block : blocks.numbers()) {
        int at = (int) newer.geometry().blockOffset(blocks.segment(), block);
        cost += holds(older.bytes(), at, blocks, block) ? 0 : blocks.length(block);
      }
    }
    return cost;
  }

  private boolean holds(byte[] bytes, int at, BlockSet blocks, int block) {
    int from = (int) newer.geometry().blockOffset(blocks.segment(), block);
    int length = blocks.length(block);
    return at + length <= bytes.length
        && Arrays.equals(bytes, at, at + length, newer.bytes(), from, from + length);
  }

  static long cost(MemoryDisk older, MemoryDisk newer, Knowledge knowledge)
      throws FailureException, MessageFormatException {
    return of(older, newer, knowledge).cost(older);
  }

  /** A window with any plan, for these first blocks of a disk. */
  static PatchWindow window(
      SnapshotGeometry geometry, int blocks, PatchWindowHeader header, byte[] frame) {
    BitSet numbers = new BitSet();
    numbers.set(0, blocks);
    return new PatchWindow(new BlockSet(geometry, 0, numbers), header.encode(frame, frame.length));
  }

  /** Reads these blocks into the table, without cached fingerprints. */
  static void add(FingerprintTable table, BlockSet blocks, DeltaBase base) throws FailureException {
    table.add(blocks, new byte[blocks.count() * table.bytesPerBlock()], base, StopSignal.NONE);
  }
}
