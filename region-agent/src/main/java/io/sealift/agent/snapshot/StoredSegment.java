package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentReceipt;
import java.nio.ByteBuffer;

/**
 * A segment file in this region's store, with a head that was proven authentic. Confined to one
 * thread.
 */
public final class StoredSegment implements AutoCloseable {
  private final StoredFile file;
  private final String name;
  private final SegmentHead head;
  private final SegmentDecryptor opener;

  private StoredSegment(StoredFile file, String name, SegmentHead head, SegmentDecryptor opener) {
    this.file = file;
    this.name = name;
    this.head = head;
    this.opener = opener;
  }

  /**
   * Opens a segment by reading and authenticating its head. Takes ownership of {@code file}, which
   * is closed with the segment, or at once if this method fails.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the head is not authentic
   */
  public static StoredSegment open(
      StoredFile file, DataKey dataKey, SealContext content, SnapshotId snapshot, int segment)
      throws StoreException {
    String name = "segment %d of snapshot %s".formatted(segment, snapshot);
    byte[] bytes = new byte[SegmentEncryptor.headLength(content.geometry(), segment)];
    boolean opened = false;
    try {
      file.read(ByteBuffer.wrap(bytes), 0);
      SegmentDecryptor opener = new SegmentDecryptor(dataKey, content, segment, bytes);
      SegmentHead head = opener.head();
      if (head.fileLength() != file.lengthBytes()) {
        opener.close();
        throw new EnvelopeException(
            "segment %d has %d bytes, not %d"
                .formatted(segment, file.lengthBytes(), head.fileLength()));
      }

      opened = true;
      return new StoredSegment(file, name, head, opener);
    } catch (EnvelopeException e) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT, "%s: %s".formatted(name, e.getMessage()), e);
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  public SegmentHead head() {
    return head;
  }

  /** Throws unless this segment matches its entry in the snapshot's manifest. */
  void requireIs(SegmentReceipt receipt, DiskHashes hashes) throws StoreException {
    if (!head.matches(receipt) || !hashes.contains(head.hashes())) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT, name + " is not the one that the manifest names");
    }
  }

  /**
   * Decrypts the frame of a block that holds data, and returns its length. {@code cipher} receives
   * the sealed frame.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the block was altered
   */
  int openFrame(int block, byte[] cipher, byte[] frame) throws StoreException {
    file.read(ByteBuffer.wrap(cipher, 0, head.storedLength(block)), head.offset(block));
    try {
      return opener.open(block, cipher, frame);
    } catch (TamperedBlockException e) {
      throw altered(block, e);
    }
  }

  StoreException altered(int block, EnvelopeException cause) {
    return new StoreException(
        FailureCode.SOURCE_CORRUPT,
        "block %d of %s does not open: it was altered".formatted(block, name),
        cause);
  }

  @Override
  public void close() {
    opener.close();
    file.close();
  }
}
