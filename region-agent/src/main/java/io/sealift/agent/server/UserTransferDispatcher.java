package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.TransferMemoryBudget;
import io.sealift.agent.server.PendingTransferRegistry.AnnouncedTransfer;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.AccessRight;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.protocol.message.BlockBitmap;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.runtime.telemetry.TraceScope;
import io.sealift.security.cipher.TransferCipher;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Routes users' uploads, downloads and read sessions to their handlers. For each segment or
 * session, the client first sends its ticket and a new transfer key to the control port, over TLS.
 * The block port then carries the bytes, sealed with the transfer key. So neither a ticket nor a
 * plain byte crosses the block port, and no user learns a stored data key.
 */
public final class UserTransferDispatcher implements AutoCloseable {

  private static final Pattern HASHES_PATH =
      Pattern.compile("/v1/downloads/(s-[a-z0-9]{1,32})/hashes");

  /**
   * How long a transfer may be queued before it is refused as busy. Less than the client's read
   * timeout of one minute.
   */
  private static final Duration MAX_QUEUE_WAIT = Duration.ofSeconds(30);

  private final RoleRuntime runtime;
  private final Vertx vertx;

  private final TransferSetupHandler setup;
  private final UploadHandler uploads;
  private final DownloadHandler downloads;
  private final TraceParentFactory traces = new TraceParentFactory();
  private final FairTransferExecutor transferExecutor;
  private final FairTransferExecutor readExecutor;

  /** Creates a dispatcher that runs as many concurrent transfers as the memory budget allows. */
  public UserTransferDispatcher(
      RoleRuntime runtime,
      Vertx vertx,
      TransferSetupHandler setup,
      UploadHandler uploads,
      DownloadHandler downloads,
      TransferMemoryBudget memory) {
    this.runtime = runtime;
    this.vertx = vertx;

    this.setup = setup;
    this.uploads = uploads;
    this.downloads = downloads;
    this.transferExecutor = new FairTransferExecutor(runtime, memory.maxUserTransfers());
    this.readExecutor = new FairTransferExecutor(runtime, memory.maxReads());
  }

  public void announce(
      HttpServerRequest request,
      byte[] body,
      AgentResponseWriter responseWriter,
      Endpoint blockPort) {
    responseWriter.sendJsonFrom(
        () -> StrictJson.text(setup.accept(request, body, responseWriter.trace(), blockPort)));
  }

  /**
   * Serves a block port request for an upload, download or read that the client has registered at
   * the control port. Returns false if the request is for something else.
   */
  public boolean serve(HttpServerRequest request) {
    Optional<BlockReadRequest> readRequest =
        request.method().equals(HttpMethod.GET)
            ? BlockReadRequest.parse(
                String.valueOf(request.path()),
                String.valueOf(request.getHeader(BlockBitmap.HEADER)))
            : Optional.empty();
    if (readRequest.isEmpty() && !TransferSetupHandler.handles(request)) {
      return false;
    }
    Optional<AnnouncedTransfer> announced =
        readRequest.isEmpty()
            ? setup.start(request)
            : setup
                .sessions()
                .authenticate(
                    readRequest.get(),
                    String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION)));
    if (announced.isPresent()) {
      ConnectionGuard.connectionOf(request).markAuthenticated("transfers");
    }
    AgentResponseWriter responseWriter =
        new AgentResponseWriter(
            request, announced.map(AnnouncedTransfer::trace).orElseGet(traces::newTrace), vertx);
    if (announced.isEmpty()) {
      responseWriter.refuse(
          new HttpRefusalException(401, "the transfer is not announced, or has started"));
    } else if (readRequest.isPresent()) {
      serveRead(request, announced.get(), readRequest.get(), responseWriter);
    } else {
      serve(request, announced.get(), responseWriter);
    }
    return true;
  }

  private void serve(
      HttpServerRequest request, AnnouncedTransfer transfer, AgentResponseWriter responseWriter) {
    int segment = Integer.parseInt(request.path().substring(request.path().lastIndexOf('/') + 1));
    Optional<AttemptContext> attempt =
        transfer.ticket() instanceof TransferTicket.Upload ticket
            ? Optional.of(uploads.begin(ticket, segment, transfer.trace()))
            : Optional.empty();
    StopSignal stop =
        () -> {
          transfer.stop().check();
          if (attempt.isPresent()) {
            attempt.get().check();
          }
        };
    HttpBodyTransport transport = HttpBodyTransport.duplex(runtime, request, stop);
    SealedChannel channel =
        new SealedChannel(runtime, transport, TransferCipher.ofAgent(transfer.key()), stop);
    responseWriter.sealWith(channel);
    run(
        transferExecutor,
        transfer.ticket(),
        responseWriter,
        () -> {
          if (attempt.isPresent() && request.path().startsWith("/v1/links/")) {
            uploads.link(attempt.get(), transfer, channel);
          } else if (attempt.isPresent()) {
            uploads.handle(attempt.get(), transfer, segment, channel);
          } else {
            downloads.handle(transfer, segment, channel);
          }
        },
        () -> {
          channel.close();
          transport.close();
          responseWriter.endSealed();
        });
  }

  private void serveRead(
      HttpServerRequest request,
      AnnouncedTransfer session,
      BlockReadRequest readRequest,
      AgentResponseWriter responseWriter) {
    SealedChannel channel =
        new SealedChannel(
            runtime,
            HttpBodyTransport.writeOnly(runtime, request, session.stop()),
            TransferCipher.ofAgent(readRequest.responseKey(session.key())),
            session.stop());
    responseWriter.sealWith(channel);
    run(
        readExecutor,
        session.ticket(),
        responseWriter,
        () -> downloads.read(session, readRequest, channel),
        () -> {
          channel.close();
          responseWriter.endSealed();
        });
  }

  /**
   * Answers a request at the control port for the hashes of a disk's segments. Returns false if the
   * request is for something else.
   */
  public boolean serveHashes(HttpServerRequest request, AgentResponseWriter responseWriter) {
    Matcher path = HASHES_PATH.matcher(String.valueOf(request.path()));
    if (!request.method().equals(HttpMethod.GET) || !path.matches()) {
      return false;
    }
    SnapshotId snapshot = new SnapshotId(path.group(1));
    // Check the ticket first, so that an unauthenticated request cannot occupy a transfer slot.
    vertx
        .executeBlocking(
            () -> setup.authorize(request, "downloads", snapshot, responseWriter.trace()).ticket(),
            false)
        .onSuccess(ticket ->
            run(
                readExecutor,
                ticket,
                responseWriter,
                () ->
                    responseWriter.sendJson(
                        StrictJson.text(downloads.segments(ticket, responseWriter.trace()))),
                () -> {}))
        .onFailure(responseWriter::fail);
    return true;
  }

  /** Work on a transfer, on a separate thread. An exception becomes an error response. */
  private interface Work {
    @SuppressWarnings("checkstyle:IllegalThrows")
    void run() throws Exception;
  }

  /**
   * Runs {@code work} within the user's limit of concurrent transfers. {@code end} always runs
   * last, even if the request is refused.
   */
  // Every exception must end the request. Otherwise the client would wait until its timeout.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private void run(
      FairTransferExecutor targetExecutor,
      TransferTicket.OfUser ticket,
      AgentResponseWriter responseWriter,
      Work work,
      Runnable cleanup) {
    // Reads are limited per access key: hosts share an account, and one must not starve the rest.
    Object user =
        targetExecutor == readExecutor
            ? ticket.rights().stream().filter(AccessRight::namesAccessKey).toList()
            : ticket.account();
    Runnable refuseAsBusy =
        () -> {
          responseWriter.refuse(
              new HttpRefusalException(429, "the agent is busy with other transfers"));
          cleanup.run();
        };
    // The queue timer must be cancelled, or it would keep a finished transfer's buffers alive.
    AtomicLong timerId = new AtomicLong();
    Runnable transfer =
        () ->
            TraceScope.run(
                responseWriter.trace(),
                () -> {
                  vertx.cancelTimer(timerId.get());
                  try {
                    work.run();
                  } catch (Exception | Error e) {
                    responseWriter.fail(e);
                  } finally {
                    cleanup.run();
                  }
                });
    if (targetExecutor == readExecutor) {
      // Free the slot when the client disconnects, even if a disk read hangs. The store itself
      // limits the number of hung reads.
      responseWriter.whenAbandoned(() -> readExecutor.release(user, transfer));
    }
    timerId.set(
        vertx.setTimer(
            MAX_QUEUE_WAIT.toMillis(),
            firedId -> {
              if (targetExecutor.cancelQueued(user, transfer)) {
                refuseAsBusy.run();
              }
            }));
    try {
      targetExecutor.execute(user, transfer);
    } catch (RejectedExecutionException e) {
      vertx.cancelTimer(timerId.get());
      refuseAsBusy.run();
    }
  }

  @Override
  public void close() {
    transferExecutor.close();
    readExecutor.close();
  }
}
