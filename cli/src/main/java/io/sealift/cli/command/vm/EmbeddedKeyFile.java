package io.sealift.cli.command.vm;

import io.sealift.client.layout.Qcow2Layout;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.Optional;

/**
 * The copy of {@code FILE.key} in the disk itself, so that a backup of the disk alone can be
 * opened. It is a qcow2 header extension, which QEMU ignores and keeps.
 */
final class EmbeddedKeyFile {
  /** The extension's type: "SLky". */
  private static final int TYPE = 0x534c6b79;

  /** The cluster size of {@code qemu-img create}. The first cluster has only the header. */
  static final int CLUSTER_BYTES = 64 << 10;

  // Positions of fields in a header of version 3.
  static final int BACKING_NAME_OFFSET = 8;
  static final int BACKING_NAME_LENGTH = 16;
  private static final int HEADER_LENGTH = 100;

  /** An extension starts with its type and its length. Type 0 ends the list. */
  private static final int PREFIX_BYTES = 8;

  private EmbeddedKeyFile() {}

  /** Adds the extension to a new disk that no program uses yet. */
  static void write(FileChannel disk, byte[] content) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(CLUSTER_BYTES);
    disk.read(header, 0);
    int end =
        find(header.flip(), 0).orElseThrow(() -> new IOException("the new disk is not qcow2"));
    byte[] backingName = new byte[header.getInt(BACKING_NAME_LENGTH)];
    header.get((int) header.getLong(BACKING_NAME_OFFSET), backingName);
    header.position(end).putInt(TYPE).putInt(content.length);
    header.put(Arrays.copyOf(content, (int) padded(content.length))).putLong(0);
    if (backingName.length > 0) {
      header.putLong(BACKING_NAME_OFFSET, header.position()).put(backingName);
    }
    for (header.flip(); header.hasRemaining(); ) {
      disk.write(header, header.position());
    }
  }

  /** Returns the content of the extension, if the file is a disk that has one. */
  static Optional<byte[]> read(InputStream disk) throws IOException {
    ByteBuffer header = ByteBuffer.wrap(disk.readNBytes(CLUSTER_BYTES));
    return find(header, TYPE)
        .map(at ->
            Arrays.copyOfRange(
                header.array(),
                at + PREFIX_BYTES,
                at + PREFIX_BYTES + header.getInt(at + Integer.BYTES)));
  }

  /** Returns the position of the extension of this type, if all of it is in the buffer. */
  private static Optional<Integer> find(ByteBuffer header, int type) {
    if (header.limit() < HEADER_LENGTH + Integer.BYTES || header.getInt(0) != Qcow2Layout.MAGIC) {
      return Optional.empty();
    }
    long at = Integer.toUnsignedLong(header.getInt(HEADER_LENGTH));
    while (at + PREFIX_BYTES <= header.limit()) {
      int found = header.getInt((int) at);
      long length = Integer.toUnsignedLong(header.getInt((int) at + Integer.BYTES));
      long next = at + PREFIX_BYTES + padded(length);
      if (found == type && next <= header.limit()) {
        return Optional.of((int) at);
      }
      at = found == 0 ? header.limit() : next;
    }
    return Optional.empty();
  }

  private static long padded(long length) {
    return Math.ceilDiv(length, PREFIX_BYTES) * PREFIX_BYTES;
  }
}
