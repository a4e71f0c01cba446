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
  private final SegmentDecryptor decryptor;

  private StoredSegment(
      StoredFile file, String name, SegmentHead head, SegmentDecryptor decryptor) {
    this.file = file;
    this.name = name;
    this.head = head;
    this.decryptor = decryptor;
  }

  /**
   * Opens a segment by reading and authenticating its head. Takes ownership of {@code file}, which
   * is closed with the segment, or at once if this method fails.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the head is not authentic
   */
  public static StoredSegment open(
      StoredFile file, DataKey dataKey, SealContext context, SnapshotId snapshot, int segment)
      throws StoreException {
    String name = "segment %d of snapshot %s".formatted(segment, snapshot);
    byte[] headBytes = new byte[SegmentEncryptor.headLength(context.geometry(), segment)];
    boolean opened = false;
    try {
      file.read(ByteBuffer.wrap(headBytes), 0);
      SegmentDecryptor decryptor = new SegmentDecryptor(dataKey, context, segment, headBytes);
      SegmentHead head = decryptor.head();
      if (head.fileLength() != file.lengthBytes()) {
        decryptor.close();
        throw new EnvelopeException(
            "segment %d has %d bytes, not %d"
                .formatted(segment, file.lengthBytes(), head.fileLength()));
      }

      opened = true;
      return new StoredSegment(file, name, head, decryptor);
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
  void requireMatches(SegmentReceipt receipt, DiskHashes hashes) throws StoreException {
    if (!head.matches(receipt) || !hashes.contains(head.hashes())) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT, name + " is not the one that the manifest names");
    }
  }

  /**
   * Decrypts the frame of a block that holds data, and returns its length. {@code ciphertext}
   * receives the sealed frame.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the block was altered
   */
  int openFrame(int block, byte[] ciphertext, byte[] frame) throws StoreException {
    file.read(ByteBuffer.wrap(ciphertext, 0, head.storedLength(block)), head.offset(block));
    try {
      return decryptor.open(block, ciphertext, frame);
    } catch (TamperedBlockException e) {
      throw alteredException(block, e);
    }
  }

  StoreException alteredException(int block, EnvelopeException cause) {
    return new StoreException(
        FailureCode.SOURCE_CORRUPT,
        "block %d of %s does not open: it was altered".formatted(block, name),
        cause);
  }

  @Override
  public void close() {
    decryptor.close();
    file.close();
  }
}
