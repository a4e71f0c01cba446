package io.sealift.coordinator;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.EffectMessages;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.copy.AccountId;
import io.sealift.signature.AccessKey;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The administrator's account. The first start of the cluster creates it, with the access key from
 * the coordinators' key file.
 */
record AdministratorAccount(AccessKey key, SecretSealer sealer, Clock clock)
    implements EffectMessages.Administrator {
  @Override
  public AccountId accountId() {
    return Account.FIRST_ADMINISTRATOR;
  }

  @Override
  public Account account(Optional<Account> existing) {
    List<StoredAccessKey> keys = new ArrayList<>();
    existing.ifPresent(account -> keys.addAll(account.accessKeys()));
    Optional<StoredAccessKey> stored =
        keys.stream().filter(candidate -> candidate.id().equals(key.id())).findFirst();
    Optional<String> secret =
        stored.flatMap(found -> sealer.unseal(key.id(), found.sealedSecret()));
    boolean sealedAsNow =
        stored.filter(found -> sealer.isUnderNewestKey(key.id(), found.sealedSecret())).isPresent();
    if (sealedAsNow && secret.isPresent() && secret.get().equals(key.secret())) {
      return existing.orElseThrow();
    }
    keys.removeIf(candidate -> candidate.id().equals(key.id()));
    keys.add(new StoredAccessKey(key.id(), sealer.seal(key.id(), key.secret()), true));
    return new Account(
        accountId(),
        Account.Role.ADMINISTRATOR,
        keys,
        existing.map(Account::createdAt).orElseGet(clock::instant));
  }
}
