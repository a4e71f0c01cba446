package io.sealift.agent.grant;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.transfer.AgentSigner;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.SignedRequestFields;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.net.http.BufferedResponse;
import io.sealift.protocol.message.AgentErrorResponse;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Requests the data keys and manifests of snapshots from agents of the source region, and answers
 * their requests for fingerprints. Safe for use by many threads.
 */
public final class SourceControlPortClient {
  public static final String GRANTS_PATH = "/v1/grants";

  /** The path prefix for manifests, which is followed by the snapshot's id. */
  public static final String MANIFESTS_PATH = "/v1/manifests/";

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The timeout for receiving a whole response. It allows for a 9 MiB manifest (a full 2 TiB disk)
   * at 1 Mbit/s.
   */
  private static final Duration BODY_TIMEOUT = Duration.ofSeconds(75);

  private static final int MAX_GRANT_BYTES = 4096;

  private final RoleRuntime runtime;
  private final AgentSigner signer;
  private final GrantKeyPair grantKeys;
  private final Transport transport;

  /** One call of a control port. The timeout limits the wait for the start of the response. */
  public record Request(
      AgentRegistered agent,
      SignedRequestFields fields,
      Map<String, String> headers,
      Duration timeout) {
    /** Leaves out the headers, because they contain the ticket. */
    @Override
    public String toString() {
      return fields.toString();
    }
  }

  /** Sends requests. Cancelling the result ends the call. */
  @FunctionalInterface
  public interface Transport {
    CompletableFuture<BufferedResponse> fetch(Request request, byte[] body, int maxResponseBytes);
  }

  /**
   * Creates a client for requests to other agents.
   *
   * @param signer signs requests as this agent
   * @param grantKeys the key pair that this agent registered for grants
   * @param transport presents the certificate that this agent registered
   */
  public SourceControlPortClient(
      RoleRuntime runtime, AgentSigner signer, GrantKeyPair grantKeys, Transport transport) {
    this.runtime = runtime;
    this.transport = transport;
    this.signer = signer;
    this.grantKeys = grantKeys;
  }

  /**
   * Requests the data key of the ticket's snapshot. The caller must close the key.
   *
   * @param expectedSealId the seal id that the snapshot must still have; another id means that it
   *     was replaced
   * @param trace the span that needs the key
   * @throws FailureException with {@code SOURCE_UNREACHABLE} without a usable response, {@code
   *     SOURCE_GONE} if the snapshot was deleted or replaced, {@code TICKET_REFUSED}, {@code
   *     NEEDS_UPGRADE}, or the code of the source's key service or store
   */
  public DataKey request(
      AgentRegistered agent,
      String ticket,
      SealId expectedSealId,
      TraceParent trace,
      StopSignal stop)
      throws FailureException {
    Request request =
        request(
            agent, new SignedRequestFields("POST", GRANTS_PATH, ticket), trace, RESPONSE_TIMEOUT);
    return openGrant(
        grantKeys,
        agent.agentId(),
        awaitBody(agent, transport.fetch(request, new byte[0], MAX_GRANT_BYTES), stop),
        ticket,
        expectedSealId);
  }

  /**
   * Requests the manifest file of a snapshot, which is not authenticated yet.
   *
   * @param ticket the ticket for the snapshot's segments
   * @param trace the span that needs the manifest
   * @throws FailureException with {@code SOURCE_UNREACHABLE} without a usable response, {@code
   *     SOURCE_GONE} if the snapshot was deleted, {@code TICKET_REFUSED}, or the code of the
   *     source's store
   */
  public String fetchManifest(
      AgentRegistered agent, SnapshotId snapshot, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    SignedRequestFields fields = new SignedRequestFields("GET", MANIFESTS_PATH + snapshot, ticket);
    return awaitBody(
        agent,
        transport.fetch(
            request(agent, fields, trace, RESPONSE_TIMEOUT), new byte[0], ManifestCodec.MAX_LENGTH),
        stop);
  }

  /**
   * Sends a reply in a fingerprint exchange. Returns the source's next question, or empty if it has
   * none.
   *
   * @param ticket the ticket for the snapshot's segments
   * @throws FailureException with {@code UNSUPPORTED} if the source refuses the exchange or its
   *     question is malformed; otherwise as {@link #fetchManifest} does
   */
  public Optional<byte[]> exchangeFingerprints(
      AgentRegistered agent,
      SnapshotId snapshot,
      String ticket,
      FingerprintReply reply,
      TraceParent trace,
      StopSignal stop)
      throws FailureException {
    Request request =
        request(
            agent,
            new SignedRequestFields("POST", FingerprintReply.PATH_PREFIX + snapshot, ticket),
            trace,
            BODY_TIMEOUT);
    return parseQuestion(
        awaitBody(
            agent,
            transport.fetch(request, reply.encode(), 2 * FingerprintExchange.MAX_OUTLINE_BYTES),
            stop));
  }

  static Optional<byte[]> parseQuestion(String body) throws FailureException {
    try {
      byte[] question =
          ForwardCompatibleJson.read(
                  body.getBytes(StandardCharsets.UTF_8), FingerprintQuestion.class)
              .question();
      return question.length > 0 ? Optional.of(question) : Optional.empty();
    } catch (IOException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, "the source's question is malformed", e);
    }
  }

  /**
   * The source agent's next request for fingerprints, which it sends as the HTTP response to a
   * {@link FingerprintReply}.
   *
   * @param question base64 in JSON; empty if the fingerprint exchange is complete
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  public record FingerprintQuestion(byte[] question) {}

  private Request request(
      AgentRegistered agent, SignedRequestFields fields, TraceParent trace, Duration timeout) {
    Map<String, String> headers =
        Map.of(
            "Authorization",
            SignedRequestFields.TICKET_SCHEME + fields.ticket(),
            SignedRequestFields.HEADER,
            signer.header(fields),
            TraceParent.HEADER,
            trace.header());
    return new Request(agent, fields, headers, timeout);
  }

  private String awaitBody(
      AgentRegistered agent, CompletableFuture<BufferedResponse> responseFuture, StopSignal stop)
      throws FailureException {
    BufferedResponse response = await(runtime.orTimeout(responseFuture, BODY_TIMEOUT), agent, stop);
    if (response.status() != 200) {
      throw toFailure(agent.agentId(), response.status(), response.text());
    }
    return response.text();
  }

  private BufferedResponse await(
      CompletableFuture<BufferedResponse> responseFuture, AgentRegistered agent, StopSignal stop)
      throws FailureException {
    try {
      stop.check();
      InterruptibleWaits.awaitEnd(runtime, responseFuture, stop);
      return responseFuture.join();
    } catch (CompletionException e) {
      throw new FailureException(
          FailureCode.SOURCE_UNREACHABLE,
          "cannot ask agent %s at %s: %s"
              .formatted(agent.agentId(), agent.controlEndpoint(), reason(e)),
          e);

    } finally {
      responseFuture.cancel(true);
    }
  }

  private static String reason(CompletionException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    return cause instanceof IOException && cause.getMessage() != null
        ? cause.getMessage()
        : cause.getClass().getSimpleName();
  }

  static DataKey openGrant(
      GrantKeyPair grantKeys, AgentId agent, String body, String ticket, SealId expectedSealId)
      throws FailureException {
    try {
      SealedGrant grant =
          ForwardCompatibleJson.read(body.getBytes(StandardCharsets.UTF_8), SealedGrant.class);
      if (!grant.sealId().equals(expectedSealId)) {
        throw new FailureException(
            FailureCode.SOURCE_GONE,
            "the source snapshot now holds %s, not %s".formatted(grant.sealId(), expectedSealId));
      }
      return grantKeys
          .open(grant, ticket)
          .orElseThrow(() -> unreachable(agent, "cannot open the grant for " + grant.sealId()));
    } catch (IOException e) {
      throw unreachable(agent, "its grant is malformed");
    }
  }

  static FailureException toFailure(AgentId agent, int status, String body) {
    return switch (status) {
      case 401 ->
          new FailureException(
              FailureCode.TICKET_REFUSED,
              "agent %s refuses the request: %s".formatted(agent, oneLine(body)));
      case 403, 422, 502 -> parseErrorResponse(agent, body);
      case 404 -> new FailureException(FailureCode.SOURCE_GONE, oneLine(body));
      case NewerReleaseException.HTTP_STATUS ->
          new FailureException(
              FailureCode.NEEDS_UPGRADE,
              "agent %s refuses the request: %s".formatted(agent, oneLine(body)));
      case 400, 409 -> new FailureException(FailureCode.UNSUPPORTED, oneLine(body));
      default -> unreachable(agent, "it answered " + status);
    };
  }

  private static FailureException parseErrorResponse(AgentId agent, String body) {
    try {
      AgentErrorResponse error = AgentErrorResponse.read(body);
      return new FailureException(error.code(), oneLine(error.message()));
    } catch (IOException e) {
      return unreachable(agent, "its refusal is malformed");
    }
  }

  private static FailureException unreachable(AgentId agent, String reason) {
    return new FailureException(
        FailureCode.SOURCE_UNREACHABLE, "cannot ask agent %s: %s".formatted(agent, reason));
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("[^\\x20-\\x7e]", "?");
  }
}
