package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.ReportMessage.ManifestPage;
import java.util.Optional;

/** Compares the keys of a region's key ring with the keys in the journal, during a rebuild. */
public record KeyRingReconciler(BatchChanges changes) {
  /**
   * The most keys that one rebuild adds. A hostile region could invent keys, and every site
   * downloads each of them.
   */
  private static final int MAX_ADDED = 10_000;

  public RebuildProgress reconcilePage(RebuildProgress before, ManifestPage page) {
    RebuildProgress progress = before;
    for (KeyDescription key : page.keys()) {
      if (key.region().equals(page.head().region())) {
        progress = reconcileKey(progress, key);
      }
    }
    return progress;
  }

  private RebuildProgress reconcileKey(RebuildProgress progress, KeyDescription key) {
    // Skip keys that belong to the region instead of an account: agents report those without a
    // rebuild.
    if (key.owner().isEmpty()) {
      return progress;
    }
    Optional<RegionKey> existingKey = changes.state().key(key.keyId());
    if (existingKey.isPresent()) {
      return KeyReportDecider.isSameKey(existingKey.get().description(), key)
          ? reconcileExistingKey(progress, existingKey.get(), key)
          : progress;
    }
    if (progress.keys() >= MAX_ADDED) {
      return progress.withLine("the key ring has more unknown keys; the next rebuild adds them");
    }
    RegionKey added = new RegionKey(key);
    changes.put(added);
    changes.renewRights(added);
    new MissingKeyTracker(changes, key.region()).onKeyAdded(added);
    String line =
        "key %s of account %s was added; it is %s"
            .formatted(key.keyId(), key.owner().get(), key.state().description());
    // Do not count a key twice. A retried attempt reports all keys again, and in a dry run they
    // still look new, because nothing was saved.
    return progress.hasLine(line) ? progress : progress.countKey().withLine(line);
  }

  /**
   * Updates a key in the journal with the newer versions and state from the key ring, and adds the
   * differences to the rebuild's report.
   */
  private RebuildProgress reconcileExistingKey(
      RebuildProgress progress, RegionKey existingKey, KeyDescription key) {
    RegionKey merged = KeyReportDecider.merge(changes.state(), existingKey, key);
    changes.putIfChanged(merged);
    KeyDescription after = merged.description();
    String name = "key %s of account %s".formatted(key.keyId(), key.owner().orElseThrow());
    RebuildProgress updated = progress;
    if (after.version() != existingKey.description().version()) {
      updated = updated.withLine("%s has version %d".formatted(name, after.version()));
    }
    if (!existingKey.isDestroyed()
        && (after.state() != existingKey.description().state() || after.state() != key.state())) {
      updated =
          updated.withLine(
              "%s is %s: the journal showed it as %s, the key ring as %s"
                  .formatted(
                      name,
                      after.state().description(),
                      existingKey.description().state().description(),
                      key.state().description()));
    }
    if (!merged.isDestroyed() && after.deletionAt().isPresent()) {
      // Warn about the scheduled deletion: the journal and the key ring may both come from backups,
      // and the owner may have cancelled the deletion since.
      updated =
          updated.withLine(
              "%s will be destroyed from %s on, and after a restore not within %d days; to keep it, its owner runs: sealift key cancel-deletion %s"
                  .formatted(
                      name,
                      ReadableTime.utc(after.deletionAt().get()),
                      KeyChangePlanner.MIN_DELETION_DAYS,
                      String.join(
                          " ",
                          KeyDisplayNames.arguments(changes.state(), key.keyId(), key.region()))));
    }
    return updated;
  }
}
