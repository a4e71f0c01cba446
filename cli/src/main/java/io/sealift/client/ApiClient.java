package io.sealift.client;

import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.AccessGates;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.SignedRequest;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends signed requests to the coordinator's REST API. During an outage, it retries idempotent
 * calls up to the client's timeout, and makes other calls only once. Thread-safe.
 */
public final class ApiClient {
  /** How long a command retries an unreachable coordinator once its job is running. */
  public static final Duration JOB_TIMEOUT = Duration.ofMinutes(3);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);

  /** After this many attempts at a request, the user is told why the coordinator refuses it. */
  private static final int NOTIFY_AT_ATTEMPT = 6;

  private static final int UNAUTHORIZED = 401;
  private static final int PROXY_UNAUTHORIZED = 407;
  private static final int SERVICE_UNAVAILABLE = 503;
  private static final int MIN_ERROR_STATUS = 300;
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  private final ClientSettings settings;
  private final Optional<SSLSocketFactory> socketFactory;
  private final Duration timeout;
  private final OutageTracker outage;
  private final ProxySettings proxies;
  private final Callbacks callbacks;

  private record Callbacks(BooleanSupplier isStopped, Consumer<List<Consequence>> onConsequences) {
    static final Callbacks NONE = new Callbacks(() -> false, _ -> {});
  }

  /** The part that the answer to any change may have. */
  record Changed(Optional<List<Consequence>> consequences) {}

  /** Creates a client that retries for up to {@code timeout} during a coordinator outage. */
  public ApiClient(ClientSettings settings, Duration timeout) {
    this(
        settings,
        socketFactoryFor(settings),
        timeout,
        new OutageTracker(message -> {}, true),
        ProxySettings.NONE,
        Callbacks.NONE);
  }

  /**
   * Creates an interactive client. Until a coordinator has answered once, a call ends within 4
   * seconds with {@link NoCoordinatorException}.
   *
   * @param messages receives a line when the coordinator becomes unreachable, and one when it is
   *     back
   */
  public ApiClient(ClientSettings settings, Duration timeout, Consumer<String> messages) {
    this(
        settings,
        socketFactoryFor(settings),
        timeout,
        new OutageTracker(messages, false),
        ProxySettings.NONE,
        Callbacks.NONE);
  }

  /** Creates a client without an access key, for API endpoints that need no authentication. */
  public static ApiClient anonymous(
      URI endpoint, Optional<SSLSocketFactory> socketFactory, Duration timeout) {
    return new ApiClient(
        new ClientSettings(endpoint, new AccessKey("none", "none")),
        socketFactory,
        timeout,
        new OutageTracker(message -> {}, false),
        ProxySettings.NONE,
        Callbacks.NONE);
  }

  private static Optional<SSLSocketFactory> socketFactoryFor(ClientSettings settings) {
    try {
      return settings.hasAuthorities()
          ? Optional.of(new ClusterSocketFactory(settings.trustedCertificates()))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ApiClient(
      ClientSettings settings,
      Optional<SSLSocketFactory> socketFactory,
      Duration timeout,
      OutageTracker outage,
      ProxySettings proxies,
      Callbacks callbacks) {
    this.callbacks = callbacks;
    this.proxies = proxies;
    this.settings = settings;
    this.socketFactory = socketFactory;
    this.timeout = timeout;
    this.outage = outage;
  }

  /** Returns a copy with a longer retry timeout, for work that outlasts a coordinator restart. */
  public ApiClient withTimeout(Duration newTimeout) {
    return new ApiClient(settings, socketFactory, newTimeout, outage, proxies, callbacks);
  }

  /** Returns a copy that fails calls while {@code stopped}: an attacker may hold the port. */
  public ApiClient failingWhile(BooleanSupplier stopped) {
    return new ApiClient(
        settings,
        socketFactory,
        timeout,
        outage,
        proxies,
        new Callbacks(stopped, callbacks.onConsequences()));
  }

  /** Returns a copy that passes on the consequences that the answers to its changes list. */
  public ApiClient reportingTo(Consumer<List<Consequence>> listener) {
    return new ApiClient(
        settings,
        socketFactory,
        timeout,
        outage,
        proxies,
        new Callbacks(callbacks.isStopped(), listener));
  }

  /** The same client, with the proxy that these environment variables name. */
  public ApiClient withProxyOf(Map<String, String> environment) {
    return new ApiClient(
        settings, socketFactory, timeout, outage, new ProxySettings(environment), callbacks);
  }

  public ProxySettings proxies() {
    return proxies;
  }

  public ClientTunnels tunnels() {
    return ClientTunnels.of(settings, socketFactory, proxies);
  }

  public HttpTarget httpTarget() throws IOException {
    Optional<Dialer> tunnel = tunnels().apiDialer();
    if (tunnel.isPresent()) {
      return new HttpTarget(tunnel.get(), socketFactory.orElseThrow());
    }
    HttpTarget target = HttpTarget.of(endpoint(), socketFactory, proxies);
    // Allow a fallback to this machine's address only if TLS verifies the server's identity.
    return settings.hasAuthorities() ? target.withLoopbackFallback() : target;
  }

  public URI endpoint() {
    return settings.endpoint();
  }

  public AccessKey accessKey() {
    return settings.accessKey();
  }

  /** Calls an API route that takes no request body or query. */
  public <A> A call(ApiRoute<?, A> route) throws IOException, InterruptedException {
    return send(route, Map.of());
  }

  /**
   * Calls a route. An idempotent one is retried while the coordinator is unavailable.
   *
   * @throws RestFailure if the coordinator refuses; callers decide by its code and reason
   * @throws NoCoordinatorException if no coordinator answers
   */
  public <Q, A> A call(ApiRoute<Q, A> route, Q request) throws IOException, InterruptedException {
    return send(route, request instanceof ListFilter filter ? filter.parameters() : request);
  }

  /** Calls a route once, without retries, and gives up after {@code callTimeout}. */
  public <A> A callWithin(Duration callTimeout, ApiRoute<?, A> route)
      throws IOException, InterruptedException {
    return decode(route, sendOnce(route, Map.of(), callTimeout));
  }

  /**
   * Sends the request to the route once, without retries, and gives up after {@code callTimeout}.
   */
  public <Q, A> A callWithin(Duration callTimeout, ApiRoute<Q, A> route, Q request)
      throws IOException, InterruptedException {
    return decode(route, sendOnce(route, request, callTimeout));
  }

  /**
   * Returns the consequences that a changing request would have, and changes nothing.
   *
   * @throws RestFailure if the coordinator would refuse the request
   */
  public <Q> ConsequenceList dryRun(ApiRoute<Q, ?> route, Q request)
      throws IOException, InterruptedException {
    ApiRoute<Q, ConsequenceList> dryRun = route.dryRun();
    return decode(dryRun, sendWithRetries(dryRun, request));
  }

  private <A> A send(ApiRoute<?, A> route, Object request)
      throws IOException, InterruptedException {
    return decode(
        route,
        route.repeatable()
            ? sendWithRetries(route, request)
            : sendOnce(route, request, RESPONSE_TIMEOUT));
  }

  private <A> A decode(ApiRoute<?, A> route, BufferedResponse response) throws IOException {
    try {
      A answer = ApiJson.decode(response.body(), route.responseType());
      if (!route.method().equals("GET") && !route.isDryRun()) {
        ApiJson.decode(response.body(), Changed.class)
            .consequences()
            .ifPresent(callbacks.onConsequences());
      }
      return answer;
    } catch (IOException e) {
      throw new IOException(
          "cannot read the answer of %s to %s: %s".formatted(endpoint(), route, e.getMessage()), e);
    }
  }

  private BufferedResponse sendWithRetries(ApiRoute<?, ?> route, Object request)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, timeout);
    for (int attempt = 1; ; attempt++) {
      try {
        BufferedResponse response = sendOnce(route, request, RESPONSE_TIMEOUT);
        outage.reportRecovery(settings.endpoint());
        return response;
      } catch (IOException e) {
        // Decide whether to retry. A coordinator not yet reached gets a short time to start up.
        boolean isTransient =
            e instanceof RestFailure refusal
                ? isRetryable(refusal, attempt)
                : outage.isReached()
                    || (e.getCause() instanceof RestFailure && outage.canRetryFirstContact());
        if (!isTransient
            || e.getCause() instanceof UpgradeNeededException
            || retries.isTimedOut()) {
          throw e;
        }
        if (!(e instanceof RestFailure || e.getCause() instanceof RestFailure)) {
          outage.reportOutage(String.valueOf(e.getMessage()));
        } else if (attempt == NOTIFY_AT_ATTEMPT && outage.isReached()) {
          outage.reportWaiting(String.valueOf(e.getMessage()));
        }
        retries.pause();
      }
    }
  }

  // Whether to retry after this error response. A 401 is retried once: the HTTP client may have
  // resent the signed request by itself, which the coordinator rejects as a replay attack.
  private static boolean isRetryable(RestFailure refusal, int attempt) {
    return refusal.status() == SERVICE_UNAVAILABLE
        || (refusal.status() == UNAUTHORIZED && attempt == 1);
  }

  private BufferedResponse sendOnce(ApiRoute<?, ?> route, Object request, Duration timeout)
      throws IOException, InterruptedException {
    if (callbacks.isStopped().getAsBoolean()) {
      throw connectFailure(new ConnectException("the cluster is stopped"));
    }
    String method = route.method();
    byte[] body = method.equals("POST") ? ApiJson.encode(request) : new byte[0];
    Map<String, String> query =
        new LinkedHashMap<>(body.length == 0 ? ApiJson.toStringMap(request) : Map.of());
    if (route.isDryRun()) {
      query.put(ConsequenceList.DRY_RUN_PARAMETER, "true");
    }
    List<Map.Entry<String, String>> parameters = settings.query(route.path(), query);
    URI uri = URI.create(settings.endpoint().resolve(route.path()) + queryString(parameters));
    Map<String, String> headers = new TreeMap<>();
    if (body.length > 0) {
      headers.put("content-type", "application/json");
    }
    headers.put("host", Urls.hostHeader(uri));
    String date = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    headers.putAll(
        Acs3Signature.headersFor(
            new SignedRequest(method, uri.getRawPath(), parameters, headers),
            body,
            settings.accessKey(),
            date,
            UUID.randomUUID().toString()));
    HttpTarget target = httpTarget();
    HttpCall call =
        new HttpCall(
            method, uri, ReleaseHeader.addedTo(headers, ProtocolVersion.CURRENT), target, timeout);
    // A tunnel needs more round trips than the short limit allows.
    if (!outage.isReached() && tunnels().apiDialer().isEmpty()) {
      Duration connectTimeout = outage.connectTimeout();
      call.withTcpConnectTimeout(connectTimeout)
          .withConnectTimeout(connectTimeout.multipliedBy(OutageTracker.loadFactor()));
    }
    BufferedResponse response;
    try {
      response = call.send(body, MAX_RESPONSE_BYTES);
    } catch (IOException e) {
      if (call.isConnected()) {
        outage.markReached();
      } else if (switchesToTunnel(target, e)) {
        return sendOnce(route, request, timeout);
      }
      if (!call.isConnected() && !(e instanceof SSLException)) {
        throw connectFailure(e);
      }
      // Skip the slow network diagnosis if the caller set a deadline, or just forgot --ca.
      boolean shouldDiagnose =
          timeout.equals(RESPONSE_TIMEOUT)
              && !(TlsErrorClassifier.isUntrusted(e) && socketFactory.isEmpty());
      throw unreachableFailure(
          shouldDiagnose ? ApiConnectionDiagnosis.findFault(target).orElse(reason(e)) : reason(e),
          e);
    }
    requireSameProtocol(call, !method.equals("GET") && response.status() < MIN_ERROR_STATUS);
    if (response.status() < MIN_ERROR_STATUS) {
      outage.markReached();
      return response;
    }
    RestFailure refusal = parseError(response.status(), response.body());
    if (!refusal.isOutage()) {
      outage.markReached();
      // Each call has a new nonce. If it is used up, the HTTP client sent the request twice.
      if (refusal.is(RefusalReason.NONCE_USED)) {
        throw unreachableFailure(
            "the connection broke; check whether the request was carried out", refusal);
      }
      throw refusal;
    }
    throw outage.isReached()
        ? unreachableFailure(String.valueOf(refusal.getMessage()), refusal)
        : neverReachedFailure(String.valueOf(refusal.getMessage()), refusal);
  }

  /**
   * Treats a head office with another protocol as unreachable, so that sites can still answer.
   *
   * @param hasChanged whether it has carried out a change, because it is too old to check protocols
   */
  private static void requireSameProtocol(HttpCall call, boolean hasChanged)
      throws NoCoordinatorException {
    Optional<ProtocolVersion.Mismatch> mismatch =
        ReleaseHeader.findMismatch(call::header, ProtocolVersion.CURRENT, ProtocolVersion.UNNAMED);
    if (mismatch.isPresent()) {
      String advice =
          mismatch.get().advice("this command line", "the head office")
              + (hasChanged ? "; it has carried out this request" : "");
      throw new NoCoordinatorException(
          advice, Optional.empty(), new UpgradeNeededException(advice));
    }
  }

  private boolean switchesToTunnel(HttpTarget target, IOException failure) throws IOException {
    try {
      return tunnels().trySwitchToTunnel(target, failure);
    } catch (TunnelException e) {
      throw connectFailure(e);
    }
  }

  public ClientSettings settings() {
    return settings;
  }

  private IOException connectFailure(IOException cause) throws IOException {
    if (cause instanceof ProxyException || cause instanceof TunnelException) {
      return new NoCoordinatorException(reason(cause), Optional.empty(), cause);
    }
    if (!proxies.describeRoute(settings.endpoint()).isEmpty()) {
      return unreachableFailure(
          reason(cause) + "; to connect directly, add the host to NO_PROXY", cause);
    }
    if (outage.isReached()) {
      return unreachableFailure("no connection", cause);
    }
    boolean isLocal = Loopback.isLoopback(Urls.host(endpoint()));
    if (callbacks.isStopped().getAsBoolean() || (isLocal && socketFactory.isEmpty())) {
      return new NoCoordinatorException(
          "no cluster answers at " + endpoint(),
          Optional.of(Remedy.of("check the address, or start it", "up")),
          cause);
    }
    return neverReachedFailure(
        cause instanceof UnknownHostException ? "the name lookup failed" : reason(cause), cause);
  }

  private IOException neverReachedFailure(String reason, IOException cause) {
    return new NoCoordinatorException(
        ("no cluster answers at %s (%s): this command needs the head office;"
                + " check the link, the address and the coordinator, or run 'sealift doctor'")
            .formatted(endpoint(), reason),
        Optional.empty(),
        cause);
  }

  private IOException unreachableFailure(String reason, IOException cause) throws IOException {
    return new NoCoordinatorException(
        "cannot reach %s%s: %s"
            .formatted(settings.endpoint(), proxies.describeRoute(settings.endpoint()), reason),
        Optional.empty(),
        cause);
  }

  private String reason(IOException e) {
    return ApiConnectionDiagnosis.reason(e, settings, socketFactory.isPresent());
  }

  private static RestFailure parseError(int status, byte[] body) {
    try {
      return new RestFailure(status, ApiJson.decode(body, ErrorJson.class));
    } catch (IOException notFromCoordinator) {
      return new RestFailure(
          status,
          status == PROXY_UNAUTHORIZED
              ? ProxySettings.AUTH_REFUSED_MESSAGE
              : "the server answered with status "
                  + status
                  + AccessGates.describe(status)
                      .map(": %s; check the URL, and exempt its path /v1/ from that"::formatted)
                      .orElse(""));
    }
  }

  private static String queryString(List<Map.Entry<String, String>> parameters) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> parameter : parameters) {
      text.append(text.isEmpty() ? '?' : '&')
          .append(urlEncode(parameter.getKey()))
          .append('=')
          .append(urlEncode(parameter.getValue()));
    }
    return text.toString();
  }

  private static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
