package io.sealift.agent.server.control;

import io.sealift.agent.certificate.ClientCertificates;
import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.patch.PatchService;
import io.sealift.agent.server.AgentHttpServer;
import io.sealift.agent.server.AgentResponseWriter;
import io.sealift.agent.server.CongestionControlTuner;
import io.sealift.agent.server.HostApiHandler;
import io.sealift.agent.server.TransferSetupHandler;
import io.sealift.agent.server.UserTransferDispatcher;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.model.TraceParent;
import io.sealift.net.dial.PortKind;
import io.sealift.net.server.PathProbeHandler;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyTestRequest;
import io.sealift.protocol.view.HostApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The HTTPS server of an agent's control port. It serves grants, manifests and fingerprint
 * exchanges to agents, authorizes users' uploads and downloads, tests keys for coordinators, and
 * serves {@link HostApi}. Every request except {@link HostApi#GREET} needs a ticket, or a host's
 * proof that it holds an access key.
 */
public final class ControlServer extends AgentHttpServer {
  private static final int MAX_BODY_BYTES = 96 << 10;

  private final Handlers handlers;
  private final UserTransferDispatcher transfers;
  private final Supplier<Endpoint> blockPort;
  private final String certificateSha256;
  private final TraceParentFactory traces = new TraceParentFactory();

  /**
   * Bundles the handlers of the control port's endpoints: grants, manifests, fingerprint replies,
   * key tests and the host API.
   */
  public static final class Handlers {
    private final DataKeyGrantHandler grants;
    private final ManifestHandler manifests;
    private final FingerprintReplyHandler fingerprintReplies;
    private final KeyTestHandler keyTests;
    private final HostApiHandler hosts;

    public Handlers(
        TicketAuthorizer authorizer,
        CommittedSnapshots snapshots,
        PatchService patches,
        Kms kms,
        HostApiHandler hosts) {
      this.fingerprintReplies = new FingerprintReplyHandler(authorizer, patches);
      this.hosts = hosts;
      this.grants = new DataKeyGrantHandler(authorizer, snapshots);
      this.manifests = new ManifestHandler(authorizer, snapshots);
      this.keyTests = new KeyTestHandler(authorizer, kms);
    }
  }

  /**
   * Creates a server that does not listen yet.
   *
   * @param blockPort supplies the address to which clients are sent for the data of their transfers
   */
  public ControlServer(
      Vertx vertx,
      TlsCertificate certificate,
      Handlers handlers,
      UserTransferDispatcher transfers,
      Supplier<Endpoint> blockPort) {
    super(
        vertx,
        serverOptions()
            .setSsl(true)
            .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
            .setKeyCertOptions(KeyCertOptions.wrap(certificate.keyManagers()))
            // A client certificate is optional, because users have none. Only agents that request a
            // grant need one.
            .setClientAuth(ClientAuth.REQUEST)
            .setTrustOptions(TrustOptions.wrap(ClientCertificates.trustAnyAgentKey()))
            .setHandle100ContinueAutomatically(true));
    this.handlers = handlers;
    this.transfers = transfers;
    this.blockPort = blockPort;
    this.certificateSha256 = certificate.sha256();
    serve(CongestionControlTuner::tune, new PathProbeHandler(PortKind.CONTROL, this::handle));
  }

  private void handle(HttpServerRequest request) {
    AgentResponseWriter responseWriter =
        new AgentResponseWriter(
            request, traces.next(request.headers().getAll(TraceParent.HEADER)), vertx);
    String path = String.valueOf(request.path());
    if (isStopping()) {
      responseWriter.refuse(new HttpRefusalException(503, "agent is stopping"));
    } else if (request.query() != null) {
      responseWriter.refuse(new HttpRefusalException(400, "a query is not allowed here"));
    } else if (path.equals(SourceControlPortClient.GRANTS_PATH)
        && request.method().equals(HttpMethod.POST)) {
      // Requests for grants and manifests have no body. One that is sent anyway is dropped unread.
      responseWriter.sendJsonFrom(
          () -> StrictJson.text(handlers.grants.handle(request, responseWriter.trace())));
    } else if (path.startsWith(SourceControlPortClient.MANIFESTS_PATH)
        && request.method().equals(HttpMethod.GET)) {
      responseWriter.sendJsonFrom(() -> handlers.manifests.handle(request));
    } else if (path.startsWith(FingerprintReply.PATH_PREFIX)
        && request.method().equals(HttpMethod.POST)) {
      respondToShortBody(
          request, responseWriter, body -> handlers.fingerprintReplies.handle(request, body));
    } else if (path.equals(KeyTestRequest.PATH) && request.method().equals(HttpMethod.POST)) {
      respondToShortBody(
          request,
          responseWriter,
          body -> handlers.keyTests.handle(request, body, responseWriter.trace()));

    } else if (HostApiHandler.matches(HostApi.GREET, request)) {
      responseWriter.sendJsonFrom(() ->
          StrictJson.text(
              handlers.hosts.greet(certificateSha256).withBlockPort(blockPort.get().port())));
    } else if (HostApiHandler.isPost(request)) {
      respondToShortBody(
          request,
          responseWriter,
          body ->
              StrictJson.text(handlers.hosts.handlePost(request, body, responseWriter.trace())));
    } else if (TransferSetupHandler.handles(request)
        || TransferSetupHandler.opensSession(request)) {
      readShortBody(
          request,
          responseWriter,
          body -> transfers.announce(request, body, responseWriter, blockPort.get()));
    } else if (!transfers.serveHashes(request, responseWriter)) {
      responseWriter.refuse(new HttpRefusalException(404, "no such resource"));
    }
  }

  /** Creates a response from a short request body. An exception becomes an error response. */
  private interface BodyHandler {
    @SuppressWarnings("checkstyle:IllegalThrows")
    String handle(byte[] body) throws Exception;
  }

  private static void respondToShortBody(
      HttpServerRequest request, AgentResponseWriter responseWriter, BodyHandler handler) {
    readShortBody(
        request, responseWriter, body -> responseWriter.sendJsonFrom(() -> handler.handle(body)));
  }

  private static void readShortBody(
      HttpServerRequest request, AgentResponseWriter responseWriter, Consumer<byte[]> receiver) {
    try {
      requireShortBody(request);
    } catch (HttpRefusalException e) {
      responseWriter.refuse(e);
      return;
    }
    // No failure handler is needed: reading the body fails only if the client has disconnected.
    request.body().onSuccess(body -> receiver.accept(body.getBytes()));
  }

  /** Refuses a body that is too long, or that has no declared length. */
  private static void requireShortBody(HttpServerRequest request) throws HttpRefusalException {
    String length = TicketAuthorizer.header(request, "Content-Length");
    if (!length.matches("[0-9]{1,6}") || Integer.parseInt(length) > MAX_BODY_BYTES) {
      throw new HttpRefusalException(413, "the body must have a length of at most 96 KiB");
    }
  }
}
