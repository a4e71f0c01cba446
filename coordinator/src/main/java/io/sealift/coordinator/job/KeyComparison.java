package io.sealift.coordinator.job;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildTally;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.copy.AccountId;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.ReportMessage.ManifestPage;
import java.time.Instant;
import java.util.Locale;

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
    if (key.owner().isEmpty() || changes.state().key(key.keyId()).isPresent()) {
      return tally;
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
}
