package io.sealift.coordinator.account;

import io.sealift.coordinator.account.AuthenticationResult.SignatureInfo;
import io.sealift.coordinator.account.CredentialLookup.Credential;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.model.Hex;
import io.sealift.model.ReadableTime;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.Acs3Signature.Authorization;
import io.sealift.security.signature.RpcSignature;
import io.sealift.security.signature.SignedRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Checks the signatures of HTTP requests. Safe for use by many threads.
 *
 * <p>An {@code ACS3-HMAC-SHA256} signature is checked with the request's head alone, so an unsigned
 * body is never read. {@link #bodyMatches} then compares the body with the signed hash. The older
 * {@code HMAC-SHA1} signature of parameters is supported too.
 *
 * <p>A nonce is accepted once. The cache refuses nonces that this coordinator has seen, and {@link
 * #checkReplay} refuses those that other coordinators have accepted.
 */
public final class Authenticator {
  /** The largest accepted difference between a request's date and this server's clock. */
  public static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

  private static final Set<String> REQUIRED_SIGNED_HEADERS =
      Set.of("host", "x-acs-date", "x-acs-signature-nonce", "x-acs-content-sha256");
  private static final String AUTHORIZATION = "authorization";
  private static final String SIGNED_HEADERS = "SignedHeaders";
  private static final String NONCE_HEADER = "x-acs-signature-nonce";
  private static final Pattern NONCE = Pattern.compile("[\\x21-\\x7e]{1,128}");
  private static final int SHA256_DIGITS = 64;
  private static final int MAX_SIGNED_HEADERS = 32;

  private final ClusterStateReplica replica;
  private final CredentialLookup credentials;
  private final TokenAuthenticator tokens;
  private final SessionAuthenticator sessions;
  private final NonceCache nonces;
  private final NonceLog nonceLog;
  private final AuthFailureLimiter failureLimiter;
  private final AccessKeyUseTracker keyUses;

  /** Whether repeating the request would change something. */
  public enum ReplayEffect {
    NONE,
    SOME
  }

  public Authenticator(
      ClusterStateReplica replica,
      SecretSealer sealer,
      NonceCache nonces,
      NonceLog nonceLog,
      AuthFailureLimiter failureLimiter,
      AccessKeyUseTracker keyUses) {
    this.keyUses = keyUses;
    this.failureLimiter = failureLimiter;
    this.replica = replica;
    this.credentials = new CredentialLookup(sealer);
    this.tokens = new TokenAuthenticator(replica, credentials);
    this.sessions = new SessionAuthenticator(replica, credentials, nonces, nonceLog);
    this.nonces = nonces;
    this.nonceLog = nonceLog;
  }

  /**
   * Verifies the signature over a request's method, URL and headers. The caller must leave out
   * headers that were sent more than once.
   *
   * @param extraRequiredHeaders the headers that must be signed in addition to the usual ones
   * @throws RefusedException with {@code MALFORMED_SIGNATURE}, {@code UNKNOWN_ACCESS_KEY}, {@code
   *     WRONG_SIGNATURE}, {@code DISABLED_ACCESS_KEY}, {@code SUSPENDED_ACCESS_KEY}, {@code
   *     OUT_OF_TIME}, {@code NONCE_USED} for a replay, or {@code TOO_MANY_REQUESTS} if the nonce
   *     cache is full
   */
  public AuthenticationResult authenticate(
      SignedRequest request, Set<String> extraRequiredHeaders, Instant now) {
    Authorization authorization;
    try {
      authorization = Acs3Signature.parse(header(request, AUTHORIZATION));
    } catch (IllegalArgumentException e) {
      throw malformed(
          AUTHORIZATION,
          "must be %s with Credential, SignedHeaders and Signature"
              .formatted(Acs3Signature.ALGORITHM));
    }
    Set<String> requiredHeaders = new TreeSet<>(REQUIRED_SIGNED_HEADERS);
    requiredHeaders.addAll(extraRequiredHeaders);
    requireValidSignedHeaders(request, authorization.signedHeaders(), requiredHeaders);
    Credential credential = credentials.read(replica, authorization.accessKeyId());
    String canonicalRequest =
        Acs3Signature.canonicalRequest(request, authorization.signedHeaders());
    boolean signatureMatches =
        Acs3Signature.matches(credential.secret(), canonicalRequest, authorization.signature());
    SignatureInfo signatureInfo =
        new SignatureInfo(
            authorization.accessKeyId(),
            header(request, NONCE_HEADER),
            dateOf(request).orElseThrow());
    return completeAuthentication(credential, signatureMatches, signatureInfo, now);
  }

  /**
   * Checks a signature that was sent as a request parameter.
   *
   * @param stringsToSign the texts that may have been signed; one match is enough
   * @throws RefusedException with the reasons of {@link #authenticate(SignedRequest, Set, Instant)}
   */
  public AuthenticationResult authenticate(
      SignatureInfo signatureInfo, Set<String> stringsToSign, String signature, Instant now) {
    if (!NONCE.matcher(signatureInfo.nonce()).matches()) {
      throw malformed("SignatureNonce", "must be 1 to 128 visible ASCII characters");
    }
    Credential credential = credentials.read(replica, signatureInfo.accessKeyId());
    boolean signatureMatches = RpcSignature.matches(credential.secret(), stringsToSign, signature);
    return completeAuthentication(credential, signatureMatches, signatureInfo, now);
  }

  /**
   * Refuses the request if this coordinator's copy of the cluster state is outdated, because that
   * copy may still contain deleted access keys and images.
   *
   * @throws RefusedException with {@code UNAVAILABLE} if the view is outdated
   */
  public void requireCurrent() {
    Optional<String> problem = replica.outdated();
    if (problem.isPresent()) {
      throw RefusedException.unavailable("coordinator", problem.get());
    }
  }

  private AuthenticationResult completeAuthentication(
      Credential credential, boolean signatureMatches, SignatureInfo signatureInfo, Instant now) {
    CallerIdentity identity = credential.requireIdentity(signatureMatches, AUTHORIZATION);
    if (Duration.between(signatureInfo.date(), now).abs().compareTo(MAX_CLOCK_SKEW) > 0) {
      throw outOfTimeRefusal(now);
    }
    Instant expires = signatureInfo.date().plus(MAX_CLOCK_SKEW);
    return switch (nonces.use(signatureInfo.accessKeyId(), signatureInfo.nonce(), expires, now)) {
      case FRESH -> new AuthenticationResult(identity, Optional.of(signatureInfo));
      case USED -> throw new RefusedException(RefusalReason.NONCE_USED, NONCE_HEADER);
      case FORGOTTEN -> throw outOfTimeRefusal(now);
      case FULL ->
          throw new RefusedException(
              RefusalReason.TOO_MANY_REQUESTS,
              NONCE_HEADER,
              "too many requests of this access key");
    };
  }

  /**
   * Checks for a replay across the cluster: fails with {@code NONCE_USED} if another coordinator
   * has accepted the request. A request that changes something waits until the shared {@link
   * NonceLog} confirms that its nonce is new. A read-only request only publishes its nonce, and
   * does not wait.
   */
  public CompletionStage<AuthenticationResult> checkReplay(
      AuthenticationResult authentication, ReplayEffect effect) {
    if (authentication.signatureInfo().isEmpty()) {
      return CompletableFuture.completedFuture(authentication);
    }
    SignatureInfo signatureInfo = authentication.signatureInfo().get();
    Instant expires = signatureInfo.date().plus(MAX_CLOCK_SKEW);
    if (effect == ReplayEffect.NONE) {
      nonceLog.announce(signatureInfo.accessKeyId(), signatureInfo.nonce(), expires);
      return CompletableFuture.completedFuture(authentication);
    }
    return nonceLog
        .claim(signatureInfo.accessKeyId(), signatureInfo.nonce(), expires)
        .thenApply(isFirst -> {
          if (!isFirst) {
            throw new RefusedException(RefusalReason.NONCE_USED, NONCE_HEADER);
          }
          return authentication;
        });
  }

  /** Returns the access key id that an {@code Authorization} header claims, or an empty text. */
  public static String claimedKeyId(String authorization) {
    if (TokenAuthenticator.isToken(authorization)) {
      return TokenAuthenticator.claimedKeyId(authorization);
    }
    try {
      return Acs3Signature.parse(authorization).accessKeyId();
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  /**
   * Checks that an authenticated caller may perform the action, and records the key's use.
   *
   * @throws RefusedException with {@code EXPIRED_ACCESS_KEY} or {@code OUT_OF_SCOPE}
   */
  public void authorize(CallerIdentity caller, String action, Instant now) {
    keyUses.recordUse(caller, now);
    AccessKeyRestrictions.requireAction(caller, action, now);
  }

  /**
   * Checks that the scope of the caller's access key covers the objects named in a request's URL.
   *
   * @param pathParameters the URL's path parameters, by name
   * @throws RefusedException with {@code NOT_FOUND} for an object outside the scope
   */
  public void authorize(CallerIdentity caller, Map<String, String> pathParameters) {
    if (caller.scope().isPresent()) {
      replica.visit(
          state -> AccessKeyRestrictions.requireResourcesInScope(state, caller, pathParameters));
    }
  }

  public AccessKeyUseTracker keyUses() {
    return keyUses;
  }

  /**
   * Returns the holder of an enabled access key, if the check accepts its secret. This is for
   * signatures of a fresh challenge, which need neither a date nor a nonce.
   */
  public Optional<CallerIdentity> identify(String accessKeyId, Predicate<String> isSignedWith) {
    Credential credential = credentials.read(replica, accessKeyId);
    return isSignedWith.test(credential.secret()) ? credential.identity() : Optional.empty();
  }

  /** Whether the caller's access key was enabled all the time since it was authenticated. */
  public boolean hasStayedEnabled(CallerIdentity caller) {
    return replica
        .read(state -> credentials.find(state, caller.accessKeyId()))
        .identity()
        .filter(current -> current.generation() == caller.generation())
        .isPresent();
  }

  public AuthFailureLimiter failureLimiter() {
    return failureLimiter;
  }

  public TokenAuthenticator tokens() {
    return tokens;
  }

  public SessionAuthenticator sessions() {
    return sessions;
  }

  public boolean bodyMatches(SignedRequest request, byte[] body) {
    return Hashes.sha256Hex(body)
        .equals(request.headers().getOrDefault("x-acs-content-sha256", ""));
  }

  private static void requireValidSignedHeaders(
      SignedRequest request, List<String> signedHeaders, Set<String> requiredHeaders) {
    TreeSet<String> names = new TreeSet<>(signedHeaders);
    if (signedHeaders.size() > MAX_SIGNED_HEADERS || !List.copyOf(names).equals(signedHeaders)) {
      throw malformed(SIGNED_HEADERS, "must be at most 32 names in ascending order");
    }
    for (String name : requiredHeaders) {
      if (!names.contains(name)) {
        throw malformed(SIGNED_HEADERS, "must contain " + name);
      }
    }
    if (!request.headers().keySet().containsAll(names)) {
      throw malformed(SIGNED_HEADERS, "every one must be in the request, once");
    }
    if (dateOf(request).isEmpty()) {
      throw malformed("x-acs-date", SignatureDateParser.FORMAT_HINT);
    }
    if (!NONCE.matcher(header(request, NONCE_HEADER)).matches()) {
      throw malformed(NONCE_HEADER, "must be 1 to 128 visible ASCII characters");
    }
    if (!Hex.hasDigits(header(request, "x-acs-content-sha256"), SHA256_DIGITS)) {
      throw malformed("x-acs-content-sha256", "must be 64 lower-case hexadecimal digits");
    }
  }

  private static RefusedException outOfTimeRefusal(Instant now) {
    return new RefusedException(RefusalReason.OUT_OF_TIME, "x-acs-date", ReadableTime.utc(now));
  }

  private static RefusedException malformed(String field, String text) {
    return new RefusedException(RefusalReason.MALFORMED_SIGNATURE, field, text);
  }

  private static Optional<Instant> dateOf(SignedRequest request) {
    return SignatureDateParser.parse(header(request, "x-acs-date"));
  }

  private static String header(SignedRequest request, String name) {
    return request.headers().getOrDefault(name, "");
  }
}
