package io.sealift.benchmark;

import io.sealift.api.TargetJson;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.limit.Floor;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.FirstTouch;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Ratios;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.Rounds;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.NetworkBytes;
import io.sealift.benchmark.product.NewProcesses;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures imports and exports: their time as new processes, and the bytes that they send.
 *
 * @param limits the parts of the floors
 */
record UserRun(Rounds rounds, BenchCluster cluster, Path work, List<Outcome> limits) {
  private static final double MIB = 1 << 20;
  private static final String OF_DATA = "% of the data";

  /**
   * Measures the commands with an image, and with one of 1 MB.
   *
   * @param memory present in a memory file system, for which the goals hold
   */
  Ratios commands(SourceImage source, Optional<FirstTouch> memory)
      throws IOException, InterruptedException {
    try (SourceImage tiny = SourceImage.forWarmUps(cluster, new ImageMaker(work).tiny());
        SourceImage small = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      NewProcesses commands = new NewProcesses(cluster, work);
      List<Case> cases =
          List.of(
              commands.status(),
              commands.importOf(NewProcesses.nameOf(Floor.IMPORT, true), tiny, tiny),
              commands.exportOf(NewProcesses.nameOf(Floor.EXPORT, true), "raw", tiny, tiny),
              commands.importOf(NewProcesses.nameOf(Floor.IMPORT, false), source, small),
              commands.exportOf(NewProcesses.nameOf(Floor.EXPORT, false), "raw", source, small),
              commands.exportOf(NewProcesses.QCOW2_EXPORT, "qcow2", source, small));
      Ratios ratios = new Ratios(rounds.measure(cases, source.dataBytes(), memory));
      for (Floor way : List.of(Floor.IMPORT, Floor.EXPORT)) {
        String fixed = NewProcesses.nameOf(way, true);
        ratios.toTime(fixed, NewProcesses.STATUS, memory.map(any -> Requirements.TINY_TO_STATUS));
        ratios.toFloor(
            NewProcesses.nameOf(way, false),
            fixed,
            way.in(limits),
            memory.map(any -> Requirements.USER_TO_FLOOR));
      }
      ratios.toTime(
          NewProcesses.QCOW2_EXPORT,
          NewProcesses.nameOf(Floor.EXPORT, false),
          memory.map(any -> Requirements.QCOW2_TO_RAW));
      return ratios;
    }
  }

  /** Measures the stored bytes, a first copy without a limit, and an import that is up to date. */
  Ratios storeAndTraffic(SourceImage source) throws IOException, InterruptedException {
    double uploaded = cluster.sourceBytes("uploaded");
    Case again = new NewProcesses(cluster, work).upToDateImport(source);
    Ratios ratios =
        new Ratios(rounds.measure(List.of(again), source.dataBytes(), Optional.empty()));
    ratios.add("sent by these imports", cluster.sourceBytes("uploaded") - uploaded, "bytes", 0);

    ratios.add("stored, Debian", source.storedPercent(), OF_DATA, Requirements.STORED_PERCENT);
    try (SourceImage stored = SourceImage.forWarmUps(cluster, new ImageMaker(work).small())) {
      ratios.add(
          "stored, random", stored.storedPercent(), OF_DATA, Requirements.STORED_RANDOM_PERCENT);
    }

    double compressed = cluster.sourceBytes("compressed");
    TargetJson copy = source.copy(Optional.empty());
    cluster.delete(BenchCluster.TARGET, copy.imageId().orElseThrow().value());
    double percent = 100.0 * copy.bytesTransferred().orElseThrow() / source.dataBytes();
    ratios.add("first copy on a fast link", percent, OF_DATA, Requirements.FAST_COPY_PERCENT);
    ratios.add(
        "compressed by its source", cluster.sourceBytes("compressed") - compressed, "bytes", 0);
    return ratios;
  }

  /** Compares the bytes that an import and an export send with those of a copy. */
  Ratios sentBytes(TestImage older, TestImage newer) throws IOException, InterruptedException {
    Ratios ratios = new Ratios(List.of());
    for (Transfer mode : List.of(Transfer.PLAIN, Transfer.COMPACT)) {
      NetworkBytes sent = NetworkBytes.of(cluster, older, newer, mode, work);
      String name = ", " + mode.name().toLowerCase(Locale.ROOT);
      ratios.add("copy" + name, sent.copied() / MIB, "MiB");
      toCopy(ratios, "import" + name, (double) sent.imported() / sent.copied());
      toCopy(ratios, "export" + name, (double) sent.exported() / sent.copied());
    }
    return ratios;
  }

  private static void toCopy(Ratios ratios, String name, double ratio) {
    ratios.add(name, ratio, "x the copy's", 1 + Requirements.SENT_DIFFERENCE);
    ratios.require(List.of(new Requirement.Limit(name, false, 1 - Requirements.SENT_DIFFERENCE)));
  }
}
