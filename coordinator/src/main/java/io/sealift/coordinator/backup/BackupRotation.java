package io.sealift.coordinator.backup;

import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.PublicRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage.HeldBackup;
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
  private static final int COPIES = 3;

  /** A site's allowance, which all its backups count against: 21 MB a month. */
  private static final int ALLOWED_BYTES_PER_SECOND = 8;

  /** How much of its future allowance a site may use now: 2 MB. */
  private static final Duration BURST = Duration.ofDays(3);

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
  public record Branch(
      RegionId id, Optional<HeldBackup> held, boolean isReceiving, boolean isReady) {
    boolean holds(SealedBackup.Label backup) {
      return held.filter(own -> own.state().equals(backup.state())).isPresent();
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
   * @param own the head office's backups for the recovery key, the newest first
   */
  Set<RegionId> recipients(
      List<BackupDirectory.StoredBackup> own,
      List<RegionBackupStatus> regions,
      PublicRecoveryKey key,
      BackupClockReadings time) {
    if (own.isEmpty()) {
      return Set.of();
    }
    SealedBackup newest = own.get(0).backup();
    List<Branch> branches = regions.stream().flatMap(one -> one.asBranch(key).stream()).toList();
    return recipients(newest.label(), newest.size(), branches, time);
  }

  /**
   * Ends and starts transfers, and returns the sites of those that run now.
   *
   * @param bytes the size of the newest backup
   */
  public Set<RegionId> recipients(
      SealedBackup.Label newest, long bytes, List<Branch> branches, BackupClockReadings time) {
    Instant now = time.steady();
    Map<RegionId, Transfer> earlier = Map.copyOf(transfers);
    transfers.clear();
    List<Branch> candidates = new ArrayList<>();
    for (Branch branch : branches) {
      if (!branch.isReady() || isUpToDate(branch, newest, bytes)) {
        continue;
      }
      @Nullable Transfer running = earlier.get(branch.id());
      if (running != null && running.replaced().equals(branch.held())) {
        transfers.put(branch.id(), running);
      } else if (isDue(branch, newest, time)) {
        start(branch, bytes, now);
      } else {
        candidates.add(branch);
      }
    }
    long copies =
        branches.stream().filter(branch -> branch.holds(newest)).count()
            + transfers.values().stream().filter(one -> one.deadline().isAfter(now)).count();
    candidates.sort(Comparator.comparing(Branch::heldAt));
    for (Branch branch : candidates) {
      if (copies == 0 || (copies < COPIES && usedUntil(branch, now).isBefore(now.plus(BURST)))) {
        start(branch, bytes, now);
        copies++;
      }
    }
    return Set.copyOf(transfers.keySet());
  }

  /** An equivalent backup is renewed at an interval that grows with its size. */
  private static boolean isUpToDate(Branch branch, SealedBackup.Label newest, long bytes) {
    long seconds = Math.max(BackupClockReadings.DAILY.toSeconds(), bytes / IDLE_BYTES_PER_SECOND);
    return branch.holds(newest) && branch.heldAt().isAfter(newest.at().minusSeconds(seconds));
  }

  /** Whether the site gets the backup however many other sites have it. */
  private static boolean isDue(Branch branch, SealedBackup.Label newest, BackupClockReadings time) {
    return branch.isReceiving()
        || branch.held().isEmpty()
        || BackupTriggers.differUrgently(branch.held().get().state(), newest.state())
        || time.isOlder(branch.heldAt(), BackupClockReadings.DAILY);
  }

  private void start(Branch branch, long bytes, Instant now) {
    transfers.put(branch.id(), new Transfer(branch.held(), now.plus(TRANSFER_TIMEOUT)));
    allowanceUsedUntil.put(
        branch.id(), usedUntil(branch, now).plusSeconds(bytes / ALLOWED_BYTES_PER_SECOND));
  }

  /** Caps a site's debt, so that a busy day does not reduce the number of copies for months. */
  private Instant usedUntil(Branch branch, Instant now) {
    Instant until =
        Collections.max(List.of(now, allowanceUsedUntil.getOrDefault(branch.id(), now)));
    return Collections.min(List.of(until, now.plus(BURST.multipliedBy(2))));
  }
}
