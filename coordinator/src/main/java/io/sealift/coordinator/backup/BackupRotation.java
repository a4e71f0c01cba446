package io.sealift.coordinator.backup;

import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage.HeldBackup;
import io.sealift.security.recovery.PublicRecoveryKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the sites that get the head office's newest backup. A change of keys, rights or rules
 * goes to all sites. A release goes to the few sites with the oldest backups, and to every other
 * site within a day.
 *
 * <p>The choice rests on the backups that the sites report, so a restart repeats no transfer.
 * Confined to the backup thread.
 */
public final class BackupRotation {
  /** How many sites should have each backup. Only the first one may exceed its allowance. */
  private static final int TARGET_COPIES = 3;

  /** A site's allowance, which all its backups count against: 21 MB a month. */
  private static final int ALLOWED_BYTES_PER_SECOND = 8;

  /** How much of its future allowance a site may use now: 2 MB. */
  private static final Duration BURST_ALLOWANCE = Duration.ofDays(3);

  /** The rate for renewing a backup when nothing relevant has changed: 10 MB a month. */
  private static final int IDLE_BYTES_PER_SECOND = 4;

  /** After this time, another site is chosen too, so that a slow or broken one delays little. */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(2);

  /**
   * A site on another machine, as of its last report.
   *
   * @param isReceiving whether it has a part of a backup
   * @param isReady whether it is online, and accepts the head office's backups
   */
  public record RemoteSite(
      RegionId id, Optional<HeldBackup> held, boolean isReceiving, boolean isReady) {
    boolean holds(SealedBackup.Label backup) {
      return held.filter(heldBackup -> heldBackup.state().equals(backup.state())).isPresent();
    }

    Instant heldAt() {
      return held.map(HeldBackup::at).orElse(Instant.MIN);
    }
  }

  /** A running transfer. It ends when the site reports another backup than {@code replaced}. */
  private record Transfer(Optional<HeldBackup> replaced, Instant deadline) {}

  private final Map<RegionId, Transfer> transfers = new HashMap<>();
  private final Map<RegionId, Instant> allowanceUsedUntil = new HashMap<>();

  /**
   * Returns the regions that should be receiving a backup now.
   *
   * @param headOfficeBackups the head office's backups for the recovery key, the newest first
   */
  Set<RegionId> recipients(
      List<BackupDirectory.StoredBackup> headOfficeBackups,
      List<RegionBackupStatus> regions,
      PublicRecoveryKey key,
      BackupClockReadings clock) {
    if (headOfficeBackups.isEmpty()) {
      return Set.of();
    }
    SealedBackup newest = headOfficeBackups.get(0).backup();
    List<RemoteSite> remoteSites =
        regions.stream().flatMap(region -> region.asRemoteSite(key).stream()).toList();
    return recipients(newest.label(), newest.size(), remoteSites, clock);
  }

  /**
   * Ends and starts transfers, and returns the sites of those that run now.
   *
   * @param backupBytes the size of the newest backup
   */
  public Set<RegionId> recipients(
      SealedBackup.Label newest,
      long backupBytes,
      List<RemoteSite> remoteSites,
      BackupClockReadings clock) {
    Instant now = clock.monotonic();
    Map<RegionId, Transfer> previousTransfers = Map.copyOf(transfers);
    transfers.clear();
    List<RemoteSite> candidates = new ArrayList<>();
    for (RemoteSite remoteSite : remoteSites) {
      if (!remoteSite.isReady() || isUpToDate(remoteSite, newest, backupBytes)) {
        continue;
      }
      @Nullable Transfer running = previousTransfers.get(remoteSite.id());
      if (running != null && running.replaced().equals(remoteSite.held())) {
        transfers.put(remoteSite.id(), running);
      } else if (isDue(remoteSite, newest, clock)) {
        startTransfer(remoteSite, backupBytes, now);
      } else {
        candidates.add(remoteSite);
      }
    }
    long copyCount =
        remoteSites.stream().filter(remoteSite -> remoteSite.holds(newest)).count()
            + transfers.values().stream()
                .filter(transfer -> transfer.deadline().isAfter(now))
                .count();
    candidates.sort(Comparator.comparing(RemoteSite::heldAt));
    for (RemoteSite remoteSite : candidates) {
      if (copyCount == 0
          || (copyCount < TARGET_COPIES
              && allowanceUsedUntil(remoteSite, now).isBefore(now.plus(BURST_ALLOWANCE)))) {
        startTransfer(remoteSite, backupBytes, now);
        copyCount++;
      }
    }
    return Set.copyOf(transfers.keySet());
  }

  /** An equivalent backup is renewed at an interval that grows with its size. */
  private static boolean isUpToDate(
      RemoteSite remoteSite, SealedBackup.Label newest, long backupBytes) {
    long renewalSeconds =
        Math.max(
            BackupClockReadings.BACKUP_INTERVAL.toSeconds(), backupBytes / IDLE_BYTES_PER_SECOND);
    return remoteSite.holds(newest)
        && remoteSite.heldAt().isAfter(newest.at().minusSeconds(renewalSeconds));
  }

  /** Whether the site gets the backup however many other sites have it. */
  private static boolean isDue(
      RemoteSite remoteSite, SealedBackup.Label newest, BackupClockReadings clock) {
    return remoteSite.isReceiving()
        || remoteSite.held().isEmpty()
        || BackupTriggers.differUrgently(remoteSite.held().get().state(), newest.state())
        || clock.isOlderThan(remoteSite.heldAt(), BackupClockReadings.BACKUP_INTERVAL);
  }

  private void startTransfer(RemoteSite remoteSite, long backupBytes, Instant now) {
    transfers.put(remoteSite.id(), new Transfer(remoteSite.held(), now.plus(TRANSFER_TIMEOUT)));
    allowanceUsedUntil.put(
        remoteSite.id(),
        allowanceUsedUntil(remoteSite, now).plusSeconds(backupBytes / ALLOWED_BYTES_PER_SECOND));
  }

  /** Caps a site's debt, so that a busy day does not reduce the number of copies for months. */
  private Instant allowanceUsedUntil(RemoteSite remoteSite, Instant now) {
    Instant until =
        Collections.max(List.of(now, allowanceUsedUntil.getOrDefault(remoteSite.id(), now)));
    return Collections.min(List.of(until, now.plus(BURST_ALLOWANCE.multipliedBy(2))));
  }
}
