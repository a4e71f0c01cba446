package io.sealift.agent.envelope;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.AttemptId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The files of a source, for the fuzzer. A source has the data key, so it can seal any table. */
public final class FuzzedEnvelopes {
  private static final SnapshotGeometry SHAPE =
      new SnapshotGeometry(2 * 4096 + 100, 4096, 3 * 4096);
  private static final SealContext GOLDEN = new SealContext(new SealId("c-golden"), SHAPE);
  private static final int BLOCKS = SHAPE.blocksIn(0);
  private static final int HEAD_BYTES = SegmentFormat.headLength(BLOCKS, false);
  private static final DataKey KEY = goldenKey();

  private FuzzedEnvelopes() {}

  private static DataKey goldenKey() {
    byte[] key = new byte[DataKey.LENGTH];
    IntStream.range(0, key.length).forEach(i -> key[i] = (byte) i);
    return DataKey.takeOwnershipOf(key);
  }

  public static DiskHashes manifest(byte[] file) throws EnvelopeException {
    Manifest manifest = ManifestCodec.parse(file).claims();
    assertThat(ManifestCodec.parse(ManifestCodec.encode(manifest, KEY)).verify(KEY))
        .isEqualTo(manifest);
    var _ = manifest.openCatalog(KEY);
    return manifest.openHashes(KEY);
  }

  /** Opens a segment's file, or an overlay that its base follows, and all its blocks. */
  public static SegmentHead segment(byte[] file) throws EnvelopeException, TamperedBlockException {
    int headLength = SegmentDecryptor.headLength(SHAPE, 0, Arrays.copyOf(file, HEAD_BYTES));
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(KEY, GOLDEN, 0, Arrays.copyOf(file, headLength), Optional.empty())) {
      SegmentHead head = decryptor.head();
      byte[] whole = Arrays.copyOf(file, (int) end(head));
      for (int block : head.hashes().blocks().numbers()) {
        byte[] sealed = Arrays.copyOfRange(whole, (int) head.offset(block), whole.length);
        assertThat(decryptor.open(block, sealed, new byte[SHAPE.blockSizeBytes()])).isPositive();
      }
      return head;
    }
  }

  private static long end(SegmentHead head) {
    return head.receipt(new AttemptId("a-1")).files().stream()
        .mapToLong(SegmentReceipt.File::bytes)
        .sum();
  }

  public static byte[] validSegmentTable() {
    ByteBuffer table = ByteBuffer.allocate(BLOCKS * SegmentFormat.ENTRY_LENGTH);
    return table.putInt(0, 4096).putInt(2 * SegmentFormat.ENTRY_LENGTH, 7).array();
  }

  /** An accepted table names only bytes inside its file, and has a valid receipt. */
  public static SegmentHead segmentTable(byte[] input) throws EnvelopeException {
    byte[] table = Arrays.copyOf(input, BLOCKS * SegmentFormat.ENTRY_LENGTH);
    SegmentHead head = new SegmentHead(SHAPE, 0, new byte[HEAD_BYTES], table);
    assertThat(head.rangesOf(head.hashes().blocks().toBitSet()))
        .allMatch(range -> range.first() >= HEAD_BYTES && range.end() <= head.fileLength());
    assertThat(head.receipt(new AttemptId("a-1")).storedBytes())
        .isLessThanOrEqualTo(HEAD_BYTES + SHAPE.sizeBytes());
    return head;
  }

  public static byte[] validOverlayTable() {
    ByteBuffer table = ByteBuffer.allocate(SegmentFormat.tableLength(BLOCKS, true));
    return table
        .put(validSegmentTable())
        .putLong(HEAD_BYTES)
        .put(
            SegmentFormat.baseEntryOffset(BLOCKS, BLOCKS),
            "a-base".getBytes(StandardCharsets.US_ASCII))
        .putLong(table.capacity() - Long.BYTES, HEAD_BYTES + 4096)
        .array();
  }

  /** In an accepted table, each frame is inside the file that the table names for it. */
  public static SegmentHead overlayTable(byte[] input) throws EnvelopeException {
    byte[] start =
        Arrays.copyOf(
            SegmentFormat.header(GOLDEN, 0, true), SegmentFormat.headLength(BLOCKS, true));
    SegmentHead head =
        new SegmentHead(
            SHAPE, 0, start, Arrays.copyOf(input, SegmentFormat.tableLength(BLOCKS, true)));
    for (int block : head.hashes().blocks().numbers()) {
      boolean isInBase = head.isInBase(block);
      assertThat(head.offset(block))
          .isBetween(
              isInBase ? head.fileLength() : start.length,
              (isInBase ? end(head) : head.fileLength()) - head.storedLength(block));
    }
    assertThat(head.rangesOf(head.hashes().blocks().toBitSet()))
        .isSortedAccordingTo(Comparator.comparingLong(range -> range.first()));
    return head;
  }

  public static byte[] validPatchTable() {
    BlockSet blocks = new BlockSet(SHAPE, 0, BitSet.valueOf(new byte[] {5}));
    byte[] hashes = new byte[2 * BlockHash.LENGTH];
    Arrays.fill(hashes, (byte) 1);
    PatchTable.WindowLocation unit =
        PatchTable.WindowLocation.at(PatchTable.length(SHAPE, 0), blocks, 100);
    return new PatchTable(new BlockHashes(blocks, hashes), List.of(unit)).encode();
  }

  public static PatchTable patchTable(byte[] input) throws EnvelopeException {
    byte[] table = Arrays.copyOf(input, validPatchTable().length);
    PatchTable patchTable = PatchTable.of(SHAPE, 0, table);
    assertThat(patchTable.encode()).isEqualTo(table);
    assertThat(patchTable.windows()).allMatch(unit -> unit.windowBytes() <= unit.blocks().bytes());
    return patchTable;
  }
}
