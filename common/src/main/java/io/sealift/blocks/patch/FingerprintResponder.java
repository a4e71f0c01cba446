package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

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
  private static final int DATA_PER_RESPONSE_BYTE = 128;

  /**
   * Each response counts as at least this many bytes against the limit for all responses, so that a
   * sender cannot repeat tiny requests endlessly.
   */
  private static final int MIN_CHARGED_BYTES = 4096;

  /** Fewer blocks take less time than a helper needs to open the older version. */
  private static final int MIN_SHARED_BLOCKS = 32;

  private final DeltaBase base;
  private final PageHasher hasher;
  private final ReuseGranularity reuse;
  private final StopSignal stop;
  private Optional<FingerprintHelpers> helpers = Optional.empty();
  private long budgetBytes;

  /**
   * Creates a responder for one fingerprint exchange.
   *
   * @param reuse with {@code ANY_BYTES}, responses contain each page's anchor as well as its
   *     fingerprint
   */
  public FingerprintResponder(
      DeltaBase base, PageHasher hasher, ReuseGranularity reuse, StopSignal stop) {
    this.base = base;
    this.hasher = hasher;
    this.reuse = reuse;
    this.stop = stop;
    this.budgetBytes =
        2L * FingerprintExchange.MAX_RESPONSE_BYTES + base.maxDataBytes() / DATA_PER_RESPONSE_BYTE;
  }

  /** Lets further threads help with large requests, and returns this responder. */
  public FingerprintResponder withHelpers(FingerprintHelpers threads) {
    helpers = Optional.of(threads);
    return this;
  }

  /**
   * Answers one request in which the patch's sender asks for block checksums or page fingerprints
   * of the older version.
   *
   * @throws MessageFormatException if the request is malformed, or the responses have reached their
   *     total size limit
   */
  public byte[] respond(byte[] request) throws FailureException, MessageFormatException {
    require(budgetBytes > 0, "asks about the older version again and again");
    ByteBuffer in = ByteBuffer.wrap(request);
    try {
      byte kind = in.get();
      require(
          kind == FingerprintExchange.OUTLINE_REQUEST
              || (kind == FingerprintExchange.FINGERPRINTS_REQUEST && base.maxDataBytes() > 0),
          "asks an unknown question");
      byte[] response =
          kind == FingerprintExchange.OUTLINE_REQUEST
              ? encodeOutline(in.getInt())
              : encodeFingerprints(in);
      budgetBytes -= Math.max(MIN_CHARGED_BYTES, response.length);
      return response;
    } catch (BufferUnderflowException e) {
      throw new MessageFormatException("the question about the older version ends too early", e);
    }
  }

  private byte[] encodeOutline(int firstSegment) throws FailureException, MessageFormatException {
    require(firstSegment >= 0, "asks for an unknown segment");
    ByteBuffer out = ByteBuffer.allocate(FingerprintExchange.MAX_OUTLINE_BYTES);
    boolean isPresent = base.isPresent();
    out.putLong(isPresent ? base.geometry().sizeBytes() : 0).putInt(0);
    for (int segment = firstSegment;
        isPresent && segment < base.geometry().segmentCount();
        segment++) {
      stop.check();
      Optional<BlockHashes> hashes =
          base.hashes(segment).filter(segmentHashes -> !segmentHashes.blocks().isEmpty());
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
        out.putInt(FingerprintExchange.blockChecksum(hasher, hashes.get(), block));
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private byte[] encodeFingerprints(ByteBuffer in) throws FailureException, MessageFormatException {
    SnapshotGeometry geometry = base.geometry();
    List<Long> positions = new ArrayList<>();
    while (in.hasRemaining()) {
      int segment = in.getInt();
      require(segment >= 0 && segment < geometry.segmentCount(), "asks for an unknown segment");
      for (int block : BlockSet.decode(geometry, segment, in).numbers()) {
        positions.add(geometry.blockOffset(segment, block));
        require(
            (long) positions.size() * PageFingerprints.length(geometry, reuse)
                <= FingerprintExchange.MAX_RESPONSE_BYTES,
            "asks for too many blocks at once");
      }
    }
    return new Batch(positions, geometry.blockSizeBytes()).compute();
  }

  /**
   * The blocks of one request. The responder's thread computes them from the first one on, and
   * helpers from the last one backwards. So no thread waits for another, and at most one block is
   * computed twice by each helper.
   */
  private final class Batch implements StopSignal {
    private final List<Long> positions;
    private final int blockBytes;
    private final AtomicReferenceArray<byte @Nullable []> results;
    private final AtomicInteger lastUntaken;
    private volatile int ownIndex;

    Batch(List<Long> positions, int blockBytes) {
      this.positions = positions;
      this.blockBytes = blockBytes;
      this.results = new AtomicReferenceArray<>(positions.size());
      this.lastUntaken = new AtomicInteger(positions.size() - 1);
    }

    byte[] compute() throws FailureException {
      if (positions.size() >= MIN_SHARED_BLOCKS) {
        helpers.ifPresent(threads -> threads.start(this::help, this));
      }
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      byte[] plain = new byte[blockBytes];
      try {
        for (int index = 0; index < positions.size(); index++) {
          ownIndex = index;
          stop.check();
          byte[] ready = results.get(index);
          out.writeBytes(
              ready != null
                  ? ready
                  : PageFingerprints.of(base, positions.get(index), plain, hasher, reuse));
        }
        return out.toByteArray();
      } finally {
        ownIndex = positions.size();
        Arrays.fill(plain, (byte) 0);
      }
    }

    private void help(DeltaBase ownBase, StopSignal unused) throws FailureException {
      byte[] plain = new byte[blockBytes];
      try {
        for (int index = lastUntaken.getAndDecrement();
            index > ownIndex && ownBase.isPresent();
            index = lastUntaken.getAndDecrement()) {
          results.set(
              index, PageFingerprints.of(ownBase, positions.get(index), plain, hasher, reuse));
        }
      } finally {
        Arrays.fill(plain, (byte) 0);
      }
    }

    /** Ends the wait of a helper that is no longer needed. */
    @Override
    public void check() throws FailureException {
      if (isAbandoned()) {
        throw new FailureException(FailureCode.CANCELLED, "the fingerprints are complete");
      }
    }

    @Override
    public boolean isAbandoned() {
      return ownIndex == positions.size();
    }
  }

  private static void require(boolean condition, String violation) throws MessageFormatException {
    if (!condition) {
      throw new MessageFormatException("the sender " + violation);
    }
  }
}
