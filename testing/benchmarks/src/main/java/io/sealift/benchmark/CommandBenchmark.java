package io.sealift.benchmark;

import io.sealift.benchmark.floor.CpuTimeLowerBound;
import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.InterleavedRunner;
import io.sealift.benchmark.measure.MemoryPrefaulter;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.benchmark.product.SourceImage;
import io.sealift.benchmark.product.UserCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures imports and exports of one image, as a user runs them.
 *
 * @param floorParts the costs of the single data passes, measured with this image
 * @param memory present in a memory file system
 */
record CommandBenchmark(
    InterleavedRunner rounds,
    Path work,
    List<Outcome> floorParts,
    Optional<MemoryPrefaulter> memory) {
  private static final String TINY = ", 1 MiB";
  private static final String QCOW2 = UserCommands.EXPORT + ", qcow2";

  /** Measures the commands with the image, and with one of 1 MiB, which shows their fixed costs. */
  ResultGroupBuilder measure(SourceImage source, List<Case> further)
      throws IOException, InterruptedException {
    BenchCluster cluster = source.cluster();
    ImageMaker maker = new ImageMaker(work);
    try (SourceImage tiny = SourceImage.importAs(cluster, "bench-tiny", maker.tiny());
        SourceImage small = SourceImage.forWarmUps(cluster, maker.small())) {
      UserCommands commands = new UserCommands(cluster, work);
      List<Case> cases =
          new ArrayList<>(
              List.of(
                  commands.status(),
                  commands.importOf(UserCommands.IMPORT + TINY, tiny, tiny.image()),
                  commands.exportOf(UserCommands.EXPORT + TINY, "raw", tiny, tiny),
                  commands.importOf(UserCommands.IMPORT, source, small.image()),
                  commands.upToDateImport(source),
                  commands.exportOf(UserCommands.EXPORT, "raw", source, small),
                  commands.exportOf(QCOW2, "qcow2", source, small).warmUps(0)));
      cases.addAll(further);
      ResultGroupBuilder ratios =
          new ResultGroupBuilder(rounds.measure(cases, source.dataBytes(), memory));
      compare(ratios, UserCommands.IMPORT, CpuTimeLowerBound.IMPORT);
      compare(ratios, UserCommands.EXPORT, CpuTimeLowerBound.EXPORT);
      ratios.toTime(QCOW2, UserCommands.EXPORT, Optional.of(Requirements.QCOW2_TO_RAW));
      return ratios;
    }
  }

  private void compare(ResultGroupBuilder ratios, String command, CpuTimeLowerBound floor) {
    ratios.toTime(command + TINY, UserCommands.STATUS, Optional.of(Requirements.TINY_TO_STATUS));
    floor
        .in(floorParts)
        .ifPresent(
            cpu -> ratios.toFloor(command, command + TINY, cpu, Requirements.COMMAND_TO_FLOOR));
  }
}
