package io.sealift.site.backup;

import io.sealift.cipher.Passphrase;
import io.sealift.copy.RegionId;
import io.sealift.file.AtomicFile;
import io.sealift.file.Owners;
import io.sealift.site.backup.series.Backup;
import io.sealift.site.backup.series.BackupContents;
import io.sealift.site.backup.series.BackupSeries;
import io.sealift.site.backup.series.Part;
import io.sealift.site.backup.series.RestoreRun;
import io.sealift.site.run.KeyRingPart;
import io.sealift.site.standalone.ClusterFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The buckets and Vaults of the regions of {@code sealift up}. A key ring cannot be restored
 * without them.
 */
record RegionSettingsPart(ClusterFiles cluster, List<RegionId> regions) implements Part {
  @Override
  public String name() {
    return "region-settings";
  }

  private List<Path> files() {
    return regions.stream().flatMap(region -> cluster.saved(region).files().stream()).toList();
  }

  private String nameOf(Path file) {
    return cluster.root().toAbsolutePath().relativize(file.toAbsolutePath()).toString();
  }

  /** Returns the cluster of the first store that tells it. */
  private Set<String> marks() throws IOException, InterruptedException {
    for (RegionId region : regions) {
      Set<String> found = KeyRingPart.of(cluster, region).cluster();
      if (!found.isEmpty()) {
        return found;
      }
    }
    return Set.of();
  }

  boolean exists() {
    return files().stream().anyMatch(Files::exists);
  }

  @Override
  public BackupSeries.Written backUp(BackupSeries series, Passphrase passphrase, Instant now)
      throws IOException, InterruptedException {
    Map<String, byte[]> contents = new HashMap<>();
    Map<String, Instant> holds = new HashMap<>();
    for (Path file : files()) {
      if (Files.exists(file)) {
        contents.put(nameOf(file), Files.readAllBytes(file));
        holds.put(nameOf(file), BackupContents.FOREVER);
      }
    }
    return series.write(
        new BackupContents(name(), marks(), holds, contents), rest -> {}, passphrase, now);
  }

  @Override
  public void restore(BackupSeries series, RestoreRun run)
      throws IOException, InterruptedException {
    Backup backup = run.chosenOrOldest(series);
    BackupContents saved = series.read(backup, run.passphrase());
    if (saved.isOfAnotherCluster(new BackupContents(name(), marks(), Map.of(), Map.of()))) {
      throw new IOException(
          "%s belongs to another cluster than %s".formatted(backup.file(), cluster.root()));
    }
    int restored = 0;
    for (Path file : files()) {
      if (!Files.exists(file) && saved.files().containsKey(nameOf(file))) {
        Owners.createDirectory(file.resolveSibling(""));
        AtomicFile.writePrivate(file, saved.text(nameOf(file)));
        Owners.inherit(file);
        restored++;
      }
    }
    run.report().restoredFiles(name(), restored, cluster.root(), backup);
  }
}
