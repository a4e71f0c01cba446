package io.sealift.blocks.patch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.Blocks;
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

/** The units that turn one disk into another. All of them are checked against the limits. */
public record MemoryPatch(MemoryDisk newer, Reuse reuse, List<Unit> units) {
  public static final Pages PAGES = new Pages(7);

  /** For page tables, whose files have no names. */
  public static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  static final long ENOUGH_MEMORY = 1 << 30;

  /** How much a sender knows of the older version. */
  public enum Knowledge {
    BYTES(Reuse.ANY_BYTES),
    SURVEY(Reuse.ANY_BYTES),
    WHOLE_PAGES(Reuse.WHOLE_PAGES);

    private final Reuse reuse;

    Knowledge(Reuse reuse) {
      this.reuse = reuse;
    }
  }

  public static MemoryPatch of(MemoryDisk older, MemoryDisk newer, Knowledge knowledge)
      throws FailureException, MessageFormatException {
    if (knowledge == Knowledge.BYTES) {
      try (PageTable table = table(older)) {
        return of(newer, table, older.asOlder(), ENOUGH_MEMORY);
      }
    }
    try (Survey survey = survey(newer, knowledge.reuse)) {
      var unused = complete(survey, answers(older, knowledge.reuse), newer::hashes);
      return of(newer, survey.table().orElseThrow(), OlderVersion.none(), ENOUGH_MEMORY);
    }
  }

  static MemoryPatch of(MemoryDisk newer, PageTable table, OlderVersion bytes, long indexBytes)
      throws FailureException, MessageFormatException {
    OlderPages pages = new OlderPages(table, indexBytes, StopSignal.NONE);
    UnitMaker maker = new UnitMaker(newer.disk(), Optional.of(pages), bytes, StopSignal.NONE);
    UnitBuffers buffers = new UnitBuffers();
    List<Unit> units = new ArrayList<>();
    for (Blocks blocks : dataBlocks(newer)) {
      maker.make(blocks, buffers::lend, units::add);
    }
    for (Unit unit : units) {
      assertThat(unit.bytes().length)
          .isLessThanOrEqualTo(Unit.maxBytes(newer.geometry()))
          .isLessThan((int) unit.blocks().bytes());
      assertThat(unit.bytes().length % Unit.PADDING).isZero();
      var unused = UnitPlan.decode(ByteBuffer.wrap(unit.bytes()), unit.blocks(), table.reuse());
    }
    return new MemoryPatch(newer, table.reuse(), units);
  }

  static List<Blocks> dataBlocks(MemoryDisk disk) throws FailureException {
    List<Blocks> all = new ArrayList<>();
    for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
      all.add(disk.disk().dataBlocks(segment));
    }
    return all;
  }

  /** The table of a sender that has the older version. */
  static PageTable table(MemoryDisk older) throws FailureException {
    PageTable table = new PageTable(older.geometry(), PAGES, Reuse.ANY_BYTES, TEMPORARY);
    for (Blocks blocks : dataBlocks(older)) {
      table.add(blocks, older.asOlder(), StopSignal.NONE);
    }
    return table;
  }

  public static Survey survey(MemoryDisk newer, Reuse reuse) throws FailureException {
    return new Survey(newer.list(), PAGES, reuse, TEMPORARY, Survey.MAX_OUTLINE_BYTES);
  }

  static SurveyAnswers answers(MemoryDisk older, Reuse reuse) {
    return new SurveyAnswers(older.asOlder(), PAGES, reuse, StopSignal.NONE);
  }

  /** Asks all questions that are left, and returns their answers. */
  static List<byte[]> complete(Survey survey, SurveyAnswers answers, Survey.NewerHashes hashes)
      throws FailureException, MessageFormatException {
    List<byte[]> all = new ArrayList<>();
    for (var next = survey.question(); next.isPresent(); next = survey.question()) {
      all.add(answers.answer(next.get()));
      survey.accept(all.get(all.size() - 1), hashes);
    }
    return all;
  }

  /**
   * Applies the units, which must give the newer disk's blocks. Returns the bytes that would cross
   * a link: the units, and the changed blocks that are in none of them.
   */
  long cost(MemoryDisk older) throws FailureException, MessageFormatException {
    UnitApplier applier = new UnitApplier(older.asOlder(), reuse, StopSignal.NONE);
    UnitBuffers buffers = new UnitBuffers();
    List<Blocks> left = dataBlocks(newer);
    long cost = 0;
    for (Unit sent : units) {
      int segment = sent.blocks().segment();
      Unit unit = Unit.decode(newer.geometry(), segment, sent.encode());
      byte[] plain = applier.apply(unit, buffers);
      int at = 0;
      for (int block : unit.blocks().numbers()) {
        assertThat(left.get(segment).contains(block)).as("block %d is wanted", block).isTrue();
        assertThat(holds(plain, at, unit.blocks(), block)).as("block %d is right", block).isTrue();
        at += unit.blocks().length(block);
      }
      left.set(segment, left.get(segment).without(unit.blocks().toBitSet()));
      cost += unit.bytes().length;
    }
    for (Blocks blocks : left) {
      for (int block : blocks.numbers()) {
        int at = (int) newer.geometry().blockOffset(blocks.segment(), block);
        cost += holds(older.bytes(), at, blocks, block) ? 0 : blocks.length(block);
      }
    }
    return cost;
  }

  private boolean holds(byte[] bytes, int at, Blocks blocks, int block) {
    int from = (int) newer.geometry().blockOffset(blocks.segment(), block);
    int length = blocks.length(block);
    return at + length <= bytes.length
        && Arrays.equals(bytes, at, at + length, newer.bytes(), from, from + length);
  }

  static long cost(MemoryDisk older, MemoryDisk newer, Knowledge knowledge)
      throws FailureException, MessageFormatException {
    return of(older, newer, knowledge).cost(older);
  }

  /** A unit with any plan, for these first blocks of a disk. */
  static Unit unit(SnapshotGeometry geometry, int blocks, UnitPlan plan, byte[] frame) {
    BitSet numbers = new BitSet();
    numbers.set(0, blocks);
    return new Unit(new Blocks(geometry, 0, numbers), plan.encode(frame, frame.length));
  }
}
