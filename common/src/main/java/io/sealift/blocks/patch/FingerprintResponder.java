package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The receiver's side of a {@link FingerprintExchange}: answers the sender's requests for checksums
 * and fingerprints of the older version. The total size of the responses is limited, so a sender
 * cannot use up a metered link. Use it only on the thread that uses its {@link DeltaBase}.
 */
public final class FingerprintResponder {
  /**
   * Limits the total size of all responses to about 1/128 of the older version's data. That is
   * twice what an honest sender requests, even with the smallest blocks.
   */
  private static final int DATA_PER_ANSWER_BYTE = 128;

  /**
   * Each response counts as at least this many bytes against the limit for all responses, so that a
   * sender cannot repeat tiny requests endlessly.
   */
  private static final int LEAST_BYTES = 4096;

  private final DeltaBase older;
  private final PageHasher pages;
  private final ReuseGranularity reuse;
  private final StopSignal stop;
  private long budget;

  /**
   * Creates a responder for one fingerprint exchange.
   *
   * @param reuse with {@code ANY_BYTES}, responses contain each page's anchor as well as its
   *     fingerprint
   */
  public FingerprintResponder(
      DeltaBase older, PageHasher pages, ReuseGranularity reuse, StopSignal stop) {
    this.older = older;
    this.pages = pages;
    this.reuse = reuse;
    this.stop = stop;
    this.budget =
        2L * FingerprintExchange.MAX_ANSWER_BYTES + older.maxDataBytes() / DATA_PER_ANSWER_BYTE;
  }

  /**
   * Answers one request in which the patch's sender asks for block checksums or page fingerprints
   * of the older version.
   *
   * @throws MessageFormatException if the request is malformed, or the responses have reached their
   *     total size limit
   */
  public byte[] respond(byte[] question) throws FailureException, MessageFormatException {
    require(budget > 0, "asks about the older version again and again");
    ByteBuffer in = ByteBuffer.wrap(question);
    try {
      byte kind = in.get();
      require(
          kind == FingerprintExchange.OUTLINE
              || (kind == FingerprintExchange.PRINTS && older.maxDataBytes() > 0),
          "asks an unknown question");
      byte[] answer = kind == FingerprintExchange.OUTLINE ? outline(in.getInt()) : prints(in);
      budget -= Math.max(LEAST_BYTES, answer.length);
      return answer;
    } catch (BufferUnderflowException e) {
      throw new MessageFormatException("the question about the older version ends too early", e);
    }
  }

  private byte[] outline(int first) throws FailureException, MessageFormatException {
    require(first >= 0, "asks for an unknown segment");
    ByteBuffer out = ByteBuffer.allocate(FingerprintExchange.MAX_OUTLINE_BYTES);
    boolean isPresent = older.isPresent();
    out.putLong(isPresent ? older.geometry().sizeBytes() : 0).putInt(0);
    for (int segment = first; isPresent && segment < older.geometry().segmentCount(); segment++) {
      stop.check();
      Optional<BlockHashes> hashes = older.hashes(segment).filter(own -> !own.blocks().isEmpty());
      if (hashes.isEmpty()) {
        continue;
      }
      BlockSet blocks = hashes.get().blocks();
      if (blocks.encode().length + (1 + blocks.count()) * Integer.BYTES > out.remaining()) {
        out.putInt(Long.BYTES, segment);
        break;
      }
      out.putInt(segment).put(blocks.encode());
      for (int block : blocks.numbers()) {
        out.putInt(FingerprintExchange.mark(pages, hashes.get(), block));
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private byte[] prints(ByteBuffer in) throws FailureException, MessageFormatException {
    SnapshotGeometry geometry = older.geometry();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    byte[] plain = new byte[geometry.blockSizeBytes()];
    try {
      while (in.hasRemaining()) {
        int segment = in.getInt();
        require(segment >= 0 && segment < geometry.segmentCount(), "asks for an unknown segment");
        for (int block : BlockSet.decode(geometry, segment, in).numbers()) {
          stop.check();
          out.writeBytes(
              PageFingerprints.of(
                  older, geometry.blockOffset(segment, block), plain, pages, reuse));
          require(
              out.size() <= FingerprintExchange.MAX_ANSWER_BYTES,
              "asks for too many blocks at once");
        }
      }
      return out.toByteArray();
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  private static void require(boolean holds, String complaint) throws MessageFormatException {
    if (!holds) {
      throw new MessageFormatException("the sender " + complaint);
    }
  }
}
