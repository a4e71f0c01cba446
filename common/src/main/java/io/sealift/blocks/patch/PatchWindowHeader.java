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
record PatchWindowHeader(List<PatchInstruction> dictionary, List<PatchInstruction> steps) {
  private static final int KINDS = 4;
  private static final int DIGIT_BITS = 7;
  private static final int DIGIT_MASK = 0x7F;
  private static final int MORE = 0x80;

  /**
   * The most patch instructions that a window may have per page of output. Each instruction can
   * make the receiver read a block of the older version, so a hostile sender could waste its time
   * with many. An honest encoder stays within this limit.
   */
  private static final int MAX_STEPS_PER_PAGE = 3;

  int newBytes() {
    return steps.stream()
        .filter(step -> step.from() == PatchInstruction.NEW)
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
    write(out, dictionary.size());
    long end = 0;
    for (PatchInstruction run : dictionary) {
      write(out, run.length());
      end = writeDistance(out, run, end);
    }
    end = 0;
    for (PatchInstruction step : steps) {
      write(out, (long) step.length() * KINDS + (step.isCopy() ? 0 : -step.from()));
      end = step.isCopy() ? writeDistance(out, step, end) : end;
    }
    write(out, length);
    int padded =
        (out.size() + length + PatchWindow.PADDING - 1) / PatchWindow.PADDING * PatchWindow.PADDING;
    return ByteBuffer.allocate(padded).put(out.toByteArray()).put(frame, 0, length).array();
  }

  private static long writeDistance(ByteArrayOutputStream out, PatchInstruction run, long end) {
    long distance = run.from() - end;
    write(out, (distance << 1) ^ (distance >> (Long.SIZE - 1)));
    return run.from() + run.length();
  }

  private static void write(ByteArrayOutputStream out, long number) {
    long left = number;
    for (; left > DIGIT_MASK; left >>>= DIGIT_BITS) {
      out.write((int) (left & DIGIT_MASK) | MORE);
    }
    out.write((int) left);
  }

  /**
   * Parses the header of a patch window for these blocks, and sets the buffer's position and limit
   * to the zstd frame. Refuses headers with which a hostile sender could exhaust memory or time, or
   * probe the older version more finely than {@code reuse} allows.
   */
  static PatchWindowHeader decode(ByteBuffer in, BlockSet blocks, ReuseGranularity reuse)
      throws MessageFormatException {
    require(blocks.bytes() <= PatchWindow.MAX_PLAIN_BYTES, "has too many blocks");
    PatchWindowHeader plan =
        new PatchWindowHeader(readDictionary(in), readSteps(in, (int) blocks.bytes()));
    require(
        plan.newBytes() <= PatchWindow.maxNewBytes(blocks.geometry()), "has too many new bytes");
    require(
        reuse == ReuseGranularity.ANY_BYTES || plan.usesWholePages(), "uses parts of old pages");
    int frameBytes = (int) read(in, in.capacity());
    require(frameBytes <= in.remaining(), "ends too early");
    in.limit(in.position() + frameBytes);
    return plan;
  }

  private static List<PatchInstruction> readDictionary(ByteBuffer in)
      throws MessageFormatException {
    List<PatchInstruction> runs = new ArrayList<>();
    int room = PatchWindow.MAX_DICTIONARY_BYTES;
    long end = 0;
    for (long left = read(in, room / PageHasher.BYTES); left > 0; left--) {
      PatchInstruction run = readCopy(in, (int) read(in, room), end);
      runs.add(run);
      room -= run.length();
      end = run.from() + run.length();
    }
    return runs;
  }

  private static List<PatchInstruction> readSteps(ByteBuffer in, int bytes)
      throws MessageFormatException {
    List<PatchInstruction> steps = new ArrayList<>();
    long end = 0;
    for (int left = bytes; left > 0; left -= steps.get(steps.size() - 1).length()) {
      require(steps.size() < MAX_STEPS_PER_PAGE * PageHasher.count(bytes), "has too many steps");
      long number = read(in, (long) left * KINDS + KINDS - 1);
      int length = (int) (number / KINDS);
      long kind = -(number % KINDS);
      require(length > 0 && kind >= PatchInstruction.NEW, "has an unknown step");
      PatchInstruction step =
          kind == 0 ? readCopy(in, length, end) : new PatchInstruction(length, kind);
      end = step.isCopy() ? step.from() + length : end;
      steps.add(step);
    }
    return steps;
  }

  private static PatchInstruction readCopy(ByteBuffer in, int length, long end)
      throws MessageFormatException {
    long number = read(in, 2 * SnapshotGeometry.MAX_SIZE_BYTES);
    long from = end + ((number >>> 1) ^ -(number & 1));
    require(
        from >= 0 && from + length <= SnapshotGeometry.MAX_SIZE_BYTES, "reads outside of any disk");
    return new PatchInstruction(length, from);
  }

  /**
   * Whether the patch window copies only whole, aligned pages, and has no zstd dictionary. The
   * destination must be aligned too: by splitting an old page across two blocks, a hostile sender
   * could guess its content piece by piece.
   */
  private boolean usesWholePages() {
    int at = 0;
    for (PatchInstruction step : steps) {
      if (step.isCopy() && (at | step.from() | step.length()) % PageHasher.BYTES != 0) {
        return false;
      }
      at += step.length();
    }
    return dictionary.isEmpty();
  }

  private static long read(ByteBuffer in, long most) throws MessageFormatException {
    long number = 0;
    int digit = MORE;
    for (int shift = 0; digit >= MORE; shift += DIGIT_BITS) {
      require(in.hasRemaining() && shift < Long.SIZE - DIGIT_BITS - 1, "has a malformed number");
      digit = Byte.toUnsignedInt(in.get());
      number |= (long) (digit & DIGIT_MASK) << shift;
    }
    require(number <= most, "exceeds a limit");
    return number;
  }

  private static void require(boolean holds, String complaint) throws MessageFormatException {
    if (!holds) {
      throw new MessageFormatException("a unit of the patch " + complaint);
    }
  }
}
