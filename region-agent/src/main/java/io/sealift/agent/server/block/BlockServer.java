package io.sealift.agent.server.block;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.server.AgentHttpServer;
import io.sealift.agent.server.BodyReader;
import io.sealift.agent.server.CongestionControlTuner;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.SegmentPart;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.PatchPendingException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.net.dial.PortKind;
import io.sealift.net.http.ByteRange;
import io.sealift.net.server.PathProbeHandler;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.schedule.UnhandledFailures;
import io.sealift.runtime.telemetry.MetricNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The block port: sends sealed segment files and patches to agents with a pull ticket, and carries
 * the sealed bytes of users' transfers.
 */
public final class BlockServer extends AgentHttpServer {
  private static final Logger LOGGER = LoggerFactory.getLogger(BlockServer.class);

  private static final int STATUS_DAMAGED = 422;
  private static final int STATUS_KEY_SERVICE_UNAVAILABLE = 424;
  private static final int STATUS_STORE_UNAVAILABLE = 502;

  /** The HTTP status if a patch or block check is unavailable. Whole blocks may still be pulled. */
  private static final int STATUS_UNSUPPORTED = 409;

  /** How long a request waits for a patch: less than the client's read timeout of 15 s. */
  private static final Duration PATCH_TIMEOUT = Duration.ofSeconds(10);

  /** The file of a segment, and the part of it that was requested. */
  private record Selection(SnapshotId snapshot, int segment, Path file, ByteRange range) {}

  private final Scheduler scheduler;
  private final SendfileWatchdog sendfileWatchdog = new SendfileWatchdog();
  private final TicketAuthorizer authorizer;
  private final BlockPortContent content;
  private final Predicate<HttpServerRequest> userTransferHandler;

  private final SendfileByteCounter sendfileCounter;
  private final Counter patchBytes;
  private final BufferedSegmentSender sender;
  private final TransferFailureCache failures = new TransferFailureCache();

  /**
   * Creates the server. {@code userTransferHandler} handles user transfers, and returns false for
   * the rest.
   */
  public BlockServer(
      Scheduler scheduler,
      Vertx vertx,
      TicketAuthorizer authorizer,
      BlockPortContent content,
      Predicate<HttpServerRequest> userTransferHandler,
      MeterRegistry meters) {
    super(vertx, serverOptions());
    this.scheduler = scheduler;
    this.authorizer = authorizer;
    this.content = content;
    this.userTransferHandler = userTransferHandler;
    this.sendfileCounter = new SendfileByteCounter(meters);
    this.patchBytes = meters.counter(MetricNames.BYTES, "path", "patch");
    this.sender =
        new BufferedSegmentSender(
            vertx, new Semaphore((int) Math.min(content.relayBytes(), Integer.MAX_VALUE)), meters);
    serve(
        connection -> {
          new TrafficShaper(content.sendLimit()).addTo(connection);
          sendfileCounter.addTo(connection);
          CongestionControlTuner.tune(connection);
          BodyReader.allowLargeReads(connection);
        },
        new PathProbeHandler(PortKind.BLOCK, this::handle));
  }

  private void handle(HttpServerRequest request) {
    sendfileCounter.notePathOf(request);
    if (!isStopping() && userTransferHandler.test(request)) {
      return;
    }
    // Checking signatures and reading manifests would block the event loop.
    respond(request, vertx.executeBlocking(() -> prepareResponse(request), false));
  }

  private void respond(HttpServerRequest request, Future<Runnable> responseAction) {
    responseAction
        .onSuccess(Runnable::run)
        // Send the error from a worker thread, because signing it would block the event loop.
        .onFailure(error ->
            vertx.executeBlocking(Executors.callable(() -> refuse(request, error)), false));
  }

  /** Validates and authorizes the request, and returns an action that sends the response. */
  private Runnable prepareResponse(HttpServerRequest request) throws HttpRefusalException {
    if (isStopping()) {
      throw new HttpRefusalException(503, "agent is stopping");
    }
    BlockPortUrlPath path = BlockPortUrlPath.parse(String.valueOf(request.path())).orElse(null);
    if (path == null || request.query() != null) {
      throw new HttpRefusalException(404, "no such resource");
    }
    if (!request.method().equals(HttpMethod.GET)) {
      throw new HttpRefusalException(405, "only GET is served here");
    }
    TransferTicket.Pull ticket = authorize(request, path.snapshot(), path.segment());
    if (ticket.leavesRegion() && content.sendLimit().isOff()) {
      throw new HttpRefusalException(503, "the send limit of the region is off");
    }
    Optional<String> damage = failures.take(path.snapshot(), path.segment());
    if (damage.isPresent()) {
      throw new HttpRefusalException(STATUS_DAMAGED, damage.get());
    }
    ByteRange range =
        ByteRange.parse(TicketAuthorizer.header(request, "Range"))
            .orElseThrow(() -> new HttpRefusalException(400, "range must be bytes=<first>-<last>"));
    Runnable response =
        switch (path.kind()) {
          case SEGMENTS -> prepareSegment(request, path.snapshot(), path.segment(), range);
          case PATCHES -> preparePatch(request, ticket, PatchKind.SHARED, path.segment(), range);
          case FINGERPRINT_BASED_PATCHES ->
              preparePatch(request, ticket, PatchKind.FINGERPRINT_BASED, path.segment(), range);
          case CHECKS -> prepareCheck(request, ticket, path);
        };
    return TrafficShaper.withSendLimit(request, ticket, response);
  }

  private Runnable prepareCheck(
      HttpServerRequest request, TransferTicket.Pull ticket, BlockPortUrlPath path)
      throws HttpRefusalException {
    try {
      content.checker().check(ticket, path.segment(), path.block());
      return () -> partialContent(request, new ByteRange(0, 1), 1).end("\n");
    } catch (StoreException e) {
      throw toRefusal(e);
    } catch (FailureException e) {
      throw new HttpRefusalException(STATUS_UNSUPPORTED, String.valueOf(e.getMessage()));
    }
  }

  /** Answers with a range of a patch, after a short wait if it is being made. */
  private Runnable preparePatch(
      HttpServerRequest request,
      TransferTicket.Pull ticket,
      PatchKind kind,
      int segment,
      ByteRange range)
      throws HttpRefusalException {
    CompletableFuture<Path> patchFile;
    try {
      patchFile = scheduler.orTimeout(content.patches().get(ticket, kind, segment), PATCH_TIMEOUT);
    } catch (FailureException e) {
      throw toPatchRefusal(e);
    }
    return () ->
        respond(
            request,
            Future.fromCompletionStage(patchFile, vertx.getOrCreateContext())
                .recover(error -> Future.failedFuture(toPatchRefusal(error)))
                .compose(
                    file -> vertx.executeBlocking(() -> sendPatch(request, file, range), false)));
  }

  private Runnable sendPatch(HttpServerRequest request, Path file, ByteRange range)
      throws HttpRefusalException {
    long length = file.toFile().length();
    if (range.end() > length) {
      throw new HttpRefusalException(STATUS_UNSUPPORTED, "the patch was deleted or replaced");
    }
    return () -> {
      if (!request.response().closed()) {
        var _ = partialContent(request, range, length);
        TrafficShaper.sendFile(request, file, range)
            .onSuccess(sent -> patchBytes.increment((double) range.length()))
            .onFailure(error -> request.connection().close());
      }
    };
  }

  /** Maps a failure to provide a patch to an HTTP error. Outages get a status that is retried. */
  private static HttpRefusalException toPatchRefusal(Throwable error) {
    Throwable cause =
        error instanceof CompletionException
            ? Objects.requireNonNullElse(error.getCause(), error)
            : error;
    String reason = String.valueOf(cause.getMessage());
    if (cause instanceof PatchPendingException pending) {
      return new HttpRefusalException(pending.status(), reason);
    }
    if (cause instanceof FailureException failure) {
      return new HttpRefusalException(
          switch (failure.code()) {
            case KEY_SERVICE_UNAVAILABLE -> STATUS_KEY_SERVICE_UNAVAILABLE;
            case STORE_UNAVAILABLE -> STATUS_STORE_UNAVAILABLE;
            case AGENT_STOPPING -> 503;
            default -> STATUS_UNSUPPORTED;
          },
          reason);
    }
    return new HttpRefusalException(
        PatchPendingException.STATUS_COMPUTING, "the patch is being made");
  }

  private static HttpServerResponse partialContent(
      HttpServerRequest request, ByteRange range, long fileLength) {
    return request
        .response()
        .setStatusCode(206)
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream")
        .putHeader(HttpHeaders.CONTENT_RANGE, range.contentRange(fileLength));
  }

  /** Returns an action that sends a range of the segment's stored file, rather than a patch. */
  private Runnable prepareSegment(
      HttpServerRequest request, SnapshotId snapshot, int segment, ByteRange range)
      throws HttpRefusalException {
    SegmentPart part = find(snapshot, segment, range);
    StoredFile file = part.file();
    if (range.end() > part.end()) {
      file.close();
      throw new HttpRefusalException(416, "range ends after the segment's end");
    }
    Runnable sendBody;
    if (file.localFile().isPresent()) {
      file.close();
      sendBody =
          () ->
              send(
                  request,
                  new Selection(snapshot, segment, file.localFile().get(), part.inFile(range)));
    } else {
      sendBody = sender.prepare(request, file, part.inFile(range), content.sendLimit().isLimited());
    }
    return () -> {
      var _ = partialContent(request, range, part.end());
      sendBody.run();
    };
  }

  private TransferTicket.Pull authorize(HttpServerRequest request, SnapshotId snapshot, int segment)
      throws HttpRefusalException {
    TransferTicket.Pull pull = authorizer.require(request, TransferTicket.Pull.class);
    if (!pull.snapshotId().equals(snapshot)
        || segment < pull.firstSegment()
        || segment >= pull.endSegment()) {
      throw new HttpRefusalException(401, "ticket is for something else");
    }
    AgentRegistered agent = authorizer.authenticateCaller(request, pull.target());
    LOGGER
        .atDebug()
        .addKeyValue("agentId", agent.agentId())
        .addKeyValue("snapshotId", snapshot)
        .log("pull accepted");
    return pull;
  }

  private SegmentPart find(SnapshotId snapshot, int segment, ByteRange range)
      throws HttpRefusalException {
    try {
      return content
          .segments()
          .find(snapshot, segment, range)
          .orElseThrow(() -> new HttpRefusalException(404, "no such committed segment"));
    } catch (KmsException e) {
      throw new HttpRefusalException(
          STATUS_KEY_SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
    } catch (StoreException e) {
      LOGGER
          .atWarn()
          .addKeyValue("snapshotId", snapshot)
          .setCause(e)
          .log("segment cannot be served");
      throw toRefusal(e);
    }
  }

  /** Maps a store's failure to a status, which tells permanent damage from an outage. */
  private static HttpRefusalException toRefusal(StoreException error) {
    return new HttpRefusalException(
        switch (error.code()) {
          case SOURCE_CORRUPT -> STATUS_DAMAGED;
          case NEEDS_UPGRADE -> NewerReleaseException.HTTP_STATUS;
          case STORE_UNAVAILABLE -> STATUS_STORE_UNAVAILABLE;
          default -> 500;
        },
        String.valueOf(error.getMessage()));
  }

  private void send(HttpServerRequest request, Selection selection) {
    var response = request.response();
    if (response.closed()) {
      return;
    }

    ByteRange range = selection.range();
    Runnable endWatch =
        sendfileWatchdog.begin(
            selection.snapshot(), selection.segment(), vertx.getOrCreateContext());
    TrafficShaper.sendFile(request, selection.file(), range)
        .onComplete(sent -> endWatch.run())
        .onFailure(error -> {
          // Log at debug level, as clients often disconnect. noteDamage handles disk errors.
          LOGGER.atDebug().setCause(error).log("segment was not sent to its end");
          recordDamage(selection, error);
          request.connection().close();
        });
  }

  /** Passes each segment whose {@code sendfile} hangs to {@code onHang}. Call every second. */
  public void watch(ObjIntConsumer<SnapshotId> onHang) {
    sendfileWatchdog.checkForHangs(onHang);
  }

  private void recordDamage(Selection selection, Throwable error) {
    if (error instanceof IOException cause) {
      String name =
          "segment %d of snapshot %s".formatted(selection.segment(), selection.snapshot());
      StoreException readFailure = StoreException.ofSegment(name, cause);
      if (readFailure.code() == FailureCode.SOURCE_CORRUPT) {
        LOGGER
            .atWarn()
            .addKeyValue("reason", readFailure.getMessage())
            .log("segment cannot be served");
        failures.put(
            selection.snapshot(), selection.segment(), String.valueOf(readFailure.getMessage()));
      }
    }
  }

  private void refuse(HttpServerRequest request, Throwable error) {
    var response = request.response();
    if (response.closed()) {
      return;
    }
    if (error instanceof HttpRefusalException refusal) {
      LOGGER
          .atLevel(
              refusal.status() == PatchPendingException.STATUS_COMPUTING ? Level.DEBUG : Level.INFO)
          .addKeyValue("path", request.path())
          .addKeyValue("reason", refusal.getMessage())
          .log("pull refused");
      authorizer.refuse(request, refusal);
    } else {
      UnhandledFailures.report(LOGGER, error).log("pull failed");
      authorizer.refuse(request, new HttpRefusalException(500, "internal error"));
    }
  }
}
