package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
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
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.ObjIntConsumer;

/**
 * A local disk together with its computed digest and similarity sketch. Block hashes are cached up
 * to a memory limit, and recomputed on demand beyond it. Thread-safe.
 */
public final class HashedDisk {
  private static final long PROGRESS_INTERVAL_MILLIS = 200;

  /** The memory budget for cached block hashes. A disk of 1 TiB needs about 80 MiB. */
  private static final long MAX_CACHE_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private final LocalDisk disk;
  private final DiskHashes hashes;
  private final DiskSketch sketch;
  private final Map<Integer, BlockHashes> hashCache;

  private HashedDisk(
      LocalDisk disk, DiskHashes hashes, DiskSketch sketch, Map<Integer, BlockHashes> hashCache) {
    this.sketch = sketch;
    this.disk = disk;
    this.hashes = hashes;
    this.hashCache = hashCache;
  }

  /**
   * Reads and hashes the disks, using all processors.
   *
   * @param geometry maps a disk's size in bytes to its division into segments and blocks
   * @param firstDiskReader if present, gets every byte of the first disk in order, from the same
   *     read as the digest. That disk's holes are then read too
   * @throws LocalFileException if a disk cannot be read, or changes meanwhile
   */
  public static List<HashedDisk> of(
      List<LocalDisk> files,
      LongFunction<SnapshotGeometry> geometry,
      Optional<ObjIntConsumer<byte[]>> firstDiskReader,
      TransferProgress progress)
      throws IOException, InterruptedException {
    return of(files, geometry, firstDiskReader, MAX_CACHE_BYTES, progress);
  }

  static List<HashedDisk> of(
      List<LocalDisk> files,
      LongFunction<SnapshotGeometry> geometry,
      Optional<ObjIntConsumer<byte[]>> firstDiskReader,
      long maxCacheBytes,
      TransferProgress progress)
      throws IOException, InterruptedException {
    List<FileDisk> rawDisks =
        files.stream().map(disk -> new FileDisk(disk, geometry.apply(disk.sizeBytes()))).toList();
    long totalBytes =
        rawDisks.stream().mapToLong(FileDisk::maxDataBytes).sum()
            + firstDiskReader
                .map(any -> files.get(0).sizeBytes() - rawDisks.get(0).maxDataBytes())
                .orElse(0L);
    AtomicLong bytesDone = new AtomicLong();
    AtomicLong cacheBudget = new AtomicLong(maxCacheBytes);
    ExecutorService workers =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    ExecutorService orderedWorker = Executors.newSingleThreadExecutor();
    try {
      List<HashedDisk> disks = new ArrayList<>();
      for (LocalDisk localDisk : files) {
        FileDisk disk = rawDisks.get(disks.size());
        Map<Integer, BlockHashes> hashCache = new ConcurrentHashMap<>();
        DiskSketchBuilder sketchBuilder = new DiskSketchBuilder();
        Optional<ObjIntConsumer<byte[]>> reader =
            disks.isEmpty() ? firstDiskReader : Optional.empty();
        List<Future<DiskHashes.Segment>> futures = new ArrayList<>();
        for (int number = 0; number < disk.geometry().segmentCount(); number++) {
          int segment = number;
          Callable<DiskHashes.Segment> task =
              () -> {
                BlockHashes hashes =
                    reader.isPresent()
                        ? readEveryBlock(disk, segment, reader.get(), sketchBuilder)
                        : disk.readHashes(segment, sketchBuilder::add);
                bytesDone.addAndGet(
                    reader.isPresent()
                        ? disk.geometry().segmentLength(segment)
                        : disk.writtenBlocks(segment).bytes());
                return keep(hashes, hashCache, cacheBudget);
              };
          futures.add((reader.isPresent() ? orderedWorker : workers).submit(task));
        }
        List<DiskHashes.Segment> segments = new ArrayList<>();
        for (Future<DiskHashes.Segment> segment : futures) {
          segments.add(await(segment, () -> progress.report(bytesDone.get(), totalBytes)));
        }
        disks.add(
            new HashedDisk(
                localDisk,
                new DiskHashes(disk.geometry(), segments),
                sketchBuilder.sketch(),
                hashCache));
      }
      for (LocalDisk disk : files) {
        disk.requireIntactAtEnd();
      }
      return disks;
    } finally {
      workers.shutdownNow();
      orderedWorker.shutdownNow();
    }
  }

  /** Reads each block of a segment exactly once, whatever the file system says about holes. */
  private static BlockHashes readEveryBlock(
      FileDisk disk, int segment, ObjIntConsumer<byte[]> reader, DiskSketchBuilder sketchBuilder)
      throws FailureException {
    SnapshotGeometry geometry = disk.geometry();
    BitSet dataBlocks = new BitSet();
    ByteArrayOutputStream hashes = new ByteArrayOutputStream();
    byte[] bytes = new byte[geometry.blockSizeBytes()];
    for (int block = 0; (long) block * bytes.length < geometry.segmentLength(segment); block++) {
      int length = disk.read(segment, block, bytes);
      reader.accept(bytes, length);
      if (!Disk.isZero(bytes, length)) {
        dataBlocks.set(block);
        hashes.writeBytes(BlockHash.of(bytes, length));
        sketchBuilder.add(bytes, length);
      }
    }
    return new BlockHashes(new BlockSet(geometry, segment, dataBlocks), hashes.toByteArray());
  }

  /** Caches a segment's block hashes while the budget lasts, and returns their summary. */
  private static DiskHashes.Segment keep(
      BlockHashes hashes, Map<Integer, BlockHashes> hashCache, AtomicLong cacheBudget) {
    long bytes = (long) hashes.blocks().count() * BlockHash.LENGTH;
    if (bytes > 0 && cacheBudget.addAndGet(-bytes) >= 0) {
      hashCache.put(hashes.blocks().segment(), hashes);
    }
    return DiskHashes.Segment.of(hashes);
  }

  private static <T> T await(Future<T> result, Runnable reportProgress)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return result.get(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // Keep waiting; the finally block updates the progress.
      } catch (ExecutionException e) {
        if (e.getCause() instanceof FailureException failure) {
          throw LocalFileException.of(failure);
        }
        throw new IllegalStateException("hashing failed: " + e.getCause(), e);
      } finally {
        reportProgress.run();
      }
    }
  }

  private FileDisk rawDisk() {
    return new FileDisk(disk, hashes.geometry());
  }

  /** Returns the digest of an image with these disks. */
  public static ImageDigest digest(List<HashedDisk> disks) {
    return ImageDigest.of(disks.stream().map(disk -> disk.hashes.digest()).toList());
  }

  public ImportRequest.Disk description() {
    return new ImportRequest.Disk(disk.sizeBytes(), hashes.digest(), Optional.of(sketch));
  }

  LocalDisk file() {
    return disk;
  }

  DiskHashes hashes() {
    return hashes;
  }

  /**
   * Creates the {@link SegmentSender} that uploads one non-empty segment of this disk, as whole
   * blocks or through {@code patchSender}.
   */
  SegmentSender sender(int segment, UploadPatchSender patchSender) throws FailureException {
    return new SegmentSender(
        new CompressingDisk(rawDisk()), hashes(segment), Optional.of(patchSender));
  }

  /**
   * Creates the sender that uploads this disk as a patch against the agent's older version. The
   * caller must close it.
   *
   * @param indexBytes the memory limit for the index of the older version's pages
   */
  UploadPatchSender newPatchSender(SnapshotId snapshot, PatchBufferPool pool, long indexBytes) {
    Path tempDirectory = Path.of(System.getProperty("java.io.tmpdir"));
    FingerprintExchange exchange =
        new FingerprintExchange(
            hashes,
            PageHasher.of(snapshot),
            ReuseGranularity.ANY_BYTES,
            tempDirectory,
            FingerprintExchange.MAX_RESPONSE_BYTES);
    return new UploadPatchSender(exchange, this::hashes, pool, indexBytes);
  }

  private BlockHashes hashes(int segment) throws FailureException {
    BlockHashes cached = hashCache.get(segment);
    try {
      return cached == null ? rehash(segment) : cached;
    } catch (LocalFileException e) {
      throw e.asFailure();
    }
  }

  /**
   * Hashes a segment again, and fails if it has changed. The file's modification time does not
   * reveal every change.
   */
  BlockHashes rehash(int segment) throws LocalFileException, FailureException {
    BlockHashes currentHashes = rawDisk().hashes(segment);
    if (!hashes.contains(currentHashes)) {
      throw new LocalFileException("%s changed during the import".formatted(disk.displayName()));
    }
    return currentHashes;
  }
}
