package io.sealift.client.disk;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.function.ObjIntConsumer;

/**
 * A file that returns only the bytes that were read once from its start to its end, for example to
 * verify a checksum. It keeps a keyed hash of each 64 KiB, and compares each later read with it.
 * That takes 128 KiB of memory for each GiB. Thread-safe.
 */
public final class VerifiedFile implements LocalDisk {
  /** The largest file for which the hashes fit into 32 MiB. */
  public static final long MAX_BYTES = 256L << 30;

  private static final int CHUNK_BYTES = 64 << 10;

  private final DiskFile file;
  private final Hasher64 hasher = Hashing.xxh3_64(new SecureRandom().nextLong());
  private final long[] hashes;
  private final BitSet dataChunks = new BitSet();

  /**
   * Reads the whole file once.
   *
   * @param file closed with this object; at most {@link #MAX_BYTES} long
   * @param content the same file as a stream
   * @param reader gets each byte of the stream, in order
   */
  public VerifiedFile(DiskFile file, InputStream content, ObjIntConsumer<byte[]> reader)
      throws IOException {
    this.file = file;
    this.hashes = new long[(int) Math.ceilDiv(file.sizeBytes(), CHUNK_BYTES)];
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int number = 0; number < hashes.length; number++) {
      int length = content.readNBytes(chunk, 0, chunk.length);
      reader.accept(chunk, length);
      hashes[number] = hasher.hashBytesToLong(chunk, 0, length);
      dataChunks.set(number, !Disk.isZero(chunk, length));
    }
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int done = 0; done < length; ) {
      int number = (int) ((position + done) / CHUNK_BYTES);
      long start = (long) number * CHUNK_BYTES;
      int chunkBytes = (int) Math.min(CHUNK_BYTES, sizeBytes() - start);
      file.read(start, chunk, 0, chunkBytes);
      if (hasher.hashBytesToLong(chunk, 0, chunkBytes) != hashes[number]) {
        throw new LocalFileException(
                "%s has changed since its checksum was verified".formatted(displayName()))
            .asFailure();
      }
      int skipped = (int) (position + done - start);
      int count = Math.min(length - done, chunkBytes - skipped);
      System.arraycopy(chunk, skipped, target, offset + done, count);
      done += count;
    }
  }

  @Override
  public long nextData(long position) {
    int number = dataChunks.nextSetBit((int) (position / CHUNK_BYTES));
    return number < 0 ? Long.MAX_VALUE : Math.max(position, (long) number * CHUNK_BYTES);
  }

  @Override
  public long endOfData(long position) {
    return (long) dataChunks.nextClearBit((int) (position / CHUNK_BYTES)) * CHUNK_BYTES;
  }

  @Override
  public long sizeBytes() {
    return file.sizeBytes();
  }

  @Override
  public String displayName() {
    return file.displayName();
  }

  @Override
  public void requireIntact() throws IOException {
    file.requireIntact();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
