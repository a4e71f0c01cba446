package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.SortedLists;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Describes one sealed snapshot in one region: the file of each segment, and the wrapped data key.
 * Segments without data have no file and are not listed.
 *
 * @param segments in ascending order, each once
 * @param hashes the hashes of the segments' plain bytes ({@link DiskHashes}), encrypted
 * @param catalog the snapshot's owner and image, encrypted; a rebuild recreates lost journal
 *     records from them
 */
public record Manifest(
    RegionId region,
    SnapshotId snapshotId,
    SealContext context,
    WrappedKey wrappedKey,
    List<SegmentReceipt> segments,
    SealedManifestField hashes,
    SealedManifestField catalog) {
  public Manifest {
    segments = List.copyOf(segments);
    int minSegment = 0;
    for (SegmentReceipt receipt : segments) {
      requireFits(context.geometry(), receipt, minSegment);
      minSegment = receipt.segment() + 1;
    }
  }

  public SealId sealId() {
    return context.sealId();
  }

  public SnapshotGeometry geometry() {
    return context.geometry();
  }

  /**
   * Returns the entry that identifies a segment's file. Empty if the segment is all zeros, and so
   * has no file.
   */
  public Optional<SegmentReceipt> segment(int number) {
    return SortedLists.find(segments, SegmentReceipt::segment, number);
  }

  /** Returns the names of all files that the snapshot needs. */
  public Set<SegmentFileName> files() {
    return segments.stream()
        .flatMap(receipt -> receipt.files().stream())
        .map(SegmentReceipt.File::name)
        .collect(Collectors.toSet());
  }

  /** Total length of all segment files in bytes, if the snapshot shared none of them. */
  public long storedBytes() {
    return segments.stream().mapToLong(SegmentReceipt::storedBytes).sum();
  }

  /**
   * Returns the total size, in plain bytes, of the blocks that hold data. The rest of the disk is
   * zeros.
   */
  public long plainBytes() {
    return segments.stream().mapToLong(SegmentReceipt::plainBytes).sum();
  }

  /**
   * Decrypts the manifest's copy of the snapshot's catalogue entry, which names its owner and
   * image. Empty if it belongs to another key or snapshot.
   */
  public Optional<SerializedCatalogEntry> openCatalog(DataKey dataKey) {
    return catalog
        .open(dataKey, SealedManifestField.CATALOG + snapshotId)
        .map(plaintext -> new String(plaintext, StandardCharsets.UTF_8))
        .filter(text -> text.length() <= SerializedCatalogEntry.MAX_CHARACTERS)
        .map(SerializedCatalogEntry::new);
  }

  /**
   * Decrypts the hashes of the segments. The caller must still verify them against the disk digest.
   *
   * @throws EnvelopeException if the hashes were sealed under another key, are malformed, or do not
   *     match the manifest's segments
   */
  public DiskHashes openHashes(DataKey dataKey) throws EnvelopeException {
    byte[] encoded =
        hashes
            .open(dataKey, SealedManifestField.HASHES + snapshotId)
            .orElseThrow(() -> new EnvelopeException("hashes: not sealed under this data key"));
    try {
      DiskHashes diskHashes = DiskHashes.decode(geometry(), encoded);
      List<Integer> hashedSegments =
          diskHashes.dataBlocks().stream().map(BlockSet::segment).toList();
      if (!hashedSegments.equals(segments.stream().map(SegmentReceipt::segment).toList())) {
        throw new EnvelopeException("hashes: not those of the manifest's segments");
      }
      return diskHashes;
    } catch (MessageFormatException e) {
      throw new EnvelopeException("hashes: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the summary of the snapshot that the journal stores. {@code file} is this manifest as
   * it was written to the store.
   *
   * @param hasHardLinks whether a linked file takes no space of its own
   */
  public CommittedSnapshot committedAs(byte[] file, boolean hasHardLinks) {
    CommittedSnapshot committed =
        CommittedSnapshot.of(snapshotId, geometry(), segments, Hashes.sha256Hex(file), file.length);
    long linkedBytes = totalLength(SegmentReceipt::linkedFiles);
    return linkedBytes == 0
        ? committed
        : committed.adding(
            file.length + totalLength(SegmentReceipt::files) - (hasHardLinks ? linkedBytes : 0));
  }

  private long totalLength(Function<SegmentReceipt, List<SegmentReceipt.File>> files) {
    return segments.stream()
        .map(files)
        .flatMap(List::stream)
        .mapToLong(SegmentReceipt.File::bytes)
        .sum();
  }

  private static void requireFits(
      SnapshotGeometry geometry, SegmentReceipt receipt, int minSegment) {
    int segment = receipt.segment();
    if (segment < minSegment || segment >= geometry.segmentCount()) {
      throw new IllegalArgumentException("segment %d: out of order or range".formatted(segment));
    }
    long blocks = receipt.sealedBlocks();
    int headLength = SegmentEncryptor.headLength(geometry, segment);
    if (blocks > geometry.blocksIn(segment)
        || receipt.plainBytes()
            > Math.min(geometry.segmentLength(segment), blocks * geometry.blockSizeBytes())
        || receipt.plainBytes() <= (blocks - 1) * geometry.blockSizeBytes()
        || receipt.storedBytes() <= headLength
        || receipt.storedBytes() > headLength + receipt.plainBytes()) {
      throw new IllegalArgumentException(
          "segment %d: sizes do not fit the geometry".formatted(segment));
    }
  }
}
