package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Rounds;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.product.BenchCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One run of the benchmark: all cases, for each place and each image, in turns. */
final class BenchRun {
  private static final long GIB = 1L << 30;

  /** Space for the image, two copies of it, and some reserve. */
  private static final long SPACE_FACTOR = 4;

  private static final int ROUNDS = 5;
  private static final int QUICK_ROUNDS = 3;
  private static final Duration WARM_UP = Duration.ofMinutes(2);
  private static final Duration QUICK_WARM_UP = Duration.ofSeconds(8);

  /** Leaves a slow machine time for one round of the remaining cases within 5 minutes. */
  private static final Duration QUICK_BUDGET = Duration.ofSeconds(200);

  private final BenchOptions options;
  private final Consumer<String> progress;
  private final Consumer<Group> done;
  private final Rounds rounds;
  private final List<Group> groups = new ArrayList<>();

  BenchRun(BenchOptions options, Consumer<String> progress, Consumer<Group> done) {
    this.options = options;
    this.progress = progress;
    this.done = done;
    int count = options.rounds > 0 ? options.rounds : options.quick ? QUICK_ROUNDS : ROUNDS;
    this.rounds =
        options.quick
            ? new Rounds(count, QUICK_WARM_UP, QUICK_BUDGET, progress)
            : new Rounds(count, WARM_UP, Duration.ofDays(1), progress);
  }

  List<Group> measure() throws IOException, InterruptedException {

    List<Integer> sizes =
        !options.sizes.isEmpty() ? options.sizes : options.quick ? List.of(1) : List.of(1, 4);
    boolean inMemory =
        options.wants(BenchOptions.Place.MEMORY) && Files.isWritable(options.memoryDirectory);
    Path disk = options.directory.toAbsolutePath();
    if (options.wantsImages() && inMemory) {
      measureIn(BenchOptions.Place.MEMORY, options.memoryDirectory, sizes);
    }
    if (options.wantsImages() && (options.wants(BenchOptions.Place.DISK) || !inMemory)) {
      measureIn(BenchOptions.Place.DISK, disk, sizes);
    }
    if (options.wants(BenchOptions.VERSIONS)) {
      new VersionRun(options, rounds, progress)
          .measure(inMemory ? options.memoryDirectory : disk, this::add);
    }
    return groups;
  }

  private void measureIn(BenchOptions.Place place, Path parent, List<Integer> sizes)
      throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory(parent);
        BenchCluster cluster = BenchCluster.start(directory.path().resolve("cluster"))) {
      Path work = directory.path();
      ImageRun run = new ImageRun(options, rounds, place, work, cluster);
      for (int size : sizes) {
        if (work.toFile().getUsableSpace() < SPACE_FACTOR * size * GIB) {
          progress.accept("not enough space in %s for images of %d GiB".formatted(parent, size));
          continue;
        }

        progress.accept("random image of %d GiB".formatted(size));
        run.measure(new ImageMaker(work).random(size * GIB), this::add);
      }
    }
  }

  private void add(Group group) {
    groups.add(group);
    done.accept(group);
  }
}
