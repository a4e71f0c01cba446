package io.sealift.coordinator.job;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildTally;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.copy.AccountId;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.ReportMessage.ManifestPage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Compares the keys of a region's key ring with the keys in the journal, during a rebuild. */
record KeyComparison(Changes changes, Instant now) {
  /** Compares the keys of one page, and returns the rebuild's tally with the differences. */
  RebuildTally page(Operation.Rebuild rebuild, ManifestPage page) {
    RebuildTally tally = rebuild.tally();
    for (KeyDescription key : page.keys()) {
      if (key.region().equals(page.head().region())) {
        tally = key(rebuild, tally, key);
      }
    }
    return tally;
  }

  private RebuildTally key(Operation.Rebuild rebuild, RebuildTally tally, KeyDescription key) {
    // Agents report the region's own keys by themselves.
    if (key.owner().isEmpty()) {
      return tally;
    }
    Optional<RegionKey> known = changes.state().key(key.keyId());
    if (known.isPresent()) {
      return KeyReports.isSame(known.get().description(), key)
          ? known(rebuild, tally, known.get(), key)
          : tally;
    }
    AccountId owner = key.owner().get();
    if (rebuild.effect() == Operation.Effect.ADD) {
      changes.put(new RegionKey(key));
      return missing(owner, tally.withKey());
    }
    String line =
        "key %s of account %s, %s"
            .formatted(key.keyId(), owner, key.state().name().toLowerCase(Locale.ROOT));
    return tally.has(line) ? tally : missing(owner, tally.withKey().withLine(line));
  }

  /**
   * Reports an owner of keys that the journal does not have, so that an administrator can create
   * the account.
   */
  private RebuildTally missing(AccountId owner, RebuildTally tally) {
    return changes.state().find(Account.KIND + owner).isPresent()
        ? tally
        : tally.withLine("account %s owns keys but does not exist: create it".formatted(owner));
  }

  /**
   * Takes the newer versions and changes of a known key. The ring follows the journal by itself.
   */
  private RebuildTally known(
      Operation.Rebuild rebuild, RebuildTally tally, RegionKey known, KeyDescription key) {
    RegionKey joined = KeyReports.joined(changes.state(), known, key);
    if (rebuild.effect() == Operation.Effect.ADD) {
      changes.ensure(joined);
    }
    KeyDescription after = joined.description();
    String name = "key %s of account %s".formatted(key.keyId(), key.owner().orElseThrow());
    RebuildTally told = tally;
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
      // A backup of both may hold a deletion that was cancelled later.
      told =
          told.withLine(
              "%s will be destroyed from %s on; to keep it, its owner runs: sealift key cancel-deletion %s"
                  .formatted(
                      name, after.deletionAt().get().truncatedTo(ChronoUnit.SECONDS), key.keyId()));
    }
    return told;
  }
}
