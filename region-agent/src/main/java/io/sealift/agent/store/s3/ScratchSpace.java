package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.TransferCache;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.DiskReserve;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Local disk space for temporary segment files, which await upload to the bucket or cache an object
 * that is being read. Thread-safe.
 */
final class ScratchSpace {
  private static final Logger LOGGER = LoggerFactory.getLogger(ScratchSpace.class);

  /** The most files that buffer objects for reading. Each keeps a connection to the S3 server. */
  private static final int MAX_READ_BUFFER_FILES = 64;

  /**
   * How long an attempt waits for scratch space before it fails. The failure shows users why their
   * copy is delayed.
   */
  private static final Duration RESERVE_TIMEOUT = Duration.ofSeconds(30);

  private final Path directory;
  private final long limitBytes;
  private final DiskReserve disk;
  private final TransferCache cache;
  private final Map<FileOwner, Long> reservations = new HashMap<>();
  private final Map<FileChannel, Long> readBufferFiles = new HashMap<>();

  /** The upload that owns a scratch file. Its methods may be called from any thread. */
  interface FileOwner {
    /**
     * Whether the file's upload is stuck. Java cannot interrupt a write to an unresponsive server.
     */
    boolean isHung();

    /** Closes the file, and releases the scratch space reserved for it. */
    void close();
  }

  ScratchSpace(Path directory, long limitBytes, long reserveBytes) throws StoreException {
    this.directory = directory;
    this.limitBytes = limitBytes;
    try {
      Directories.create(directory);
      this.disk = new DiskReserve(directory, reserveBytes);
      this.cache = new TransferCache(directory, disk);
    } catch (IOException e) {
      throw StoreException.of("use %s for scratch files".formatted(directory), e);
    }
  }

  TransferCache cache() {
    return cache;
  }

  /**
   * Creates the local file into which an attempt writes its segment. The file is in the transfer
   * cache, and stays after closing, so that a later attempt can resume from it.
   */
  FileChannel newFile(SnapshotId snapshot, SegmentFileName name) throws StoreException {
    try {
      return FileChannel.open(
          cache.newPart(snapshot, name),
          StandardOpenOption.CREATE_NEW,
          StandardOpenOption.READ,
          StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw toStoreException(e);
    }
  }

  /**
   * Opens a temporary file that is unlinked at once ({@code DELETE_ON_CLOSE} on Unix), so that a
   * killed agent leaves nothing behind.
   */
  private FileChannel newFile() throws StoreException {
    try {
      return FileChannel.open(
          Files.createTempFile(directory, "segment-", ".tmp"),
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw toStoreException(e);
    }
  }

  /**
   * Opens a temporary file for caching an object that is being read, and reserves these bytes until
   * it is closed. Empty unless half of the space stays free for uploads.
   */
  synchronized Optional<FileChannel> newReadBufferFile(long bytes) {
    try {
      if (usedBytes() + bytes > Math.min(limitBytes, disk.freeBytes()) / 2
          || readBufferFiles.size() == MAX_READ_BUFFER_FILES) {
        return Optional.empty();
      }
      FileChannel file = newFile();
      readBufferFiles.put(file, bytes);
      return Optional.of(file);
    } catch (IOException | StoreException e) {
      LOGGER.atDebug().setCause(e).log("no scratch file for a segment that is sent");
      return Optional.empty();
    }
  }

  private long usedBytes() {
    readBufferFiles.keySet().removeIf(file -> !file.isOpen());
    return Stream.concat(reservations.values().stream(), readBufferFiles.values().stream())
        .reduce(0L, Long::sum);
  }

  static void delete(FileChannel file) {
    try {
      file.close();
    } catch (IOException e) {
      LOGGER.atWarn().setCause(e).log("a scratch file cannot be closed");
    }
  }

  /**
   * Reserves scratch space for a file. Waits until the bytes fit into the limit and onto the disk.
   */
  void reserve(FileOwner owner, long bytes, StopSignal stop) throws FailureException {
    if (bytes > limitBytes) {
      throw new StoreException(
          FailureCode.NO_SPACE,
          "a segment needs %d MiB of scratch space, but the limit is %d MiB"
              .formatted((bytes >> 20) + 1, limitBytes >> 20));
    }
    try {
      RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, RESERVE_TIMEOUT);
      while (!tryReserve(owner, bytes)) {
        stop.check();
        if (retries.isTimedOut()) {
          throw new IOException("other segments fill its disk, or use all of its limit");
        }
      }
    } catch (IOException e) {
      throw toStoreException(e);
    } catch (InterruptedException e) {
      throw StoreException.interrupted(e);
    }
  }

  private synchronized boolean tryReserve(FileOwner owner, long bytes)
      throws IOException, InterruptedException {
    List.copyOf(reservations.keySet()).stream().filter(FileOwner::isHung).forEach(FileOwner::close);
    cache.evictFor(Math.min(limitBytes, usedBytes() + bytes));
    for (boolean waited = false;
        usedBytes() + bytes > Math.min(limitBytes, disk.freeBytes());
        waited = true) {
      if (usedBytes() == 0) {
        throw new IOException("its disk is full");
      }
      if (waited) {
        return false;
      }
      wait(StopSignal.CHECK_INTERVAL_MILLIS);
    }
    reservations.put(owner, bytes);
    return true;
  }

  synchronized void release(FileOwner owner) {
    reservations.remove(owner);
    notifyAll();
  }

  /**
   * Converts an error of the scratch disk, even a full disk, into {@code STORE_UNAVAILABLE}, so
   * that the copy waits. {@code NO_SPACE} would mislead: another agent may have scratch space, and
   * deleting images from the bucket frees none.
   */
  static StoreException toStoreException(IOException cause) {
    return new StoreException(
        FailureCode.STORE_UNAVAILABLE,
        "cannot write to the agent's scratch directory: " + StoreException.reason(cause),
        cause);
  }
}
