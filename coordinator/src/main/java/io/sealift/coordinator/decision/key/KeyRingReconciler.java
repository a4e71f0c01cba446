package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.rules.KeyDisplayNames;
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
  private static final int MOST_ADDED = 10_000;

  public RebuildProgress page(RebuildProgress before, ManifestPage page) {
    RebuildProgress tally = before;
    for (KeyDescription key : page.keys()) {
      if (key.region().equals(page.head().region())) {
        tally = key(tally, key);
      }
    }
    return tally;
  }

  private RebuildProgress key(RebuildProgress tally, KeyDescription key) {
    // Skip keys that belong to the region instead of an account: agents report those without a
    // rebuild.
    if (key.owner().isEmpty()) {
      return tally;
    }
    Optional<RegionKey> known = changes.state().key(key.keyId());
    if (known.isPresent()) {
      return KeyReportDecider.isSame(known.get().description(), key)
          ? known(tally, known.get(), key)
          : tally;
    }
    if (tally.keys() >= MOST_ADDED) {
      return tally.withLine("the key ring has more unknown keys; the next rebuild adds them");
    }
    RegionKey added = new RegionKey(key);
    changes.put(added);
    changes.renewRights(added);
    new MissingKeyTracker(changes, key.region()).added(added);
    String line =
        "key %s of account %s was added; it is %s"
            .formatted(key.keyId(), key.owner().get(), key.state().words());
    // Do not count a key twice. A retried attempt reports all keys again, and in a dry run they
    // still look new, because nothing was saved.
    return tally.has(line) ? tally : tally.countKey().withLine(line);
  }

  /**
   * Updates a key in the journal with the newer versions and state from the key ring, and adds the
   * differences to the rebuild's report.
   */
  private RebuildProgress known(RebuildProgress tally, RegionKey known, KeyDescription key) {
    RegionKey joined = KeyReportDecider.joined(changes.state(), known, key);
    changes.putIfChanged(joined);
    KeyDescription after = joined.description();
    String name = "key %s of account %s".formatted(key.keyId(), key.owner().orElseThrow());
    RebuildProgress told = tally;
    if (after.version() != known.description().version()) {
      told = told.withLine("%s has version %d".formatted(name, after.version()));
    }
    if (!known.isDestroyed()
        && (after.state() != known.description().state() || after.state() != key.state())) {
      told =
          told.withLine(
              "%s is %s: the journal showed it as %s, the key ring as %s"
                  .formatted(
                      name,
                      after.state().words(),
                      known.description().state().words(),
                      key.state().words()));
    }
    if (!joined.isDestroyed() && after.deletionAt().isPresent()) {
      // Warn about the scheduled deletion: the journal and the key ring may both come from backups,
      // and the owner may have cancelled the deletion since.
      told =
          told.withLine(
              "%s will be destroyed from %s on, and after a restore not within %d days; to keep it, its owner runs: sealift key cancel-deletion %s"
                  .formatted(
                      name,
                      ReadableTime.utc(after.deletionAt().get()),
                      KeyChangePlanner.LEAST_DELETION_DAYS,
                      String.join(
                          " ",
                          KeyDisplayNames.arguments(changes.state(), key.keyId(), key.region()))));
    }
    return told;
  }
}
