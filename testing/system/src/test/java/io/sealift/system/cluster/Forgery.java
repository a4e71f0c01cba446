package io.sealift.system.cluster;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SealedManifestField;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.security.cipher.BlockHash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Ways to give a snapshot other bytes with its data key. Every GCM tag, every receipt and the
 * manifest's HMAC are valid afterwards. Each way leaves another link to the digest as the only
 * defence.
 */
enum Forgery {
  /** All hashes describe the forged bytes, so their digest is another one. */
  ALL_HASHES,
  /** The manifest keeps the genuine hashes. The segments' tables describe the forged blocks. */
  TABLES,
  /** The manifest and the tables keep the genuine hashes. */
  BLOCKS;

  private static final byte[] MARK = "BACKDOOR".getBytes(StandardCharsets.US_ASCII);

  /** A decrypted segment. Its blocks must be random, so that none is compressed. */
  record Opened(BlockHashes hashes, Map<Integer, byte[]> blocks) {
    static Opened read(
        SnapshotFiles files, DataKey key, SealContext context, SegmentReceipt receipt)
        throws IOException, FailureException {
      ByteArrayOutputStream joined = new ByteArrayOutputStream();
      for (SegmentReceipt.File file : receipt.files()) {
        Files.copy(files.path(file), joined);
      }
      byte[] bytes = joined.toByteArray();
      byte[] start = Arrays.copyOf(bytes, SegmentDecryptor.headLength(context.geometry(), receipt));
      try (SegmentDecryptor decryptor =
          new SegmentDecryptor(key, context, receipt.segment(), start, receipt.keyMask())) {
        SegmentHead head = decryptor.head();
        Map<Integer, byte[]> blocks = new TreeMap<>();
        for (int block : head.hashes().blocks().numbers()) {
          byte[] plain = new byte[head.storedLength(block)];
          decryptor.open(
              block, Arrays.copyOfRange(bytes, (int) head.offset(block), bytes.length), plain);
          blocks.put(block, plain);
        }
        return new Opened(head.hashes(), blocks);
      }
    }
  }

  /** Changes every block of a snapshot, and returns what the journal would keep of the result. */
  CommittedSnapshot rewrite(SnapshotFiles files, DataKey key) throws IOException, FailureException {
    Manifest genuine = files.manifest();
    List<SegmentReceipt> receipts = new ArrayList<>();
    List<DiskHashes.Segment> forged = new ArrayList<>();
    for (SegmentReceipt receipt : genuine.segments()) {
      SegmentHead head = rewrite(files, key, genuine.context(), receipt);
      receipts.add(head.receipt(receipt.attempt()));
      forged.add(DiskHashes.Segment.of(head.hashes()));
    }
    SealedManifestField hashes =
        this == ALL_HASHES
            ? SealedManifestField.of(
                new DiskHashes(genuine.geometry(), forged),
                key,
                genuine.snapshotId(),
                Salts.generate())
            : genuine.hashes();
    Manifest manifest =
        new Manifest(
            genuine.region(),
            genuine.snapshotId(),
            genuine.context(),
            genuine.wrappedKey(),
            receipts,
            hashes,
            genuine.catalog());
    byte[] encoded = ManifestCodec.encode(manifest, key);
    Files.write(files.directory().resolve("manifest.json"), encoded);
    return manifest.committedAs(encoded, true);
  }

  private SegmentHead rewrite(
      SnapshotFiles files, DataKey key, SealContext context, SegmentReceipt receipt)
      throws IOException, FailureException {
    int segment = receipt.segment();
    Opened genuine = Opened.read(files, key, context, receipt);
    // A write into a shared file would change other snapshots, too.
    for (SegmentReceipt.File file : receipt.files()) {
      Files.delete(files.path(file));
    }
    Map<Integer, byte[]> blocks = genuine.blocks();
    BlockHashes hashes = genuine.hashes();
    ByteArrayOutputStream forged = new ByteArrayOutputStream();
    for (byte[] plain : blocks.values()) {
      System.arraycopy(MARK, 0, plain, 0, MARK.length);
      forged.writeBytes(BlockHash.of(plain, plain.length));
    }
    BlockHashes table =
        this == BLOCKS ? hashes : new BlockHashes(hashes.blocks(), forged.toByteArray());
    try (SegmentEncryptor encryptor =
            new SegmentEncryptor(key, context, table, Salts.generate(), Optional.empty());
        OutputStream output = Files.newOutputStream(files.path(receipt.file()))) {
      ByteArrayOutputStream frames = new ByteArrayOutputStream();
      blocks.forEach((block, plain) -> {
        byte[] sealed = new byte[plain.length];
        encryptor.seal(block, plain, plain.length, sealed);
        frames.writeBytes(sealed);
      });
      SegmentEncryptor.HeadAndPadding ends = encryptor.finish(receipt.attempt());
      output.write(ends.head());
      frames.writeTo(output);
      output.write(ends.padding());
      try (SegmentDecryptor decryptor =
          new SegmentDecryptor(key, context, segment, ends.head(), Optional.empty())) {
        return decryptor.head();
      }
    }
  }
}
