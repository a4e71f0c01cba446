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
  private record Read(PatchInstruction run, byte[] into, int offset) {}

  private final List<Read> reads = new ArrayList<>();

  void add(PatchInstruction run, byte[] into, int offset) {
    reads.add(new Read(run, into, offset));
  }

  /**
   * Queues the reads of the old bytes that form a patch window's zstd dictionary. Returns the array
   * that {@link #run} will fill with them, after {@link #DICTIONARY_START} zeros.
   */
  byte[] addDictionary(PatchWindowHeader plan, PatchBuffers buffers) {
    byte[] dictionary = buffers.dictionary.zeros(DICTIONARY_START + plan.dictionaryBytes());
    int offset = DICTIONARY_START;
    for (PatchInstruction run : plan.dictionary()) {
      add(run, dictionary, offset);
      offset += run.length();
    }
    return dictionary;
  }

  /**
   * Runs all reads. Unreadable ranges are skipped, so the blocks that need them later fail their
   * hash check.
   */
  void run(DeltaBase older, StopSignal stop) throws FailureException {
    // Split the reads at block boundaries. DeltaBase caches only one block, so many reads across
    // one boundary would otherwise reload both blocks each time.
    List<Read> pieces = new ArrayList<>();
    int blockBytes = older.blockBytes();
    for (Read read : reads) {
      PatchInstruction run = read.run();
      for (int done = 0; done < run.length(); ) {
        int length =
            (int) Math.min(run.length() - done, blockBytes - (run.from() + done) % blockBytes);
        pieces.add(new Read(run.slice(done, length), read.into(), read.offset() + done));
        done += length;
      }
    }
    pieces.sort(Comparator.comparingLong(piece -> piece.run().from()));
    for (Read piece : pieces) {
      stop.check();
      var unused =
          older.read(piece.run().from(), piece.into(), piece.offset(), piece.run().length());
    }
  }
}
