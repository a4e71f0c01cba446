package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealedMessage;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.blocks.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of the transfer cache with one encrypted record for each segment of a snapshot. A record
 * opens only at the site, in the file and at the position for which it was written. So the file
 * needs no lock and no sync: a torn, moved or forged record counts as missing. Safe for use by many
 * threads.
 *
 * @param key the {@link CacheKey#fileKey}, which is closed with this object
 */
public record SealedCacheFile(Path path, DataKey key) implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(SealedCacheFile.class);

  /** Returns the space that a record of this many bytes takes in the file. */
  public static int storedBytes(int recordBytes) {
    return recordBytes + SealedMessage.OVERHEAD;
  }

  /** Returns the record at this byte offset, or {@code length} zeros if it is missing. */
  public byte[] read(long position, int length) {
    byte[] sealed = new byte[storedBytes(length)];
    try (FileChannel file = open(StandardOpenOption.READ)) {
      WritableSegmentFile.readFully(file, ByteBuffer.wrap(sealed), position);
      return SealedMessage.open(key, subject(position), sealed).orElseGet(() -> new byte[length]);
    } catch (IOException e) {
      return new byte[length];
    }
  }

  /** Writes a record at this byte offset, unless it is all zeros. A failure is only logged. */
  public void write(long position, byte[] record) {
    if (Disk.isZero(record, record.length)) {
      return;
    }
    ByteBuffer sealed =
        ByteBuffer.wrap(SealedMessage.seal(key, subject(position), Salts.generate(), record));
    try (FileChannel file = open(StandardOpenOption.CREATE)) {
      requireNoHardLink();
      while (sealed.hasRemaining()) {
        file.write(sealed, position + sealed.position());
      }
    } catch (IOException e) {
      LOGGER
          .atInfo()
          .addKeyValue("file", path.getFileName())
          .addKeyValue("reason", StoreException.reason(e))
          .log("cannot write a cache file, so the next version will take longer");
    }
  }

  // A writer of the store could plant a symbolic link to the key ring, or a named pipe. Opening a
  // pipe blocks, unless it is for both reading and writing.
  private FileChannel open(OpenOption option) throws IOException {
    return FileChannel.open(
        path, option, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
  }

  // NOFOLLOW_LINKS does not stop a hard link, which may be a second name of the key ring.
  private void requireNoHardLink() throws IOException {
    if ((int) Files.getAttribute(path, "unix:nlink", LinkOption.NOFOLLOW_LINKS) > 1) {
      throw new IOException("it is a hard link");
    }
  }

  private String subject(long position) {
    return path.getFileName() + "@" + position;
  }

  @Override
  public void close() {
    key.close();
  }
}
