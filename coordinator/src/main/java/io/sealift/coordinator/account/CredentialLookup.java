package io.sealift.coordinator.account;

import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.Hmacs;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds access keys and their secrets. For an unknown key, it does the same work with a dummy
 * secret. So the response time does not reveal which keys exist.
 */
final class CredentialLookup {
  private static final Logger LOGGER = LoggerFactory.getLogger(CredentialLookup.class);
  private static final String DUMMY = "nobody";

  enum Status {
    ENABLED,
    DISABLED,
    SUSPENDED,
    UNKNOWN
  }

  /** A key as the journal stores it. The identity is empty if the key is disabled or unknown. */
  record SealedCredential(
      Optional<CallerIdentity> identity,
      Status status,
      String accessKeyId,
      String sealedSecret,
      Optional<Instant> disabledAt) {}

  /** A key with its unsealed secret. The identity is empty if the key is disabled or unknown. */
  record Credential(
      Optional<CallerIdentity> identity,
      Status status,
      String secret,
      Optional<Instant> disabledAt) {
    /**
     * Returns the secret that signs sessions, sign-in links and tokens. It changes with the key's
     * generation, which ends them all for good.
     */
    String signInSecret() {
      long generation = identity.map(CallerIdentity::generation).orElse(0L);
      return generation == 0
          ? secret
          : Hmacs.hmacSha256Hex(secret, "SEALIFT-SIGN-INS-V1", String.valueOf(generation));
    }

    /**
     * Returns the caller's identity if the access key is enabled and the signature matches, and
     * otherwise refuses the request. An unknown key, a disabled key and a wrong signature get the
     * same message, so that nobody can probe for keys. A suspension is revealed only after a
     * correct signature.
     *
     * @param field the request field that the refusal names
     */
    CallerIdentity requireIdentity(boolean signatureMatches, String field) {
      if (status == Status.UNKNOWN) {
        throw new RefusedException(RefusalReason.UNKNOWN_ACCESS_KEY, field);
      }
      if (!signatureMatches) {
        throw new RefusedException(RefusalReason.WRONG_SIGNATURE, field);
      }
      return identity.orElseThrow(() ->
          status == Status.SUSPENDED
              ? new RefusedException(RefusalReason.SUSPENDED_ACCESS_KEY, field)
                  .remedy(
                      "to enable it, an administrator logs in with the coordinator's new"
                          + " administrator.env, and runs",
                      "confirm-restore")
              : new RefusedException(RefusalReason.DISABLED_ACCESS_KEY, field));
    }
  }

  private final SecretSealer sealer;
  private final SealedCredential dummyCredential;

  CredentialLookup(SecretSealer sealer) {
    this.sealer = sealer;
    this.dummyCredential =
        new SealedCredential(
            Optional.empty(), Status.UNKNOWN, DUMMY, sealer.seal(DUMMY, DUMMY), Optional.empty());
  }

  /**
   * Looks up an access key. It leaves the secret encrypted, and so is fast enough for the cluster
   * state's lock. An unknown id gets a dummy key, so that the response time does not reveal which
   * keys exist.
   */
  SealedCredential find(ClusterState state, String accessKeyId) {
    return state
        .accessKeys()
        .ownerOf(accessKeyId)
        .flatMap(state::account)
        .flatMap(account -> sealedCredential(state, account, accessKeyId))
        .orElse(dummyCredential);
  }

  private static Optional<SealedCredential> sealedCredential(
      ClusterState state, Account account, String accessKeyId) {
    return account.accessKeys().stream()
        .filter(key -> key.id().equals(accessKeyId))
        .map(key -> sealedCredential(state, account, key))
        .findFirst();
  }

  private static SealedCredential sealedCredential(
      ClusterState state, Account account, StoredAccessKey key) {
    if (key.enabled()) {
      return new SealedCredential(
          Optional.of(CallerIdentity.of(account, key)),
          Status.ENABLED,
          key.id(),
          key.sealedSecret(),
          key.disabledAt());
    }
    boolean isSuspended = state.find(SuspendedRight.AccessKey.key(key.id())).isPresent();
    return new SealedCredential(
        Optional.empty(),
        isSuspended ? Status.SUSPENDED : Status.DISABLED,
        key.id(),
        key.sealedSecret(),
        key.disabledAt());
  }

  Credential unseal(SealedCredential sealed) {
    Optional<String> secret = sealer.unseal(sealed.accessKeyId(), sealed.sealedSecret());
    if (secret.isEmpty()) {
      LOGGER
          .atError()
          .addKeyValue("accessKeyId", sealed.accessKeyId())
          .log("access key was sealed under another key file");
      return new Credential(Optional.empty(), Status.UNKNOWN, DUMMY, Optional.empty());
    }
    return new Credential(sealed.identity(), sealed.status(), secret.get(), sealed.disabledAt());
  }

  /**
   * Looks up an access key under the cluster state's lock, and decrypts its secret after releasing
   * the lock.
   */
  Credential read(ClusterStateReplica replica, String accessKeyId) {
    return unseal(replica.read(state -> find(state, accessKeyId)));
  }
}
