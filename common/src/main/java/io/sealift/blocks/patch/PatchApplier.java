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
public record PatchApplier(DeltaBase base, ReuseGranularity reuse, StopSignal stop) {
  /**
   * Reconstructs the blocks of a patch window. Returns an array that belongs to {@code buffers},
   * with the blocks concatenated at its start.
   *
   * @throws MessageFormatException if the window is malformed, exceeds a limit, or copies parts of
   *     pages although its {@link ReuseGranularity} allows only whole ones
   */
  public byte[] apply(PatchWindow window, PatchBuffers buffers)
      throws FailureException, MessageFormatException {
    ByteBuffer frame = ByteBuffer.wrap(window.bytes());
    PatchWindowHeader header = PatchWindowHeader.decode(frame, window.blocks(), reuse);
    byte[] plain = buffers.plain.zeros((int) window.blocks().bytes());
    DeltaBaseReadBatch reads = new DeltaBaseReadBatch();
    byte[] dictionary = reads.addDictionary(header, buffers);
    int offset = 0;
    for (PatchInstruction instruction : header.instructions()) {
      if (instruction.isCopy()) {
        reads.add(instruction, plain, offset);
      }
      offset += instruction.length();
    }
    reads.run(base, stop);

    ByteBuffer newBytes = ByteBuffer.wrap(decompress(frame, header, dictionary, buffers));
    offset = 0;
    for (PatchInstruction instruction : header.instructions()) {
      if (instruction.sourceOffset() == PatchInstruction.NEW) {
        newBytes.get(plain, offset, instruction.length());
      }
      offset += instruction.length();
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
      ByteBuffer frame, PatchWindowHeader header, byte[] dictionary, PatchBuffers buffers)
      throws MessageFormatException {
    int length = header.newBytes();
    byte[] newBytes = buffers.newBytes.zeros(length);
    if (length == 0) {
      return newBytes;
    }
    try (ZstdDictDecompress zstdDictionary =
            new ZstdDictDecompress(
                dictionary, 0, DeltaBaseReadBatch.DICTIONARY_START + header.dictionaryBytes());
        ZstdDecompressCtx zstd = new ZstdDecompressCtx()) {
      int decompressedBytes =
          zstd.loadDict(zstdDictionary)
              .decompressByteArray(
                  newBytes, 0, length, frame.array(), frame.position(), frame.remaining());
      if (decompressedBytes != length) {
        throw new MessageFormatException("a patch window has too few new bytes");
      }
      return newBytes;
    } catch (ZstdException e) {
      throw new MessageFormatException("a patch window has a malformed frame", e);
    }
  }
}
