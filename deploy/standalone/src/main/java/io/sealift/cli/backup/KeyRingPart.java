package io.sealift.cli.backup;

import io.sealift.agent.kms.local.KeyRingCopy;
import io.sealift.agent.kms.local.Passphrase;
import io.sealift.agent.store.StoreMarker;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.copy.ClusterId;
import io.sealift.copy.RegionId;
import io.sealift.protocol.KeyDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The key ring of a region, with its passwords.
 *
 * @param store tells the cluster
 */
record KeyRingPart(RegionId region, Path directory, Path store) implements Part {
  @Override
  public String name() {
    return "key-ring-" + region;
  }

  @Override
  public BackupSeries.Written backUp(BackupSeries series, Passphrase passphrase, Instant now)
      throws IOException {
    KeyRingCopy ring = KeyRingCopy.read(directory);
    if (!ring.region().equals(region)) {
      throw new IOException(
          "%s holds the key ring of region %s".formatted(directory, ring.region()));
    }
    Set<String> marks = new HashSet<>(cluster());
    Map<String, Instant> holds = new HashMap<>();
    for (KeyDescription key : ring.keys()) {
      marks.add(key.keyId().value());
      // A key that was destroyed on purpose must leave the backups, too.
      Instant until = key.deletionAt().orElse(BackupContents.FOREVER);
      holds.put(key.keyId().value(), until);
      key.rotation()
          .ifPresent(
              rotation ->
                  rotation.madeAt().forEach(at -> holds.put(key.keyId() + "@" + at, until)));
    }
    return series.write(
        new BackupContents(name(), marks, holds, ring.files()), rest -> {}, passphrase, now);
  }

  /** A damaged store must not prevent the backup of its keys. */
  private Set<String> cluster() {
    try {
      return StoreMarker.cluster(store).map(id -> Set.of(id.value())).orElse(Set.of());
    } catch (IOException e) {
      return Set.of();
    }
  }

  /** Images in the store may be newer than the chosen backup. So later backups add their keys. */
  @Override
  public void restore(BackupSeries series, RestoreRun run) throws IOException, CommandFailure {
    Backup chosen = run.chosenOrOldest(series);
    BackupContents contents = series.read(chosen, run.passphrase());
    if (contents.marks().stream().anyMatch(mark -> mark.startsWith(ClusterId.PREFIX))
        && contents.isOfAnotherCluster(new BackupContents(name(), cluster(), Map.of(), Map.of()))) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "%s belongs to another cluster than the store in %s".formatted(chosen.file(), store));
    }
    Owners.createDirectory(directory);
    try {
      KeyRingCopy.Restored first = KeyRingCopy.of(contents.files()).restoreTo(directory, run.now());
      first.problems().forEach(problem -> run.report().failed(name(), ExitCode.REFUSED, problem));
      boolean changed = report(chosen, first, run);
      for (Backup other : others(series, chosen)) {
        changed |= add(other, run);
      }
      if (!changed && first.problems().isEmpty()) {
        run.report().unchanged(name(), "nothing is missing");
      }
    } finally {
      Owners.inheritAll(directory);
    }
  }

  /** Returns the newest backup, and each one with a key that its successor lacks. */
  private static List<Backup> others(BackupSeries series, Backup chosen) throws IOException {
    List<Backup> all = series.list();
    return all.stream()
        .filter(backup -> !backup.equals(chosen) && (backup.kept() || backup.equals(all.get(0))))
        .toList();
  }

  private boolean add(Backup backup, RestoreRun run) throws IOException {
    try {
      Map<String, byte[]> files = backup.verified(run.passphrase()).files();
      return report(backup, KeyRingCopy.of(files).restoreTo(directory, run.now()), run);
    } catch (Passphrase.DamagedException e) {
      run.report().unchanged(name(), "skipped " + e.getMessage());
      return false;
    }
  }

  private boolean report(Backup backup, KeyRingCopy.Restored restored, RestoreRun run) {
    restored
        .changes()
        .forEach(
            change ->
                run.report().changed(name(), "%s (backup of %s)".formatted(change, backup.at())));
    return !restored.changes().isEmpty();
  }
}
