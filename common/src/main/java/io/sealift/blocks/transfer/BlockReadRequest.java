package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.TransferMode;
import io.sealift.security.signature.Hmacs;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A client's HTTP {@code GET} for some blocks of one segment, sent to an agent's block port. The
 * {@code Authorization} header and the response's encryption key are derived from the request and
 * the key of the client's read session. The response has the segment's {@link BlockHashes} and then
 * the blocks, so the client needs to keep only the {@link DiskHashes}.
 *
 * @param number the request's sequence number in its session, from 1. An agent accepts each number
 *     once, so no key is used twice
 * @param bitmap a {@link BlockSet#bitmap} of up to {@link #MAX_BYTES}, or of one block
 */
public record BlockReadRequest(String sessionId, long number, int segment, String bitmap) {
  /**
   * The URL path prefix of read sessions, at both the control port and the block port of an agent.
   */
  public static final String PREFIX = "/v1/reads/";

  /**
   * The maximum total uncompressed size of the blocks in one request. A request for a single block
   * may exceed it.
   */
  public static final int MAX_BYTES = 4 << 20;

  private static final Pattern PATH =
      Pattern.compile(PREFIX + "([a-z0-9-]{1,64})/(\\d{1,18})/(\\d{1,9})");

  /**
   * Reads a request from its path and its header {@code Sealift-Blocks}. Empty if the path has
   * another form.
   */
  public static Optional<BlockReadRequest> parse(String path, String bitmap) {
    Matcher parts = PATH.matcher(path);
    return parts.matches()
        ? Optional.of(
            new BlockReadRequest(
                parts.group(1),
                Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                bitmap))
        : Optional.empty();
  }

  public String path() {
    return PREFIX + sessionId + "/" + number + "/" + segment;
  }

  /**
   * Returns the value of the {@code Authorization} header: an HMAC of this request, which proves
   * that the client knows the session key.
   */
  public String authorization(byte[] sessionKey) {
    return "Sealift-Read " + HexFormat.of().formatHex(derive(sessionKey, "proof"));
  }

  /** Derives the encryption key for the response's {@link SealedChannel} from the session key. */
  public byte[] responseKey(byte[] sessionKey) {
    return derive(sessionKey, "answer");
  }

  private byte[] derive(byte[] sessionKey, String purpose) {
    return Hmacs.hmacSha256(sessionKey, purpose, path(), bitmap);
  }

  /**
   * Sends the requested blocks from this disk. If a block is damaged, the blocks before it are
   * still sent, and then the call fails.
   *
   * @throws FailureException with {@code UNSUPPORTED} if the request names invalid blocks, too
   *     many, or blocks without data
   */
  public void respond(
      Disk disk, SealedChannel channel, TransferMode transferMode, SegmentSender.Meter meter)
      throws FailureException {
    BlockSet blocks = parseBlocks(disk.geometry());
    BlockHashes hashes = disk.hashes(segment);
    if (!blocks.without(hashes.blocks().toBitSet()).isEmpty()) {
      throw new FailureException(FailureCode.UNSUPPORTED, "the request names blocks without data");
    }
    channel.send(SealedChannel.Kind.BLOCK_LIST, hashes.encode());
    SegmentSender.sendBlocks(disk, blocks, channel, transferMode, meter);
  }

  /**
   * Receives the blocks in ascending order. Verifies each block before it is written.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} at the first block that does not match,
   *     or with {@code TRANSFER_CORRUPT} if a message was altered
   * @throws RefusedByPeerException if the agent refuses the request
   */
  public void receive(DiskHashes diskHashes, SealedChannel channel, SegmentWriter writer)
      throws FailureException {
    BlockSet blocks = parseBlocks(diskHashes.geometry());
    BlockHashes hashes = channel.receiveHashes(diskHashes.geometry(), segment);
    diskHashes.require(hashes);
    try (VerifiedBlockBuffer buffer =
        new VerifiedBlockBuffer(diskHashes.geometry().blockSizeBytes())) {
      for (int block : blocks.numbers()) {
        var _ =
            channel.receiveBlock(
                block, blocks.length(block), (number, frame) -> buffer.load(hashes, number, frame));
        writer.write(buffer);
      }
    }
  }

  private BlockSet parseBlocks(SnapshotGeometry geometry) throws FailureException {
    try {
      if (segment >= geometry.segmentCount()) {
        throw new MessageFormatException("the disk has no segment " + segment);
      }
      BlockSet blocks = BlockSet.parse(geometry, segment, bitmap);
      if (blocks.count() > 1 && blocks.bytes() > MAX_BYTES) {
        throw new MessageFormatException(
            "a request may name up to %d MiB".formatted(MAX_BYTES >> 20));
      }
      return blocks;
    } catch (MessageFormatException e) {
      throw SealedChannel.malformed(e);
    }
  }
}
