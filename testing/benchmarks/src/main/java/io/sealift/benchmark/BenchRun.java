package io.sealift.benchmark;

import io.sealift.benchmark.fleet.FleetBenchmark;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.scale.ScaleBenchmark;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One run of the benchmark: all cases, for each place and each image, in turns. */
final class BenchRun {
  /** Space for the image, two copies of it, and some reserve. */
  static final long SPACE_FACTOR = 4;

  private static final long DEBIAN_SPACE = 10L << 30;

  private static final int ROUNDS = 5;
  private static final int QUICK_ROUNDS = 3;
  private static final Duration WARM_UP = Duration.ofMinutes(2);
  private static final Duration QUICK_WARM_UP = Duration.ofSeconds(8);

  /** Leaves a slow machine time for one round of the remaining cases within 5 minutes. */
  private static final Duration QUICK_BUDGET = Duration.ofSeconds(200);

  private final BenchOptions options;
  private final Consumer<String> progress;
  private final Consumer<ResultGroup> done;
  private final InterleavedRunner rounds;
  private final List<ResultGroup> groups = new ArrayList<>();

  BenchRun(BenchOptions options, Consumer<String> progress, Consumer<ResultGroup> done) {
    this.options = options;
    this.progress = progress;
    this.done = done;
    int count = options.rounds > 0 ? options.rounds : options.quick ? QUICK_ROUNDS : ROUNDS;
    Duration warmUp = options.quick ? QUICK_WARM_UP : WARM_UP;
    Duration budget = options.quick ? QUICK_BUDGET : Duration.ofDays(1);
    this.rounds =
        new InterleavedRunner(count, options.noWarmUp ? Duration.ZERO : warmUp, budget, progress);
  }

  List<ResultGroup> measure() throws IOException, InterruptedException {
    boolean inMemory =
        options.wants(BenchOptions.StorageMedium.MEMORY)
            && Files.isWritable(options.memoryDirectory);
    Path disk = options.directory.toAbsolutePath();
    if (options.wantsImages() && inMemory) {
      measureIn(BenchOptions.StorageMedium.MEMORY, options.memoryDirectory);
    }
    if (options.wantsImages() && (options.wants(BenchOptions.StorageMedium.DISK) || !inMemory)) {
      measureIn(BenchOptions.StorageMedium.DISK, disk);
    }
    Path fastest = inMemory ? options.memoryDirectory : disk;
    if (options.wants(BenchOptions.DEBIAN)
        || options.wants(BenchOptions.VERSIONS)
        || options.wantsLargeVersion()) {
      measureDebian(fastest, inMemory);
    }
    ImageServeBenchmark serve = new ImageServeBenchmark(options, fastest, progress, this::add);
    if (options.wants(BenchOptions.NBD)) {
      serve.reads(rounds, inMemory);
    }
    if (options.wants(BenchOptions.BOOT)) {
      serve.boot();
    }
    if (options.wantsSegments()) {
      new SparseSegmentsBenchmark(disk, progress, this::add).measure();
    }
    if (options.wantsScale()) {
      new ScaleBenchmark(options.clusterSize(), progress).measure(disk, this::add);
    }
    if (options.wantsFleet()) {
      new FleetBenchmark(progress, this::add).measure(fastest);
    }
    return groups;
  }

  private void measureDebian(Path parent, boolean inMemory)
      throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory(parent)) {
      Path work = directory.path();
      Path kept = options.debianDisks;
      Path disks =
          Files.createDirectories(kept == null ? work.resolve("disks") : kept.toAbsolutePath());
      Optional<ResultGroup> withoutDisks = createDisks(disks);
      if (withoutDisks.isPresent()) {
        add(withoutDisks.get());
        return;
      }
      if (options.wants(BenchOptions.DEBIAN)) {
        new DebianDiskBenchmark(rounds, disks, work, inMemory).measure(this::add);
      }
      if (options.wants(BenchOptions.VERSIONS)) {
        new DeltaTransferBenchmark(options, rounds, progress).measure(disks, work, this::add);
      }
      if (options.wantsLargeVersion()) {
        new LargeVersionBenchmark(options, disks, progress, this::add).measure();
      }
    }
  }

  /** Returns the reason if the disks cannot be created. */
  private Optional<ResultGroup> createDisks(Path disks) throws InterruptedException {
    String title = "Debian disks";
    if (disks.toFile().getUsableSpace() < DEBIAN_SPACE) {
      return Optional.of(ResultGroup.skipped(title, "less than 10 GiB free in " + disks));
    }
    Optional<String> missing = DebianVersion.missing();
    if (missing.isEmpty()) {
      progress.accept("creating Debian disks");
      try {
        DebianVersion.createAll(disks);
      } catch (IOException e) {
        return Optional.of(ResultGroup.failed(title, e));
      }
    }
    return missing.map(reason -> ResultGroup.skipped(title, reason));
  }

  private void measureIn(BenchOptions.StorageMedium place, Path parent)
      throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory(parent);
        BenchCluster cluster = BenchCluster.start(directory.path().resolve("cluster"))) {
      Path work = directory.path();
      ImageTransferBenchmark run =
          new ImageTransferBenchmark(options, rounds, place, work, cluster);
      for (long bytes : options.imageSizes()) {
        String size = QuantityFormat.bytes(bytes);
        if (work.toFile().getUsableSpace() < SPACE_FACTOR * bytes) {
          add(ResultGroup.skipped("images of " + size, "not enough space in " + parent));
          continue;
        }

        progress.accept("random image of " + size);
        run.measure(new ImageMaker(work).random(bytes), this::add);
      }
    }
  }

  private void add(ResultGroup group) {
    groups.add(group);
    done.accept(group);
  }
}
