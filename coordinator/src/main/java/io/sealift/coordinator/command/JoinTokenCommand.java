package io.sealift.coordinator.command;

import java.util.Optional;

/** The commands about join tokens. They name a token by its SHA-256. Outcome: the region. */
public sealed interface JoinTokenCommand extends Command {
  /** Records a new token. Only for administrators. */
  record CreateJoinToken(
      String region, String tokenId, String accessKeyId, Optional<Long> expiresInSeconds)
      implements JoinTokenCommand {}

  /**
   * Binds a token to the first key that uses it.
   *
   * @param holder the SHA-256 of the public key
   */
  record UseJoinToken(String tokenId, String holder) implements JoinTokenCommand {}
}
