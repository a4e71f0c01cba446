package io.sealift.system.fault;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import io.sealift.agent.testing.RealDisk;
import io.sealift.agent.testing.S3Server;
import io.sealift.agent.testing.VaultServer;
import io.sealift.system.log.ExpectedErrors;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Under any fault, accepted jobs end, copies equal their source, and no file is left over. The
 * rotation runs one seed with a single user. For the measurements, {@code -Dsealift.sweep.seeds=N}
 * runs N seeds, {@code -Dsealift.sweep.seed=S} runs one seed, {@code -Dsealift.sweep.faults=A,B}
 * uses only these kinds of faults.
 */
@ExpectedErrors({
  "key ring is missing or outdated",
  "region agent has lost its store",
  "decisions were lost",
  "kafka has stopped until its disk has free space",
  "kafka ends this process",
  "audit record not written to its file"
})
class FaultSweepIT {
  private static final List<String> SUMMARY = new ArrayList<>();
  private static final Path KEPT = Path.of("target", "faults").toAbsolutePath();

  @TempDir static Path trial;

  private static boolean ownDisk;
  private static boolean ownClock;

  @BeforeAll
  static void findOutWhatIsPossible() throws IOException {
    requirePrograms("mkfs.ext4", "cc");
    try (SmallDisk disk = new SmallDisk(trial)) {
      ownDisk = disk.isOwn();
    }
    ownClock = new WallClocks(trial).arePossible();
  }

  static LongStream seeds() {
    return firstSeeds(5);
  }

  static LongStream bucketSeeds() {
    return firstSeeds(10);
  }

  private static LongStream firstSeeds(int usual) {
    Long one = Long.getLong("sealift.sweep.seed");
    return one == null
        ? LongStream.rangeClosed(1, Long.getLong("sealift.sweep.seeds", usual))
        : LongStream.of(one);
  }

  private static boolean isChosen(Fault fault) {
    String chosen = System.getProperty("sealift.sweep.faults", "");
    return chosen.isEmpty() || List.of(chosen.split(",")).contains(fault.name());
  }

  private static boolean isPossible(Fault fault) {
    return switch (fault.need()) {
      case NOTHING, SERVERS, WORKING_CLUSTER -> true;
      case OWN_DISK -> ownDisk;
      case OWN_CLOCK -> ownClock;
    };
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void thisMachineCanHave(Fault fault) {
    assumeMachine(isPossible(fault), fault + " is left out: it needs " + fault.need());
  }

  @Test
  void oneSeedLosesNothingInDirectories() throws Exception {
    sweepDirectories(1, 1);
  }

  @Test
  void oneSeedLosesNothingInABucket(@TempDir Path files) throws Exception {
    sweepBucket(1, 1, files);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("measurement")
  void nothingAcceptedIsLost(long seed) throws Exception {
    sweepDirectories(seed, FaultPlan.ALL_USERS);
  }

  private static void sweepDirectories(long seed, int users) throws Exception {
    sweep(
        "seed-" + seed, seed, users, fault -> fault.need() != Fault.Need.SERVERS, Optional.empty());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("bucketSeeds")
  @Tag("measurement")
  void threeAgentsShareOnlyABucketAndVault(long seed, @TempDir Path files) throws Exception {
    sweepBucket(seed, FaultPlan.ALL_USERS, files);
  }

  private static void sweepBucket(long seed, int users, Path files) throws Exception {
    try (S3Server s3 = S3Server.seaweed(files.resolve("s3"));
        VaultServer vault = VaultServer.start(files.resolve("vault"))) {
      sweep(
          "bucket-seed-" + seed,
          seed,
          users,
          FaultSweepIT::suitsBucket,
          Optional.of(new RegionServers(s3, vault)));
    }
  }

  /** Leaves out the faults that need the directory of each region. */
  private static boolean suitsBucket(Fault fault) {
    return !fault.failsStores() && fault.need() != Fault.Need.WORKING_CLUSTER;
  }

  private static void sweep(
      String name, long seed, int users, Predicate<Fault> suits, Optional<RegionServers> servers)
      throws Exception {
    FaultPlan plan =
        FaultPlan.of(seed, users, suits.and(fault -> isChosen(fault) && isPossible(fault)));
    String prefix = "sealift-faults-" + seed + "-";
    Path work =
        suits.test(Fault.POWER_CUT)
            ? RealDisk.newDirectory(prefix)
            : Files.createTempDirectory(prefix);
    RunLog log = new RunLog(KEPT.resolve(name + ".log"));
    String told = "%s, %s".formatted(name, plan.steps());
    try (FaultyCluster cluster = new FaultyCluster(work, plan, log, servers)) {
      new FaultRun(plan, cluster, work, log).run();
      if (!log.problems().isEmpty()) {
        Path kept = keep(cluster, work, KEPT.resolve(name));
        throw new AssertionError(
            "%s:%n%s%n%s%nThe cluster's logs and directory are in %s"
                .formatted(
                    told, String.join("\n", log.problems()), String.join("", log.faults()), kept));
      }
      told += ": ok";
    } finally {
      told = "%s, %.0f s".formatted(told, log.seconds());
      System.out.println(told);
      SUMMARY.add(told);
      Shell.run("rm", "-rf", work.toString());
    }
  }

  private static Path keep(FaultyCluster cluster, Path work, Path kept) throws IOException {
    cluster.writeStacks();
    Shell.run("rm", "-rf", kept.toString());
    Files.createDirectories(kept);
    Shell.run("cp", "-a", work.resolve("outputs").toString(), kept.toString());
    Shell.run("cp", "-a", cluster.directory().toString(), kept.toString());
    return kept;
  }

  @AfterAll
  static void summarise() {
    long passed = SUMMARY.stream().filter(line -> line.contains(": ok")).count();
    System.out.printf("fault sweep: %d of %d seeds passed%n", passed, SUMMARY.size());
  }
}
