package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.ClusterId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import io.sealift.security.recovery.PublicRecoveryKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a backup of the head office when one is due. Confined to the backup thread. */
final class HeadOfficeBackupScheduler {
  private static final Logger LOGGER = LoggerFactory.getLogger(HeadOfficeBackupScheduler.class);

  /** The debounce delay after a change, so that several commands in a row share one backup. */
  private static final Duration DEBOUNCE_DELAY = Duration.ofSeconds(10);

  /**
   * The delay between a change and its backup on a standby coordinator. It is long, because the
   * active coordinator's backup usually appears in their shared directory.
   */
  private static final Duration STANDBY_DELAY = Duration.ofMinutes(2);

  /**
   * The pause after a backup, as a multiple of its duration, so that backups take at most 5 % of
   * the time.
   */
  private static final int PAUSE_FACTOR = 20;

  private static final Duration MAX_PAUSE = Duration.ofMinutes(20);

  private final BackupDirectory directory;
  private final Path requestFile;
  private final BackupSource source;
  private final ClusterStateReplica replica;
  private final InstantSource monotonicClock;
  private final RetryTimer retryTimer = new RetryTimer("head office");
  private Optional<Instant> dueSince = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private Instant pausedUntil = Instant.MIN;
  private String savedStateHash = "";
  private boolean isCurrent;
  private String analyzedBackupId = "";
  private String largestGroup = "";

  HeadOfficeBackupScheduler(
      CoordinatorDataDirectory dataDirectory,
      BackupSource source,
      ClusterStateReplica replica,
      InstantSource monotonicClock) {
    this.directory = new BackupDirectory(dataDirectory.backupsOfHeadOffice());
    this.requestFile = dataDirectory.backups().resolve("last-request");
    this.source = source;
    this.replica = replica;
    this.monotonicClock = monotonicClock;
  }

  /** Returns the backups for this recovery key, the newest first. */
  List<StoredBackup> list(PublicRecoveryKey key) throws IOException {
    return directory.list().stream()
        .filter(candidate -> candidate.backup().signer().equals(key.headOffice()))
        .toList();
  }

  /** Whether the newest backup was up to date when {@link #update} last ran. */
  boolean isCurrent() {
    return isCurrent;
  }

  Optional<String> failure() {
    return failure;
  }

  /**
   * If the newest backup is too large to send to the sites, returns its largest group of records,
   * such as "the jobs of account acme". Otherwise empty.
   *
   * @param stored the head office's backups, the newest first
   */
  Optional<String> oversizeCause(List<StoredBackup> stored) {
    if (stored.isEmpty()
        || stored.get(0).backup().size() <= SiteMessage.BackupPiece.MAX_BACKUP_BYTES) {
      return Optional.empty();
    }
    if (!stored.get(0).backup().id().equals(analyzedBackupId)) {
      analyzedBackupId = stored.get(0).backup().id();
      largestGroup = BackupSizeAnalysis.largestGroup(replica.read(ClusterState::unorderedEntities));
    }
    return Optional.of(largestGroup);
  }

  /**
   * Writes a backup if one is due. After an error, {@link #failure} returns the reason until a
   * backup succeeds.
   *
   * @param isForced whether a user has just requested a backup
   * @param isOwner whether this coordinator owns the engine; a standby waits longer before it
   *     writes
   */
  void update(
      PublicRecoveryKeyFile recovery,
      List<RegionBackupStatus> regions,
      boolean isForced,
      boolean isOwner,
      BackupClockReadings clock)
      throws InterruptedException {
    try {
      Map<String, BackupContents> parts = source.parts();
      String stateHash =
          BackupTriggers.stateHash(
              replica.read(BackupTriggers::triggerEntities),
              parts,
              regions,
              recovery.keys().current(),
              lastRequestId(isForced));
      List<StoredBackup> stored = list(recovery.keys().current());
      // Coordinators with different settings compute different state hashes. If only the newest
      // backup counted as current, two that share a directory would supersede each other's backups
      // endlessly. So after saving this state, also accept the second newest.
      Optional<StoredBackup> currentBackup =
          stored.stream()
              .limit(stateHash.equals(savedStateHash) ? 2 : 1)
              .filter(candidate -> candidate.backup().label().state().equals(stateHash))
              .findFirst();
      isCurrent = currentBackup.isPresent();
      if (!isForced
          && failure.isEmpty()
          && currentBackup
              .filter(candidate ->
                  !clock.isOlderThan(candidate.storedAt(), BackupClockReadings.BACKUP_INTERVAL))
              .isPresent()) {
        dueSince = Optional.empty();
      } else if (isForced || hasDelayElapsed(isOwner, stateHash, clock.monotonic())) {
        write(recovery, parts, regions, stateHash, clock);
      }
    } catch (IOException e) {
      Optional<String> reason = Optional.of(Directories.reason(e));
      if (!reason.equals(failure)) {
        LOGGER.atWarn().addKeyValue("reason", reason.get()).log("backup failed");
      }
      failure = reason;
    }
  }

  /**
   * Returns the random id of the most recent manual backup request. The id is hashed into each
   * backup's header, so that an older backup cannot satisfy a new request.
   *
   * @param isNew whether to generate and save a new id first
   */
  private byte[] lastRequestId(boolean isNew) throws IOException {
    if (isNew) {
      StateFile.shared(requestFile, UUID.class).write(UUID.randomUUID());
    }
    return Files.exists(requestFile) ? Files.readAllBytes(requestFile) : new byte[0];
  }

  private boolean hasDelayElapsed(boolean isOwner, String stateHash, Instant now) {
    dueSince = dueSince.or(() -> Optional.of(now));
    return !now.isBefore(dueSince.orElseThrow().plus(isOwner ? DEBOUNCE_DELAY : STANDBY_DELAY))
        && !now.isBefore(pausedUntil)
        // Make no backup before a restore is confirmed, because existing backups may be newer.
        && replica.read(Restore::of).map(Restore::confirmed).orElse(true)
        && retryTimer.isDue(stateHash, now);
  }

  private void write(
      PublicRecoveryKeyFile recovery,
      Map<String, BackupContents> parts,
      List<RegionBackupStatus> regions,
      String stateHash,
      BackupClockReadings clock)
      throws IOException, InterruptedException {
    // Keep the backups that sites are still receiving, or a slow site might never get a whole one.
    List<String> inTransit =
        regions.stream()
            .filter(RegionBackupStatus::isOnline)
            .flatMap(
                region -> region.report().flatMap(AgentMessage.BackupsChecked::receiving).stream())
            .toList();
    Map<String, BackupContents> allParts = new HashMap<>(parts);
    allParts.putAll(
        KeyRingBackupBundler.of(regions, replica.read(HeadOfficeBackupScheduler::clusterId)));
    SealedBackup.Content content = source.withJournal(allParts);
    var label =
        new SealedBackup.Label(
            Optional.empty(),
            replica.read(HeadOfficeBackupScheduler::series),
            stateHash,
            clock.now().truncatedTo(ChronoUnit.SECONDS));
    directory.pruneAround(
        clock.lowerBound(),
        inTransit,
        () ->
            directory.write(
                file ->
                    SealedBackup.write(
                        file, label, recovery.keys().current(), recovery.signer(), content),
                clock.now()));
    Duration pause =
        Duration.between(clock.monotonic(), monotonicClock.instant()).multipliedBy(PAUSE_FACTOR);
    pausedUntil = clock.monotonic().plus(Collections.min(List.of(pause, MAX_PAUSE)));
    savedStateHash = stateHash;
    isCurrent = true;
    failure = Optional.empty();
    dueSince = Optional.empty();
    retryTimer.reset();
  }

  private static Optional<ClusterId> clusterId(ClusterState state) {
    return state.all(RegionStore.class, RegionStore.KIND).stream()
        .map(RegionStore::clusterId)
        .findFirst();
  }

  /**
   * Returns the name that groups this cluster's backups for retention, derived from the cluster's
   * creation time. It survives a restore, but changes if the cluster starts with an empty journal.
   */
  private static String series(ClusterState state) {
    return "begun-"
        + state
            .account(Account.FIRST_ADMINISTRATOR)
            .map(Account::createdAt)
            .orElse(Instant.EPOCH)
            .toEpochMilli();
  }
}
