package io.sealift.benchmark;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.MemoryPrefaulter;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.BootDuringCopyBenchmark;
import io.sealift.benchmark.product.NbdReadBenchmark;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures {@code sealift image serve}.
 *
 * @param parent gets a new folder for all files
 */
record ImageServeBenchmark(
    BenchOptions options, Path parent, Consumer<String> progress, Consumer<ResultGroup> done) {
  private static final long GIB = 1L << 30;
  private static final double MIB = 1 << 20;
  private static final long BOOT_BYTES = 5 * GIB;

  /** Measures whole copies, reads in random order, and many readers. */
  void reads(InterleavedRunner rounds, boolean inMemory) throws IOException, InterruptedException {
    long bytes = options.firstSize(GIB);
    if (!canRun("image serve", NbdReadBenchmark.missing(), bytes)) {
      return;
    }
    try (WorkDirectory directory = new WorkDirectory(parent);
        BenchCluster cluster = BenchCluster.start(directory.path().resolve("cluster"))) {
      Path work = directory.path();
      NbdReadBenchmark reads =
          new NbdReadBenchmark(
              SourceImage.importInto(cluster, new ImageMaker(work).random(bytes)), work);
      ResultGroupBuilder counts = new ResultGroupBuilder(List.of());
      // This comes first, while the agent has not opened the image.
      progress.accept("reading in random order");
      NbdReadBenchmark.RandomReadCosts random = reads.inRandomOrder();
      counts.add("random order: unwraps", random.unwraps(), "calls", Requirements.UNWRAPS);
      counts.add("random order: round trips", random.requestsPerBlock(), "for each block", 1.0);
      counts.add("random order: sent", random.sentShare(), "x the disk");
      progress.accept("20 readers");
      counts.add(
          "20 readers: memory of the server",
          reads.mebibytesWithManyReaders(),
          "MiB",
          Requirements.SERVER_MIB);
      counts.report("image serve: costs for " + QuantityFormat.bytes(bytes), done);
      done.accept(
          reads.speeds(
              rounds,
              inMemory ? Optional.of(new MemoryPrefaulter(work, bytes)) : Optional.empty(),
              Requirements.SERVED_TO_EXPORT));
    }
  }

  /** Measures one boot beside a running copy. */
  void boot() throws IOException, InterruptedException {
    long bytes = options.firstSize(BOOT_BYTES);
    String title =
        "boot of Debian with %s of data, 100 Mbit/s and 100 ms away"
            .formatted(QuantityFormat.bytes(bytes));
    if (!canRun(title, BootDuringCopyBenchmark.missing(), bytes)) {
      return;
    }
    progress.accept(title);
    try (WorkDirectory directory = new WorkDirectory(parent);
        BenchCluster cluster = BenchCluster.start(directory.path().resolve("cluster"))) {
      Path disks =
          Files.createDirectories(
              Objects.requireNonNullElse(options.debianDisks, directory.path()).toAbsolutePath());
      BootDuringCopyBenchmark.Result boot =
          new BootDuringCopyBenchmark(cluster, directory.path())
              .measure(disks.resolve("guest.raw"), bytes);
      ResultGroupBuilder values = new ResultGroupBuilder(List.of());
      values.add("boot from a local file", boot.localSeconds(), "s");
      values.add("boot beside the copy", boot.farSeconds(), "s");
      values.add(
          "up later by",
          boot.farSeconds() - boot.localSeconds(),
          "s",
          Requirements.BOOT_DELAY_SECONDS);
      values.add("sent for the boot", boot.sentBytes() / MIB, "MiB", Requirements.BOOT_MIB);
      values.add("round trips for the boot", boot.requests(), "requests");
      values.add(
          "use of the link, with the copy",
          boot.linkBytes() * Byte.SIZE / 1e6 / boot.farSeconds(),
          "Mbit/s");
      values.add(
          "copied when the guest is up", boot.copyPercent(), "%", Requirements.BOOT_COPY_PERCENT);
      values.report(title, done);
    }
  }

  /**
   * Whether there is enough space and no tool is missing. Otherwise reports the group as skipped.
   */
  private boolean canRun(String title, Optional<String> missing, long bytes) {
    Optional<String> skipReason =
        parent.toFile().getUsableSpace() < BenchRun.SPACE_FACTOR * bytes
            ? Optional.of("not enough space in " + parent)
            : missing;
    skipReason.ifPresent(reason -> done.accept(ResultGroup.skipped(title, reason)));
    return skipReason.isEmpty();
  }
}
