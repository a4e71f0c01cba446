package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.problem.BackupProblems;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupState;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.BootId;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A head office and one branch, on a clock that the test moves. */
@Tag("gate")
class ClusterBackupServiceTest {
  private static final RegionId SOUTH = new RegionId("south");
  @TempDir private Path home;
  private final RecoveryKey key = RecoveryKey.generate();
  private final ClusterStateReplica replica = new ClusterStateReplica();
  private final FakeBackupSource source = new FakeBackupSource();
  private final FakeBranch branch = new FakeBranch(SOUTH);
  private Instant now = Instant.parse("2026-03-01T00:00:00Z");
  private ClusterBackupService backups;

  @BeforeEach
  void aClusterThatHasRunForAMinute() throws Exception {
    put(Region.configured(SOUTH));
    replica.read(branch::records).forEach(this::put);
    PublicRecoveryKeyFile.of(key).write(new CoordinatorDataDirectory(home));
    backups = open(Optional.empty());
    rounds(6);
  }

  @AfterEach
  void stop() {
    backups.close();
  }

  private ClusterBackupService open(Optional<Path> directory) {
    return new ClusterBackupService(
        new CoordinatorDataDirectory(home),
        directory,
        source,
        replica,
        new ManualRuntime(() -> now, () -> now));
  }

  private void restart(Optional<Path> directory) {
    backups.close();
    backups = open(directory);
  }

  private void put(Entity entity) {
    replica.apply(entity.key(), entity);
  }

  private void decide() {
    put(new Quota(new AccountId("acme"), SOUTH, now.getEpochSecond()));
  }

  private void rounds(int count) throws Exception {
    for (int round = 0; round < count; round++) {
      now = now.plusSeconds(10);
      branch.round(backups);
    }
  }

  private void offlineFor(Duration time) throws InterruptedException {
    now = now.plus(time);
    backups.runRound(
        new ClusterBackupService.SiteChannel(
            () -> true,
            region -> false,
            (to, message) -> {
              throw new AssertionError("sent to an offline site");
            }));
  }

  private void journalOf(int bytes) {
    byte[] journal = new byte[bytes];
    new Random(1).nextBytes(journal);
    source.journal = journal;
    decide();
  }

  private BackupApi.MachineBackupJson headOffice() {
    return backups.status().machines().get(0);
  }

  private List<BackupApi.BackupFileJson> rings() {
    return backups.files().stream().filter(file -> file.region().isPresent()).toList();
  }

  private List<String> problems() {
    return BackupProblems.urgent(backups);
  }

  private void assertAll(BackupState state) {
    assertThat(backups.status().machines())
        .hasSize(2)
        .allMatch(machine -> machine.state() == state);
  }

  @Test
  void bothMachinesKeepEachOthersBackupWithoutACommand() throws Exception {
    assertAll(BackupState.SAFE);
    assertThat(backups.status().machines())
        .map(BackupApi.MachineBackupJson::keptAt)
        .containsExactly(List.of("south"), List.of("head office"));
    assertThat(
            HeadOfficeBackupParts.of(
                    SealedBackup.read(Path.of(headOffice().file().orElseThrow())), key)
                .parts())
        .hasEntrySatisfying(
            "key-ring-south",
            part -> assertThat(part.files()).containsKey(KeyRingBackupBundler.CURRENT));
  }

  @Test
  void aDecisionIsSentButARestartIsNot() throws Exception {
    restart(Optional.empty());
    rounds(6);
    assertThat(branch.receivedBackups).isEqualTo(1);

    decide();
    rounds(1);
    assertThat(headOffice().state() == BackupState.PENDING).isTrue();
    rounds(5);
    assertThat(branch.receivedBackups).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {80_000, 700_000})
  void anIdleMonthCostsASiteLittle(int bytes) throws Exception {
    journalOf(bytes);
    for (int quarter = 0; quarter < 4 * 30; quarter++) {
      now = now.plus(Duration.ofHours(6));
      rounds(8);
      assertThat(problems()).isEmpty();
    }

    assertThat(branch.receivedBackups).isBetween(10, 32);
    assertThat(branch.receivedBytes).isLessThan(15_000_000);
  }

  @Test
  void aSiteThatAlwaysDeniesItsBackupGetsALimitedAmount() throws Exception {
    journalOf(120_000);
    for (int round = 0; round < 400; round++) {
      branch.held = Optional.empty();
      rounds(1);
    }

    assertThat(branch.receivedBytes).isLessThan(24_000_000);
  }

  @Test
  void aFloodDisplacesNoOlderRingAndCausesNoDownloads() throws Exception {
    String old = rings().get(0).backupId();
    branch.ring = "kr-2";
    branch.changes++;
    replica.read(branch::records).forEach(this::put);
    rounds(6);
    int downloads = branch.receivedBackups;
    for (int change = 0; change < 15; change++) {
      branch.changes++;
      rounds(2);
    }

    assertThat(rings())
        .hasSize(9)
        .filteredOn(file -> !file.inUse())
        .map(BackupApi.BackupFileJson::backupId)
        .containsExactly(old);
    assertThat(branch.receivedBackups).isEqualTo(downloads);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aForgedBackupIsNotKept(boolean inventsRing) throws Exception {
    if (inventsRing) {
      branch.ring = "kr-2";
    } else {
      branch.signer = key.headOfficeSigner();
    }
    branch.changes++;
    rounds(2);

    assertThat(new BackupDirectory(new CoordinatorDataDirectory(home).backupsOf(SOUTH)).files())
        .hasSize(1);
    assertThat(problems()).containsExactly("BACKUP_FAILED south");
  }

  @Test
  void aRingThatTheJournalLearnsLateIsNoFailure() throws Exception {
    replica.apply(KeyRingRecord.KIND + SOUTH, null);
    rounds(2);
    replica.read(branch::records).forEach(this::put);
    rounds(1);

    assertThat(problems()).isEmpty();
  }

  @Test
  void aBegunBackupGoesOnAfterARestartAndANewerOne() throws Exception {
    journalOf(700_000);
    rounds(3);
    restart(Optional.empty());
    decide();
    rounds(14);

    assertThat(branch.receivedBackups).isEqualTo(3);
    assertAll(BackupState.SAFE);
  }

  @Test
  void aBackupThatIsTooLargeAsksForADirectory() throws Exception {
    journalOf(SiteMessage.BackupPiece.MAX_BACKUP_BYTES);
    rounds(3);
    now = now.plus(Duration.ofHours(1));

    assertThat(problems()).containsExactly("BACKUP_LOCAL head office");
    assertThat(headOffice().reason().orElseThrow())
        .contains("coordinator.backup-directory", "largest part: the");
  }

  @Test
  void aRequestedBackupIsSentAlthoughNothingHasChanged() throws Exception {
    backups.requestBackup();
    rounds(6);

    assertThat(branch.receivedBackups).isEqualTo(2);
    assertAll(BackupState.SAFE);
  }

  @Test
  void aKeyRingThatIsEncryptedAgainGetsIntoTheNextBackup() throws Exception {
    RecoveryKey next = RecoveryKey.generate();
    new PublicRecoveryKeyFile(
            RecoveryKeys.of(key).replacing(key, next), next.headOfficeSigner(), Optional.empty())
        .write(new CoordinatorDataDirectory(home));
    offlineFor(Duration.ofMinutes(1));
    offlineFor(Duration.ofMinutes(1));

    rounds(8);

    HeadOfficeBackupParts parts =
        HeadOfficeBackupParts.of(
            SealedBackup.read(Path.of(headOffice().file().orElseThrow())), next);
    byte[] ring =
        Objects.requireNonNull(parts.parts().get("key-ring-south"))
            .bytes(KeyRingBackupBundler.CURRENT);
    assertThat(SealedBackup.read("ring", ring).isFor(next.publicHalf())).isTrue();
  }

  @Test
  void aHeadOfficeThatWentBackDoesNotHideNewerBackupsInItsDirectory() throws Exception {
    BackupDirectory drive = new BackupDirectory(home.resolve("drive"));
    SealedBackup old = SealedBackup.read(Path.of(headOffice().file().orElseThrow()));
    drive.add(old, now);
    drive.write(
        file ->
            SealedBackup.write(
                file, old.label(), key.publicHalf(), key.headOfficeSigner(), plain -> {}),
        now.plus(Duration.ofDays(1)));
    List<Path> before = drive.files();

    restart(Optional.of(home.resolve("drive")));
    await()
        .untilAsserted(() -> {
          rounds(1);
          assertAll(BackupState.SAFE);
        });

    assertThat(drive.files()).isEqualTo(before);
  }

  @Test
  void aDirectoryGetsACopyOnceItIsThere() throws Exception {
    Path drive = home.resolve("drive");
    restart(Optional.of(drive));
    await()
        .untilAsserted(() -> {
          rounds(1);
          assertThat(problems()).containsExactly("BACKUP_FAILED head office");
        });

    Files.createDirectory(drive);
    await()
        .untilAsserted(() -> {
          rounds(7);
          assertAll(BackupState.SAFE);
        });
    assertThat(new BackupDirectory(drive).list()).hasSize(1);
    assertThat(headOffice().keptAt())
        .as("the directory is on the same disk")
        .containsExactly("south");
  }

  @Test
  void aFailureIsAProblemUntilAWholeBackupSucceeds() throws Exception {
    Optional<Instant> last = headOffice().lastAt();
    source.failure = Optional.of("cannot read the journal");
    backups.requestBackup();
    rounds(2);
    assertThat(problems()).containsExactly("BACKUP_FAILED head office");
    assertThat(headOffice().lastAt()).isEqualTo(last);
    assertThat(backups.status().running()).isFalse();

    source.failure = Optional.empty();
    rounds(6);
    assertAll(BackupState.SAFE);
  }

  @Test
  void anOfflineSiteBecomesAProblemAndKeepsOnlyItsLastBackup() throws Exception {
    branch.changes++;
    rounds(2);
    assertThat(rings()).hasSize(2);

    offlineFor(Duration.ofDays(31));
    offlineFor(Duration.ofHours(1));

    assertThat(problems()).containsExactly("BACKUP_OUTDATED south");
    assertThat(rings()).hasSize(1);
  }

  @Test
  void aSiteWithAnotherPinIsAProblem() throws Exception {
    branch.pin = Optional.of("f".repeat(32));
    rounds(1);

    assertThat(problems()).containsExactly("RECOVERY_KEY_DIFFERS south");
  }

  @Test
  void aNewKeyIsNoProblemBeforeItsFirstRound() throws Exception {
    Files.delete(new CoordinatorDataDirectory(home).recoveryFile());
    rounds(1);
    assertAll(BackupState.OFF);

    backups.changeRecovery(none -> PublicRecoveryKeyFile.of(key));
    assertThat(problems()).isEmpty();
  }

  @Test
  void aClusterWithoutAKeyCreatesOneOnceASiteHasShownThatItKnowsNone() throws Exception {
    CoordinatorDataDirectory files = new CoordinatorDataDirectory(home);
    Files.delete(files.recoveryFile());
    restart(Optional.empty());
    branch.pin = Optional.empty();
    rounds(1);
    assertThat(files.recoveryFile()).doesNotExist();

    rounds(6);

    assertAll(BackupState.SAFE);
    assertThat(new SecretRecoveryKeyFile(files).read().map(one -> one.publicHalf().fingerprint()))
        .isPresent()
        .isEqualTo(branch.pin);
  }

  @Test
  void aCoordinatorThatLacksTheSitesKeyCreatesNoSecondOneAndNeedsAPerson() throws Exception {
    Files.delete(new CoordinatorDataDirectory(home).recoveryFile());
    restart(Optional.empty());
    rounds(6);

    assertThat(problems()).containsExactly("RECOVERY_KEY_MISSING cluster");
  }

  @Test
  void aSiteOnTheSameMachineProtectsNothing() throws Exception {
    branch.bootId = BootId.CURRENT;
    rounds(3);

    assertAll(BackupState.LOCAL);
  }

  @Test
  void aSiteThatAsksGetsAReceiptOnlyForAKeyRingThatAnotherMachineHas() throws Exception {
    new SecretRecoveryKeyFile(new CoordinatorDataDirectory(home)).replace(key);
    assertThat(branch.receipts).isEmpty();
    branch.wantsReceipt = true;
    branch.changes = 7;

    rounds(1);
    assertThat(branch.receipts).isEmpty();
    rounds(1);
    assertThat(branch.receipts).containsExactly("%032x".formatted(7));
  }

  @Test
  void aSiteGetsNoReceiptWhileTheRecoveryKeyMayBeLost() throws Exception {
    PublicRecoveryKeyFile.of(key).write(new CoordinatorDataDirectory(home));
    branch.wantsReceipt = true;
    rounds(12);
    assertThat(branch.receipts).isEmpty();

    checkRecoveryKey();
    rounds(1);

    assertThat(branch.receipts).hasSize(1);
  }

  @Test
  void aSingleMachineGetsNoReceiptForItsKeyRing() throws Exception {
    branch.bootId = BootId.CURRENT;
    branch.wantsReceipt = true;
    checkRecoveryKey();

    rounds(12);

    assertThat(branch.receipts).isEmpty();
  }

  @Test
  void theHeadOfficeGetsItsReceiptOnlyAfterTheCheckOfTheRecoveryKey() throws Exception {
    FakeBranch office = new FakeBranch(new RegionId("north"));
    office.bootId = BootId.CURRENT;
    office.wantsReceipt = true;
    put(Region.configured(office.region));
    replica.read(office::records).forEach(this::put);
    for (int round = 0; round < 12; round++) {
      office.round(backups);
      rounds(1);
    }
    assertThat(office.receipts).isEmpty();

    checkRecoveryKey();
    office.round(backups);

    assertThat(office.receipts).hasSize(1);
  }

  private void checkRecoveryKey() throws IOException {
    new PublicRecoveryKeyFile(RecoveryKeys.of(key), key.headOfficeSigner(), Optional.of(now))
        .write(new CoordinatorDataDirectory(home));
  }

  @Test
  void aSingleMachineKeepsItsWarningWhileABackupIsPending() throws Exception {
    branch.bootId = BootId.CURRENT;
    rounds(3);

    decide();
    rounds(1);

    assertThat(headOffice().state() == BackupState.PENDING).isTrue();
    assertThat(BackupProblems.all(backups))
        .map(problem -> problem.code().toString())
        .contains("BACKUP_LOCAL");
  }

  @Test
  void anUnconfirmedRestoreDisplacesNoBackupAtASite() throws Exception {
    put(new Restore(now, List.of(), false, 0, Optional.empty()));
    decide();
    backups.requestBackup();
    rounds(6);

    assertThat(branch.receivedBackups).isEqualTo(1);
  }

  @Test
  void aBackupIsNotLateJustAfterTheConfirmationOfARestore() throws Exception {
    Restore restore = new Restore(now, List.of(), false, 0, Optional.empty());
    put(restore);
    decide();
    rounds(1);
    now = now.plus(Duration.ofHours(1));
    rounds(1);

    put(restore.withConfirmed(true));
    rounds(1);

    assertThat(problems()).isEmpty();
  }

  @Test
  void aSiteThatHasNotReportedSinceARestoreIsNoReasonToAddOne() throws Exception {
    Files.delete(new CoordinatorDataDirectory(home).backupsOf(SOUTH).resolve("report.json"));
    restart(Optional.empty());
    offlineFor(Duration.ofSeconds(10));

    assertThat(backups.lacksOffMachineStorage()).isFalse();
    assertThat(headOffice().state() == BackupState.PENDING).isTrue();
  }

  @Test
  void aRottenFileOfAnOfflineSiteIsOnlyThatSitesProblem() throws Exception {
    Path file =
        new BackupDirectory(new CoordinatorDataDirectory(home).backupsOf(SOUTH)).files().get(0);
    FileTime written = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.write(file, new byte[(int) Files.size(file)]), written);
    Optional<Instant> last = headOffice().lastAt();
    decide();

    for (int round = 0; round < 5; round++) {
      offlineFor(Duration.ofHours(1));
    }

    assertThat(headOffice().lastAt()).isNotEqualTo(last);
    assertThat(problems())
        .contains("BACKUP_OUTDATED south")
        .doesNotContain("BACKUP_FAILED head office");
  }

  @Test
  void theLimitOfBranchesMattersOnlyIfThereIsABranch() throws Exception {
    assertThat(backups.bytesForRemoteSites()).isEqualTo(backups.files().get(0).bytes());

    branch.bootId = BootId.CURRENT;
    rounds(1);

    assertThat(backups.bytesForRemoteSites()).isZero();
  }
}
