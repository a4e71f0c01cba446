package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoredFile;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.HardLinks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.UUID;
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
  private static final long SPACE_CHECK_INTERVAL_BYTES = 8 << 20;

  private static final int COPY_BUFFER_BYTES = 256 << 10;

  /**
   * The {@code .part} files that this process is writing, which {@link #deleteIfAbandoned} spares.
   * That method may delete a file that another agent is still writing. This is safe: that agent's
   * attempt fails and is retried.
   */
  private static final Set<Path> OPEN_PART_FILES = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final Path partFile;

  private final TransferCache cache;
  private final FileChannel channel;
  private boolean closed;
  private long uncheckedBytes;

  SegmentFileWriter(Path path, TransferCache cache) throws IOException {
    this(path, partOf(path), cache);
  }

  private SegmentFileWriter(Path path, Path partFile, TransferCache cache) throws IOException {
    this.path = path;
    this.partFile = partFile;

    this.cache = cache;
    cache.requireRoom();
    this.channel =
        FileChannel.open(
            partFile,
            Set.of(
                StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE));
    OPEN_PART_FILES.add(partFile);
  }

  /**
   * Deletes the unfinished {@code .part} file of {@code path}, unless this process is still writing
   * it. A killed agent leaves such files. A hard link in the transfer cache keeps the bytes for the
   * next attempt.
   */
  static void deleteIfAbandoned(Path path) throws IOException {
    Path partFile = partOf(path);
    if (!OPEN_PART_FILES.contains(partFile)) {
      Files.deleteIfExists(partFile);
    }
  }

  /** Durably copies a file, unless another attempt is faster. */
  static void copy(StoredFile source, Path path, TransferCache cache, StopSignal stop)
      throws FailureException {
    // Two attempts may copy the same file at once, and neither may publish the other's part file.
    String attempt = "a-" + UUID.randomUUID().toString().replace("-", "");
    Path partFile =
        partOf(
            path.resolveSibling(
                StoreLayout.nameOf(new SegmentFileName(0, new AttemptId(attempt)))));
    try (SegmentFileWriter target = new SegmentFileWriter(path, partFile, cache)) {
      ByteBuffer buffer = ByteBuffer.allocate(COPY_BUFFER_BYTES);
      for (long position = 0; position < source.lengthBytes(); position += buffer.capacity()) {
        stop.check();
        buffer.clear().limit((int) Math.min(buffer.capacity(), source.lengthBytes() - position));
        source.read(buffer, position);
        target.write(buffer.flip(), position);
      }
      target.complete();
    } catch (StoreException e) {
      if (!(e.getCause() instanceof FileAlreadyExistsException)) {
        throw e;
      }
    } catch (IOException e) {
      throw StoreException.of("copy segment file " + path.getFileName(), e);
    }
  }

  private static Path partOf(Path path) {
    return path.resolveSibling(path.getFileName() + StoreLayout.PART_SUFFIX);
  }

  /**
   * Hard-links the file into the transfer cache, so that a later attempt can resume from it.
   * Without hard links, that attempt starts again.
   */
  void linkIntoCache(SnapshotId snapshot, SegmentFileName name) {
    try {
      var _ = HardLinks.tryCreate(cache.newPart(snapshot, name), partFile);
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
    long offset = position;
    uncheckedBytes += bytes.remaining();
    try {
      if (uncheckedBytes >= SPACE_CHECK_INTERVAL_BYTES) {
        cache.requireRoom();
        uncheckedBytes = 0;
      }
      while (bytes.hasRemaining()) {
        offset += channel.write(bytes, offset);
      }
    } catch (IOException e) {
      throw StoreException.of("write segment file " + path.getFileName(), e);
    }
  }

  @Override
  public void read(ByteBuffer target, long position) throws StoreException {
    try {
      WritableSegmentFile.readFully(channel, target, position);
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
      Files.move(partFile, path);
      closed = true;
      Directories.sync(path.resolveSibling(""));
    } catch (IOException e) {
      throw StoreException.of("make segment file " + path.getFileName() + " durable", e);
    }
  }

  @Override
  public void close() {
    OPEN_PART_FILES.remove(partFile);
    if (closed) {
      return;
    }
    closed = true;
    try {
      channel.close();
      Files.deleteIfExists(partFile);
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
