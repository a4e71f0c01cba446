package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.site.SimulatedSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster in which only the port of the head office's API is open. */
@Tag("gate")
class BranchesBehindNatTest extends JoinedClusterScenario {
  private final SimulatedImages images = new SimulatedImages(cluster);

  @Override
  void prepare(SimulatedSite site) {
    cluster.network().closePorts(site.machine(), true);
    cluster.network().useTunnel(site.machine());
  }

  private SimulatedSite depot() {
    return cluster.site("depot");
  }

  private SimulatedSite join(String region) throws Exception {
    SimulatedSite site = cluster.addSite(region);
    prepare(site);
    operator.addRegion(site);
    return site;
  }

  private long sentByBranches() {
    return operator.branches().stream()
        .flatMapToLong(from ->
            cluster.sites().stream()
                .filter(to -> !to.equals(from))
                .mapToLong(to -> cluster.network().bytes(from.machine(), to.machine())))
        .sum();
  }

  private int latest() {
    return new ImageVersions(office.state(), WEB).latest().orElseThrow().number();
  }

  private void release(int version) throws Exception {
    importBuild(version);
    cluster.await("the release", () -> latest() == version, TIMEOUT);
  }

  private void loseHeadOffice(SimulatedSite holder) throws Exception {
    operator.loseAndRestoreHeadOffice(holder, false);
    awaitProblem("STORE_MISSING");
    operator.followRemedies();
  }

  @ParameterizedTest(name = "the rule names the head office: {0}, seconds since the releases: {1}")
  @CsvSource({"true, 0", "false, 0", "false, 90000"})
  void allVersionsReturnToARestoredHeadOfficeAndARollbackWorks(boolean isCovered, int seconds)
      throws Exception {
    if (!isCovered) {
      replicate(Map.of("targets", List.of(Map.of("region", "shop")), "keep", 3));
    }
    cluster.skipIdle(Duration.ofHours(25));
    release(2);
    release(3);
    cluster.skipIdle(Duration.ofSeconds(seconds));
    assertThat(sentByBranches()).isZero();

    loseHeadOffice(shop());

    for (int version = 1; version <= 3; version++) {
      awaitAt(north(), version);
    }
    awaitNoProblem();
    office.call(VersionApi.ROLLBACK_VERSION, new VersionApi.VersionChange("web:3", false));
    assertThat(latest()).isEqualTo(2);
  }

  @Test
  void anUnreleasedVersionThatTheBackupLacksReturnsToo() throws Exception {
    replicate(Map.of("targets", List.of(Map.of("region", "shop")), "manual", true));
    cluster.skipIdle(Duration.ofHours(25));
    importBuild(2);
    awaitAt(shop(), 2);
    operator.loseAndRestoreHeadOffice(shop(), false);
    awaitProblem("STORE_MISSING");
    assertThat(new ImageVersions(office.state(), WEB).find(2)).isEmpty();

    operator.followRemedies();

    awaitAt(north(), 1);
    awaitAt(north(), 2);
  }

  @Test
  void aRuleWaitsForTheHeadOfficesAgentWhileItRestarts() throws Exception {
    north().stop();
    SimulatedSite kiosk = join("kiosk");
    cluster.run(Duration.ofMinutes(2));
    office.stop(); // The next engine knows nothing of the absent agent.
    office.start();
    cluster.run(Duration.ofMinutes(5));
    north().start();

    awaitAt(kiosk, 1);
    assertThat(sentByBranches()).isZero();
    assertThat(office.call(RegionApi.LIST_LINKS).links())
        .anyMatch(link -> link.source().equals(shop().region()) && link.tunnel());
  }

  @Test
  void aRuleUsesABranchAfterAnHourAndLeavesItWhenTheHeadOfficeReturns() throws Exception {
    operator
        .branches()
        .forEach(site -> cluster.network().setLink(site.machine(), Duration.ofMillis(1), 2_000));
    north().stop();
    SimulatedSite kiosk = join("kiosk");
    cluster.run(Duration.ofMinutes(1));
    cluster.skipIdle(Duration.ofHours(1));
    cluster.await("a branch sends", () -> sentByBranches() > 0, TIMEOUT);

    north().start();

    awaitAt(kiosk, 1);
    assertThat(sentByBranches()).isLessThan(disk(1).length);
  }

  @Test
  void aBranchCopiesAndRepairsFromAnotherThatItHasNeverProbed() throws Exception {
    awaitAt(join("kiosk"), 1);
    awaitAt(join("garage"), 1); // From five regions on, branches do not probe each other.
    ImageId original = imageOf(images.importDisk("till", shop().region(), disk(7)).jobId());
    ImageId copy =
        imageOf(
            office
                .call(
                    JobApi.CREATE_JOB,
                    CopyRequest.of("copy", "shop", List.of(CopyTargetRequest.to(depot().region())))
                        .imageId(Optional.of(original.value()))
                        .build())
                .jobId());
    assertThat(images.readDisk(depot().region(), copy)).isEqualTo(disk(7));

    damageAndAwaitRepair(copy);

    assertThat(images.readDisk(depot().region(), copy)).isEqualTo(disk(7));
  }

  @Test
  void aRepairAndALookupPreferTheHeadOfficeToTheBranchWithTheOriginal() throws Exception {
    images.importDisk(WEB.name(), shop().region(), disk(2));
    awaitEverywhere(2);
    long before = sentByBranches();

    damageAndAwaitRepair(availableAt(depot(), 2).orElseThrow().imageId());

    assertThat(sentByBranches()).isEqualTo(before);
    var lookup = new VersionApi.ImageLookup(Optional.of("web:2"), Optional.empty());
    assertThat(office.call(VersionApi.LOOK_UP_IMAGE, lookup).image().region())
        .isEqualTo(north().region());
  }

  private ImageId imageOf(CopyJobId job) throws Exception {
    cluster.await(
        "the job ends",
        () -> office.state().job(job).flatMap(CopyJob::finishedAt).isPresent(),
        TIMEOUT);
    return office.call(JobApi.GET_JOB.of(job.value())).targets().get(0).imageId().orElseThrow();
  }

  private void damageAndAwaitRepair(ImageId id) throws Exception {
    Image image = office.state().image(id).orElseThrow();
    Path file =
        CopyScenario.segments(images.directory(image.region(), image.snapshots().get(0))).get(0);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2]++;
    Files.write(file, bytes);
    office.call(ImageApi.VERIFY_IMAGE.of(id.value()));
    cluster.await(
        "the disk is replaced",
        () -> !office.state().image(id).orElseThrow().snapshots().equals(image.snapshots()),
        TIMEOUT);
  }

  @Test
  void aBranchThatAltersBlocksChangesNoByteAtTheHeadOffice() throws Exception {
    cluster.run(Duration.ofMinutes(1));
    depot().stop();
    cluster.network().alterBlocks(shop().machine());

    loseHeadOffice(shop());

    cluster.await(
        "the shop is reported",
        () -> !office.state().all(DigestMismatch.class, DigestMismatch.KIND).isEmpty(),
        TIMEOUT);
    assertThat(availableAt(north())).isEmpty();
    depot().start();
    awaitAt(north(), 1);
  }

  @ParameterizedTest(name = "by a repeated join: {0}")
  @ValueSource(booleans = {true, false})
  void bothRemediesForABranchWithoutATunnelWork(boolean joinsAgain) throws Exception {
    replicate(Map.of("targets", List.of(Map.of("region", "north"))));
    SimulatedSite old = cluster.addSite("old");
    cluster.network().closePorts(old.machine(), true);
    operator.addRegion(old);
    cluster.run(Duration.ofSeconds(30));
    images.importDisk(WEB.name(), old.region(), disk(2));
    awaitProblem("LINK_CLOSED");
    assertThat(office.problems().toString())
        .contains(
            "repeat 'sealift join URL' at old", "sealift image export NAME:VERSION --region old");

    if (joinsAgain) {
      prepare(old);
      operator.addRegion(old);
    } else {
      images.importDisk(
          office.administratorKey(),
          images.request(WEB.name(), north().region(), disk(2)).withVersion(Optional.of(2)),
          disk(2));
    }

    awaitAt(north(), 2);
    awaitNoProblem();
  }

  @ParameterizedTest(name = "after {0} s of rest, for {1} s")
  @CsvSource({"0, 5", "0, 70", "400, 5", "430, 140", "450, 600"})
  void aRestartOfTheCoordinatorCutsOffAllBranchesButBlamesNone(int rest, int downtime)
      throws Exception {
    awaitNoProblem();
    office.call(
        AccountApi.ADD_WEBHOOK,
        new AccountApi.NewWebhook("https://chat.example/hook", Optional.empty()));
    release(2);
    cluster.run(Duration.ofSeconds(rest));
    List<String> written = new ArrayList<>();
    office.observe(batch -> written.addAll(batch.keySet()));

    office.stop();
    operator.branches().forEach(site -> site.machine().cutOff(true));
    cluster.run(Duration.ofSeconds(downtime));
    office.start();
    cluster.await("the API listens without any branch", office::isReady, Duration.ofSeconds(20));
    runWithoutProblems(10);
    operator.branches().forEach(site -> site.machine().cutOff(false));
    runWithoutProblems(400);

    assertThat(written).isNotEmpty().noneMatch(key -> key.startsWith(RegionAbsence.KIND));
    assertThat(office.webhookMessages())
        .singleElement()
        .asString()
        .contains("VERSION_RELEASED")
        .doesNotContain("PROBLEM");
    release(3);
    awaitEverywhere(3);
    assertThat(sentByBranches()).isZero();
  }

  private void runWithoutProblems(int seconds) {
    for (int second = 0; second < seconds; second += 2) {
      assertThat(office.problems()).as("after %d of %d s", second, seconds).isEmpty();
      cluster.run(Duration.ofSeconds(2));
    }
  }
}
