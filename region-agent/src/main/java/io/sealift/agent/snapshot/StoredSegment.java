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
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SegmentToCommit;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A segment in this region's store, with a head that was proven authentic. Confined to one thread.
 */
public final class StoredSegment implements AutoCloseable {
  private final StoredFile file;
  private final String name;
  private final SegmentDecryptor decryptor;
  private final SegmentReceipt receipt;
  private final Opener opener;
  private @Nullable StoredFile baseFile;

  /** Opens a file of the segment's snapshot, and checks its length. */
  @FunctionalInterface
  interface Opener {
    StoredFile open(SegmentReceipt.File file) throws StoreException;
  }

  private StoredSegment(
      StoredFile file,
      String name,
      SegmentDecryptor decryptor,
      SegmentReceipt receipt,
      Opener opener) {
    this.file = file;
    this.name = name;
    this.decryptor = decryptor;
    this.receipt = receipt;
    this.opener = opener;
  }

  /**
   * Opens a segment by reading and authenticating its head. Takes ownership of {@code file}, which
   * is closed with the segment, or at once if this method fails.
   *
   * @param opener opens the base file, once it is needed
   * @throws StoreException with {@code SOURCE_CORRUPT} if the head is not authentic
   */
  static StoredSegment open(
      StoredFile file,
      Opener opener,
      DataKey dataKey,
      SealContext context,
      SnapshotId snapshot,
      SegmentToCommit segment)
      throws StoreException {
    int number = segment.segment();
    String name = "segment %d of snapshot %s".formatted(number, snapshot);
    boolean opened = false;
    try {
      SegmentDecryptor decryptor =
          new SegmentDecryptor(
              dataKey,
              context,
              number,
              readHead(file, context.geometry(), number),
              segment.keyMask());
      SegmentHead head = decryptor.head();
      if (head.fileLength() != file.lengthBytes()) {
        decryptor.close();
        throw new EnvelopeException(
            "segment %d has %d bytes, not %d"
                .formatted(number, file.lengthBytes(), head.fileLength()));
      }
      opened = true;
      return new StoredSegment(
          file,
          name,
          decryptor,
          head.receipt(segment.attempt()).withKeyMask(segment.keyMask()),
          opener);
    } catch (EnvelopeException e) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT, "%s: %s".formatted(name, e.getMessage()), e);
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  /** Reads the shorter kind of head first. Its header tells whether more follows. */
  private static byte[] readHead(StoredFile file, SnapshotGeometry geometry, int segment)
      throws StoreException {
    byte[] start = new byte[SegmentEncryptor.headLength(geometry, segment)];
    file.read(ByteBuffer.wrap(start), 0);
    byte[] head = Arrays.copyOf(start, SegmentDecryptor.headLength(geometry, segment, start));
    if (head.length > start.length) {
      file.read(ByteBuffer.wrap(head).position(start.length), start.length);
    }
    return head;
  }

  /** Returns the file if it has the expected length. Otherwise closes it and throws. */
  static StoredFile requireLength(
      StoredFile file, SegmentReceipt.File expected, SnapshotId snapshot) throws StoreException {
    if (file.lengthBytes() == expected.bytes()) {
      return file;
    }
    file.close();
    throw new StoreException(
        FailureCode.SOURCE_CORRUPT,
        "segment %d of snapshot %s has %d bytes and should have %d"
            .formatted(expected.name().segment(), snapshot, file.lengthBytes(), expected.bytes()));
  }

  public SegmentHead head() {
    return decryptor.head();
  }

  public SegmentReceipt receipt() {
    return receipt;
  }

  SegmentDecryptor decryptor() {
    return decryptor;
  }

  /** Returns the file with the frame of a block that holds data. */
  public SegmentFileName fileOf(int block) {
    return (head().isInBase(block) ? receipt.baseFile().orElseThrow() : receipt.file()).name();
  }

  /** Throws unless this segment matches its entry in the snapshot's manifest. */
  void requireMatches(SegmentReceipt listed, DiskHashes hashes) throws StoreException {
    if (!head().matches(listed) || !hashes.contains(head().hashes())) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT, name + " is not the one that the manifest names");
    }
  }

  /** Throws if the segment has a base file that is missing or has another length. */
  void requireBase() throws StoreException {
    if (receipt.overlay().isPresent()) {
      var _ = baseFile();
    }
  }

  private StoredFile baseFile() throws StoreException {
    if (baseFile == null) {
      baseFile = opener.open(receipt.baseFile().orElseThrow());
    }
    return baseFile;
  }

  /**
   * Decrypts the frame of a block that holds data, and returns its length. {@code ciphertext}
   * receives the sealed frame.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the block was altered
   */
  int openFrame(int block, byte[] ciphertext, byte[] frame) throws StoreException {
    SegmentHead head = head();
    ByteBuffer sealed = ByteBuffer.wrap(ciphertext, 0, head.storedLength(block));
    if (head.isInBase(block)) {
      baseFile().read(sealed, head.offset(block) - head.fileLength());
    } else {
      file.read(sealed, head.offset(block));
    }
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
    Optional.ofNullable(baseFile).ifPresent(StoredFile::close);
  }
}
