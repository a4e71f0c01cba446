package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A segment file as releases up to 0.3.0 wrote it. {@code UpgradedCopyTest} compares it with the
 * golden file.
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called.
public record FormatTwoSegment(byte[] bytes, SegmentHead head) {
  /** Encrypts the frames, which are given by their blocks' numbers. */
  public static FormatTwoSegment of(
      DataKey key,
      SealContext context,
      BlockHashes hashes,
      byte[] salt,
      SortedMap<Integer, byte[]> frames)
      throws EnvelopeException {
    int segment = hashes.blocks().segment();
    int blockCount = context.geometry().blocksIn(segment);
    byte[] head = new byte[SegmentFormat.headLength(blockCount, false)];
    head[SegmentFormat.VERSION_OFFSET] = SegmentFormat.ONE_KEY_VERSION;
    ByteBuffer.wrap(head).put(SegmentFormat.expectedHeader(context, segment, head)).put(salt);
    SegmentKeys keys = new SegmentKeys(key, context, segment, head, Optional.empty());
    ByteBuffer.wrap(head).put(SegmentFormat.COMMITMENT_OFFSET, keys.commitment());
    byte[] table = new byte[SegmentFormat.tableLength(blockCount, false)];
    ByteBuffer file =
        ByteBuffer.allocate(head.length + (int) hashes.blocks().bytes()).position(head.length);
    try (SegmentCipher cipher =
        new SegmentCipher(keys, context, segment, head, AeadEngine.best())) {
      frames.forEach((block, frame) -> {
        byte[] encrypted = new byte[frame.length];
        AeadCipher aead = cipher.forBlock(block, frame.length);
        aead.seal(frame, 0, frame.length, encrypted, 0);
        file.put(encrypted);
        int entry = block * SegmentFormat.ENTRY_LENGTH;
        ByteBuffer.wrap(table)
            .putInt(entry, frame.length)
            .put(entry + SegmentFormat.ENTRY_HASH_OFFSET, hashes.of(block));
        aead.copyTag(table, entry + SegmentFormat.ENTRY_TAG_OFFSET);
      });
      cipher.sealTable(table, head);
      SegmentHead parsed = new SegmentHead(context.geometry(), segment, head, table);
      file.put(0, head).put(cipher.padding((int) (parsed.fileLength() - parsed.paddingOffset())));
      return new FormatTwoSegment(Arrays.copyOf(file.array(), file.position()), parsed);
    }
  }
}
