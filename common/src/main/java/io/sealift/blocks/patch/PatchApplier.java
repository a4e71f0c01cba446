package io.sealift.blocks.patch;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdException;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;

/**
 * Reconstructs blocks from patch windows and the older version. The windows are untrusted, so the
 * caller must check each resulting block against its hash.
 *
 * @param reuse whether a patch may copy any bytes of the older version, or only whole pages
 */
public record PatchApplier(DeltaBase older, ReuseGranularity reuse, StopSignal stop) {
  /**
   * Reconstructs the blocks of a patch window. Returns an array that belongs to {@code buffers},
   * with the blocks concatenated at its start.
   *
   * @throws MessageFormatException if the window is malformed, exceeds a limit, or copies parts of
   *     pages although its {@link ReuseGranularity} allows only whole ones
   */
  public byte[] apply(PatchWindow unit, PatchBuffers buffers)
      throws FailureException, MessageFormatException {
    ByteBuffer frame = ByteBuffer.wrap(unit.bytes());
    PatchWindowHeader plan = PatchWindowHeader.decode(frame, unit.blocks(), reuse);
    byte[] plain = buffers.plain.zeros((int) unit.blocks().bytes());
    DeltaBaseReadBatch reads = new DeltaBaseReadBatch();
    byte[] dictionary = reads.addDictionary(plan, buffers);
    int at = 0;
    for (PatchInstruction step : plan.steps()) {
      if (step.isCopy()) {
        reads.add(step, plain, at);
      }
      at += step.length();
    }
    reads.run(older, stop);

    ByteBuffer fresh = ByteBuffer.wrap(decompress(frame, plan, dictionary, buffers));
    at = 0;
    for (PatchInstruction step : plan.steps()) {
      if (step.from() == PatchInstruction.NEW) {
        fresh.get(plain, at, step.length());
      }
      at += step.length();
    }
    return plain;
  }

  /**
   * Decompresses the bytes that the patch window does not copy from the older version. Uses one
   * call instead of streaming, because a streaming zstd decoder allocates as much memory as the
   * untrusted frame asks for.
   */
  @SuppressWarnings("ByteBufferBackingArray") // The buffer wraps the whole patch window.
  private static byte[] decompress(
      ByteBuffer frame, PatchWindowHeader plan, byte[] dictionary, PatchBuffers buffers)
      throws MessageFormatException {
    int length = plan.newBytes();
    byte[] fresh = buffers.fresh.zeros(length);
    if (length == 0) {
      return fresh;
    }
    try (ZstdDictDecompress old =
            new ZstdDictDecompress(
                dictionary, 0, DeltaBaseReadBatch.DICTIONARY_START + plan.dictionaryBytes());
        ZstdDecompressCtx zstd = new ZstdDecompressCtx()) {
      int got =
          zstd.loadDict(old)
              .decompressByteArray(
                  fresh, 0, length, frame.array(), frame.position(), frame.remaining());
      if (got != length) {
        throw new MessageFormatException("a unit of the patch has too few new bytes");
      }
      return fresh;
    } catch (ZstdException e) {
      throw new MessageFormatException("a unit of the patch has a malformed frame", e);
    }
  }
}
