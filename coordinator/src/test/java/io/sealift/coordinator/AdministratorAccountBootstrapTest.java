package io.sealift.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.state.Account;
import io.sealift.model.RandomIdSource;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdministratorAccountBootstrapTest {
  private static final AccessKey KEY = new AccessKey("ak-admin", "s".repeat(40));

  @TempDir Path directory;

  private AdministratorAccountBootstrap open(String file, SecretSealer sealer) throws IOException {
    return new AdministratorAccountBootstrap(
        directory.resolve(file), new RandomIdSource(), sealer, Clock.systemUTC());
  }

  private Account account(SecretSealer sealer, Optional<Account> existing) throws IOException {
    AtomicFile.writePrivate(directory.resolve("old.env"), AccessKeyFile.format(KEY));
    return open("old.env", sealer).account(existing);
  }

  private static String sealedSecret(Account account) {
    return account.accessKeys().get(0).sealedSecret();
  }

  @Test
  void anAccountThatIsAsItMustBeIsLeftAlone() throws Exception {
    SecretSealer sealer = SecretSealer.open(directory.resolve("secrets.key"));
    Account first = account(sealer, Optional.empty());

    assertThat(account(sealer, Optional.of(first))).isSameAs(first);
  }

  @Test
  void aNewSealingKeyTakesOverTheSecret() throws Exception {
    Path file = directory.resolve("secrets.key");
    Account first = account(SecretSealer.open(file), Optional.empty());
    SecretSealer newest = SecretSealer.open(directory.resolve("new.key"));
    Files.writeString(
        file, Files.readString(directory.resolve("new.key")) + Files.readString(file));

    Account second = account(SecretSealer.open(file), Optional.of(first));

    assertThat(second.accessKeys()).hasSize(1);
    assertThat(newest.unseal(KEY.id(), sealedSecret(first))).isEmpty();
    assertThat(newest.unseal(KEY.id(), sealedSecret(second))).contains(KEY.secret());
  }

  @Test
  void aDisabledKeyStaysDisabledUnderANewSealingKey() throws Exception {
    Account first = account(SecretSealer.open(directory.resolve("old.key")), Optional.empty());
    Account disabled = first.withAccessKeys(List.of(first.accessKeys().get(0).withEnabled(false)));

    Account after = account(SecretSealer.open(directory.resolve("new.key")), Optional.of(disabled));

    assertThat(after.accessKeys()).singleElement().matches(key -> !key.enabled());
  }

  @Test
  void anOldFileDoesNotBringBackADeletedKey() throws Exception {
    SecretSealer sealer = SecretSealer.open(directory.resolve("secrets.key"));
    Account without = account(sealer, Optional.empty()).withAccessKeys(List.of());

    assertThat(account(sealer, Optional.of(without))).isSameAs(without);
  }

  @Test
  void theKeyOfANewFileIsAddedOnlyOnce() throws Exception {
    SecretSealer sealer = SecretSealer.open(directory.resolve("secrets.key"));
    Account without = account(sealer, Optional.empty()).withAccessKeys(List.of());
    AdministratorAccountBootstrap administrator = open("new.env", sealer);

    Account with = administrator.account(Optional.of(without));
    administrator.onAccountRead(with);

    assertThat(with.accessKeys()).hasSize(1);
    assertThat(administrator.account(Optional.of(without))).isSameAs(without);
  }

  @Test
  void aRenewedKeyIsSavedAndAdded() throws Exception {
    SecretSealer sealer = SecretSealer.open(directory.resolve("secrets.key"));
    Account before = account(sealer, Optional.empty());
    AdministratorAccountBootstrap administrator = open("old.env", sealer);

    administrator.renewKey();

    assertThat(administrator.account(Optional.of(before)).accessKeys())
        .extracting(Account.StoredAccessKey::id)
        .containsExactly(KEY.id(), open("old.env", sealer).key().id());
  }
}
