package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.AccountId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derived index: the account of each access key. Disabled keys are included. */
public final class AccessKeyIndex {
  private final Map<String, AccountId> owners = new HashMap<>();
  private final Set<AccountId> producing = new HashSet<>();

  void changed(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof Account account) {
      account.accessKeys().forEach(key -> owners.remove(key.id(), account.accountId()));
      producing.remove(account.accountId());
    }
    if (after instanceof Account account) {
      account.accessKeys().forEach(key -> owners.put(key.id(), account.accountId()));
      if (account.accessKeys().stream().anyMatch(Account.StoredAccessKey::produces)) {
        producing.add(account.accountId());
      }
    }
  }

  public Optional<AccountId> ownerOf(String accessKeyId) {
    return Optional.ofNullable(owners.get(accessKeyId));
  }

  /** The accounts with the key of a Kafka producer. Do not keep the set after the read. */
  public Set<AccountId> withProducers() {
    return Collections.unmodifiableSet(producing);
  }
}
