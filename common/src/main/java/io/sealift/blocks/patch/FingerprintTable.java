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
  private static final byte[] EMPTY = {};

  private final SnapshotGeometry geometry;
  private final PageHasher hasher;
  private final ReuseGranularity reuse;
  private final FileChannel file;
  private final AeadCipher cipher;
  private final int bytesPerBlock;

  /**
   * For each segment, the blocks whose fingerprints are in the encrypted file. Each block's
   * fingerprints are written only once: the block number is the encryption nonce, which must never
   * be reused.
   */
  private final NavigableMap<Integer, BitSet> storedBlocks = new TreeMap<>();

  /**
   * Creates an empty table, in an unlinked temporary file of this directory.
   *
   * @throws FailureException with {@code FILE_REFUSED} if the file cannot be created
   */
  public FingerprintTable(
      SnapshotGeometry geometry, PageHasher hasher, ReuseGranularity reuse, Path directory)
      throws FailureException {
    this.geometry = geometry;
    this.hasher = hasher;
    this.reuse = reuse;
    this.bytesPerBlock = PageFingerprints.length(geometry, reuse);
    try {
      this.file =
          FileChannel.open(
              Files.createTempFile(directory, "sealift-pages-", ".tmp"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw fileFailure(e);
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
    return dataBytes / PageHasher.PAGE_BYTES * (2 * PageHasher.FINGERPRINT_BYTES + 1);
  }

  SnapshotGeometry geometry() {
    return geometry;
  }

  PageHasher hasher() {
    return hasher;
  }

  ReuseGranularity reuse() {
    return reuse;
  }

  /** The length of one block's fingerprints, in bytes. */
  public int bytesPerBlock() {
    return bytesPerBlock;
  }

  /**
   * Adds the fingerprints of these blocks of the older version. Threads may add different blocks
   * concurrently.
   *
   * @param fingerprints {@link #bytesPerBlock} bytes for each block, in order. If they are zeros,
   *     the block is read, and they are replaced with its fingerprints
   * @throws FailureException with {@code FILE_REFUSED} if the temporary file cannot be written
   */
  public void add(BlockSet blocks, byte[] fingerprints, DeltaBase base, StopSignal stop)
      throws FailureException {
    byte[] plain = new byte[geometry.blockSizeBytes()];
    try {
      int offset = 0;
      for (int block : blocks.numbers()) {
        stop.check();
        byte[] blockFingerprints = Arrays.copyOfRange(fingerprints, offset, offset + bytesPerBlock);
        if (Disk.isZero(blockFingerprints, bytesPerBlock)) {
          long position = geometry.blockOffset(blocks.segment(), block);
          blockFingerprints = PageFingerprints.of(base, position, plain, hasher, reuse);
          System.arraycopy(blockFingerprints, 0, fingerprints, offset, bytesPerBlock);
        }
        add(blocks.segment(), block, blockFingerprints);
        offset += bytesPerBlock;
      }
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /** Stores a block's fingerprints, unless the table already contains them. */
  synchronized void add(int segment, int block, byte[] fingerprints) throws FailureException {
    BitSet blocks = storedBlocks.computeIfAbsent(segment, key -> new BitSet());
    if (blocks.get(block)) {
      return;
    }
    blocks.set(block);
    long blockNumber = geometry.firstBlock(segment) + block;
    ByteBuffer sealed = ByteBuffer.allocate(bytesPerBlock + AeadCipher.TAG_LENGTH);
    try {
      initCipher(blockNumber);
      cipher.seal(fingerprints, 0, bytesPerBlock, sealed.array(), 0);
      cipher.copyTag(sealed.array(), bytesPerBlock);
      while (sealed.hasRemaining()) {
        file.write(sealed, blockNumber * sealed.capacity() + sealed.position());
      }
    } catch (IOException e) {
      throw fileFailure(e);
    }
  }

  /** The numbers of the blocks in the table, counted over the whole disk, in ascending order. */
  synchronized long[] blocks() {
    return storedBlocks.entrySet().stream()
        .flatMapToLong(entry ->
            entry.getValue().stream()
                .mapToLong(block -> geometry.firstBlock(entry.getKey()) + block))
        .toArray();
  }

  /** Returns the total size of the disk blocks that have fingerprints in this table, in bytes. */
  public synchronized long dataBytes() {
    return storedBlocks.values().stream().mapToLong(BitSet::cardinality).sum()
        * geometry.blockSizeBytes();
  }

  /**
   * Returns the fingerprints of the block with this disk-wide number. Empty if the table lacks it.
   */
  synchronized byte[] read(long blockNumber) throws FailureException {
    long blocksPerSegment = geometry.segmentSizeBytes() / geometry.blockSizeBytes();
    @Nullable BitSet blocks = storedBlocks.get((int) (blockNumber / blocksPerSegment));
    if (blocks == null || !blocks.get((int) (blockNumber % blocksPerSegment))) {
      return EMPTY;
    }
    ByteBuffer sealed = ByteBuffer.allocate(bytesPerBlock + AeadCipher.TAG_LENGTH);
    try {
      while (sealed.hasRemaining()) {
        if (file.read(sealed, blockNumber * sealed.capacity() + sealed.position()) < 0) {
          throw new EOFException("it is too short");
        }
      }
      byte[] fingerprints = new byte[bytesPerBlock];
      byte[] tag = Arrays.copyOfRange(sealed.array(), bytesPerBlock, sealed.capacity());
      initCipher(blockNumber);
      if (!cipher.open(sealed.array(), 0, bytesPerBlock, tag, fingerprints, 0)) {
        throw new IOException("it was altered");
      }
      return fingerprints;
    } catch (IOException e) {
      throw fileFailure(e);
    }
  }

  private void initCipher(long blockNumber) throws IOException {
    if (!file.isOpen()) {
      throw new IOException("it is closed");
    }
    cipher.begin(ByteBuffer.allocate(AeadCipher.NONCE_LENGTH).putLong(blockNumber).array(), EMPTY);
  }

  private static FailureException fileFailure(IOException cause) {
    String reason =
        cause instanceof FileSystemException fileSystemError
            ? fileSystemError.getReason()
            : cause.getMessage();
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
