package io.sealift.protocol.message;

import io.sealift.model.AttemptId;
import io.sealift.model.Hex;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the files of one sealed segment, which are durable in their region's store.
 *
 * @param segment the segment's number
 * @param attempt the attempt that wrote the file
 * @param sealedBlocks number of blocks that hold data; the others are zero and not stored
 * @param plainBytes number of plain bytes in these blocks
 * @param storedBytes length of a file with all these blocks, compressed and padded
 * @param digest SHA-256 of the segment's head (header and encrypted block table), 64 hexadecimal
 *     digits
 * @param overlay present if the file holds only the blocks that differ from a base file
 * @param keyMask present if an older version has written the file. It turns the key that this
 *     snapshot's data key gives into the file's key, and is useless without that data key
 */
public record SegmentReceipt(
    int segment,
    AttemptId attempt,
    int sealedBlocks,
    long plainBytes,
    long storedBytes,
    String digest,
    Optional<Overlay> overlay,
    Optional<KeyMask> keyMask) {
  /**
   * The largest size in bytes that a receipt may state: twice the largest segment. Without a limit,
   * a hostile region could report sizes whose sum overflows.
   */
  static final long MAX_BYTES = 32L << 30;

  public SegmentReceipt {
    if (segment < 0
        || sealedBlocks < 1
        || plainBytes < 1
        || storedBytes < 1
        || Math.max(plainBytes, storedBytes) > MAX_BYTES) {
      throw new IllegalArgumentException(
          "segment receipt out of range: segment %d, %d blocks, %d bytes plain, %d stored"
              .formatted(segment, sealedBlocks, plainBytes, storedBytes));
    }
    if (!Hex.hasDigits(digest, 64)) {
      throw new IllegalArgumentException("segment digest must be 64 hexadecimal digits");
    }
  }

  /** Describes a file that has all blocks of its segment, and that its own snapshot has written. */
  public SegmentReceipt(
      int segment,
      AttemptId attempt,
      int sealedBlocks,
      long plainBytes,
      long storedBytes,
      String digest) {
    this(
        segment,
        attempt,
        sealedBlocks,
        plainBytes,
        storedBytes,
        digest,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * The two files of a segment that differs in part from an older version's.
   *
   * @param bytes length of the overlay, which has the head and the changed blocks
   * @param base the attempt that wrote the base file
   * @param baseBytes length of the base file
   */
  public record Overlay(long bytes, AttemptId base, long baseBytes) {
    public Overlay {
      if (Math.min(bytes, baseBytes) < 1 || Math.max(bytes, baseBytes) > MAX_BYTES) {
        throw new IllegalArgumentException(
            "overlay out of range: %d bytes, and %d in its base".formatted(bytes, baseBytes));
      }
    }
  }

  /** A file in a snapshot's directory, and its length. */
  public record File(SegmentFileName name, long bytes) {}

  /** Returns the file that starts with the segment's head. */
  public File file() {
    return new File(
        new SegmentFileName(segment, attempt), overlay.map(Overlay::bytes).orElse(storedBytes));
  }

  public Optional<File> baseFile() {
    return overlay.map(
        files -> new File(new SegmentFileName(segment, files.base()), files.baseBytes()));
  }

  public List<File> files() {
    return Stream.concat(Stream.of(file()), baseFile().stream()).toList();
  }

  /** Returns the files that older versions have written. */
  public List<File> linkedFiles() {
    return keyMask.isPresent() ? files() : baseFile().stream().toList();
  }

  public SegmentReceipt withKeyMask(Optional<KeyMask> mask) {
    return new SegmentReceipt(
        segment, attempt, sealedBlocks, plainBytes, storedBytes, digest, overlay, mask);
  }
}
