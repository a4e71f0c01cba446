package io.sealift.coordinator;

import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.OutboxMessageFactory;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.protocol.api.AccountRole;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the administrator's account at the cluster's first start, using the access key in the
 * coordinator's key file.
 *
 * <p>If the account already exists, the key is added only if this process generated it. A key from
 * an older file may since have been deleted, disabled or suspended. Thread-safe.
 */
final class AdministratorAccountBootstrap implements OutboxMessageFactory.Administrator {
  private static final Logger LOGGER = LoggerFactory.getLogger(AdministratorAccountBootstrap.class);
  private final Path file;
  private final IdSource ids;
  private final SecretSealer sealer;
  private final InstantSource clock;
  private volatile AccessKey key;
  private volatile boolean isKeyNew;

  /** Reads the administrator's access key from {@code file}, or creates the file with a new key. */
  AdministratorAccountBootstrap(Path file, IdSource ids, SecretSealer sealer, InstantSource clock)
      throws IOException {
    this.file = file;
    this.ids = ids;
    this.isKeyNew = !Files.exists(file);
    this.key = AccessKeyFile.openOrCreate(file, ids);
    this.sealer = sealer;
    this.clock = clock;
  }

  AccessKey key() {
    return key;
  }

  /**
   * Called for each account record read from the journal. Once a record contains the access key
   * from this coordinator's key file, this class stops adding that key to the account.
   */
  synchronized void onAccountRead(Account account) {
    if (account.accessKeys().stream().anyMatch(this::isBootstrapKey)) {
      isKeyNew = false;
    }
  }

  @Override
  public AccountId accountId() {
    return Account.FIRST_ADMINISTRATOR;
  }

  @Override
  public Account account(Optional<Account> existing) {
    if (existing.isEmpty()) {
      return new Account(
          accountId(), AccountRole.ADMINISTRATOR, List.of(sealedKey()), clock.instant());
    }
    Account account = existing.get();
    List<StoredAccessKey> keys = new ArrayList<>(account.accessKeys());
    keys.replaceAll(stored ->
        needsSealing(stored) ? stored.withSealedSecret(sealedKey().sealedSecret()) : stored);
    if (isKeyNew && keys.stream().noneMatch(this::isBootstrapKey)) {
      keys.add(sealedKey());
    }
    return keys.equals(account.accessKeys()) ? account : account.withAccessKeys(keys);
  }

  @Override
  public synchronized void renewKey() {
    AccessKey newKey = AccessKey.random(ids, Account.FIRST_ADMINISTRATOR.value());
    try {
      AtomicFile.writePrivate(file, AccessKeyFile.format(newKey));
      key = newKey;
      isKeyNew = true;
    } catch (IOException e) {
      // Only log the failure: a restore must suspend the old access keys even if the new key cannot
      // be saved.
      LOGGER
          .atError()
          .addKeyValue("file", file)
          .setCause(e)
          .log("new access key not saved; delete the file, and restart the coordinator");
    }
  }

  private boolean isBootstrapKey(StoredAccessKey stored) {
    return stored.id().equals(key.id());
  }

  private boolean needsSealing(StoredAccessKey stored) {
    return isBootstrapKey(stored) && !sealer.isUnderNewestKey(key.id(), stored.sealedSecret());
  }

  private StoredAccessKey sealedKey() {
    return new StoredAccessKey(key.id(), sealer.seal(key.id(), key.secret()), true);
  }
}
