package io.sealift.coordinator.account;

import io.sealift.coordinator.account.AuthenticationResult.SignatureInfo;
import io.sealift.coordinator.account.CredentialLookup.Credential;
import io.sealift.coordinator.account.CredentialLookup.Status;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.model.Hex;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.Acs3Signature.Authorization;
import io.sealift.security.signature.Hashes;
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
  public static final Duration WINDOW = Duration.ofMinutes(15);

  private static final Set<String> MUST_BE_SIGNED =
      Set.of("host", "x-acs-date", "x-acs-signature-nonce", "x-acs-content-sha256");
  private static final String AUTHORIZATION = "authorization";
  private static final String SIGNED_HEADERS = "SignedHeaders";
  private static final String NONCE_HEADER = "x-acs-signature-nonce";
  private static final Pattern NONCE = Pattern.compile("[\\x21-\\x7e]{1,128}");
  private static final int SHA256_DIGITS = 64;
  private static final int MAX_SIGNED_HEADERS = 32;

  private final ClusterStateReplica view;
  private final CredentialLookup credentials;
  private final TokenAuthenticator tokens;
  private final SessionAuthenticator sessions;
  private final NonceCache nonces;
  private final NonceLog log;
  private final AuthFailureLimiter refusals;
  private final AccessKeyUseTracker lastUses;

  /** Whether repeating the request would change something. */
  public enum ReplayEffect {
    NONE,
    SOME
  }

  public Authenticator(
      ClusterStateReplica view,
      SecretSealer sealer,
      NonceCache nonces,
      NonceLog log,
      AuthFailureLimiter refusals,
      AccessKeyUseTracker lastUses) {
    this.lastUses = lastUses;
    this.refusals = refusals;
    this.view = view;
    this.credentials = new CredentialLookup(sealer);
    this.tokens = new TokenAuthenticator(view, credentials);
    this.sessions = new SessionAuthenticator(view, credentials, nonces, log);
    this.nonces = nonces;
    this.log = log;
  }

  /**
   * Verifies the signature over a request's method, URL and headers. The caller must leave out
   * headers that were sent more than once.
   *
   * @param alsoSigned the headers that must be signed in addition to the usual ones
   * @throws RefusedException with {@code MALFORMED_SIGNATURE}, {@code UNKNOWN_ACCESS_KEY}, {@code
   *     WRONG_SIGNATURE}, {@code DISABLED_ACCESS_KEY}, {@code SUSPENDED_ACCESS_KEY}, {@code
   *     OUT_OF_TIME}, {@code NONCE_USED} for a replay, or {@code TOO_MANY_REQUESTS} if the nonce
   *     cache is full
   */
  public AuthenticationResult authenticate(
      SignedRequest head, Set<String> alsoSigned, Instant now) {
    Authorization authorization;
    try {
      authorization = Acs3Signature.parse(header(head, AUTHORIZATION));
    } catch (IllegalArgumentException e) {
      throw malformed(
          AUTHORIZATION,
          "must be %s with Credential, SignedHeaders and Signature"
              .formatted(Acs3Signature.ALGORITHM));
    }
    Set<String> required = new TreeSet<>(MUST_BE_SIGNED);
    required.addAll(alsoSigned);
    requireComplete(head, authorization.signedHeaders(), required);
    Credential credential = credentials.read(view, authorization.accessKeyId());
    String canonical = Acs3Signature.canonicalRequest(head, authorization.signedHeaders());
    boolean matches =
        Acs3Signature.matches(credential.secret(), canonical, authorization.signature());
    SignatureInfo signed =
        new SignatureInfo(
            authorization.accessKeyId(), header(head, NONCE_HEADER), dateOf(head).orElseThrow());
    return judge(credential, matches, signed, now);
  }

  /**
   * Checks a signature that was sent as a request parameter.
   *
   * @param stringsToSign the texts that may have been signed; one match is enough
   * @throws RefusedException with the reasons of {@link #authenticate(SignedRequest, Set, Instant)}
   */
  public AuthenticationResult authenticate(
      SignatureInfo signed, Set<String> stringsToSign, String signature, Instant now) {
    if (!NONCE.matcher(signed.nonce()).matches()) {
      throw malformed("SignatureNonce", "must be 1 to 128 visible ASCII characters");
    }
    Credential credential = credentials.read(view, signed.accessKeyId());
    boolean matches = RpcSignature.matches(credential.secret(), stringsToSign, signature);
    return judge(credential, matches, signed, now);
  }

  /**
   * Refuses the request if this coordinator's copy of the cluster state is outdated, because that
   * copy may still contain deleted access keys and images.
   *
   * @throws RefusedException with {@code UNAVAILABLE} if the view is outdated
   */
  public void requireCurrent() {
    Optional<String> problem = view.outdated();
    if (problem.isPresent()) {
      throw RefusedException.unavailable("coordinator", problem.get());
    }
  }

  private AuthenticationResult judge(
      Credential credential, boolean matches, SignatureInfo signed, Instant now) {
    CallerIdentity identity = credential.require(matches, AUTHORIZATION);
    if (Duration.between(signed.date(), now).abs().compareTo(WINDOW) > 0) {
      throw outOfTime(now);
    }
    Instant expires = signed.date().plus(WINDOW);
    return switch (nonces.use(signed.accessKeyId(), signed.nonce(), expires, now)) {
      case FRESH -> new AuthenticationResult(identity, Optional.of(signed));
      case USED -> throw new RefusedException(RefusalReason.NONCE_USED, NONCE_HEADER);
      case FORGOTTEN -> throw outOfTime(now);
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
    if (authentication.signed().isEmpty()) {
      return CompletableFuture.completedFuture(authentication);
    }
    SignatureInfo signed = authentication.signed().get();
    Instant expires = signed.date().plus(WINDOW);
    if (effect == ReplayEffect.NONE) {
      log.announce(signed.accessKeyId(), signed.nonce(), expires);
      return CompletableFuture.completedFuture(authentication);
    }
    return log.claim(signed.accessKeyId(), signed.nonce(), expires)
        .thenApply(
            isFirst -> {
              if (!isFirst) {
                throw new RefusedException(RefusalReason.NONCE_USED, NONCE_HEADER);
              }
              return authentication;
            });
  }

  /** Returns the access key id that an {@code Authorization} header claims, or an empty text. */
  public static String claimedKey(String authorization) {
    if (TokenAuthenticator.isToken(authorization)) {
      return TokenAuthenticator.claimedKey(authorization);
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
    lastUses.used(caller, now);
    AccessKeyRestrictions.requireAction(caller, action, now);
  }

  /**
   * Checks that the scope of the caller's access key covers the objects named in a request's URL.
   *
   * @param path the URL's path parameters, by name
   * @throws RefusedException with {@code NOT_FOUND} for an object outside the scope
   */
  public void authorize(CallerIdentity caller, Map<String, String> path) {
    if (caller.scope().isPresent()) {
      view.visit(state -> AccessKeyRestrictions.requireObjects(state, caller, path));
    }
  }

  public AccessKeyUseTracker lastUses() {
    return lastUses;
  }

  /**
   * Returns the holder of an enabled access key, if the check accepts its secret. This is for
   * signatures of a fresh challenge, which need neither a date nor a nonce.
   */
  public Optional<CallerIdentity> identify(String accessKeyId, Predicate<String> isSignedWith) {
    Credential credential = credentials.read(view, accessKeyId);
    return isSignedWith.test(credential.secret()) ? credential.identity() : Optional.empty();
  }

  public boolean isEnabled(String accessKeyId) {
    return view.read(state -> credentials.find(state, accessKeyId)).status() == Status.ENABLED;
  }

  public AuthFailureLimiter refusals() {
    return refusals;
  }

  public TokenAuthenticator tokens() {
    return tokens;
  }

  public SessionAuthenticator sessions() {
    return sessions;
  }

  public boolean bodyMatches(SignedRequest head, byte[] body) {
    return Hashes.sha256Hex(body).equals(head.headers().getOrDefault("x-acs-content-sha256", ""));
  }

  private static void requireComplete(
      SignedRequest head, List<String> signed, Set<String> required) {
    TreeSet<String> names = new TreeSet<>(signed);
    if (signed.size() > MAX_SIGNED_HEADERS || !List.copyOf(names).equals(signed)) {
      throw malformed(SIGNED_HEADERS, "must be at most 32 names in ascending order");
    }
    for (String name : required) {
      if (!names.contains(name)) {
        throw malformed(SIGNED_HEADERS, "must contain " + name);
      }
    }
    if (!head.headers().keySet().containsAll(names)) {
      throw malformed(SIGNED_HEADERS, "every one must be in the request, once");
    }
    if (dateOf(head).isEmpty()) {
      throw malformed("x-acs-date", SignatureDateParser.FORM);
    }
    if (!NONCE.matcher(header(head, NONCE_HEADER)).matches()) {
      throw malformed(NONCE_HEADER, "must be 1 to 128 visible ASCII characters");
    }
    if (!Hex.hasDigits(header(head, "x-acs-content-sha256"), SHA256_DIGITS)) {
      throw malformed("x-acs-content-sha256", "must be 64 lower-case hexadecimal digits");
    }
  }

  private static RefusedException outOfTime(Instant now) {
    return new RefusedException(RefusalReason.OUT_OF_TIME, "x-acs-date", ReadableTime.utc(now));
  }

  private static RefusedException malformed(String field, String text) {
    return new RefusedException(RefusalReason.MALFORMED_SIGNATURE, field, text);
  }

  private static Optional<Instant> dateOf(SignedRequest head) {
    return SignatureDateParser.parse(header(head, "x-acs-date"));
  }

  private static String header(SignedRequest head, String name) {
    return head.headers().getOrDefault(name, "");
  }
}
