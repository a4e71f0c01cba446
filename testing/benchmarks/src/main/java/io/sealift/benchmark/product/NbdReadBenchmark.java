package io.sealift.benchmark.product;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.MemoryPrefaulter;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Other programs read an image without holes from {@code sealift image serve}.
 *
 * @param work takes their files
 */
public record NbdReadBenchmark(SourceImage image, Path work) {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final int READERS = 20;
  private static final int MIB = 1 << 20;
  private static final int WARM_UPS = 2;
  private static final String NBDCOPY = "nbdcopy";

  /** Why these cases cannot run on this machine. Empty if they can. */
  public static Optional<String> missing() {
    return Programs.missing(NBDCOPY, "libnbd-bin")
        .or(() -> Programs.missing("qemu-io", "qemu-utils"));
  }

  private ImageServer serve() throws IOException {
    return ImageServer.start(
        image.cluster(), work, List.of(), image.imageId(), "--region=" + BenchCluster.SOURCE);
  }

  /**
   * Compares {@code nbdcopy} with an export. Each one writes and syncs a file.
   *
   * @param min the required share of the export's speed, for a server that already runs
   */
  public ResultGroup speeds(InterleavedRunner rounds, Optional<MemoryPrefaulter> memory, double min)
      throws IOException, InterruptedException {
    try (ImageServer running = serve();
        SourceImage small = SourceImage.forWarmUps(image.cluster(), new ImageMaker(work).small())) {
      Case.Work cold =
          () -> {
            try (ImageServer server = serve()) {
              return download(server);
            }
          };
      List<Case> cases =
          List.of(
              new UserCommands(image.cluster(), work)
                  .exportOf(UserCommands.EXPORT, "raw", image, small),
              new Case(NBDCOPY, () -> download(running)).warmUps(WARM_UPS),
              new Case(NBDCOPY + ", with the server's start", cold).warmUps(0));
      return new ResultGroup(
          "image serve: reading " + QuantityFormat.bytes(image.dataBytes()),
          rounds.measure(cases, image.dataBytes(), memory),
          List.of(new Requirement.Speed(NBDCOPY, UserCommands.EXPORT, min)));
    }
  }

  private Sample download(ImageServer server) throws IOException, InterruptedException {
    double before = server.process().cpuSeconds();
    Stopwatch watch = Stopwatch.start();
    shell("nbdcopy '%s' served; sync served".formatted(server.nbd(image.imageId())));
    Sample sample = watch.stop();
    Files.delete(work.resolve("served"));
    return new Sample(
        sample.seconds(), sample.cpuSeconds() + server.process().cpuSeconds() - before);
  }

  /**
   * The costs of a whole disk in random order.
   *
   * @param sentShare the bytes from the agent, divided by those of the disk
   */
  public record RandomReadCosts(double unwraps, double requestsPerBlock, double sentShare) {}

  /**
   * Reads each block once from a new server. So each read is a miss, unless the server read ahead.
   */
  public RandomReadCosts inRandomOrder() throws IOException, InterruptedException {
    int block = image.manifest().geometry().blockSizeBytes();
    List<String> reads = new ArrayList<>();
    for (long at = 0; at < image.dataBytes(); at += block) {
      reads.add("read -q %d %d".formatted(at, block));
    }
    Collections.shuffle(reads, new Random(1));
    Files.write(work.resolve("reads"), reads);
    AgentCounters before = image.cluster().sourceCounters();
    try (ImageServer server = serve()) {
      shell("qemu-io -r -f raw '%s' <reads".formatted(server.nbd(image.imageId())));
    }
    AgentCounters after = image.cluster().sourceCounters();
    return new RandomReadCosts(
        after.unwraps() - before.unwraps(),
        (after.readRequests() - before.readRequests()) / reads.size(),
        (after.downloadedBytes() - before.downloadedBytes()) / image.dataBytes());
  }

  /** Returns a server's peak memory, while each of 20 readers reads another quarter of the disk. */
  public double mebibytesWithManyReaders() throws IOException, InterruptedException {
    long quarter = image.dataBytes() / 4;
    try (ImageServer server = serve()) {
      StringBuilder script = new StringBuilder();
      for (int reader = 0; reader < READERS; reader++) {
        long start = 3 * quarter * reader / READERS / MIB * MIB;
        script
            .append(
                "qemu-img bench -f raw -d 16 -s 1M -o %d -c %d '%s'"
                    .formatted(start, quarter / MIB, server.nbd(image.imageId())))
            .append(" & all+=($!); ");
      }
      shell(script + "for each in ${all[@]}; do wait $each; done");
      return server.peakMebibytes();
    }
  }

  private void shell(String script) throws IOException, InterruptedException {
    Programs.run(work, List.of("bash", "-ec", script), TIMEOUT);
  }
}
