package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The recent join tokens of a region, without their secrets. A restore voids them, because a backup
 * does not know which tokens were used later.
 *
 * @param principal the region's Kafka principal when the tokens were created. A region that is
 *     added again has another one, so the tokens do not work for it
 */
public record JoinTokens(RegionId region, String principal, List<Token> tokens) implements Entity {
  public static final String KIND = "join-tokens/";

  /**
   * The stored record of one join token.
   *
   * @param id the SHA-256 of the token
   * @param createdWith the id of the access key with which the administrator created the token
   * @param usedBy the SHA-256 of the public key of the machine that has used the token
   * @param imagesOf the account in which the joining machine gets an access key to read images;
   *     empty if it gets none
   * @param accessKeyId the id of that access key, once the token has been used
   */
  public record Token(
      String id,
      Instant expiresAt,
      AccountId createdBy,
      String createdWith,
      Optional<String> usedBy,
      Optional<AccountId> imagesOf,
      Optional<String> accessKeyId) {
    public Token used(String holder, Optional<String> key) {
      return new Token(id, expiresAt, createdBy, createdWith, Optional.of(holder), imagesOf, key);
    }
  }

  public JoinTokens {
    tokens = List.copyOf(tokens);
  }

  public static JoinTokens of(EntityLookup state, Region region) {
    return state
        .find(JoinTokens.class, KIND + region.region())
        .filter(stored -> stored.principal.equals(region.principal()))
        .orElseGet(() -> new JoinTokens(region.region(), region.principal(), List.of()));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  public Optional<Token> find(String id) {
    return tokens.stream().filter(token -> token.id().equals(id)).findFirst();
  }

  public JoinTokens replace(Token updated) {
    return withTokens(
        tokens.stream().map(token -> token.id().equals(updated.id()) ? updated : token).toList());
  }

  /**
   * Returns a copy in which no join token works. The newest token stays, expired and with a blank
   * id, only to remember {@code imagesOf}: by default, the next token gives access to the same
   * account's images.
   */
  public JoinTokens voided() {
    return withTokens(
        tokens.stream()
            .skip(Math.max(0, tokens.size() - 1))
            .map(last ->
                new Token(
                    "",
                    Instant.EPOCH,
                    last.createdBy(),
                    last.createdWith(),
                    Optional.empty(),
                    last.imagesOf(),
                    Optional.empty()))
            .toList());
  }

  public JoinTokens withTokens(List<Token> newTokens) {
    return new JoinTokens(region, principal, newTokens);
  }
}
