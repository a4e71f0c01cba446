package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a segment file under a temporary name, and renames it after the sync. */
final class SegmentFileWriter implements WritableSegmentFile {
  private static final Logger LOGGER = LoggerFactory.getLogger(SegmentFileWriter.class);

  /**
   * The bytes written between two checks of the disk's free space. Each attempt can therefore use
   * up this much of the space that the store should leave free.
   */
  private static final long UNCHECKED_BYTES = 8 << 20;

  /**
   * The {@code .part} files that this process is writing, which {@link #deleteIfAbandoned} spares.
   * That method may delete a file that another agent is still writing. This is safe: that agent's
   * attempt fails and is retried.
   */
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final Path part;

  private final TransferCache spare;
  private final FileChannel channel;
  private boolean closed;
  private long uncheckedBytes;

  SegmentFileWriter(Path path, TransferCache spare) throws IOException {
    this.path = path;
    this.part = partOf(path);

    this.spare = spare;
    spare.requireRoom();
    this.channel =
        FileChannel.open(
            part,
            Set.of(
                StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE));
    OPEN.add(part);
  }

  /**
   * Deletes the unfinished {@code .part} file of {@code path}, unless this process is still writing
   * it. A killed agent leaves such files. A hard link in the transfer cache keeps the bytes for the
   * next attempt.
   */
  static void deleteIfAbandoned(Path path) throws IOException {
    Path part = partOf(path);
    if (!OPEN.contains(part)) {
      Files.deleteIfExists(part);
    }
  }

  private static Path partOf(Path path) {
    return path.resolveSibling(path.getFileName() + StoreLayout.PART);
  }

  /** Hard-links the file into the transfer cache, so that a later attempt can resume from it. */
  void keep(SnapshotId snapshot, SegmentFileName name) {
    try {
      Files.createLink(spare.newPart(snapshot, name), part);
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("reason", StoreException.reason(e))
          .log("an interruption would repeat this segment");
    }
  }

  @Override
  public void flush() throws StoreException {
    try {
      channel.force(false);
    } catch (IOException e) {
      throw StoreException.of("write segment file " + path.getFileName(), e);
    }
  }

  @Override
  public void write(ByteBuffer bytes, long position) throws StoreException {
    long at = position;
    uncheckedBytes += bytes.remaining();
    try {
      if (uncheckedBytes >= UNCHECKED_BYTES) {
        spare.requireRoom();
        uncheckedBytes = 0;
      }
      while (bytes.hasRemaining()) {
        at += channel.write(bytes, at);
      }
    } catch (IOException e) {
      throw StoreException.of("write segment file " + path.getFileName(), e);
    }
  }

  @Override
  public void read(ByteBuffer into, long position) throws StoreException {
    try {
      WritableSegmentFile.readFully(channel, into, position);
    } catch (IOException e) {
      throw StoreException.of("read segment file " + path.getFileName(), e);
    }
  }

  @Override
  public void truncate(long length) throws StoreException {
    try {
      channel.truncate(length);
    } catch (IOException e) {
      throw StoreException.of("shorten segment file " + path.getFileName(), e);
    }
  }

  @Override
  public void complete() throws StoreException {
    // A failed fsync is never tried again: the kernel may have dropped the pages and would then
    // report success.
    try {
      channel.force(true);
      channel.close();
      // After the rename, never delete the file on a failure: a repeated upload of the segment may
      // already have reported it to the engine.
      Files.move(part, path);
      closed = true;
      Directories.sync(path.resolveSibling(""));
    } catch (IOException e) {
      throw StoreException.of("make segment file " + path.getFileName() + " durable", e);
    }
  }

  @Override
  public void close() {
    OPEN.remove(part);
    if (closed) {
      return;
    }
    closed = true;
    try {
      channel.close();
      Files.deleteIfExists(part);
    } catch (IOException e) {
      // Only log the failure: the leftover file is deleted when its snapshot is committed or
      // deleted.
      LOGGER
          .atWarn()
          .addKeyValue("file", path.getFileName())
          .setCause(e)
          .log("attempt file left behind");
    }
  }
}
