package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link PageFingerprints} of an older version. They take 0.3 % of its data, which is too much
 * for the memory, so they are in a temporary file. Fingerprints can identify known data, so the
 * file is encrypted under a key that only this object has. Safe for use by many threads.
 */
public final class FingerprintTable implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(FingerprintTable.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final byte[] UNKNOWN = {};

  private final SnapshotGeometry geometry;
  private final PageHasher pages;
  private final ReuseGranularity reuse;
  private final FileChannel file;
  private final AeadCipher cipher;
  private final int printBytes;

  /**
   * For each segment, the blocks whose fingerprints are in the encrypted file. Each block's
   * fingerprints are written only once: the block number is the encryption nonce, which must never
   * be reused.
   */
  private final NavigableMap<Integer, BitSet> known = new TreeMap<>();

  /**
   * Creates an empty table, in an unlinked temporary file of this directory.
   *
   * @throws FailureException with {@code FILE_REFUSED} if the file cannot be created
   */
  public FingerprintTable(
      SnapshotGeometry geometry, PageHasher pages, ReuseGranularity reuse, Path directory)
      throws FailureException {
    this.geometry = geometry;
    this.pages = pages;
    this.reuse = reuse;
    this.printBytes = PageFingerprints.length(geometry, reuse);
    try {
      this.file =
          FileChannel.open(
              Files.createTempFile(directory, "sealift-pages-", ".tmp"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failed(e);
    }
    byte[] key = new byte[AeadCipher.KEY_LENGTH];
    RANDOM.nextBytes(key);
    this.cipher = AeadEngine.best().create(key);
    Arrays.fill(key, (byte) 0);
  }

  /**
   * Estimates the size of the table's temporary file for {@code dataBytes} of disk data, in bytes.
   */
  public static long bytesFor(long dataBytes) {
    return dataBytes / PageHasher.BYTES * (2 * PageHasher.PRINT_BYTES + 1);
  }

  SnapshotGeometry geometry() {
    return geometry;
  }

  PageHasher pages() {
    return pages;
  }

  ReuseGranularity reuse() {
    return reuse;
  }

  /** The length of one block's fingerprints, in bytes. */
  public int bytesPerBlock() {
    return printBytes;
  }

  /**
   * Adds the fingerprints of these blocks of the older version. Threads may add different blocks
   * concurrently.
   *
   * @param prints {@link #bytesPerBlock} bytes for each block, in order. If they are zeros, the
   *     block is read, and they are replaced with its fingerprints
   * @throws FailureException with {@code FILE_REFUSED} if the temporary file cannot be written
   */
  public void add(BlockSet blocks, byte[] prints, DeltaBase older, StopSignal stop)
      throws FailureException {
    byte[] plain = new byte[geometry.blockSizeBytes()];
    try {
      int offset = 0;
      for (int block : blocks.numbers()) {
        stop.check();
        byte[] ofBlock = Arrays.copyOfRange(prints, offset, offset + printBytes);
        if (Disk.isZero(ofBlock, printBytes)) {
          long position = geometry.blockOffset(blocks.segment(), block);
          ofBlock = PageFingerprints.of(older, position, plain, pages, reuse);
          System.arraycopy(ofBlock, 0, prints, offset, printBytes);
        }
        add(blocks.segment(), block, ofBlock);
        offset += printBytes;
      }
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /** Stores a block's fingerprints, unless the table already contains them. */
  synchronized void add(int segment, int block, byte[] prints) throws FailureException {
    BitSet blocks = known.computeIfAbsent(segment, number -> new BitSet());
    if (blocks.get(block)) {
      return;
    }
    blocks.set(block);
    long number = geometry.firstBlock(segment) + block;
    ByteBuffer sealed = ByteBuffer.allocate(printBytes + AeadCipher.TAG_LENGTH);
    try {
      begin(number);
      cipher.seal(prints, 0, printBytes, sealed.array(), 0);
      cipher.copyTag(sealed.array(), printBytes);
      while (sealed.hasRemaining()) {
        file.write(sealed, number * sealed.capacity() + sealed.position());
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** The numbers of the blocks in the table, counted over the whole disk, in ascending order. */
  synchronized long[] blocks() {
    return known.entrySet().stream()
        .flatMapToLong(
            entry ->
                entry.getValue().stream()
                    .mapToLong(block -> geometry.firstBlock(entry.getKey()) + block))
        .toArray();
  }

  /** Returns the total size of the disk blocks that have fingerprints in this table, in bytes. */
  public synchronized long dataBytes() {
    return known.values().stream().mapToLong(BitSet::cardinality).sum() * geometry.blockSizeBytes();
  }

  /**
   * Returns the fingerprints of the block with this disk-wide number. Empty if the table lacks it.
   */
  synchronized byte[] read(long number) throws FailureException {
    long perSegment = geometry.segmentSizeBytes() / geometry.blockSizeBytes();
    @Nullable BitSet blocks = known.get((int) (number / perSegment));
    if (blocks == null || !blocks.get((int) (number % perSegment))) {
      return UNKNOWN;
    }
    ByteBuffer sealed = ByteBuffer.allocate(printBytes + AeadCipher.TAG_LENGTH);
    try {
      while (sealed.hasRemaining()) {
        if (file.read(sealed, number * sealed.capacity() + sealed.position()) < 0) {
          throw new EOFException("it is too short");
        }
      }
      byte[] prints = new byte[printBytes];
      byte[] tag = Arrays.copyOfRange(sealed.array(), printBytes, sealed.capacity());
      begin(number);
      if (!cipher.open(sealed.array(), 0, printBytes, tag, prints, 0)) {
        throw new IOException("it was altered");
      }
      return prints;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void begin(long number) throws IOException {
    if (!file.isOpen()) {
      throw new IOException("it is closed");
    }
    cipher.begin(ByteBuffer.allocate(AeadCipher.NONCE_LENGTH).putLong(number).array(), UNKNOWN);
  }

  private static FailureException failed(IOException cause) {
    String reason =
        cause instanceof FileSystemException named ? named.getReason() : cause.getMessage();
    return new FailureException(
        FailureCode.FILE_REFUSED,
        "cannot use a temporary file for the older version's fingerprints: "
            + Objects.toString(reason, "its directory is missing or read-only"),
        cause);
  }

  /** Deletes the temporary file that holds the fingerprints. */
  @Override
  public synchronized void close() {
    cipher.close();
    try {
      file.close();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("a temporary file cannot be closed");
    }
  }
}
