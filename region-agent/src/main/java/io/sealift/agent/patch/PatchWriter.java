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
  private static final int WRITE_CHUNK_BYTES = 256 << 10;

  private final Path path;
  private final Path tempFile;
  private final FileChannel file;
  private final PatchCipher cipher;

  /**
   * The blocks that were written. A patch window must not be sealed twice, because its first block
   * number is its nonce.
   */
  private final BitSet writtenBlocks = new BitSet();

  /**
   * Creates a temporary file, which {@link #complete} renames to {@code path}. Evicts other files
   * from the transfer cache if it needs their space.
   *
   * @param maxBytes an upper bound for the length of the patch file
   * @throws IOException also if it does not fit into the transfer cache
   */
  public PatchWriter(
      TransferCache cache, Path path, PatchCipher.KeyMaterial keys, int segment, long maxBytes)
      throws IOException {
    if (!cache.makeRoom(maxBytes)) {
      throw new IOException("the disk is too full");
    }
    this.path = path;
    this.tempFile = cache.draftPath(path);
    this.file = FileChannel.open(tempFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    this.cipher = keys.generate(segment);
  }

  /** Seals a patch window and writes it at its location, unless it was written before. */
  public synchronized void write(PatchTable.WindowLocation location, PatchWindow window)
      throws IOException {
    if (!writtenBlocks.intersects(window.blocks().toBitSet())) {
      writtenBlocks.or(window.blocks().toBitSet());
      write(cipher.seal(window), location.range().first());
    }
  }

  /**
   * Writes the head, and renames the file to its final name, if all patch windows that the head
   * lists were written. Call it at most once.
   */
  public synchronized void complete(PatchTable table) throws IOException {
    if (table.windows().stream()
        .allMatch(window -> writtenBlocks.intersects(window.blocks().toBitSet()))) {
      write(cipher.seal(table), 0);
      // Sync before the rename: a patch truncated by a power cut would make each site fetch whole
      // blocks.
      file.force(false);
      Files.move(tempFile, path, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private void write(byte[] bytes, long position) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.position() < bytes.length) {
      // Write in small pieces, because the JDK caches a direct buffer per thread that is as large
      // as the largest write.
      file.write(
          buffer.limit(Math.min(bytes.length, buffer.position() + WRITE_CHUNK_BYTES)),
          position + buffer.position());
    }
  }

  /** Wipes the key, and deletes the temporary file if the patch was not completed. */
  @Override
  public synchronized void close() throws IOException {
    cipher.close();
    TransferCache.delete(tempFile);
    file.close();
  }
}
