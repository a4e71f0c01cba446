package io.sealift.cli.disk;

import io.sealift.copy.SnapshotGeometry;
import io.sealift.disk.image.DiskSource;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.UploadDigest;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.BitSet;

/**
 * A raw disk image to import. Holes are not read at all, and blocks of zeros are read once. Of a
 * block with data, only the first bytes are read twice. Thread-safe.
 */
public final class DiskFile implements AutoCloseable {
  private static final int PROBE_BYTES = 4 << 10;

  private final Path path;
  private final Identity identity;
  private final long sizeBytes;
  private final DataExtents extents;
  private FileChannel channel;
  private boolean closed;

  private DiskFile(Path path, FileChannel channel, Identity identity, long sizeBytes) {
    this.path = path;
    this.channel = channel;
    this.identity = identity;
    this.sizeBytes = sizeBytes;
    this.extents = DataExtents.of(path);
  }

  /** Opens a file or block device. The disk is in its first {@code sizeBytes} bytes. */
  public static DiskFile open(Path path, long sizeBytes) throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    try {
      return new DiskFile(path, channel, Identity.of(path), sizeBytes);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Identifies a state of a file. The value differs after the file was changed or replaced. */
  public record Identity(long sizeBytes, String modified, String fileKey) {
    /** Returns the identity of the file in its current state. */
    public static Identity of(Path path) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      return new Identity(
          attributes.size(),
          attributes.lastModifiedTime()
              + (DiskSource.isBlockDevice(path) ? ", " + BlockDevice.written(path) : ""),
          String.valueOf(attributes.fileKey()));
    }
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the identity of the file when it was opened. */
  public Identity identity() {
    return identity;
  }

  /** Throws if the file has changed since it was opened. */
  void requireIntact() throws IOException {
    if (!Identity.of(path).equals(identity)) {
      throw new LocalFileException("%s changed during the import".formatted(path));
    }
  }

  /** Creates the error for a file that differs from the data that was imported earlier. */
  LocalFileException differs(int segment) throws IOException {
    requireIntact();
    return new LocalFileException.Differs(
        "%s is not the disk that this import started with: segment %d differs"
            .formatted(path, segment));
  }

  /** Returns the digest of these blocks, as defined in {@link UploadDigest}. */
  String digest(SnapshotGeometry geometry, int segment, BitSet blocks) throws IOException {
    UploadDigest digest = new UploadDigest(BlockBitmap.format(blocks, geometry.blocksIn(segment)));
    byte[] bytes = new byte[geometry.blockSizeBytes()];
    for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
      digest.update(bytes, read(geometry, segment, block, bytes));
    }
    return digest.finish();
  }

  static long positionOf(SnapshotGeometry geometry, int segment, int block) {
    return geometry.segmentOffset(segment) + (long) block * geometry.blockSizeBytes();
  }

  /** Returns the blocks of the segment that are not in a hole of the file. Reads no data. */
  BitSet writtenBlocks(SnapshotGeometry geometry, int segment) {
    BitSet blocks = new BitSet();
    long start = geometry.segmentOffset(segment);
    long end = start + geometry.segmentLength(segment);
    long data = extents.nextData(start);
    while (data < end) {
      long hole = Math.min(end, extents.endOfData(data));
      int first = (int) ((data - start) / geometry.blockSizeBytes());
      int last = (int) ((hole - 1 - start) / geometry.blockSizeBytes());
      blocks.set(first, last + 1);
      data = hole < end ? extents.nextData(hole) : end;
    }
    return blocks;
  }

  /** Returns the blocks of an older version of a disk, which may have had another size. */
  BitSet olderBlocks(SnapshotGeometry geometry, int segment) {
    BitSet blocks = writtenBlocks(geometry, segment);
    long whole = (sizeBytes - geometry.segmentOffset(segment)) / geometry.blockSizeBytes();
    if (sizeBytes < geometry.segmentOffset(segment) + geometry.segmentLength(segment)) {
      blocks.clear((int) Math.max(0, whole), geometry.blocksIn(segment));
    }
    return blocks;
  }

  /**
   * Returns the blocks of the segment that hold more than zeros. Holes in the file cost neither
   * time nor memory.
   */
  BitSet dataBlocks(SnapshotGeometry geometry, int segment) throws IOException {
    BitSet blocks = writtenBlocks(geometry, segment);
    if (blocks.isEmpty()) {
      return blocks;
    }
    byte[] buffer = new byte[geometry.blockSizeBytes()];
    byte[] zeros = new byte[geometry.blockSizeBytes()];
    for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
      long position = positionOf(geometry, segment, block);
      if (isZero(position, geometry.blockLength(segment, block), buffer, zeros)) {
        blocks.clear(block);
      }
    }
    return blocks;
  }

  private boolean isZero(long position, int length, byte[] buffer, byte[] zeros)
      throws IOException {
    int probed = Math.min(PROBE_BYTES, length);
    read(position, buffer, 0, probed);
    if (!Arrays.equals(buffer, 0, probed, zeros, 0, probed)) {
      return false;
    }
    read(position + probed, buffer, probed, length - probed);
    return Arrays.equals(buffer, probed, length, zeros, probed, length);
  }

  /** Reads a block into the start of {@code target}, and returns its length. */
  int read(SnapshotGeometry geometry, int segment, int block, byte[] target) throws IOException {
    int length = geometry.blockLength(segment, block);
    read(positionOf(geometry, segment, block), target, 0, length);
    return length;
  }

  /** Returns the first position from this one on that is not in a hole, or the disk's size. */
  long nextData(long position) {
    return Math.min(sizeBytes, extents.nextData(position));
  }

  void read(long position, byte[] bytes, int offset, int length) throws IOException {
    ByteBuffer target = ByteBuffer.wrap(bytes, offset, length);
    try {
      FileChannel from = openChannel();
      while (target.hasRemaining()) {
        if (from.read(target, position + length - target.remaining()) < 0) {
          throw new EOFException("it became shorter during the import");
        }
      }
    } catch (ClosedChannelException e) {
      throw e; // The transfer is stopping. It may be retried.
    } catch (IOException e) {
      throw new LocalFileException("cannot read %s: %s".formatted(path, e.getMessage()), e);
    }
  }

  /**
   * Returns the open file. Reopens it if necessary, because Java closes a channel when a thread is
   * interrupted while reading from it.
   */
  private synchronized FileChannel openChannel() throws IOException {
    if (!channel.isOpen() && !closed) {
      channel = FileChannel.open(path, StandardOpenOption.READ);
    }
    return channel;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    extents.close();
    channel.close();
  }
}
