package io.sealift.coordinator.command;

import java.util.Optional;

/**
 * The commands that create and redeem join tokens. A token is identified by its SHA-256 hash.
 * Outcome: the token's region.
 */
public sealed interface JoinTokenCommand extends Command {
  /** Records a new join token. Only for administrators. */
  record CreateJoinToken(
      String region,
      String tokenId,
      String accessKeyId,
      Optional<Long> expiresInSeconds,
      Optional<String> imagesOf)
      implements JoinTokenCommand {}

  /**
   * Marks a join token as used by the joining machine's public key, so that no other machine can
   * use the token.
   *
   * @param holder the SHA-256 of the public key
   */
  record UseJoinToken(String tokenId, String holder, Optional<RequestedLogin> login)
      implements JoinTokenCommand {}

  /**
   * The new access key that a joining machine requests. The join token determines the key's account
   * and scope.
   *
   * @param earlierKeyId the access key that the machine got when it joined before
   */
  record RequestedLogin(AccountCommand.NewKey key, Optional<String> earlierKeyId) {}
}
