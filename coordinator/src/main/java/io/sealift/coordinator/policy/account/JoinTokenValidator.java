package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a machine may join with a token. Refuses with {@link RefusedException}. */
public final class JoinTokenValidator {
  private static final Duration MAX_LIFETIME = Duration.ofHours(1);

  /**
   * How long a join token is kept after it expires, so that the same machine can repeat its join,
   * and others are refused with "expired" instead of "unknown".
   */
  private static final Duration RETENTION_AFTER_EXPIRY = Duration.ofDays(1);

  private static final int MAX_TOKENS = 1000;

  private JoinTokenValidator() {}

  /**
   * Returns the region's join tokens with a new one added.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR} or {@code UNKNOWN_REGION}, with {@code
   *     INVALID} for a bad lifetime, {@code NOT_FOUND} for an unknown account, or {@code CONFLICT}
   *     for a suspended region, a disabled account or too many tokens
   */
  public static JoinTokens createToken(
      ClusterState state, AccountId caller, JoinTokenCommand.CreateJoinToken request, Instant now) {
    new AccountScopedLookup(state, caller).requireAdministrator();
    RegionId region = RequestFieldValidator.region("region", request.region(), state.regions());
    if (SuspendedRight.SuspendedRegion.isSet(state, region)) {
      throw RefusedException.conflict("region", "a restore has suspended region " + region)
          .remedy("add --replace to lock out its machines, or enable it with", "confirm-restore");
    }
    long seconds = request.expiresInSeconds().orElse(MAX_LIFETIME.toSeconds());
    if (seconds < 1 || seconds > MAX_LIFETIME.toSeconds()) {
      throw RefusedException.invalid(
          "expiresInSeconds", "must be 1 to " + MAX_LIFETIME.toSeconds());
    }
    JoinTokens regionTokens = JoinTokens.of(state, Region.active(state, region).orElseThrow());
    List<JoinTokens.Token> tokens = new ArrayList<>(regionTokens.tokens());
    tokens.removeIf(token -> token.expiresAt().plus(RETENTION_AFTER_EXPIRY).isBefore(now));
    if (tokens.size() >= MAX_TOKENS) {
      throw RefusedException.conflict(
          "region",
          "%s has got %d join tokens within a day; try again later".formatted(region, MAX_TOKENS));
    }
    tokens.add(
        new JoinTokens.Token(
            request.tokenId(),
            now.plusSeconds(seconds),
            caller,
            request.accessKeyId(),
            Optional.empty(),
            request
                .imagesOf()
                .map(name ->
                    new JoinedMachineAccessKeys(state, region)
                        .requireEnabledAccount(name)
                        .accountId()),
            Optional.empty()));
    return regionTokens.withTokens(tokens);
  }

  /**
   * Returns the records that change when a machine uses a join token. Using the token again changes
   * nothing, so each token creates at most one access key.
   *
   * @throws RefusedException as {@link #requireValidToken} does, or with {@code CONFLICT} if the
   *     token's account is disabled or has too many access keys
   */
  public static CatalogChange useToken(
      ClusterState state, JoinTokenCommand.UseJoinToken request, Instant now) {
    JoinTokens regionTokens = requireValidToken(state, request, now);
    JoinTokens.Token token = regionTokens.find(request.tokenId()).orElseThrow();
    String region = regionTokens.region().value();
    if (token.usedBy().isPresent()) {
      return CatalogChange.of(region);
    }
    Optional<CatalogChange> keyChange =
        token
            .imagesOf()
            .flatMap(account ->
                request
                    .login()
                    .map(login ->
                        new JoinedMachineAccessKeys(state, regionTokens.region())
                            .grant(
                                account,
                                login,
                                creatorAccessKey(state, token)
                                    .flatMap(Account.StoredAccessKey::expiresAt))));
    List<Entity> records = new ArrayList<>(keyChange.map(CatalogChange::put).orElse(List.of()));
    records.add(
        regionTokens.replace(token.used(request.holder(), keyChange.map(CatalogChange::subject))));
    return new CatalogChange(region, records, List.of());
  }

  /**
   * Returns the region's tokens if the given token is valid. The machine that has used it may use
   * it again, until a day after its expiry.
   *
   * @throws RefusedException with {@code NOT_PERMITTED} if the token is unknown, expired or used by
   *     another machine, or if its creator's access key no longer works
   */
  public static JoinTokens requireValidToken(
      ClusterState state, JoinTokenCommand.UseJoinToken request, Instant now) {
    JoinTokens regionTokens =
        state.regions().stream()
            .flatMap(region -> Region.active(state, region).stream())
            .map(region -> JoinTokens.of(state, region))
            .filter(tokens -> tokens.find(request.tokenId()).isPresent())
            .findFirst()
            .orElseThrow(JoinTokenValidator::unknownToken);
    JoinTokens.Token token = regionTokens.find(request.tokenId()).orElseThrow();
    if (!token.usedBy().orElse(request.holder()).equals(request.holder())) {
      throw refused("was used by another machine", regionTokens.region().value());
    }
    if (!token
        .expiresAt()
        .plus(token.usedBy().isPresent() ? RETENTION_AFTER_EXPIRY : Duration.ZERO)
        .isAfter(now)) {
      throw refused(
          "expired on " + ReadableTime.utc(token.expiresAt()), regionTokens.region().value());
    }
    if (creatorAccessKey(state, token)
        .filter(key -> key.enabled() && now.isBefore(key.expiresAt().orElse(Instant.MAX)))
        .isEmpty()) {
      throw refused(
          "was created with an access key that no longer works", regionTokens.region().value());
    }
    return regionTokens;
  }

  private static Optional<Account.StoredAccessKey> creatorAccessKey(
      ClusterState state, JoinTokens.Token token) {
    return state
        .account(token.createdBy())
        .flatMap(account -> account.accessKey(token.createdWith()));
  }

  public static RefusedException unknownToken() {
    return refused("is unknown to this cluster", "NAME");
  }

  private static RefusedException refused(String problem, String region) {
    return RefusedException.notPermitted("authorization", "the join token " + problem)
        .remedy("for a new one, run at the server", "region add", region);
  }
}
