package io.sealift.coordinator.rules;

import io.sealift.api.RefusedException;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.Region;
import io.sealift.model.AccountId;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a machine may join with a token. Refuses with {@link RefusedException}. */
public final class JoinRules {
  private static final Duration VALID = Duration.ofHours(1);

  /** How long expired tokens are kept, for a repeated join and for a precise refusal. */
  private static final Duration KEPT = Duration.ofDays(1);

  private static final int MAX_TOKENS = 1000;

  private JoinRules() {}

  public static JoinTokens created(
      ClusterState state, AccountId caller, JoinTokenCommand.CreateJoinToken create, Instant now) {
    new AccountResources(state, caller).requireAdministrator();
    RegionId region = FieldRules.region("region", create.region(), state.regions());
    long seconds = create.expiresInSeconds().orElse(VALID.toSeconds());
    if (seconds < 1 || seconds > VALID.toSeconds()) {
      throw RefusedException.invalid("expiresInSeconds", "must be 1 to " + VALID.toSeconds());
    }
    JoinTokens before = JoinTokens.of(state, Region.active(state, region).orElseThrow());
    List<JoinTokens.Token> tokens = new ArrayList<>(before.tokens());
    tokens.removeIf(token -> token.expiresAt().plus(KEPT).isBefore(now));
    if (tokens.size() >= MAX_TOKENS) {
      throw RefusedException.conflict(
          "region",
          "%s has got %d join tokens within a day; try again later".formatted(region, MAX_TOKENS));
    }
    tokens.add(
        new JoinTokens.Token(
            create.tokenId(),
            now.plusSeconds(seconds),
            caller,
            create.accessKeyId(),
            Optional.empty()));
    return before.with(tokens);
  }

  /** Returns the region's tokens after a use. The same key may repeat it for a day. */
  public static JoinTokens used(
      ClusterState state, JoinTokenCommand.UseJoinToken use, Instant now) {
    JoinTokens all =
        state.regions().stream()
            .flatMap(region -> Region.active(state, region).stream())
            .map(region -> JoinTokens.of(state, region))
            .filter(tokens -> tokens.find(use.tokenId()).isPresent())
            .findFirst()
            .orElseThrow(JoinRules::unknown);
    JoinTokens.Token token = all.find(use.tokenId()).orElseThrow();
    if (!token.usedBy().orElse(use.holder()).equals(use.holder())) {
      throw refused("was used by another machine", all.region().value());
    }
    if (!token.expiresAt().plus(token.usedBy().isPresent() ? KEPT : Duration.ZERO).isAfter(now)) {
      throw refused("expired on " + ReadableTime.utc(token.expiresAt()), all.region().value());
    }
    if (state.account(token.createdBy()).stream()
        .flatMap(account -> account.accessKeys().stream())
        .noneMatch(
            key ->
                key.id().equals(token.createdWith())
                    && key.enabled()
                    && now.isBefore(key.expiresAt().orElse(Instant.MAX)))) {
      throw refused("was created with an access key that no longer works", all.region().value());
    }
    return all.with(
        all.tokens().stream()
            .map(each -> each.equals(token) ? token.used(use.holder()) : each)
            .toList());
  }

  public static RefusedException unknown() {
    return refused("is unknown to this cluster", "NAME");
  }

  private static RefusedException refused(String problem, String region) {
    return RefusedException.notPermitted("authorization", "the join token " + problem)
        .remedy("for a new one, run at the server", "region add", region);
  }
}
