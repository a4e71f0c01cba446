package io.sealift.agent.pull;

import io.sealift.agent.attempt.BlockBufferPool;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.FailureException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts the blocks downloaded from one segment file in the source region. It fetches the file's
 * head (the block table) only when first needed, so a segment that is reused entirely from an older
 * version costs no request.
 */
public final class RemoteSegment implements AutoCloseable {
  private final DataKey dataKey;
  private final SealContext sealContext;
  private final DiskHashes diskHashes;
  private final BlockBufferPool.Lease buffers;
  private final StageTimer timer;
  private @Nullable SegmentDecryptor decryptor;

  /**
   * Creates a segment that is fetched lazily.
   *
   * @param dataKey the source snapshot's data key, which the caller closes
   * @param diskHashes the disk's hashes, already checked against the digest
   */
  public RemoteSegment(
      DataKey dataKey,
      SealContext sealContext,
      DiskHashes diskHashes,
      BlockBufferPool.Lease buffers,
      StageTimer timer) {
    this.dataKey = dataKey;
    this.sealContext = sealContext;
    this.diskHashes = diskHashes;
    this.buffers = buffers;
    this.timer = timer;
  }

  /**
   * Returns the segment's block table. The first call fetches it, and checks its hashes against the
   * digest. Each calling thread must pass a separate {@link SegmentDownloader}.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} if the hashes differ, {@code
   *     SOURCE_CORRUPT} or {@code TRANSFER_CORRUPT} if the head is damaged, or {@code
   *     SOURCE_UNREACHABLE}
   */
  public synchronized SegmentHead head(SegmentDownloader downloader) throws FailureException {
    if (decryptor == null) {
      SegmentDecryptor newDecryptor =
          new SegmentDecryptor(
              dataKey,
              sealContext,
              downloader.segment(),
              downloader.fetchHead(),
              downloader.request().receipt().keyMask());
      try {
        diskHashes.require(newDecryptor.head().hashes());
      } catch (FailureException e) {
        newDecryptor.close();
        throw e;
      }
      decryptor = newDecryptor;
      timer.lap(StageTimer.Stage.OPEN);
    }
    return decryptor.head();
  }

  /**
   * Fails with {@code DIGEST_MISMATCH} unless these block hashes match the disk's verified hashes.
   */
  void require(BlockHashes hashes) throws FailureException {
    diskHashes.require(hashes);
  }

  PatchCipher.KeyMaterial patchKeys(byte[] baseSecret) {
    return new PatchCipher.KeyMaterial(dataKey, sealContext, baseSecret);
  }

  BlockBufferPool.Lease buffers() {
    return buffers;
  }

  /**
   * Decrypts the block's ciphertext, bytes 0 to the limit of {@code sealed}, into {@code frame}.
   * Returns the length of the result, which may still be compressed.
   */
  synchronized int open(int block, ByteBuffer sealed, byte[] frame) throws TamperedBlockException {
    sealed.get(0, buffers.ciphertext(), 0, sealed.limit());
    int length = Objects.requireNonNull(decryptor).open(block, buffers.ciphertext(), frame);
    timer.lap(StageTimer.Stage.OPEN);
    return length;
  }

  @Override
  public synchronized void close() {
    if (decryptor != null) {
      decryptor.close();
    }
  }
}
