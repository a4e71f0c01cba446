package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.account.AccessKeyRecords;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.model.AccountId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Applies the expiry of access keys to their records. The engine calls it regularly, because no
 * command announces that a key has expired.
 */
record AccessKeyExpiryDecider(DecisionContext context) implements Decider {
  void decide() {
    // A forward jump of the wall clock must not silence the objection of a pilot's host.
    Instant confirmedNow = Collections.min(List.of(now(), ClockReading.confirmed(state(), now())));
    for (AccountId accountId : state().accessKeys().withExpiringKeys()) {
      Account account = state().account(accountId).orElseThrow();
      List<StoredAccessKey> keys = new ArrayList<>(account.accessKeys());
      keys.replaceAll(key -> updateExpiry(accountId, key, confirmedNow));
      changes().putIfChanged(account.withAccessKeys(keys));
    }
    permissions().failWithEndedAccessKeys(lifecycle());
  }

  private StoredAccessKey updateExpiry(
      AccountId account, StoredAccessKey key, Instant confirmedNow) {
    boolean hasExpired =
        key.expiresAt().filter(expiresAt -> !confirmedNow.isBefore(expiresAt)).isPresent();
    // A disabled key was either revoked already, or has passed its records to a successor.
    if (!key.enabled() || hasExpired == key.expired()) {
      return key;
    }
    AccessKeyRecords records = new AccessKeyRecords(state(), account, key.id());
    // An expired key works again only if the clock was wrong, and has been set back.
    apply(hasExpired ? records.expire() : records.reinstate());
    return key.withExpired(hasExpired);
  }
}
