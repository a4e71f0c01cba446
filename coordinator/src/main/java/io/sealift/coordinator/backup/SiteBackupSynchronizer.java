package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.Region;
import io.sealift.model.KeyRingId;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.sealift.protocol.message.AgentMessage.KeyRingSaved;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Exchanges backups with one site: requests the backups of the site's key ring, and sends the site
 * the head office's backups. Confined to the backup thread, except {@link #onAgentMessage}.
 */
final class SiteBackupSynchronizer {
  /**
   * The chunk size for sending a backup to a site. A chunk takes 4 s at 256 kbit/s, so it only
   * briefly delays the view updates queued behind it.
   */
  private static final int PIECE_BYTES = 128 << 10;

  /**
   * A site's last report about its backups. It is saved in a file, because Kafka drops an offline
   * site's report after a day.
   */
  private record SavedReport(String principal, BackupsChecked report) {}

  private final Region region;
  private final StateFile<SavedReport> reportFile;
  private final BackupDirectory directory;

  private final SiteTokenBucket bucket = SiteTokenBucket.ofBackups();
  private final RetryTimer requestTimer;
  private final RetryTimer pieceTimer;
  private final RetryTimer receiptTimer;
  private final AtomicReference<Optional<KeyRingSaved>> receivedKeyRing =
      new AtomicReference<>(Optional.empty());
  private volatile Optional<BackupsChecked> report;
  private Optional<BackupsChecked> savedReport;
  private Optional<String> failure = Optional.empty();

  private Optional<PublicRecoveryKey> requestedForKey = Optional.empty();
  private Instant prunedAt = Instant.MIN;

  SiteBackupSynchronizer(Region region, CoordinatorDataDirectory dataDirectory) {
    this.region = region;
    this.requestTimer = new RetryTimer(region.region().value());
    this.receiptTimer = new RetryTimer(region.region().value());
    this.pieceTimer = new RetryTimer(region.region().value());
    this.reportFile =
        StateFile.shared(
            dataDirectory.backupsOf(region.region()).resolve("report.json"), SavedReport.class);
    this.directory = new BackupDirectory(dataDirectory.backupsOf(region.region()));

    // A damaged file does no harm, because the site repeats its report.
    this.savedReport =
        reportFile
            .readOrEmpty()
            .filter(saved -> saved.principal().equals(region.principal()))
            .map(SavedReport::report);
    this.report = savedReport;
  }

  /**
   * Buffers an agent's backup message for the next {@link #update}. Only the last message of each
   * type is kept, so a flood cannot exhaust memory.
   */
  void onAgentMessage(AgentMessage message) {
    if (message instanceof BackupsChecked checkedReport) {
      report = Optional.of(checkedReport);
    } else if (message instanceof KeyRingSaved saved) {
      receivedKeyRing.set(Optional.of(saved));
    }
  }

  /**
   * Saves the key ring backup and the report that the site has sent since the last call, and
   * returns the state of the region's backups.
   *
   * @param localBootIds this machine's recent boot ids; a site that reports one runs on this
   *     machine
   */
  RegionBackupStatus update(
      Optional<KeyRingId> ringId,
      BackupSigners signers,
      Set<String> localBootIds,
      boolean isOnline,
      BackupClockReadings clock) {
    Optional<KeyRingSaved> saved = receivedKeyRing.getAndSet(Optional.empty());
    Optional<BackupsChecked> lastReport = report;
    List<StoredBackup> stored = List.of();
    try {
      // Prune daily even if the site sends no new backup, so that old backups with destroyed keys
      // still expire.
      if (prunedAt.plus(BackupClockReadings.BACKUP_INTERVAL).isBefore(clock.monotonic())) {
        prunedAt = clock.monotonic();
        directory.prune(clock.lowerBound());
      }
      stored = signedBackups(signers);
      if (saved.isPresent() && isRequestPending() && store(saved.get(), ringId, signers, clock)) {
        stored = signedBackups(signers);
      }
      if (lastReport.isPresent() && !lastReport.equals(savedReport) && !stored.isEmpty()) {
        reportFile.write(new SavedReport(region.principal(), lastReport.get()));
        savedReport = lastReport;
      }
    } catch (IOException e) {
      failure = Optional.of("the head office cannot keep it: " + Directories.reason(e));
    }
    boolean isLocal =
        lastReport.map(BackupsChecked::bootId).filter(localBootIds::contains).isPresent();
    return new RegionBackupStatus(
        region.region(), ringId, directory, stored, lastReport, isLocal, isOnline, failure);
  }

  private List<StoredBackup> signedBackups(BackupSigners signers) throws IOException {
    return directory.list().stream()
        .filter(candidate -> isSigned(candidate.backup(), signers))
        .toList();
  }

  private static boolean isSigned(SealedBackup backup, BackupSigners signers) {
    return backup.label().region().equals(Optional.of(signers.region()))
        && backup.signer().equals(signers.signers().get(backup.label().series()));
  }

  /**
   * Stores a requested key ring backup, and returns whether it did. Only the ring in use is
   * accepted, so a site can neither invent rings nor displace an older ring's backup.
   */
  private boolean store(
      KeyRingSaved saved,
      Optional<KeyRingId> ringId,
      BackupSigners signers,
      BackupClockReadings clock)
      throws IOException {
    SealedBackup backup = SealedBackup.decode("the received file", saved.file());
    if (requestedForKey.filter(backup::isFor).isEmpty()
        || !report.flatMap(BackupsChecked::keyRing).equals(Optional.of(backup.label().state()))) {
      return false;
    }
    if (!isSigned(backup, signers)
        || !ringId.map(KeyRingId::value).equals(Optional.of(backup.label().series()))) {
      throw new IOException("the region's key ring has not signed it");
    }
    directory.pruneAround(clock.lowerBound(), List.of(), () -> directory.add(backup, clock.now()));
    failure = Optional.empty();
    requestedForKey = Optional.empty();
    return true;
  }

  /**
   * Returns a request for a backup of the key ring if one is due, or if an administrator wants one
   * now.
   */
  Optional<SiteMessage> requestIfDue(
      RegionBackupStatus status, RecoveryKeys keys, boolean isForced, BackupClockReadings clock) {
    Optional<String> state = status.report().flatMap(BackupsChecked::keyRing);
    if (!status.isOnline()
        || state.isEmpty()
        || status.ringId().isEmpty()
        || status.pinsUnknownKey(keys)) {
      requestedForKey = Optional.empty();
      return Optional.empty();
    }
    boolean isFresh =
        status
            .latestBackup()
            .filter(last ->
                last.backup().isFor(keys.current())
                    && !clock.isOlderThan(last.storedAt(), BackupClockReadings.BACKUP_INTERVAL))
            .isPresent();
    boolean hasFailed =
        failure.isPresent() || status.report().flatMap(BackupsChecked::failure).isPresent();
    if (!isForced && isFresh && !hasFailed && status.isSaved(keys) && status.pins(keys.current())) {
      requestTimer.reset();
    } else if (requestTimer.isDue(List.of(state, keys), clock.monotonic()) || isForced) {

      requestedForKey = Optional.of(keys.current());
      return Optional.of(new SiteMessage.BackupWanted(keys));
    }
    return Optional.empty();
  }

  /**
   * Returns the receipt that a site waits for, if it is due.
   *
   * @param isSafe whether the ring of the site's last report is safe without the site's password
   */
  Optional<SiteMessage> receiptIfDue(
      RegionBackupStatus status,
      RecoveryKeys keys,
      BooleanSupplier isSafe,
      BackupClockReadings clock) {
    Optional<String> ring =
        status.report().filter(BackupsChecked::wantsReceipt).flatMap(BackupsChecked::keyRing);
    if (ring.isEmpty() || !status.isOnline() || !isSafe.getAsBoolean()) {
      receiptTimer.reset();
      return Optional.empty();
    }
    return receiptTimer.isDue(ring, clock.monotonic())
        ? Optional.of(new SiteMessage.BackupWanted(keys, ring))
        : Optional.empty();
  }

  /** Whether a key ring backup was requested from the site and has not arrived yet. */
  boolean isRequestPending() {
    return requestedForKey.isPresent();
  }

  /**
   * Returns the next piece of the head office's backup, if one is due.
   *
   * @param headOfficeBackups the head office's backups that are encrypted to the current recovery
   *     key, the newest first; empty if it is not this site's turn
   */
  Optional<SiteMessage> nextPiece(
      RegionBackupStatus status, List<StoredBackup> headOfficeBackups, BackupClockReadings clock)
      throws IOException {
    if (headOfficeBackups.isEmpty()) {
      pieceTimer.reset();
      return Optional.empty();
    }
    BackupsChecked siteReport = status.report().orElseThrow();
    // Finish sending a partly received backup before starting a newer one. Otherwise a slow site
    // might never get a complete backup.
    SealedBackup backup =
        headOfficeBackups.stream()
            .map(StoredBackup::backup)
            .filter(candidate ->
                siteReport.receiving().equals(Optional.of(candidate.id()))
                    && siteReport.receivedBytes() < candidate.size())
            .findFirst()
            .orElse(headOfficeBackups.get(0).backup());
    int offset =
        siteReport.receiving().equals(Optional.of(backup.id())) ? siteReport.receivedBytes() : 0;
    long length = Math.min(PIECE_BYTES, backup.size() - offset);
    if (length > 0
        && backup.size() <= SiteMessage.BackupPiece.MAX_BACKUP_BYTES
        && pieceTimer.isDue(List.of(backup.id(), offset), clock.monotonic())
        && bucket.tryAcquire(region.region().value(), length, clock.monotonic().toEpochMilli())) {
      String data = Base64.getEncoder().encodeToString(backup.readRange(offset, PIECE_BYTES));
      return Optional.of(
          new SiteMessage.BackupPiece(backup.id(), (int) backup.size(), offset, data));
    }
    return Optional.empty();
  }
}
