package io.sealift.coordinator.decision;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountRole;
import java.time.Instant;
import java.util.Arrays;

/** Accounts that are not disabled: they have an enabled access key. */
public final class TestAccounts {
  private TestAccounts() {}

  public static Account account(AccountId id, AccountRole role) {
    return account(id, role, "ak-" + id);
  }

  public static Account account(AccountId id, AccountRole role, String... keys) {
    return new Account(
        id,
        role,
        Arrays.stream(keys).map(key -> new StoredAccessKey(key, "sealed", true)).toList(),
        Instant.EPOCH);
  }
}
