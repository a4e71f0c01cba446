package io.sealift.agent.server;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.site.HostAuthorizer;
import io.sealift.agent.site.VmDiskPassphraseService;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.SignedRequestFields;
import io.sealift.model.AccessRight;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
import io.sealift.protocol.audit.AuditEntryWhatBuilder;
import io.sealift.protocol.message.JsonErrorMessages;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.telemetry.MetricNames;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves {@link HostApi}, authorizes hosts to read images, and writes audit records for these
 * requests. Safe for use by many threads.
 */
public final class HostApiHandler {

  private static final List<ApiRoute<?, ?>> POST_ROUTES =
      List.of(HostApi.FIND_IMAGES, HostApi.CREATE_DISK_KEY, HostApi.UNWRAP_DISK_KEY);
  private static final String READ_ACTION = "site:read";

  private final HostAuthorizer authorizer;
  private final VmDiskPassphraseService diskKeys;
  private final AuditTrail audit;
  private final MeterRegistry meters;

  /**
   * The snapshot reads that already have an audit record. A host sends one request per segment, but
   * the whole download should be recorded only once.
   */
  private final Cache<List<Object>, Boolean> recordedReads =
      Caffeine.newBuilder().maximumSize(10_000).executor(Runnable::run).build();

  public HostApiHandler(
      HostAuthorizer authorizer, Kms kms, AuditTrail audit, MeterRegistry meters) {
    this.authorizer = authorizer;
    this.diskKeys = new VmDiskPassphraseService(authorizer, kms);
    this.audit = audit;
    this.meters = meters;
    // Register the counters now, so that dashboards show zero before the first request.
    for (String action :
        Stream.concat(Stream.of(READ_ACTION), POST_ROUTES.stream().map(ApiRoute::toString))
            .toList()) {
      for (String outcome : List.of("accepted", "refused")) {
        meters.counter(MetricNames.HOST_REQUESTS, "action", action, "outcome", outcome);
      }
    }
    Gauge.builder(MetricNames.AGENT_ALONE, authorizer::secondsOffline)
        .baseUnit("seconds")
        .register(meters);
  }

  public static boolean isPost(HttpServerRequest request) {
    return POST_ROUTES.stream().anyMatch(route -> matches(route, request));
  }

  public static boolean matches(ApiRoute<?, ?> route, HttpServerRequest request) {
    return route.method().equals(request.method().name()) && route.path().equals(request.path());
  }

  public HostApi.Greeting greet(String certificateSha256) {
    return authorizer.greet(certificateSha256);
  }

  /**
   * Handles a host's POST request: finds images, or creates or unwraps the key of a VM's disk.
   * Returns the response body.
   */
  public Object handlePost(HttpServerRequest request, byte[] body, TraceParent trace) {
    AuditedRequest auditedRequest = new AuditedRequest(request, "POST " + request.path(), trace);
    if (matches(HostApi.FIND_IMAGES, request)) {
      // Audit an image lookup only if it is refused, because hosts poll frequently.
      return auditedRequest.run(
          key -> authorizer.find(key, parse(body, HostApi.ImageSelector.class)));
    }
    HostApi.DiskPassphrase passphrase =
        auditedRequest.run(key ->
            matches(HostApi.CREATE_DISK_KEY, request)
                ? diskKeys.create(key, parse(body, HostApi.NewDiskKey.class), trace)
                : diskKeys.unwrap(key, parse(body, HostApi.DiskKey.class), trace));
    auditedRequest.resources.add(passphrase.wrapped().diskId().toString());
    auditedRequest.record(Outcome.ACCEPTED, Optional.empty());
    return passphrase;
  }

  /**
   * Authenticates a host by its {@link HostAccessKeyProof}, and authorizes it to read the snapshot.
   * Empty if the request has no proof.
   */
  Optional<TransferSetupHandler.AuthorizedTransfer> authorize(
      HttpServerRequest request, SnapshotId snapshot, TraceParent trace)
      throws HttpRefusalException {
    AuditedRequest auditedRequest = new AuditedRequest(request, READ_ACTION, trace);
    if (auditedRequest.proof.isEmpty()) {
      return Optional.empty();
    }
    auditedRequest.resources.add(snapshot.value());
    try {
      TransferSetupHandler.AuthorizedTransfer transfer =
          auditedRequest.run(key -> authorizeDownload(key, snapshot));
      if (recordedReads
              .asMap()
              .putIfAbsent(
                  List.of(auditedRequest.proof.get(), auditedRequest.address(), snapshot), true)
          == null) {
        auditedRequest.record(Outcome.ACCEPTED, Optional.empty());
      }
      return Optional.of(transfer);
    } catch (RefusedException e) {
      // Use the same HTTP statuses as for a refused ticket, so that clients handle both cases
      // alike.
      throw new HttpRefusalException(isTemporary(e) ? 503 : 401, e.refusal().message());
    }
  }

  private TransferSetupHandler.AuthorizedTransfer authorizeDownload(
      HostAccessKey key, SnapshotId snapshot) {
    TransferTicket.Download ticket =
        new TransferTicket.Download(
            key.account(),
            authorizer.region(),
            snapshot,
            authorizer.requireReadable(key, snapshot),
            Set.of(AccessRight.accessKey(key.accessKeyId())),
            Instant.MAX);
    StopSignal stop =
        () -> {
          try {
            var _ = authorizer.requireReadable(key, snapshot);
          } catch (RefusedException e) {
            throw new FailureException(
                isTemporary(e) ? FailureCode.AGENT_STOPPING : FailureCode.TICKET_REFUSED,
                e.refusal().message(),
                e);
          }
        };
    return new TransferSetupHandler.AuthorizedTransfer(ticket, stop);
  }

  private static boolean isTemporary(RefusedException refused) {
    return refused.refusal().code() == Refusal.Code.UNAVAILABLE;
  }

  private static <T> T parse(byte[] body, Class<T> type) {
    try {
      return ForwardCompatibleJson.read(body, type);
    } catch (IOException e) {
      throw RefusedException.invalid("", JsonErrorMessages.explain(e));
    }
  }

  /** One request, and what the audit log learns about it. */
  private final class AuditedRequest {

    private final HttpServerRequest request;
    private final String action;
    private final TraceParent trace;
    private final Optional<HostAccessKeyProof> proof;
    private final List<String> resources = new ArrayList<>();
    private Optional<HostAccessKey> caller = Optional.empty();

    AuditedRequest(HttpServerRequest request, String action, TraceParent trace) {
      this.request = request;
      this.action = action;
      this.trace = trace;
      String header = String.join(",", request.headers().getAll("Authorization"));
      this.proof =
          header.startsWith(SignedRequestFields.TICKET_SCHEME)
              ? HostAccessKeyProof.parse(
                  header.substring(SignedRequestFields.TICKET_SCHEME.length()))
              : Optional.empty();
    }

    /**
     * Authenticates the host, and runs {@code operation} with its access key. Writes an audit
     * record if the request is refused.
     */
    <T> T run(Function<HostAccessKey, T> operation) {
      String outcome = "refused";
      try {
        ReleaseHeader.findMismatch(
                request::getHeader, ProtocolVersion.OF_HOSTS, ProtocolVersion.FIRST_OF_HOSTS)
            .ifPresent(mismatch -> {
              throw RefusedException.unavailable(
                  "", mismatch.advice("region " + authorizer.region(), "this host"));
            });
        HostAccessKey key =
            authorizer.authenticate(
                proof.orElseThrow(() ->
                    new RefusedException(
                        RefusalReason.UNAUTHENTICATED, "", "the host's proof is missing")));
        caller = Optional.of(key);
        ConnectionGuard.connectionOf(request).markAuthenticated(key.accessKeyId());
        T result = operation.apply(key);
        outcome = "accepted";
        return result;
      } catch (RefusedException e) {
        Refusal refusal = e.refusal();
        record(
            refusal.reason().isDenial() ? Outcome.DENIED : Outcome.FAILED,
            Optional.of(refusal.code().name()));
        throw e;
      } finally {
        meters.counter(MetricNames.HOST_REQUESTS, "action", action, "outcome", outcome).increment();
      }
    }

    Optional<String> address() {
      return Optional.ofNullable(request.remoteAddress()).map(peer -> peer.hostAddress());
    }

    void record(Outcome outcome, Optional<String> code) {
      Who who =
          new Who(
              caller.map(key -> key.account().value()),
              Optional.empty(),
              caller
                  .map(HostAccessKey::accessKeyId)
                  .or(() -> proof.map(HostAccessKeyProof::accessKeyId).map(Who::sanitizeKeyId)),
              address());
      What what =
          AuditEntryWhatBuilder.builder()
              .action(action)
              .traceId(Optional.of(trace.traceId()))
              .resources(resources)
              .regions(List.of(authorizer.region().value()))
              .build();
      audit.record(new AuditEntry(who, what, List.of(), outcome, code, Optional.empty()));
    }
  }
}
