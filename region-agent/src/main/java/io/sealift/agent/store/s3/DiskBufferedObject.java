package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A segment object in a bucket, buffered on local disk for many roughly sequential reads. A single
 * S3 request streams it into a scratch file, as far as readers need it. Thread-safe.
 */
final class DiskBufferedObject implements StoredFile {
  private static final int CHUNK_BYTES = 64 << 10;

  /**
   * The largest forward gap between two reads, in pieces of 64 KiB, that is downloaded to keep
   * using the same S3 request. A larger gap starts a new request.
   */
  private static final int MAX_GAP_CHUNKS = 256;

  private final StoredFile source;
  private final FileChannel file;
  private final BitSet bufferedChunks = new BitSet();
  private int nextChunk;

  /**
   * Whether any read has seeked backwards. Once set, the download no longer skips ahead, because
   * two readers at distant offsets would cause a new S3 request for each read.
   */
  private boolean hasSeekedBack;

  private volatile @Nullable StoreException failure;

  DiskBufferedObject(StoredFile source, FileChannel file) {
    this.source = source;
    this.file = file;
  }

  @Override
  public long lengthBytes() {
    return source.lengthBytes();
  }

  /**
   * Whether a read from the bucket has failed. All later reads then fail at once, instead of each
   * waiting for a timeout.
   */
  boolean hasFailed() {
    return failure != null;
  }

  @Override
  public synchronized void read(ByteBuffer target, long position) throws StoreException {
    StoreException previousFailure = failure;
    if (previousFailure != null) {
      throw new StoreException(
          previousFailure.code(), String.valueOf(previousFailure.getMessage()), previousFailure);
    }
    long end = position + target.remaining();
    try {
      if (end > lengthBytes() || !readBuffered(target, end)) {
        source.read(target, end - target.remaining());
      }
    } catch (StoreException e) {
      failure = Thread.currentThread().isInterrupted() ? null : e;
      throw e;
    }
  }

  /**
   * Fills the buffer from the scratch file, after downloading missing bytes into it. Returns false
   * if the scratch file fails, so that the caller can read from the bucket directly.
   */
  private boolean readBuffered(ByteBuffer target, long end) throws StoreException {
    try {
      int firstMissingChunk =
          bufferedChunks.nextClearBit((int) ((end - target.remaining()) / CHUNK_BYTES));
      if ((long) firstMissingChunk * CHUNK_BYTES < end) {
        hasSeekedBack |= firstMissingChunk < nextChunk;
        boolean continues =
            firstMissingChunk >= nextChunk
                && (hasSeekedBack || firstMissingChunk - nextChunk <= MAX_GAP_CHUNKS);
        download(continues ? nextChunk : firstMissingChunk, end);
      }
      while (target.hasRemaining()) {
        if (file.read(target, end - target.remaining()) < 0) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void download(int firstChunk, long end) throws IOException, StoreException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    for (nextChunk = firstChunk; (long) nextChunk * CHUNK_BYTES < end; nextChunk++) {
      long start = (long) nextChunk * CHUNK_BYTES;
      source.read(chunk.clear().limit((int) Math.min(CHUNK_BYTES, lengthBytes() - start)), start);
      for (chunk.flip(); chunk.hasRemaining(); ) {
        file.write(chunk, start + chunk.position());
      }
      bufferedChunks.set(nextChunk);
    }
  }

  @Override
  public void close() {
    source.close();
    ScratchSpace.delete(file);
  }
}
