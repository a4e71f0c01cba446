package io.sealift.coordinator.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.account.AccessKeyFactory;
import io.sealift.coordinator.account.AccessKeyUseTracker;
import io.sealift.coordinator.account.AuthFailureLimiter;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.NonceCache;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.api.rest.CopyDryRunChecker;
import io.sealift.coordinator.audit.AuditLogSource;
import io.sealift.coordinator.audit.ClusterAuditLog;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.backup.FakeBackupSource;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.problem.CoordinatorHealth;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.tunnel.ClusterTunnels;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.operations.audit.AuditReader;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.SignedRequest;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A real server on a real socket, and clients of it. */
public final class ApiFixture implements AutoCloseable {
  public static final AccessKey ALICE_KEY = new AccessKey("ak-alice", "alices-secret");
  public static final AccessKey BOB_KEY = new AccessKey("ak-bob", "bobs-secret");
  public static final AccessKey VIEWER_KEY = new AccessKey("ak-viewer", "viewers-secret");
  public static final AccessKey ADMIN_KEY = new AccessKey("ak-admin", "admins-secret");
  public static final AccessKey DISABLED_KEY = new AccessKey("ak-disabled", "disabled-secret");
  private static final ClusterTunnels NO_TUNNELS =
      new ClusterTunnels(LocalTargets.NONE, (region, message) -> {});

  public record Reply(int status, Map<String, List<String>> headers, String text) {
    public JsonNode json() {
      try {
        return StrictJson.mapper().readTree(text);
      } catch (IOException e) {
        throw new AssertionError("not JSON: " + text, e);
      }
    }

    public String code() {
      return json().path("code").asText();
    }

    public String message() {
      return json().path("message").asText();
    }
  }

  public final ClusterStateReplica replica = new ClusterStateReplica();
  public final FakeJournal cluster = new FakeJournal(replica);
  public final CompletionWaiter waiter = new CompletionWaiter(replica, SystemRuntime.INSTANCE);
  public final FakeEngine engine = new FakeEngine();
  final NoKafkaAccess topics = new NoKafkaAccess();
  public final FakeArchive archive = new FakeArchive();
  public final LiveAgents agents = new LiveAgents();
  public final ProgressAggregator progress = new ProgressAggregator();
  public final ClusterCertificates certificates;
  public final ClusterBackupService backups;
  public final TicketSigner tickets = new TicketSigner("test", SystemRuntime.INSTANCE.monotonic());
  public final SecretSealer sealer;
  public final NonceCache nonces = new NonceCache(replica);
  public final FakeNonceLog nonceLog = new FakeNonceLog();
  public volatile Instant now = FakeJournal.NOW;
  public final RecordedAudits audits = new RecordedAudits(() -> now);
  public final CoordinatorRoster roster;
  public volatile AuditLogSource otherAuditLogs =
      (id, question) -> CompletableFuture.failedFuture(new TimeoutException());
  public final KafkaHealth kafka =
      new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
  public volatile Optional<String> diskShortage = Optional.empty();
  public volatile Optional<String> whyNotReady = Optional.empty();
  public volatile CopyDryRunChecker dryRun =
      (state, account, request) -> {
        throw RefusedException.invalid("", "not planned");
      };
  public final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();
  public final int port;
  public final int metricsPort;

  private final AtomicInteger nonceNumbers = new AtomicInteger();
  private final Vertx vertx;
  public final RoleMetricsRegistry metrics = new RoleMetricsRegistry();
  private final ApiServer server;

  public ApiFixture(Path directory) throws IOException, InterruptedException {
    this(directory, ApiSettings.listeningOn("127.0.0.1", 0));
  }

  public static ApiSettings limited(int connections, int streams, Duration head, Duration idle) {
    return ApiSettings.listeningOn("127.0.0.1", 0)
        .withLimits(new ConnectionGuard.Limits(connections, head, idle))
        .withMaxEventStreams(streams);
  }

  /** A server with long deadlines. It closes a connection only to refuse it. */
  public static ApiFixture patient(Path directory) throws IOException, InterruptedException {
    Duration never = Duration.ofMinutes(10);
    return new ApiFixture(directory, limited(100, 1, never, never));
  }

  public ApiFixture(Path directory, ApiSettings settings) throws IOException, InterruptedException {
    this(directory, settings, noRefusalLimit());
  }

  public ApiFixture(Path directory, ApiSettings settings, AuthFailureLimiter failureLimiter)
      throws IOException, InterruptedException {
    this(
        directory,
        settings,
        failureLimiter,
        TestPolicies.defaults(Set.of(FakeJournal.EAST, FakeJournal.WEST)),
        NO_TUNNELS);
  }

  ApiFixture(Path directory, EnginePolicy policy) throws IOException, InterruptedException {
    this(directory, ApiSettings.listeningOn("127.0.0.1", 0), noRefusalLimit(), policy, NO_TUNNELS);
  }

  public ApiFixture(
      Path directory, ApiSettings settings, EnginePolicy policy, ClusterTunnels tunnels)
      throws IOException, InterruptedException {
    this(directory, settings, noRefusalLimit(), policy, tunnels);
  }

  private ApiFixture(
      Path directory,
      ApiSettings settings,
      AuthFailureLimiter failureLimiter,
      EnginePolicy policy,
      ClusterTunnels tunnels)
      throws IOException, InterruptedException {
    certificates =
        new ClusterCertificates(
            Optional.of(authority(directory)),
            KafkaSettings.of("kafka:9092"),
            replica,
            new ManualRuntime(() -> now));
    backups =
        new ClusterBackupService(
            new CoordinatorDataDirectory(directory),
            Optional.empty(),
            new FakeBackupSource(),
            replica,
            new ManualRuntime(() -> now, () -> now));
    policy.knownRegions().forEach(cluster::put);
    sealer = SecretSealer.open(directory.resolve("sealing.key"));
    accounts();
    vertx = ApiServer.newVertx(settings, KnownClientAddresses.inMemory());
    roster = new CoordinatorRoster("test", directory.resolve("coordinators.json"));
    server =
        new ApiServer(
            vertx,
            settings,
            new ApiServices(
                "test",
                new CoordinatorDataDirectory(directory),
                engine,
                replica,
                archive,
                agents,
                progress,
                new Authenticator(
                    replica, sealer, nonces, nonceLog, failureLimiter, new AccessKeyUseTracker()),
                new AccessKeyFactory(sealer, new RandomIdSource()),
                tickets,
                (state, account, request) -> dryRun.check(state, account, request),
                policy.catalog(),
                policy.maxTargets(),
                waiter,
                audits.audits(),
                new ClusterAuditLog(
                    AuditReader.of(
                        new AuditSettings(
                            Optional.of(auditFile(directory)),
                            AuditSettings.IN_LOG.size(),
                            AuditSettings.IN_LOG.maxRotatedFiles())),
                    roster,
                    (id, question) -> otherAuditLogs.find(id, question)),
                new CoordinatorHealth(kafka, roster, () -> whyNotReady, () -> diskShortage),
                topics,
                certificates,
                backups,
                new RandomIdSource(),
                new ManualRuntime(() -> now),
                tunnels),
            metrics);
    port = server.start();
    metricsPort = server.startMetrics("127.0.0.1", 0);
  }

  private static AuthFailureLimiter noRefusalLimit() {
    return new AuthFailureLimiter(Integer.MAX_VALUE, new SimpleMeterRegistry());
  }

  private CertificateAuthoritySettings authority(Path directory) throws IOException {
    CertificateAuthoritySettings authority =
        new CertificateAuthoritySettings(
            directory.resolve("tls"), Duration.ofDays(365), Optional.empty(), Optional.empty());
    authority.openDirectory(now).createAuthority();
    return authority;
  }

  public static Path auditFile(Path directory) {
    return directory.resolve("audit.jsonl");
  }

  private void accounts() {
    account(FakeJournal.ALICE, AccountRole.OPERATOR, ALICE_KEY);
    account(FakeJournal.BOB, AccountRole.OPERATOR, BOB_KEY);
    account(new AccountId("viewer"), AccountRole.VIEWER, VIEWER_KEY);
    account(new AccountId("admin"), AccountRole.ADMINISTRATOR, ADMIN_KEY);
    cluster.account(new AccountId("disabled"), AccountRole.OPERATOR, stored(DISABLED_KEY, false));
  }

  public void account(AccountId id, AccountRole role, AccessKey key) {
    cluster.account(id, role, stored(key, true));
  }

  private Account.StoredAccessKey stored(AccessKey key, boolean enabled) {
    return new Account.StoredAccessKey(key.id(), sealer.seal(key.id(), key.secret()), enabled);
  }

  public Reply get(String target) throws IOException, InterruptedException {
    return get(ALICE_KEY, target);
  }

  public Reply get(AccessKey key, String target) throws IOException, InterruptedException {
    return send(key, "GET", target, "");
  }

  public Reply post(String target, String body) throws IOException, InterruptedException {
    return send(ALICE_KEY, "POST", target, body);
  }

  public Reply delete(String target) throws IOException, InterruptedException {
    return send(ALICE_KEY, "DELETE", target, "");
  }

  public Reply send(AccessKey key, String method, String target, String body)
      throws IOException, InterruptedException {
    return send(key, method, target, body.getBytes(UTF_8), UnaryOperator.identity());
  }

  /** Signs, lets the test change the headers, sends. */
  public Reply send(
      AccessKey key,
      String method,
      String target,
      byte[] body,
      UnaryOperator<Map<String, String>> change)
      throws IOException, InterruptedException {
    Map<String, String> headers = change.apply(signed(key, method, target, body));
    return sendRaw(method, target, body, headers);
  }

  /** The headers of a signed request, without host. */
  public Map<String, String> signed(AccessKey key, String method, String target, byte[] body) {
    URI uri = URI.create(target);
    Map<String, String> headers = new TreeMap<>();
    headers.put("host", "127.0.0.1:" + port);
    if (body.length > 0) {
      headers.put("content-type", "application/json");
    }
    List<Map.Entry<String, String>> query =
        uri.getQuery() == null
            ? List.of()
            : List.of(uri.getQuery().split("&")).stream()
                .map(pair -> pair.split("=", 2))
                .map(pair -> Map.entry(pair[0], pair.length == 1 ? "" : pair[1]))
                .toList();
    SignedRequest request = new SignedRequest(method, uri.getRawPath(), query, headers);
    String date = now.truncatedTo(ChronoUnit.SECONDS).toString();
    headers.putAll(
        Acs3Signature.headersFor(
            request, body, key, date, "nonce-" + nonceNumbers.incrementAndGet()));
    return headers;
  }

  public Reply sendRaw(String method, String target, byte[] body, Map<String, String> headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
            .timeout(Duration.ofSeconds(20))
            .method(
                method,
                body.length == 0
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(body));
    headers.forEach((name, value) -> {
      if (!name.equals("host")) {
        request.header(name, value);
      }
    });
    HttpResponse<String> response =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8));
    Reply reply = new Reply(response.statusCode(), response.headers().map(), response.body());
    requireDocumented(method, target, body, reply);
    return reply;
  }

  /** Checks each answer and each accepted body against the OpenAPI document. */
  private static void requireDocumented(String method, String target, byte[] body, Reply reply)
      throws IOException {
    Set<String> problems = new TreeSet<>(OpenApiDocument.problems(method, target, reply));
    if (target.startsWith("/v1/") && reply.status() < 300 && body.length > 0) {
      problems.addAll(
          OpenApiDocument.bodyProblems(method, target, StrictJson.mapper().readTree(body)));
    }
    if (!problems.isEmpty()) {
      throw new AssertionError(
          "%s %s is not as documented: %s%n%s".formatted(method, target, problems, reply.text()));
    }
  }

  /** The methods of each path that is served. */
  public Map<String, List<String>> methods() {
    return server.methods();
  }

  /**
   * Sends bytes as they are, and gives all that comes back until the server closes, which it may do
   * while there is still something to send.
   */
  public String exchange(String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(15_000);
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      try {
        socket.getOutputStream().write(request.getBytes(UTF_8));
        socket.getInputStream().transferTo(answer);
      } catch (SocketException e) {
        // It closed while there was something to send; an answer before that can still be read.
        readUntilReset(socket, answer);
      }
      return answer.toString(UTF_8);
    }
  }

  private static void readUntilReset(Socket socket, ByteArrayOutputStream answer)
      throws IOException {
    try {
      socket.getInputStream().transferTo(answer);
    } catch (SocketException e) {
      answer.flush();
    }
  }

  @Override
  public void close() {
    server.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
    metrics.close();
  }

  public String metrics() throws IOException, InterruptedException {
    return atMetricsPort("/metrics").body();
  }

  HttpResponse<String> atMetricsPort(String path) throws IOException, InterruptedException {
    URI address = URI.create("http://127.0.0.1:" + metricsPort + path);
    return client.send(
        HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
  }
}
