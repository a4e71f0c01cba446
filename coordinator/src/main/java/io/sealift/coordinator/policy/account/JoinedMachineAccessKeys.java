package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.SiteApi;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Manages the read-only ({@code pull}) access keys that machines get when they join a region. They
 * are disabled when the region is removed or its machine is replaced.
 */
public record JoinedMachineAccessKeys(ClusterState state, RegionId region) {
  private static final String FIELD = "imagesOf";

  /**
   * Returns the account that a joining machine may read, if the request names none. The default is
   * the account of the region's last join token, so that repeating {@code region add} without
   * options never gives a site more access than it had.
   */
  public Optional<AccountId> defaultAccount(AccountId caller) {
    return state.find(JoinTokens.class, JoinTokens.KIND + region).stream()
        .flatMap(joinTokens -> joinTokens.tokens().stream())
        .reduce((earlier, later) -> later)
        .map(JoinTokens.Token::imagesOf)
        .orElseGet(() -> hasJoinedBefore() ? accountOfKeys() : Optional.of(caller));
  }

  private boolean hasJoinedBefore() {
    return Region.of(state, region)
        .filter(entity -> entity.status() == Region.Status.ADDED)
        .filter(
            entity -> entity.replacedAt().isPresent() || RegionStore.of(state, region).isPresent())
        .isPresent();
  }

  /**
   * Returns the account that owns the access keys of the region's joined machines; empty unless
   * there is exactly one. Normally the last join token names this account, but Sealift 0.1.0
   * dropped the tokens during a restore.
   */
  private Optional<AccountId> accountOfKeys() {
    // If the region's machine was replaced, include disabled access keys, because the replacement
    // has disabled all of them.
    boolean isReplaced = Region.of(state, region).flatMap(Region::replacedAt).isPresent();
    List<AccountId> owners =
        accounts().stream()
            .filter(account ->
                account.accessKeys().stream()
                    .anyMatch(key -> belongsToRegion(key) && (key.enabled() || isReplaced)))
            .map(Account::accountId)
            .toList();
    return owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty();
  }

  private Collection<Account> accounts() {
    return state.all(Account.class, Account.KIND);
  }

  /** Returns the ids of the joined machines' access keys, also of the disabled ones. */
  public List<String> ids() {
    return accounts().stream()
        .flatMap(account -> account.accessKeys().stream())
        .filter(this::belongsToRegion)
        .map(StoredAccessKey::id)
        .toList();
  }

  /**
   * Returns the account with this name. Refuses it if all its access keys are disabled, because
   * adding a key for the joining machine would reactivate the account.
   */
  Account requireEnabledAccount(String name) {
    Account account =
        state
            .account(name)
            .orElseThrow(() ->
                RefusedException.notFound(FIELD, "there is no such account")
                    .remedy("to see all", "account list"));
    if (account.accessKeys().stream().noneMatch(StoredAccessKey::enabled)) {
      throw unusableAccountError(account, "is disabled: it has no enabled access key");
    }
    return account;
  }

  /**
   * Gives a joining machine a {@code pull} access key, reusing its earlier key if that key belongs
   * to this region, is enabled, and expires no sooner than a new one would. The machine need not
   * prove that it owns the earlier key, because no secret is returned for it. The id of the new or
   * reused key is returned in {@link CatalogChange#subject}.
   *
   * @param expiresAt the new key's expiry, taken from the access key that created the join token
   */
  CatalogChange grant(
      AccountId owner, JoinTokenCommand.RequestedLogin login, Optional<Instant> expiresAt) {
    Account account = requireEnabledAccount(owner.value());
    Optional<StoredAccessKey> earlierKey =
        login
            .earlierKeyId()
            .flatMap(account::accessKey)
            .filter(key -> belongsToRegion(key) && key.enabled())
            .filter(key ->
                !key.expiresAt().orElse(Instant.MAX).isBefore(expiresAt.orElse(Instant.MAX)));
    if (earlierKey.isPresent()) {
      return CatalogChange.of(earlierKey.get().id());
    }
    if (account.accessKeys().size() >= AccountCommandValidator.MAX_ALL_KEYS) {
      throw unusableAccountError(
          account,
          "has %d access keys already; delete one first"
              .formatted(AccountCommandValidator.MAX_ALL_KEYS));
    }
    List<StoredAccessKey> keys = new ArrayList<>(account.accessKeys());
    keys.add(
        new StoredAccessKey(
            login.key().id(),
            login.key().sealedSecret(),
            true,
            Optional.of(new AccessScope(KeyPermission.PULL, List.of(region), List.of())),
            expiresAt,
            Optional.of("joined machine of " + region),
            Optional.of(region),
            false,
            false,
            Optional.empty(),
            Optional.empty()));
    return CatalogChange.of(login.key().id(), account.withAccessKeys(keys));
  }

  /**
   * Disables the joined machines' access keys. Also removes their suspension records, so that
   * confirming a restore does not enable the keys again.
   */
  public CatalogChange disable(Instant now) {
    List<Entity> accounts = new ArrayList<>();
    List<String> suspensions = new ArrayList<>();
    for (Account account : accounts()) {
      List<StoredAccessKey> keys = account.accessKeys();
      keys.stream()
          .filter(this::belongsToRegion)
          .forEach(key -> suspensions.add(SuspendedRight.AccessKey.key(key.id())));
      if (keys.stream().anyMatch(key -> belongsToRegion(key) && key.enabled())) {
        accounts.add(
            account.withAccessKeys(
                keys.stream().map(key -> belongsToRegion(key) ? key.disabled(now) : key).toList()));
      }
    }
    return new CatalogChange(region.value(), accounts, suspensions);
  }

  /**
   * Returns the replacement for a rotated access key. If the old key belonged to a joined machine,
   * the new key is tied to the same region, so that it is also disabled when the machine is
   * replaced.
   */
  static StoredAccessKey successor(StoredAccessKey oldKey, StoredAccessKey newKey) {
    return oldKey.joinedRegion().isPresent() && oldKey.scope().equals(newKey.scope())
        ? newKey.withJoinedRegion(oldKey.joinedRegion())
        : newKey;
  }

  private boolean belongsToRegion(StoredAccessKey key) {
    return key.joinedRegion().equals(Optional.of(region));
  }

  private RefusedException unusableAccountError(Account account, String problem) {
    return RefusedException.conflict(
            "account", "account %s %s".formatted(account.accountId(), problem))
        .remedy(
            "to join without a login, run at the server",
            "region add",
            region,
            "--images-of",
            SiteApi.NewJoinToken.NO_ACCOUNT);
  }
}
