package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.Region;
import io.sealift.model.KeyRingId;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.PublicRecoveryKey;
import io.sealift.operations.backup.RecoveryKeys;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.sealift.protocol.message.AgentMessage.KeyRingSaved;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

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

  private final SiteTokenBucket budget = SiteTokenBucket.ofBackups();
  private final RetryTimer requests;
  private final RetryTimer pieces;
  private final AtomicReference<Optional<KeyRingSaved>> arrived =
      new AtomicReference<>(Optional.empty());
  private volatile Optional<BackupsChecked> report;
  private Optional<BackupsChecked> savedReport;
  private Optional<String> failure = Optional.empty();

  private Optional<PublicRecoveryKey> askedFor = Optional.empty();
  private Instant prunedAt = Instant.MIN;

  SiteBackupSynchronizer(Region region, CoordinatorDataDirectory files) {
    this.region = region;
    this.requests = new RetryTimer(region.region().value());
    this.pieces = new RetryTimer(region.region().value());
    this.reportFile =
        StateFile.shared(
            files.backupsOf(region.region()).resolve("report.json"), SavedReport.class);
    this.directory = new BackupDirectory(files.backupsOf(region.region()));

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
    if (message instanceof BackupsChecked checked) {
      report = Optional.of(checked);
    } else if (message instanceof KeyRingSaved saved) {
      arrived.set(Optional.of(saved));
    }
  }

  /**
   * Saves the key ring backup and the report that the site has sent since the last call, and
   * returns the state of the region's backups.
   *
   * @param ownBoots this machine's recent boot ids; a site that reports one runs on this machine
   */
  RegionBackupStatus update(
      Optional<KeyRingId> ringId,
      BackupSigners signers,
      Set<String> ownBoots,
      boolean isOnline,
      BackupClockReadings time) {
    Optional<KeyRingSaved> saved = arrived.getAndSet(Optional.empty());
    Optional<BackupsChecked> last = report;
    List<StoredBackup> stored = List.of();
    try {
      // Prune daily even if the site sends no new backup, so that old backups with destroyed keys
      // still expire.
      if (prunedAt.plus(BackupClockReadings.DAILY).isBefore(time.steady())) {
        prunedAt = time.steady();
        directory.prune(time.certain());
      }
      stored = signed(signers);
      if (saved.isPresent() && isAsked() && store(saved.get(), ringId, signers, time)) {
        stored = signed(signers);
      }
      if (last.isPresent() && !last.equals(savedReport) && !stored.isEmpty()) {
        reportFile.write(new SavedReport(region.principal(), last.get()));
        savedReport = last;
      }
    } catch (IOException e) {
      failure = Optional.of("the head office cannot keep it: " + Directories.reason(e));
    }
    boolean isLocal = last.map(BackupsChecked::bootId).filter(ownBoots::contains).isPresent();
    return new RegionBackupStatus(
        region.region(), ringId, directory, stored, last, isLocal, isOnline, failure);
  }

  private List<StoredBackup> signed(BackupSigners signers) throws IOException {
    return directory.list().stream().filter(one -> isSigned(one.backup(), signers)).toList();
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
      BackupClockReadings time)
      throws IOException {
    SealedBackup backup = SealedBackup.decode("the received file", saved.file());
    if (askedFor.filter(backup::isFor).isEmpty()
        || !report.flatMap(BackupsChecked::keyRing).equals(Optional.of(backup.label().state()))) {
      return false;
    }
    if (!isSigned(backup, signers)
        || !ringId.map(KeyRingId::value).equals(Optional.of(backup.label().series()))) {
      throw new IOException("the region's key ring has not signed it");
    }
    directory.pruneAround(time.certain(), List.of(), () -> directory.add(backup, time.now()));
    failure = Optional.empty();
    askedFor = Optional.empty();
    return true;
  }

  /**
   * Returns a request for a backup of the key ring if one is due, or if an administrator wants one
   * now.
   */
  Optional<ViewMessage> request(
      RegionBackupStatus facts, RecoveryKeys keys, boolean isForced, BackupClockReadings time) {
    Optional<String> state = facts.report().flatMap(BackupsChecked::keyRing);
    if (!facts.isOnline() || state.isEmpty() || facts.ringId().isEmpty() || facts.refuses(keys)) {
      askedFor = Optional.empty();
      return Optional.empty();
    }
    boolean isFresh =
        facts
            .last()
            .filter(
                last ->
                    last.backup().isFor(keys.current())
                        && !time.isOlder(last.storedAt(), BackupClockReadings.DAILY))
            .isPresent();
    boolean hasFailed =
        failure.isPresent() || facts.report().flatMap(BackupsChecked::failure).isPresent();
    if (!isForced && isFresh && !hasFailed && facts.isSaved(keys) && facts.pins(keys.current())) {
      requests.reset();
    } else if (requests.isDue(List.of(state, keys), time.steady()) || isForced) {

      askedFor = Optional.of(keys.current());
      return Optional.of(new ViewMessage.BackupWanted(keys));
    }
    return Optional.empty();
  }

  /** Whether a key ring backup was requested from the site and has not arrived yet. */
  boolean isAsked() {
    return askedFor.isPresent();
  }

  /**
   * Returns the next piece of the head office's backup, if one is due.
   *
   * @param own the head office's backups that are encrypted to the current recovery key, the newest
   *     first; empty if it is not this site's turn
   */
  Optional<ViewMessage> nextPiece(
      RegionBackupStatus facts, List<StoredBackup> own, BackupClockReadings time)
      throws IOException {
    if (own.isEmpty()) {
      pieces.reset();
      return Optional.empty();
    }
    BackupsChecked site = facts.report().orElseThrow();
    // Finish sending a partly received backup before starting a newer one. Otherwise a slow site
    // might never get a complete backup.
    SealedBackup backup =
        own.stream()
            .map(StoredBackup::backup)
            .filter(
                one ->
                    site.receiving().equals(Optional.of(one.id()))
                        && site.receivedBytes() < one.size())
            .findFirst()
            .orElse(own.get(0).backup());
    int offset = site.receiving().equals(Optional.of(backup.id())) ? site.receivedBytes() : 0;
    long length = Math.min(PIECE_BYTES, backup.size() - offset);
    if (length > 0
        && backup.size() <= ViewMessage.BackupPiece.MAX_SIZE
        && pieces.isDue(List.of(backup.id(), offset), time.steady())
        && budget.take(region.region().value(), length, time.steady().toEpochMilli())) {
      String data = Base64.getEncoder().encodeToString(backup.piece(offset, PIECE_BYTES));
      return Optional.of(
          new ViewMessage.BackupPiece(backup.id(), (int) backup.size(), offset, data));
    }
    return Optional.empty();
  }
}
