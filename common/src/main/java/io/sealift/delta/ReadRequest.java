package io.sealift.delta;

import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.protocol.MessageFormatException;
import io.sealift.signature.Hashes;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request for some blocks in a read session, and the format of its answer. It is a {@code GET} at
 * the block port. Its proof and the key of its answer are derived from the session's key and the
 * request. The answer is one message for each block.
 *
 * @param number from 1. An agent accepts each number once, so no key is used twice
 * @param bitmap a {@link Blocks#bitmap} of up to {@link PartRequest#MAX_BYTES}, or of one block
 */
public record ReadRequest(
    String sessionId, long number, int segment, String bitmap, boolean isCompressed) {
  /** Start of the paths at both ports. */
  public static final String PREFIX = "/v1/reads/";

  private static final Pattern PATH =
      Pattern.compile(PREFIX + "([a-z0-9-]{1,64})/(\\d{1,18})/(\\d{1,9})/(plain|compressed)");

  /** Reads a request from its path and its header {@code Sealift-Blocks}. Empty if it is none. */
  public static Optional<ReadRequest> parse(String path, String bitmap) {
    Matcher parts = PATH.matcher(path);
    return parts.matches()
        ? Optional.of(
            new ReadRequest(
                parts.group(1),
                Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                bitmap,
                parts.group(4).equals("compressed")))
        : Optional.empty();
  }

  public String path() {
    return PREFIX
        + sessionId
        + "/"
        + number
        + "/"
        + segment
        + (isCompressed ? "/compressed" : "/plain");
  }

  /** The header {@code Authorization}. It proves that the client knows the session's key. */
  public String authorization(byte[] sessionKey) {
    return "Sealift-Read " + HexFormat.of().formatHex(derive(sessionKey, "proof"));
  }

  /** The key of the {@link SealedChannel} that carries the answer. */
  public byte[] answerKey(byte[] sessionKey) {
    return derive(sessionKey, "answer");
  }

  private byte[] derive(byte[] sessionKey, String purpose) {
    return Hashes.hmacSha256(sessionKey, purpose, path(), bitmap);
  }

  /** Sends the blocks of this disk. A damaged block fails after those before it were sent. */
  public void answer(Disk disk, SealedChannel channel, SegmentSender.Meter meter)
      throws FailureException {
    disk.copy(
        blocks(disk.geometry()),
        (block, plain, length) -> {
          if (isCompressed) {
            byte[] packed = CompressedBytes.pack(plain, length);
            channel.send(SealedChannel.Kind.PART, packed);
            meter.sent(length, packed.length);
          } else {
            channel.sendBlock(block, plain, length);
            meter.sent(length, length);
          }
        },
        channel::requireNoRefusal);
  }

  /** Receives the blocks in ascending order. Uncompressed blocks measure the link. */
  public void receive(
      SnapshotGeometry geometry,
      SealedChannel channel,
      LinkSpeed link,
      SegmentSource.Arrivals arrivals)
      throws FailureException {
    Blocks blocks = blocks(geometry);
    long nanos = 0;
    for (int block : blocks.numbers()) {
      int length = blocks.length(block);
      if (isCompressed) {
        byte[] packed = channel.receive(SealedChannel.Kind.PART, CompressedBytes.maxLength(length));
        arrivals.accept(
            block,
            plain -> {
              if (CompressedBytes.unpack(packed, plain) != length) {
                throw new FailureException(
                    FailureCode.UNSUPPORTED, "a compressed block is malformed");
              }
            });
      } else {
        nanos += channel.receiveBlock(block, length, arrivals);
      }
    }
    // One block is too short for a measurement: processor load dominates its time.
    if (!isCompressed && blocks.count() > 1) {
      boolean unused = link.measured(blocks.bytes(), nanos);
    }
  }

  private Blocks blocks(SnapshotGeometry geometry) throws FailureException {
    try {
      if (segment >= geometry.segmentCount()) {
        throw new MessageFormatException("the disk has no segment " + segment);
      }
      Blocks blocks = Blocks.parse(geometry, segment, bitmap);
      PartRequest.requireAtMost(PartRequest.MAX_BYTES, blocks);
      return blocks;
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, String.valueOf(e.getMessage()), e);
    }
  }
}
