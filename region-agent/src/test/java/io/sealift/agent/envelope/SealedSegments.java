package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.AttemptId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.AeadEngine;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** Small sealed segments for tests, the same bytes for the same arguments. */
final class SealedSegments {
  static final int BLOCK_BYTES = 4096;

  /** 11 blocks in 2 segments of 8 and 3 blocks; the last block has 1000 bytes. */
  static final SealContext CONTEXT =
      new SealContext(
          new SealId("c-0123456789abcdef"),
          new SnapshotGeometry(10 * BLOCK_BYTES + 1000, BLOCK_BYTES, 8 * BLOCK_BYTES));

  /** A whole segment file and its receipt. */
  @SuppressWarnings("ArrayRecordComponent") // Files are compared by their bytes, never as records.
  record SealedFile(byte[] bytes, SegmentReceipt receipt) {
    byte[] head() {
      return Arrays.copyOf(bytes, IndependentDecoder.headLength(bytes));
    }
  }

  private SealedSegments() {}

  static DataKey key(int seed) {
    byte[] bytes = new byte[DataKey.LENGTH];
    new Random(seed).nextBytes(bytes);
    return DataKey.takeOwnershipOf(bytes);
  }

  static byte[] salt(int seed) {
    byte[] salt = new byte[32];
    new Random(1000 + seed).nextBytes(salt);
    return salt;
  }

  /** The plain bytes of a block. */
  static byte[] plain(SealContext context, int segment, int block) {
    byte[] bytes = new byte[context.geometry().blockLength(segment, block)];
    new Random(31L * segment + block).nextBytes(bytes);
    return bytes;
  }

  static BitSet blocks(int... indexes) {
    BitSet set = new BitSet();
    Arrays.stream(indexes).forEach(set::set);
    return set;
  }

  static SealedFile seal(
      DataKey key, SealContext context, int segment, byte[] salt, BitSet blocks) {
    return seal(key, context, segment, salt, blocks, AeadEngine.best());
  }

  static SealedFile seal(
      DataKey key,
      SealContext context,
      int segment,
      byte[] salt,
      BitSet blocks,
      AeadEngine engine) {
    SortedMap<Integer, byte[]> plain = new TreeMap<>();
    blocks.stream().forEach(block -> plain.put(block, plain(context, segment, block)));
    try (SegmentEncryptor encryptor =
        new SegmentEncryptor(
            key, context, hashes(context, segment, blocks), salt, Optional.empty(), engine)) {
      return seal(encryptor, plain);
    }
  }

  /** Seals these frames as they are. */
  static SealedFile seal(SegmentEncryptor encryptor, SortedMap<Integer, byte[]> frames) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    frames.forEach((block, frame) -> {
      byte[] sealed = new byte[frame.length];
      encryptor.seal(block, frame, frame.length, sealed);
      body.writeBytes(sealed);
    });
    SegmentEncryptor.HeadAndPadding ends = encryptor.finish(new AttemptId("a-1"));
    ByteBuffer file = ByteBuffer.allocate((int) ends.receipt().file().bytes());
    return new SealedFile(
        file.put(ends.head()).put(body.toByteArray()).put(ends.padding()).array(), ends.receipt());
  }

  static BlockHashes hashes(SealContext context, int segment, BitSet blocks) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    blocks.stream()
        .forEach(
            block -> all.writeBytes(Hashes.newSha256().digest(plain(context, segment, block))));
    return new BlockHashes(new BlockSet(context.geometry(), segment, blocks), all.toByteArray());
  }

  static SegmentHead head(DataKey key, SealedFile file) throws EnvelopeException {
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(
            key, CONTEXT, file.receipt().segment(), file.head(), Optional.empty())) {
      return decryptor.head();
    }
  }

  /** Returns the sealed frame of a block. */
  static byte[] frame(SegmentHead head, int block, byte[] file) {
    int start = (int) head.offset(block);
    return Arrays.copyOfRange(file, start, start + head.storedLength(block));
  }

  /** Returns an overlay and its base as readers count their offsets. */
  static byte[] joined(byte[] overlay, byte[] base) {
    return ByteBuffer.allocate(overlay.length + base.length).put(overlay).put(base).array();
  }
}
