package io.sealift.blocks.disk;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SortedLists;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.security.cipher.BlockHash;
import io.sealift.security.signature.Hmacs;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lists the hash and the non-zero blocks of each disk segment that holds data. The disk's digest is
 * the hash of this list. After verifying the list, a reader knows where the disk has zeros, and can
 * verify the {@link BlockHashes} of any segment. Immutable.
 */
public final class DiskHashes {
  /**
   * The maximum length of the encoded list, in bytes. It is enough for an imported disk of 32 TiB
   * in which every segment holds data.
   */
  public static final int MAX_BYTES = 10 << 20;

  private static final byte[] LABEL = "sealift disk 1\n".getBytes(StandardCharsets.US_ASCII);

  private final SnapshotGeometry geometry;
  private final List<Segment> segments;
  private final DiskDigest digest;

  /**
   * One segment's hash and its set of non-zero blocks. The individual block hashes are omitted to
   * save memory.
   */
  public static final class Segment {
    private final BlockSet blocks;
    private final byte[] hash;

    private Segment(BlockSet blocks, byte[] hash) {
      this.blocks = blocks;
      this.hash = hash;
    }

    public static Segment of(BlockHashes hashes) {
      return new Segment(hashes.blocks(), hashes.segmentHash());
    }

    private int number() {
      return blocks.segment();
    }
  }

  /**
   * Collects a disk's segment hashes, and computes its digest from them.
   *
   * @param segments each segment at most once, in any order; segments of only zeros are optional
   */
  public DiskHashes(SnapshotGeometry geometry, Collection<Segment> segments) {
    this.geometry = geometry;
    this.segments =
        segments.stream()
            .filter(segment -> !segment.blocks.isEmpty())
            .sorted(Comparator.comparingInt(Segment::number))
            .toList();
    MessageDigest sha256 = Hashes.newSha256();
    sha256.update(LABEL);
    sha256.update(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES + Long.BYTES)
            .putLong(geometry.sizeBytes())
            .putInt(geometry.blockSizeBytes())
            .putLong(geometry.segmentSizeBytes())
            .array());
    this.digest = DiskDigest.of(sha256.digest(encode()));
  }

  /**
   * Decodes the output of {@link #encode}. The caller must still verify the result with {@link
   * #require}.
   *
   * @throws MessageFormatException if the list is truncated, or a segment is out of order or range
   */
  public static DiskHashes decode(SnapshotGeometry geometry, byte[] encoded)
      throws MessageFormatException {
    List<Segment> segments = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(encoded);
    int previous = -1;
    while (bytes.hasRemaining()) {
      int number = bytes.remaining() < Integer.BYTES ? -1 : bytes.getInt();
      if (number <= previous || number >= geometry.segmentCount()) {
        throw new MessageFormatException("the list of segments is out of order or range");
      }
      BlockSet blocks = BlockSet.decode(geometry, number, bytes);
      byte[] hash = new byte[BlockHash.LENGTH];
      if (bytes.remaining() < hash.length) {
        throw new MessageFormatException("the list of segments ends too early");
      }
      bytes.get(hash);
      segments.add(new Segment(blocks, hash));
      previous = number;
    }
    return new DiskHashes(geometry, segments);
  }

  /**
   * Serializes this list. Each segment is written as its number (4 bytes), a bitmap of its non-zero
   * blocks, and its hash.
   */
  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Segment segment : segments) {
      bytes.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(segment.number()).array());
      bytes.writeBytes(segment.blocks.encode());
      bytes.writeBytes(segment.hash);
    }
    return bytes.toByteArray();
  }

  public SnapshotGeometry geometry() {
    return geometry;
  }

  public DiskDigest digest() {
    return digest;
  }

  /**
   * Derives a 32-byte secret from the disk's segment hashes, so that only a holder of the disk can
   * compute it. A region that knows the digest, but does not have the disk, cannot.
   *
   * @param purpose a label; different labels give independent secrets
   */
  public byte[] secret(String purpose) {
    return Hmacs.hmacSha256(Hashes.newSha256().digest(encode()), "sealift secret 1", purpose);
  }

  /** Returns one set of non-zero blocks for each segment that holds data, in segment order. */
  public List<BlockSet> dataBlocks() {
    return segments.stream().map(segment -> segment.blocks).toList();
  }

  /** Returns the blocks of one segment that hold data. There may be none. */
  public BlockSet dataBlocks(int segment) {
    return find(segment)
        .map(entry -> entry.blocks)
        .orElseGet(() -> new BlockSet(geometry, segment, new BitSet()));
  }

  /**
   * Returns the data blocks of each segment that differs from the same segment of the older disk.
   * If the older disk has another size, all segments count as changed.
   */
  public List<BlockSet> changedSince(DiskHashes baseHashes) {
    if (!geometry.equals(baseHashes.geometry)) {
      return dataBlocks();
    }
    return segments.stream()
        .filter(current ->
            baseHashes
                .find(current.number())
                .filter(baseSegment -> MessageDigest.isEqual(baseSegment.hash, current.hash))
                .isEmpty())
        .map(segment -> segment.blocks)
        .toList();
  }

  /** Returns the segments with data that equal the other disk's, whose size may differ. */
  public BitSet equalSegments(DiskHashes other) {
    BitSet equal = new BitSet();
    for (Segment segment : segments) {
      int number = segment.number();
      equal.set(
          number,
          geometry.hasSameBlocksAs(other.geometry)
              && other
                  .find(number)
                  .filter(its -> MessageDigest.isEqual(its.hash, segment.hash))
                  .isPresent()
              && geometry.segmentLength(number) == other.geometry.segmentLength(number));
    }
    return equal;
  }

  /** The number of bytes in the blocks that hold data. */
  public long dataBytes() {
    return segments.stream().mapToLong(segment -> segment.blocks.bytes()).sum();
  }

  /**
   * Whether the block hashes of one segment match this disk. False if the segment holds no data, or
   * if the hashes come from a disk with another geometry.
   */
  public boolean contains(BlockHashes hashes) {
    return find(hashes.blocks().segment())
        .filter(entry -> geometry.equals(hashes.blocks().geometry()))
        .filter(entry -> entry.blocks.toBitSet().equals(hashes.blocks().toBitSet()))
        .filter(entry -> MessageDigest.isEqual(entry.hash, hashes.segmentHash()))
        .isPresent();
  }

  /**
   * Verifies the block hashes of one segment.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} if this disk does not have these blocks
   */
  public void require(BlockHashes hashes) throws FailureException {
    if (!contains(hashes)) {
      throw new FailureException(
          FailureCode.DIGEST_MISMATCH,
          "segment %d does not match the digest".formatted(hashes.blocks().segment()));
    }
  }

  /**
   * Verifies this list against a disk's digest.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} if the list has another digest
   */
  public void require(DiskDigest expected) throws FailureException {
    if (!digest.equals(expected)) {
      throw new FailureException(
          FailureCode.DIGEST_MISMATCH, "the list of segments does not match the digest");
    }
  }

  private Optional<Segment> find(int segment) {
    return SortedLists.find(segments, Segment::number, segment);
  }
}
