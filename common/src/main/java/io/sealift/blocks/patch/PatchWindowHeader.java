package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.MessageFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The header of a {@link PatchWindow}, with the instructions that rebuild its blocks. All numbers
 * are encoded as LEB128. A <em>run</em> is a byte range of the older version. Its <em>distance</em>
 * is its offset from the end of the previous run, with the sign in the lowest bit.
 *
 * <pre>
 * unit       = runs ‖ dictionary ‖ steps ‖ length of the frame ‖ zstd frame ‖ zeros
 * dictionary = for each run: bytes ‖ distance
 * steps      = until the blocks are full: 4 × bytes + (0 copy, 1 zeros, 2 new) ‖ distance of a copy
 * </pre>
 *
 * @param dictionary the ranges of the older version that form the zstd dictionary
 */
record PatchWindowHeader(List<PatchInstruction> dictionary, List<PatchInstruction> instructions) {
  private static final int KIND_COUNT = 4;
  private static final int DIGIT_BITS = 7;
  private static final int DIGIT_MASK = 0x7F;
  private static final int CONTINUATION_BIT = 0x80;

  /**
   * The most patch instructions that a window may have per page of output. Each instruction can
   * make the receiver read a block of the older version, so a hostile sender could waste its time
   * with many. An honest encoder stays within this limit.
   */
  private static final int MAX_INSTRUCTIONS_PER_PAGE = 3;

  int newBytes() {
    return instructions.stream()
        .filter(instruction -> instruction.sourceOffset() == PatchInstruction.NEW)
        .mapToInt(PatchInstruction::length)
        .sum();
  }

  int dictionaryBytes() {
    return dictionary.stream().mapToInt(PatchInstruction::length).sum();
  }

  /**
   * Encodes a whole patch window: this header, the first {@code length} bytes of the zstd frame,
   * and padding.
   */
  byte[] encode(byte[] frame, int length) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writeVarint(out, dictionary.size());
    long previousEnd = 0;
    for (PatchInstruction run : dictionary) {
      writeVarint(out, run.length());
      previousEnd = writeDistance(out, run, previousEnd);
    }
    previousEnd = 0;
    for (PatchInstruction instruction : instructions) {
      writeVarint(
          out,
          (long) instruction.length() * KIND_COUNT
              + (instruction.isCopy() ? 0 : -instruction.sourceOffset()));
      previousEnd =
          instruction.isCopy() ? writeDistance(out, instruction, previousEnd) : previousEnd;
    }
    writeVarint(out, length);
    int paddedLength = Math.ceilDiv(out.size() + length, PatchWindow.PADDING) * PatchWindow.PADDING;
    return ByteBuffer.allocate(paddedLength).put(out.toByteArray()).put(frame, 0, length).array();
  }

  private static long writeDistance(
      ByteArrayOutputStream out, PatchInstruction run, long previousEnd) {
    long distance = run.sourceOffset() - previousEnd;
    writeVarint(out, (distance << 1) ^ (distance >> (Long.SIZE - 1)));
    return run.sourceOffset() + run.length();
  }

  private static void writeVarint(ByteArrayOutputStream out, long number) {
    long remainingBits = number;
    for (; remainingBits > DIGIT_MASK; remainingBits >>>= DIGIT_BITS) {
      out.write((int) (remainingBits & DIGIT_MASK) | CONTINUATION_BIT);
    }
    out.write((int) remainingBits);
  }

  /**
   * Parses the header of a patch window for these blocks, and sets the buffer's position and limit
   * to the zstd frame. Refuses headers with which a hostile sender could exhaust memory or time, or
   * probe the older version more finely than {@code reuse} allows.
   */
  static PatchWindowHeader decode(ByteBuffer in, BlockSet blocks, ReuseGranularity reuse)
      throws MessageFormatException {
    require(blocks.bytes() <= PatchWindow.MAX_PLAIN_BYTES, "has too many blocks");
    PatchWindowHeader header =
        new PatchWindowHeader(readDictionary(in), readInstructions(in, (int) blocks.bytes()));
    require(
        header.newBytes() <= PatchWindow.maxNewBytes(blocks.geometry()), "has too many new bytes");
    require(
        reuse == ReuseGranularity.ANY_BYTES || header.usesWholePages(), "uses parts of old pages");
    int frameBytes = (int) readVarint(in, in.capacity());
    require(frameBytes <= in.remaining(), "ends too early");
    in.limit(in.position() + frameBytes);
    return header;
  }

  private static List<PatchInstruction> readDictionary(ByteBuffer in)
      throws MessageFormatException {
    List<PatchInstruction> runs = new ArrayList<>();
    int remainingBytes = PatchWindow.MAX_DICTIONARY_BYTES;
    long previousEnd = 0;
    for (long remainingRuns = readVarint(in, remainingBytes / PageHasher.PAGE_BYTES);
        remainingRuns > 0;
        remainingRuns--) {
      PatchInstruction run = readCopy(in, (int) readVarint(in, remainingBytes), previousEnd);
      runs.add(run);
      remainingBytes -= run.length();
      previousEnd = run.sourceOffset() + run.length();
    }
    return runs;
  }

  private static List<PatchInstruction> readInstructions(ByteBuffer in, int bytes)
      throws MessageFormatException {
    List<PatchInstruction> instructions = new ArrayList<>();
    long previousEnd = 0;
    for (int remainingBytes = bytes;
        remainingBytes > 0;
        remainingBytes -= instructions.getLast().length()) {
      require(
          instructions.size() < MAX_INSTRUCTIONS_PER_PAGE * PageHasher.pageCount(bytes),
          "has too many steps");
      long number = readVarint(in, (long) remainingBytes * KIND_COUNT + KIND_COUNT - 1);
      int length = (int) (number / KIND_COUNT);
      long kind = -(number % KIND_COUNT);
      require(length > 0 && kind >= PatchInstruction.NEW, "has an unknown step");
      PatchInstruction instruction =
          kind == 0 ? readCopy(in, length, previousEnd) : new PatchInstruction(length, kind);
      previousEnd = instruction.isCopy() ? instruction.sourceOffset() + length : previousEnd;
      instructions.add(instruction);
    }
    return instructions;
  }

  private static PatchInstruction readCopy(ByteBuffer in, int length, long previousEnd)
      throws MessageFormatException {
    long number = readVarint(in, 2 * SnapshotGeometry.MAX_SIZE_BYTES);
    long sourceOffset = previousEnd + ((number >>> 1) ^ -(number & 1));
    require(
        sourceOffset >= 0 && sourceOffset + length <= SnapshotGeometry.MAX_SIZE_BYTES,
        "reads outside of any disk");
    return new PatchInstruction(length, sourceOffset);
  }

  /**
   * Whether the patch window copies only whole, aligned pages, and has no zstd dictionary. The
   * destination must be aligned too: by splitting an old page across two blocks, a hostile sender
   * could guess its content piece by piece.
   */
  private boolean usesWholePages() {
    int offset = 0;
    for (PatchInstruction instruction : instructions) {
      if (instruction.isCopy()
          && (offset | instruction.sourceOffset() | instruction.length()) % PageHasher.PAGE_BYTES
              != 0) {
        return false;
      }
      offset += instruction.length();
    }
    return dictionary.isEmpty();
  }

  private static long readVarint(ByteBuffer in, long max) throws MessageFormatException {
    long number = 0;
    int digit = CONTINUATION_BIT;
    for (int shift = 0; digit >= CONTINUATION_BIT; shift += DIGIT_BITS) {
      require(in.hasRemaining() && shift < Long.SIZE - DIGIT_BITS - 1, "has a malformed number");
      digit = Byte.toUnsignedInt(in.get());
      number |= (long) (digit & DIGIT_MASK) << shift;
    }
    require(number <= max, "exceeds a limit");
    return number;
  }

  private static void require(boolean condition, String problem) throws MessageFormatException {
    if (!condition) {
      throw new MessageFormatException("a patch window " + problem);
    }
  }
}
