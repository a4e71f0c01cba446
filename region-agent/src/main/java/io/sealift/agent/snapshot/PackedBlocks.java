package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealedMessage;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.kms.KeyCache;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.delta.CompressedBytes;
import io.sealift.delta.Pages;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.SegmentReceipt;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Some blocks of a segment as they cross a slow link. Both agents have the data key, and seal each
 * message for the other one. The target may ask for fingerprints of the blocks' pages first, and
 * then only for pages that it does not have. The pages arrive compressed.
 */
public final class PackedBlocks {
  /** The value of the header {@code Sealift-Pages} that asks for fingerprints. */
  public static final String FINGERPRINTS = "fingerprints";

  /**
   * The most plain bytes in one message, unless a single block has more. An agent holds a few such
   * messages in memory for each request that it answers.
   */
  public static final int MAX_PLAIN_BYTES = 4 << 20;

  private final DataKey dataKey;
  private final SegmentHead head;
  private final BitSet blocks;
  private final String subject;

  /** Messages about these blocks, which must hold data. */
  public PackedBlocks(DataKey dataKey, SegmentHead head, BitSet blocks) {
    this.dataKey = dataKey;
    this.head = head;
    this.blocks = (BitSet) blocks.clone();
    this.subject =
        "blocks %s of segment %d of %s".formatted(bitmap(), head.segment(), head.sealId());
  }

  /**
   * A request from another agent.
   *
   * @param bitmap the header {@code Sealift-Blocks}
   * @param pages the header {@code Sealift-Pages}, or an empty text
   * @param salt 32 new random bytes for the answer
   */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  public record Request(String bitmap, String pages, CopyJobId job, byte[] salt) {}

  /** The use of a snapshot's data key for the blocks that one job needs. */
  public record KeyUse(SnapshotId snapshot, CopyJobId job) {}

  /** Answers a request for blocks of a committed segment. */
  public static byte[] answer(
      CommittedSnapshots snapshots,
      KeyCache<KeyUse> keys,
      SnapshotId snapshot,
      int segment,
      Request request)
      throws FailureException, MessageFormatException {
    try (KeyCache.Lease lease =
        keys.lease(
            new KeyUse(snapshot, request.job()), () -> snapshots.openAgain(snapshot).dataKey())) {
      // Not closed, because that would wipe the cached key.
      OpenedSnapshot opened =
          new OpenedSnapshot(snapshots.manifest(snapshot, lease.dataKey()), lease.dataKey());
      Optional<SegmentReceipt> receipt = opened.manifest().segment(segment);
      if (receipt.isEmpty()) {
        throw new MessageFormatException("the segment holds no data");
      }
      try (StoredSegment stored = snapshots.segment(opened, receipt.get())) {
        return requested(opened.dataKey(), stored.head(), request.bitmap()).answer(stored, request);
      }
    }
  }

  /** Reads the blocks that a request names. Refuses zero blocks, and too many blocks. */
  static PackedBlocks requested(DataKey dataKey, SegmentHead head, String bitmap)
      throws MessageFormatException {
    PackedBlocks packed =
        new PackedBlocks(dataKey, head, BlockBitmap.parse(bitmap, head.blockCount()));
    BitSet zero = (BitSet) packed.blocks.clone();
    zero.andNot(head.dataBlocks());
    if (!zero.isEmpty() || (packed.blocks.cardinality() > 1 && packed.length() > MAX_PLAIN_BYTES)) {
      throw new MessageFormatException(
          "header %s must name up to %d MiB of blocks that hold data"
              .formatted(BlockBitmap.HEADER, MAX_PLAIN_BYTES >> 20));
    }
    return packed;
  }

  /** The blocks, for the header {@code Sealift-Blocks}. */
  public String bitmap() {
    return BlockBitmap.format(blocks, head.blockCount());
  }

  /** The number of plain bytes in the blocks. */
  public int plainBytes() {
    return Math.toIntExact(length());
  }

  private long length() {
    return blocks.stream().mapToLong(head::storedLength).sum();
  }

  /** The longest answer that a source may give. */
  public long maxLength() {
    return CompressedBytes.maxLength(plainBytes()) + SealedMessage.OVERHEAD;
  }

  /** Names some of the blocks' pages, for the header {@code Sealift-Pages}. */
  public String pages(BitSet pages, byte[] salt) {
    return HexFormat.of()
        .formatHex(SealedMessage.seal(dataKey, "pages of " + subject, salt, pages.toByteArray()));
  }

  private byte[] answer(StoredSegment segment, Request request)
      throws StoreException, MessageFormatException {
    if (request.pages().equals(FINGERPRINTS)) {
      return SealedMessage.seal(
          dataKey,
          FINGERPRINTS + " of " + subject,
          request.salt(),
          fingerprints(open(segment), new Pages(dataKey.pageSeed(request.job()))));
    }
    byte[] plain = open(segment);
    int length = plain.length;
    if (!request.pages().isEmpty()) {
      BitSet some = wanted(request.pages());
      Pages.gather(plain, plain.length, some, plain, 0);
      length = Pages.length(some, plain.length);
    }
    return SealedMessage.seal(
        dataKey, subject, request.salt(), CompressedBytes.pack(plain, length));
  }

  private static byte[] fingerprints(byte[] plain, Pages pages) {
    ByteBuffer all = ByteBuffer.allocate(Pages.count(plain.length) * Long.BYTES);
    all.asLongBuffer().put(pages.fingerprints(plain, plain.length));
    return all.array();
  }

  private BitSet wanted(String header) throws MessageFormatException {
    try {
      return SealedMessage.open(dataKey, "pages of " + subject, HexFormat.of().parseHex(header))
          .map(BitSet::valueOf)
          .filter(pages -> pages.length() <= Pages.count(plainBytes()))
          .orElseThrow(() -> new IllegalArgumentException("it does not open"));
    } catch (IllegalArgumentException e) {
      throw new MessageFormatException("header Sealift-Pages is malformed", e);
    }
  }

  private byte[] open(StoredSegment segment) throws StoreException {
    byte[] plain = new byte[plainBytes()];
    int longest = blocks.stream().map(head::storedLength).max().orElse(0);
    byte[] cipher = new byte[longest];
    byte[] opened = new byte[longest];
    int at = 0;
    for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
      int length = segment.openBlock(block, cipher, opened);
      System.arraycopy(opened, 0, plain, at, length);
      at += length;
    }
    return plain;
  }

  /** Returns the fingerprint of each page, or empty if this is not the answer. */
  public Optional<long[]> fingerprints(byte[] sealed) {
    int count = Pages.count(plainBytes());
    return SealedMessage.open(dataKey, FINGERPRINTS + " of " + subject, sealed)
        .filter(bytes -> bytes.length == count * Long.BYTES)
        .map(
            bytes -> {
              long[] fingerprints = new long[count];
              ByteBuffer.wrap(bytes).asLongBuffer().get(fingerprints);
              return fingerprints;
            });
  }

  /**
   * Puts the pages of an answer at their places in {@code plain}, which holds the blocks one after
   * the other. Returns false if this is not the answer.
   */
  public boolean unpack(byte[] sealed, BitSet pages, byte[] plain) {
    Optional<byte[]> message = SealedMessage.open(dataKey, subject, sealed);
    byte[] some = new byte[Pages.length(pages, plain.length)];
    if (message.isEmpty() || CompressedBytes.unpack(message.get(), some) != some.length) {
      return false;
    }
    Pages.scatter(some, 0, pages, plain, plain.length);
    return true;
  }
}
