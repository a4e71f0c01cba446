package io.sealift.coordinator.account;

import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The authenticated caller.
 *
 * @param role the account's role. An access key with the {@code pull} scope is only a viewer; one
 *     with another scope is at most an operator
 * @param accessKeyId the key that signed the request, or that its token or session belongs to
 * @param hasSigned false for a token or a session
 * @param generation see {@link Account.StoredAccessKey#generation}; 0 if the key was never enabled
 *     again
 */
public record CallerIdentity(
    AccountId account,
    AccountRole role,
    String accessKeyId,
    boolean hasSigned,
    Optional<AccessScope> scope,
    Optional<Instant> expiresAt,
    long generation) {
  /** The caller of endpoints that need no authentication. */
  public static final CallerIdentity ANONYMOUS =
      new CallerIdentity(
          new AccountId("nobody"),
          AccountRole.VIEWER,
          "",
          false,
          Optional.empty(),
          Optional.empty(),
          0);

  static CallerIdentity of(Account account, Account.StoredAccessKey key) {
    AccountRole role =
        key.scope()
            .map(scope ->
                scope.allow() != KeyPermission.PULL && account.role() != AccountRole.VIEWER
                    ? AccountRole.OPERATOR
                    : AccountRole.VIEWER)
            .orElse(account.role());
    return new CallerIdentity(
        account.accountId(),
        role,
        key.id(),
        true,
        key.scope(),
        key.expiresAt(),
        key.generation().orElse(0L));
  }

  CallerIdentity unsigned() {
    return new CallerIdentity(account, role, accessKeyId, false, scope, expiresAt, generation);
  }

  public boolean mayChange() {
    return role != AccountRole.VIEWER;
  }

  public boolean onlySeeds() {
    return scope.filter(AccessScope::onlySeeds).isPresent();
  }

  public boolean onlyCopies() {
    return scope.filter(AccessScope::onlyCopies).isPresent();
  }

  public boolean hasExpired(Instant now) {
    return expiresAt.filter(expiry -> !now.isBefore(expiry)).isPresent();
  }

  /** Returns {@code requested}, capped at the time left until the caller's access key expires. */
  public Duration capToKeyExpiry(Duration requested, Instant now) {
    return expiresAt
        .map(expiry -> Duration.between(now, expiry))
        .filter(remaining -> remaining.compareTo(requested) < 0)
        .orElse(requested);
  }

  /**
   * Whether the scope of the caller's access key includes this image. True for a key without a
   * scope.
   */
  public boolean covers(Image image) {
    return scope.isEmpty() || scope.get().covers(account, image);
  }

  public boolean covers(ImageNameId nameId) {
    return scope.isEmpty() || scope.get().covers(account, nameId);
  }

  public boolean covers(RegionId region) {
    return scope.isEmpty() || scope.get().covers(region);
  }
}
