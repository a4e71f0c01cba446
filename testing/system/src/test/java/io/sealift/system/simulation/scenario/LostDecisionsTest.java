package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.RestFailure;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.office.MemoryAcls;
import io.sealift.system.simulation.site.SimulatedSite;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The head office loses decisions. Nothing is deleted or released because of that. */
@Tag("gate")
class LostDecisionsTest extends JoinedClusterScenario {
  private static final Duration SETTLING = Duration.ofMinutes(1);
  private static final int GRACE_SECONDS = 120;

  @Test
  void aRolledBackHeadOfficeDeletesNoVersionThatWasPinnedSince() throws Exception {
    startGracePeriodOfFirstVersion();
    office.call(VersionApi.PIN_VERSION, change("web:1"));
    Path files = filesAt(shop(), 1);

    rollBackWhileBranchesAreCutOff(() -> availableAt(north(), 1).isEmpty());

    assertThat(files).exists();
    awaitAt(shop(), 1);
    RestoreJson restore = office.call(RecoveryApi.GET_RESTORE);
    assertThat(restore.returned().get(0).versions()).containsExactly(1);
    assertThat(restore.rules().get(0).expiring()).containsExactly(1);
  }

  @Test
  void aPinnedVersionThatNoBranchHasSurvivesARollback() throws Exception {
    var images = new SimulatedImages(cluster);
    images.importDisk("local", north().region(), disk(1));
    images.importDisk("local", north().region(), disk(2));
    Map<String, Object> rule =
        Map.of(
            "name",
            "local",
            "targets",
            List.of(Map.of("region", "north")),
            "keep",
            1,
            "graceSeconds",
            GRACE_SECONDS);
    office.call(
        VersionApi.REPLICATE_NAME,
        StrictJson.mapper().convertValue(rule, VersionApi.RuleChange.class));
    cluster.run(Duration.ofSeconds(15));
    operator.copyOfficeFiles();
    office.call(VersionApi.PIN_VERSION, change("local:1"));
    cluster.run(Duration.ofSeconds(15));

    operator.branches().forEach(site -> site.machine().cutOff(true));
    operator.putOldFilesBack();
    cluster.run(Duration.ofSeconds(2 * GRACE_SECONDS));
    operator.branches().forEach(site -> site.machine().cutOff(false));

    awaitProblem("RESTORE_UNCONFIRMED");
    assertThat(availableAt(north()))
        .extracting(image -> image.version().toString())
        .contains("local:1");
  }

  @Test
  void aRolledBackHeadOfficeKeepsTheVersionThatARollbackHasMadeTheLatest() throws Exception {
    startGracePeriodOfFirstVersion();
    office.call(VersionApi.ROLLBACK_VERSION, change("web:2"));

    rollBackWhileBranchesAreCutOff(() -> availableAt(shop(), 1).isEmpty());
    operator.confirmRestore();
    cluster.run(Duration.ofSeconds(2 * GRACE_SECONDS));

    assertThat(latest()).contains(1);
    awaitEverywhere(1);
  }

  @Test
  void aSecondRollbackBeforeTheConfirmationIsNoticed() throws Exception {
    operator.copyOfficeFiles();
    importBuild(2);
    awaitEverywhere(2);
    rollBackWhileBranchesAreCutOff(() -> true);
    Instant first = restoredAt();
    AccessKey stolen = newKey();
    AccessKey other = newKey();
    operator.copyOfficeFiles();
    office.call(
        AccountApi.DISABLE_ACCESS_KEY.of("administrator", stolen.id()),
        new AccountApi.DisableRequest(Optional.empty()));

    rollBackWhileBranchesAreCutOff(() -> true);

    assertThat(restoredAt()).isAfter(first);
    assertThatThrownBy(() -> office.call(stolen, RegionApi.LIST_REGIONS))
        .isInstanceOf(RestFailure.class);
    assertThat(office.call(RecoveryApi.GET_RESTORE).doubtful()).contains(other.id());

    operator.confirmRestore();

    assertThatCode(() -> office.call(other, RegionApi.LIST_REGIONS)).doesNotThrowAnyException();
    assertThatThrownBy(() -> office.call(stolen, RegionApi.LIST_REGIONS))
        .isInstanceOf(RestFailure.class);
  }

  @Test
  void aConfirmationWithoutNamesGivesNoSiteItsAccessBack() throws Exception {
    operator.copyOfficeFiles();
    importBuild(2);
    awaitEverywhere(2);
    rollBackWhileBranchesAreCutOff(() -> true);

    office.call(
        RecoveryApi.CONFIRM_RESTORE,
        new RecoveryApi.Confirmation(Optional.empty(), false, Optional.empty()));
    importBuild(3);
    cluster.run(SETTLING);

    awaitProblem("RIGHTS_SUSPENDED");
    assertThat(office.call(RecoveryApi.GET_RESTORE).suspendedRegions()).contains(shop().region());
    assertThat(MemoryAcls.admitted(cluster.broker())).noneMatch(user -> user.contains("shop"));
    assertThat(availableAt(shop(), 3)).isEmpty();

    operator.confirmRestore();

    awaitEverywhere(3);
    cluster.run(SETTLING);
    assertThat(operator.knowledge().ask(shop(), operator.login(shop().region()).orElseThrow()))
        .anyMatch(entry -> entry.image().version() == 3);
  }

  @Test
  void aVersionThatWasWithdrawnBeforeASecondRollbackStaysWithdrawn() throws Exception {
    operator.copyOfficeFiles();
    importBuild(2);
    awaitEverywhere(2);
    rollBackWhileBranchesAreCutOff(() -> true);
    operator.copyOfficeFiles();
    office.call(VersionApi.WITHDRAW_VERSION, change("web:2"));

    rollBackWhileBranchesAreCutOff(() -> true);
    operator.confirmRestore();
    cluster.run(SETTLING);

    assertThat(latest()).contains(1);
  }

  @Test
  void aRebuildReleasesNoVersionThatWasWaitingAtItsPilot() throws Exception {
    importBuild(2);
    awaitEverywhere(2);
    replicate(Map.of("pilots", List.of("shop"), "releaseAfterSeconds", 3600));
    importBuild(3);
    awaitEverywhere(3);
    cluster.run(SETTLING);

    operator.loseJournalAndRebuild();
    assertThat(office.call(RecoveryApi.GET_RESTORE).returned().get(0).unreleased())
        .containsExactly(3);
    assertThat(latest()).contains(2);
    replicate(Map.of("allRegions", true));
    operator.confirmRestore();
    cluster.run(SETTLING);

    assertThat(latest()).contains(2);
    awaitProblem("web:3 came back unreleased");
    office.call(VersionApi.RELEASE_VERSION, change("web:3"));
    assertThat(latest()).contains(3);
  }

  @Test
  void aNameWithOnlyAWithdrawnVersionIsAProblem() throws Exception {
    office.call(VersionApi.WITHDRAW_VERSION, new VersionApi.VersionChange("web:1", true));
    awaitProblem("NO_USABLE_VERSION");

    importBuild(2);

    awaitNoProblem();
  }

  @Test
  void aHeadOfficeOutsideTheRuleGetsItsImportBackFromAHolderThatReturnsLate() throws Exception {
    replicate(Map.of("targets", List.of(Map.of("region", "shop"))));
    cluster.run(SETTLING);
    SimulatedSite depot = cluster.site("depot");
    depot.machine().cutOff(true);
    importBuild(2);
    awaitAt(shop(), 2);
    shop().machine().cutOff(true);

    operator.loseAndRestoreHeadOffice(depot, false);
    depot.machine().cutOff(false);
    awaitProblem("STORE_MISSING");
    operator.followRemedies();
    awaitAt(north(), 1);
    shop().machine().cutOff(false);
    cluster.run(Duration.ofMinutes(3));
    operator.followRemedies();

    awaitAt(north(), 2);
  }

  /** Releases web:2, so that web:1 expires, and then copies the head office's files. */
  private void startGracePeriodOfFirstVersion() throws Exception {
    importBuild(2);
    awaitEverywhere(2);
    replicate(Map.of("keep", 1, "graceSeconds", GRACE_SECONDS));
    cluster.run(Duration.ofSeconds(5));
    operator.copyOfficeFiles();
  }

  /** The branches return only when the head office has done some harm with its old files. */
  private void rollBackWhileBranchesAreCutOff(BooleanSupplier harm) throws Exception {
    cluster.run(Duration.ofSeconds(15));
    operator.branches().forEach(site -> site.machine().cutOff(true));
    operator.putOldFilesBack();
    cluster.await(
        "the old journal acts",
        () -> office.isReady() && harm.getAsBoolean(),
        TIMEOUT.multipliedBy(2));
    cluster.run(SETTLING);
    operator.branches().forEach(site -> site.machine().cutOff(false));
    awaitProblem("RESTORE_UNCONFIRMED");
    cluster.run(Duration.ofMinutes(3));
  }

  private Path filesAt(SimulatedSite site, int version) {
    return new SimulatedImages(cluster)
        .directory(site.region(), availableAt(site, version).orElseThrow().snapshots().get(0));
  }

  private AccessKey newKey() throws Exception {
    var made =
        office.call(
            AccountApi.CREATE_ACCESS_KEY.of("administrator"),
            StrictJson.mapper().convertValue(Map.of(), AccountApi.AccessKeyRequest.class));
    return new AccessKey(made.accessKeyId(), made.accessKeySecret());
  }

  private Instant restoredAt() {
    return Restore.of(office.state()).orElseThrow().at();
  }

  private Optional<Integer> latest() {
    return new ImageVersions(office.state(), WEB).latest().map(Version::number);
  }

  private static VersionApi.VersionChange change(String version) {
    return new VersionApi.VersionChange(version, false);
  }
}
