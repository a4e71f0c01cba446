package io.sealift.agent.server;

import io.sealift.agent.server.PendingTransferRegistry.AnnouncedTransfer;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.model.IdSource;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.security.cipher.TransferCipher;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles the control port request with which a client announces a read session, or the upload or
 * download of one segment. After this authorization, the client transfers the data at the block
 * port. Safe for use by many threads.
 */
public final class TransferSetupHandler {
  static final Pattern TRANSFER_PATH =
      Pattern.compile("/v1/(uploads|links|downloads)/(s-[a-z0-9]{1,32})/(\\d{1,9})");

  private static final Pattern SESSION_PATH = Pattern.compile("/v1/(reads)/(s-[a-z0-9]{1,32})");

  private final ReadSessions sessions;
  private final TicketAuthorizer authorizer;
  private final HostApiHandler hosts;
  private final IdSource ids;
  private final PendingTransferRegistry pendingTransfers;

  public TransferSetupHandler(
      TicketAuthorizer authorizer, HostApiHandler hosts, RoleRuntime runtime) {
    this.authorizer = authorizer;
    this.hosts = hosts;
    this.ids = runtime.ids();
    this.sessions = new ReadSessions(runtime);
    this.pendingTransfers = new PendingTransferRegistry(runtime::nanoTime);
  }

  /** Whether a request, at the control port or the block port, is for the transfer of a segment. */
  public static boolean handles(HttpServerRequest request) {
    return request.method().equals(HttpMethod.POST)
        && TRANSFER_PATH.matcher(String.valueOf(request.path())).matches();
  }

  /**
   * Whether this is the POST to the control port with which a client asks to open a read session.
   */
  public static boolean opensSession(HttpServerRequest request) {
    return request.method().equals(HttpMethod.POST)
        && SESSION_PATH.matcher(String.valueOf(request.path())).matches();
  }

  /**
   * Authorizes and registers the transfer that a client announces. Returns the block port's
   * address, and the id with which the client starts the transfer there.
   */
  SegmentTransferHandshake.Ready accept(
      HttpServerRequest request, byte[] body, TraceParent trace, Endpoint blockPort)
      throws HttpRefusalException {
    boolean isSession = opensSession(request);
    Matcher path = (isSession ? SESSION_PATH : TRANSFER_PATH).matcher(request.path());
    if (!path.matches()) {
      throw new HttpRefusalException(404, "no such resource");
    }
    AuthorizedTransfer authorized =
        authorize(request, path.group(1), new SnapshotId(path.group(2)), trace);
    SegmentTransferHandshake.Start start = parseStart(body);
    String id = ids.next();
    AnnouncedTransfer transfer =
        new AnnouncedTransfer(
            request.path(),
            authorized.ticket(),
            authorized.stop(),
            transferKey(start),
            start.transfer().orElse(TransferMode.FULL),
            trace);
    if (isSession) {
      sessions.add(id, transfer);
    } else {
      pendingTransfers.add(id, transfer);
    }
    return new SegmentTransferHandshake.Ready(blockPort, id);
  }

  /** An authorized transfer. {@code stop} ends it when the user's permission ends. */
  record AuthorizedTransfer(TransferTicket.OfUser ticket, StopSignal stop) {}

  /**
   * Authorizes a transfer by the request's ticket, or by a host's proof that it holds an access
   * key.
   *
   * @param kind as in the path: {@code uploads}, {@code links}, {@code downloads} or {@code reads}
   */
  AuthorizedTransfer authorize(
      HttpServerRequest request, String kind, SnapshotId snapshot, TraceParent trace)
      throws HttpRefusalException {
    boolean isUpload = kind.equals("uploads") || kind.equals("links");
    Optional<AuthorizedTransfer> hostTransfer =
        isUpload ? Optional.empty() : hosts.authorize(request, snapshot, trace);
    if (hostTransfer.isPresent()) {
      return hostTransfer.get();
    }
    Class<? extends TransferTicket.OfUser> type =
        isUpload ? TransferTicket.Upload.class : TransferTicket.Download.class;
    TransferTicket.OfUser ticket = authorizer.require(request, type);
    if (!ticket.snapshotId().equals(snapshot)) {
      throw new HttpRefusalException(401, "ticket is for something else");
    }
    return new AuthorizedTransfer(
        ticket,
        kind.equals("reads")
            ? authorizer.untilExpiry(request, ticket)
            : authorizer.untilWithdrawn(request, ticket));
  }

  /**
   * Starts the transfer that this block port request refers to. Returns empty if the client has not
   * registered the transfer at the control port.
   */
  Optional<AnnouncedTransfer> start(HttpServerRequest request) {
    return pendingTransfers.claim(
        String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION)), request.path());
  }

  ReadSessions sessions() {
    return sessions;
  }

  private static SegmentTransferHandshake.Start parseStart(byte[] body)
      throws HttpRefusalException {
    try {
      return ForwardCompatibleJson.read(body, SegmentTransferHandshake.Start.class);
    } catch (IOException e) {
      throw new HttpRefusalException(400, "the body is malformed");
    }
  }

  private static byte[] transferKey(SegmentTransferHandshake.Start start)
      throws HttpRefusalException {
    byte[] key = decode(start.key());
    if (key.length != TransferCipher.KEY_LENGTH) {
      throw new HttpRefusalException(
          400, "key must have %d bytes".formatted(TransferCipher.KEY_LENGTH));
    }
    return key;
  }

  private static byte[] decode(String base64) throws HttpRefusalException {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new HttpRefusalException(400, "the body is malformed");
    }
  }
}
