package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.patch.DiskSketchBuilder;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.blocks.transfer.UploadPatchSender;
import io.sealift.client.disk.LocalDisk;
import io.sealift.client.disk.LocalFileException;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskSketch;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.security.cipher.BlockHash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * A local disk together with its computed digest and similarity sketch. Block hashes are cached up
 * to a memory limit, and recomputed on demand beyond it. Thread-safe.
 */
public final class HashedDisk {
  private static final long SHOW_MILLIS = 200;

  /** The memory budget for cached block hashes. A disk of 1 TiB needs about 80 MiB. */
  private static final long KEPT_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private final LocalDisk file;
  private final DiskHashes hashes;
  private final DiskSketch sketch;
  private final Map<Integer, BlockHashes> kept;

  private HashedDisk(
      LocalDisk file, DiskHashes hashes, DiskSketch sketch, Map<Integer, BlockHashes> kept) {
    this.sketch = sketch;
    this.file = file;
    this.hashes = hashes;
    this.kept = kept;
  }

  /**
   * Reads and hashes the disks, using all processors.
   *
   * @param geometry maps a disk's size in bytes to its division into segments and blocks
   * @throws LocalFileException if a disk cannot be read, or changes meanwhile
   */
  public static List<HashedDisk> of(
      List<LocalDisk> files, LongFunction<SnapshotGeometry> geometry, TransferProgress progress)
      throws IOException, InterruptedException {
    return of(files, geometry, KEPT_BYTES, progress);
  }

  static List<HashedDisk> of(
      List<LocalDisk> files,
      LongFunction<SnapshotGeometry> geometry,
      long keptBytes,
      TransferProgress progress)
      throws IOException, InterruptedException {
    List<FileDisk> raw =
        files.stream().map(file -> new FileDisk(file, geometry.apply(file.sizeBytes()))).toList();
    long total = raw.stream().mapToLong(FileDisk::maxDataBytes).sum();
    AtomicLong done = new AtomicLong();
    AtomicLong room = new AtomicLong(keptBytes);
    ExecutorService workers =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      List<HashedDisk> disks = new ArrayList<>();
      for (LocalDisk file : files) {
        FileDisk disk = raw.get(disks.size());
        Map<Integer, BlockHashes> kept = new ConcurrentHashMap<>();
        DiskSketchBuilder sketcher = new DiskSketchBuilder();
        List<Future<DiskHashes.Segment>> running =
            IntStream.range(0, disk.geometry().segmentCount())
                .mapToObj(
                    segment ->
                        workers.submit(() -> hash(disk, segment, sketcher, kept, room, done)))
                .toList();
        List<DiskHashes.Segment> segments = new ArrayList<>();
        for (Future<DiskHashes.Segment> segment : running) {
          segments.add(await(segment, () -> progress.report(done.get(), total)));
        }
        disks.add(
            new HashedDisk(
                file, new DiskHashes(disk.geometry(), segments), sketcher.sketch(), kept));
      }
      for (LocalDisk file : files) {
        file.requireIntactAtEnd();
      }
      return disks;
    } finally {
      workers.shutdownNow();
    }
  }

  private static DiskHashes.Segment hash(
      FileDisk disk,
      int segment,
      DiskSketchBuilder sketcher,
      Map<Integer, BlockHashes> kept,
      AtomicLong room,
      AtomicLong done)
      throws FailureException {
    BlockHashes hashes = disk.readHashes(segment, sketcher::add);
    long bytes = (long) hashes.blocks().count() * BlockHash.LENGTH;
    if (bytes > 0 && room.addAndGet(-bytes) >= 0) {
      kept.put(segment, hashes);
    }
    done.addAndGet(disk.writtenBlocks(segment).bytes());
    return DiskHashes.Segment.of(hashes);
  }

  private static <T> T await(Future<T> result, Runnable show)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return result.get(SHOW_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // Keep waiting; the finally block updates the progress.
      } catch (ExecutionException e) {
        if (e.getCause() instanceof FailureException failure) {
          throw LocalFileException.of(failure);
        }
        throw new IllegalStateException("hashing failed: " + e.getCause(), e);
      } finally {
        show.run();
      }
    }
  }

  private FileDisk raw() {
    return new FileDisk(file, hashes.geometry());
  }

  /** Returns the digest of an image with these disks. */
  public static ImageDigest digest(List<HashedDisk> disks) {
    return ImageDigest.of(disks.stream().map(disk -> disk.hashes.digest()).toList());
  }

  public ImportRequest.Disk description() {
    return new ImportRequest.Disk(file.sizeBytes(), hashes.digest(), Optional.of(sketch));
  }

  LocalDisk file() {
    return file;
  }

  DiskHashes hashes() {
    return hashes;
  }

  /**
   * Creates the {@link SegmentSender} that uploads one non-empty segment of this disk, as whole
   * blocks or through {@code patch}.
   */
  SegmentSender sender(int segment, UploadPatchSender patch) throws FailureException {
    return new SegmentSender(raw(), hashes(segment), Optional.of(patch));
  }

  /**
   * Creates the sender that uploads this disk as a patch against the agent's older version. The
   * caller must close it.
   *
   * @param indexBytes the memory limit for the index of the older version's pages
   */
  UploadPatchSender patch(SnapshotId snapshot, PatchBufferPool pool, long indexBytes) {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    FingerprintExchange survey =
        new FingerprintExchange(
            hashes,
            PageHasher.of(snapshot),
            ReuseGranularity.ANY_BYTES,
            temporary,
            FingerprintExchange.MAX_ANSWER_BYTES);
    return new UploadPatchSender(survey, this::hashes, pool, indexBytes);
  }

  private BlockHashes hashes(int segment) throws FailureException {
    BlockHashes known = kept.get(segment);
    try {
      return known == null ? readAgain(segment) : known;
    } catch (LocalFileException e) {
      throw e.asFailure();
    }
  }

  /**
   * Hashes a segment again, and fails if it has changed. The file's modification time does not
   * reveal every change.
   */
  BlockHashes readAgain(int segment) throws LocalFileException, FailureException {
    BlockHashes now = raw().hashes(segment);
    if (!hashes.contains(now)) {
      throw new LocalFileException("%s changed during the import".formatted(file.displayName()));
    }
    return now;
  }
}
