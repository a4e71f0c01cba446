package io.sealift.agent.patch;

import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.PatchTable;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.patch.PatchWindow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/**
 * Writes one segment's patch file, encrypted under a new key. The file becomes visible only when it
 * is complete. Thread-safe.
 */
public final class PatchWriter implements AutoCloseable {
  private static final int PIECE_BYTES = 256 << 10;

  private final Path path;
  private final Path draft;
  private final FileChannel file;
  private final PatchCipher key;

  /**
   * The blocks that were written. A patch window must not be sealed twice, because its first block
   * number is its nonce.
   */
  private final BitSet written = new BitSet();

  /**
   * Creates a temporary file, which {@link #complete} renames to {@code path}. Evicts other files
   * from the transfer cache if it needs their space.
   *
   * @param maxBytes an upper bound for the length of the patch file
   * @throws IOException also if it does not fit into the transfer cache
   */
  public PatchWriter(
      TransferCache spare, Path path, PatchCipher.KeyMaterial keys, int segment, long maxBytes)
      throws IOException {
    if (!spare.makeRoom(maxBytes)) {
      throw new IOException("the disk is too full");
    }
    this.path = path;
    this.draft = spare.draftOf(path);
    this.file = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    this.key = keys.generate(segment);
  }

  /** Seals a patch window and writes it at its location, unless it was written before. */
  public synchronized void write(PatchTable.WindowLocation place, PatchWindow unit)
      throws IOException {
    if (!written.intersects(unit.blocks().toBitSet())) {
      written.or(unit.blocks().toBitSet());
      write(key.seal(unit), place.range().first());
    }
  }

  /**
   * Writes the head, and renames the file to its final name, if all patch windows that the head
   * lists were written. Call it at most once.
   */
  public synchronized void complete(PatchTable head) throws IOException {
    if (head.units().stream().allMatch(unit -> written.intersects(unit.blocks().toBitSet()))) {
      write(key.seal(head), 0);
      // Sync before the rename: a patch truncated by a power cut would make each site fetch whole
      // blocks.
      file.force(false);
      Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private void write(byte[] bytes, long position) throws IOException {
    ByteBuffer left = ByteBuffer.wrap(bytes);
    while (left.position() < bytes.length) {
      // Write in small pieces, because the JDK caches a direct buffer per thread that is as large
      // as the largest write.
      file.write(
          left.limit(Math.min(bytes.length, left.position() + PIECE_BYTES)),
          position + left.position());
    }
  }

  /** Wipes the key, and deletes the temporary file if the patch was not completed. */
  @Override
  public synchronized void close() throws IOException {
    key.close();
    TransferCache.delete(draft);
    file.close();
  }
}
