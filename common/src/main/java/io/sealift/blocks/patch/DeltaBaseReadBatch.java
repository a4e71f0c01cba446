package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Collects reads of an older version, and runs them in the order of the disk. So each old block is
 * decrypted and decompressed once. Confined to one thread.
 */
final class DeltaBaseReadBatch {
  /**
   * The number of zeros before a dictionary's content. Without them, zstd could mistake raw content
   * that starts with its magic number for a trained dictionary.
   */
  static final int DICTIONARY_START = 8;

  @SuppressWarnings("ArrayRecordComponent") // Safe: equals and hashCode are never called.
  private record Read(PatchInstruction instruction, byte[] target, int offset) {}

  private final List<Read> reads = new ArrayList<>();

  void add(PatchInstruction instruction, byte[] target, int offset) {
    reads.add(new Read(instruction, target, offset));
  }

  /**
   * Queues the reads of the old bytes that form a patch window's zstd dictionary. Returns the array
   * that {@link #run} will fill with them, after {@link #DICTIONARY_START} zeros.
   */
  byte[] addDictionary(PatchWindowHeader header, PatchBuffers buffers) {
    byte[] dictionary = buffers.dictionary.zeros(DICTIONARY_START + header.dictionaryBytes());
    int offset = DICTIONARY_START;
    for (PatchInstruction instruction : header.dictionary()) {
      add(instruction, dictionary, offset);
      offset += instruction.length();
    }
    return dictionary;
  }

  /**
   * Runs all reads. Unreadable ranges are skipped, so the blocks that need them later fail their
   * hash check.
   */
  void run(DeltaBase base, StopSignal stop) throws FailureException {
    // Split the reads at block boundaries. DeltaBase caches only one block, so many reads across
    // one boundary would otherwise reload both blocks each time.
    List<Read> splitReads = new ArrayList<>();
    int blockBytes = base.blockBytes();
    for (Read read : reads) {
      PatchInstruction instruction = read.instruction();
      for (int sliceOffset = 0; sliceOffset < instruction.length(); ) {
        int length =
            (int)
                Math.min(
                    instruction.length() - sliceOffset,
                    blockBytes - (instruction.sourceOffset() + sliceOffset) % blockBytes);
        splitReads.add(
            new Read(
                instruction.slice(sliceOffset, length),
                read.target(),
                read.offset() + sliceOffset));
        sliceOffset += length;
      }
    }
    splitReads.sort(Comparator.comparingLong(splitRead -> splitRead.instruction().sourceOffset()));
    for (Read splitRead : splitReads) {
      stop.check();
      var _ =
          base.read(
              splitRead.instruction().sourceOffset(),
              splitRead.target(),
              splitRead.offset(),
              splitRead.instruction().length());
    }
  }
}
