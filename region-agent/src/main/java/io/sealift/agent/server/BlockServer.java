package io.sealift.agent.server;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.snapshot.PatchKind;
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
import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.ticket.TransferTicket;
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

  private static final int DAMAGED = 422;
  private static final int KEY_AWAY = 424;
  private static final int STORE_AWAY = 502;

  /** The HTTP status if a patch or block check is unavailable. Whole blocks may still be pulled. */
  private static final int UNABLE = 409;

  /** How long a request waits for a patch: less than the client's read timeout of 15 s. */
  private static final Duration PATCH_WAIT = Duration.ofSeconds(10);

  /** The file of a segment, and the part of it that was requested. */
  private record Selection(SnapshotId snapshot, int segment, Path file, ByteRange range) {}

  private final Scheduler timers;
  private final SendfileWatchdog sends = new SendfileWatchdog();
  private final TicketAuthorizer gate;
  private final BlockPortContent content;
  private final Predicate<HttpServerRequest> users;

  private final SendfileByteCounter fileRegions;
  private final Counter patchBytes;
  private final BufferedSegmentSender relay;
  private final TransferFailureCache broken = new TransferFailureCache();

  /** Creates the server. {@code users} handles user transfers, and returns false for the rest. */
  public BlockServer(
      Scheduler timers,
      Vertx vertx,
      TicketAuthorizer gate,
      BlockPortContent content,
      Predicate<HttpServerRequest> users,
      MeterRegistry meters) {
    super(vertx, serverOptions());
    this.timers = timers;
    this.gate = gate;
    this.content = content;
    this.users = users;
    this.fileRegions =
        new SendfileByteCounter(meters.counter(MetricNames.BYTES, "path", "sendfile"));
    this.patchBytes = meters.counter(MetricNames.BYTES, "path", "patch");
    this.relay =
        new BufferedSegmentSender(
            vertx, new Semaphore((int) Math.min(content.relayBytes(), Integer.MAX_VALUE)), meters);
    serve(
        connection -> {
          new TrafficShaper(content.sendLimit()).addTo(connection);
          fileRegions.watch(connection);
          CongestionControlTuner.tune(connection);
          BodyReader.allowLargeReads(connection);
        },
        new PathProbeHandler(PortKind.BLOCK, this::handle));
  }

  private void handle(HttpServerRequest request) {
    if (!isStopping() && users.test(request)) {
      return;
    }
    // Checking signatures and reading manifests would block the event loop.
    respond(request, vertx.executeBlocking(() -> answer(request), false));
  }

  private void respond(HttpServerRequest request, Future<Runnable> answer) {
    answer
        .onSuccess(Runnable::run)
        // Send the error from a worker thread, because signing it would block the event loop.
        .onFailure(
            problem ->
                vertx.executeBlocking(Executors.callable(() -> refuse(request, problem)), false));
  }

  /** Validates and authorizes the request, and returns an action that sends the response. */
  private Runnable answer(HttpServerRequest request) throws HttpRefusalException {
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
    TransferTicket.Pull ticket = authorized(request, path.snapshot(), path.segment());
    if (ticket.leavesRegion() && content.sendLimit().isOff()) {
      throw new HttpRefusalException(503, "the send limit of the region is off");
    }
    Optional<String> damage = broken.take(path.snapshot(), path.segment());
    if (damage.isPresent()) {
      throw new HttpRefusalException(DAMAGED, damage.get());
    }
    ByteRange range =
        ByteRange.parse(TicketAuthorizer.header(request, "Range"))
            .orElseThrow(() -> new HttpRefusalException(400, "range must be bytes=<first>-<last>"));
    Runnable response =
        switch (path.kind()) {
          case SEGMENTS -> unchanged(request, path.snapshot(), path.segment(), range);
          case PATCHES -> patch(request, ticket, PatchKind.SHARED, path.segment(), range);
          case SURVEYED_PATCHES ->
              patch(request, ticket, PatchKind.SURVEYED, path.segment(), range);
          case CHECKS -> check(request, ticket, path);
        };
    return TrafficShaper.limited(request, ticket, response);
  }

  private Runnable check(
      HttpServerRequest request, TransferTicket.Pull ticket, BlockPortUrlPath path)
      throws HttpRefusalException {
    try {
      content.checks().check(ticket, path.segment(), path.block());
      return () -> partial(request, new ByteRange(0, 1), 1).end("\n");
    } catch (StoreException e) {
      throw refused(e);
    } catch (FailureException e) {
      throw new HttpRefusalException(UNABLE, String.valueOf(e.getMessage()));
    }
  }

  /** Answers with a range of a patch, after a short wait if it is being made. */
  private Runnable patch(
      HttpServerRequest request,
      TransferTicket.Pull ticket,
      PatchKind kind,
      int segment,
      ByteRange range)
      throws HttpRefusalException {
    CompletableFuture<Path> made;
    try {
      made = timers.orTimeout(content.patches().get(ticket, kind, segment), PATCH_WAIT);
    } catch (FailureException e) {
      throw noPatch(e);
    }
    return () ->
        respond(
            request,
            Future.fromCompletionStage(made, vertx.getOrCreateContext())
                .recover(problem -> Future.failedFuture(noPatch(problem)))
                .compose(
                    file -> vertx.executeBlocking(() -> sendPatch(request, file, range), false)));
  }

  private Runnable sendPatch(HttpServerRequest request, Path file, ByteRange range)
      throws HttpRefusalException {
    long length = file.toFile().length();
    if (range.end() > length) {
      throw new HttpRefusalException(UNABLE, "the patch was deleted or replaced");
    }
    return () -> {
      if (!request.response().closed()) {
        var unused = partial(request, range, length);
        TrafficShaper.sendFile(request, file, range)
            .onSuccess(sent -> patchBytes.increment((double) range.length()))
            .onFailure(problem -> request.connection().close());
      }
    };
  }

  /** Maps a failure to provide a patch to an HTTP error. Outages get a status that is retried. */
  private static HttpRefusalException noPatch(Throwable problem) {
    Throwable cause =
        problem instanceof CompletionException
            ? Objects.requireNonNullElse(problem.getCause(), problem)
            : problem;
    String reason = String.valueOf(cause.getMessage());
    if (cause instanceof PatchPendingException pending) {
      return new HttpRefusalException(pending.status(), reason);
    }
    if (cause instanceof FailureException failure) {
      return new HttpRefusalException(
          switch (failure.code()) {
            case KEY_SERVICE_UNAVAILABLE -> KEY_AWAY;
            case STORE_UNAVAILABLE -> STORE_AWAY;
            case AGENT_STOPPING -> 503;
            default -> UNABLE;
          },
          reason);
    }
    return new HttpRefusalException(PatchPendingException.MAKING, "the patch is being made");
  }

  private static HttpServerResponse partial(
      HttpServerRequest request, ByteRange range, long fileLength) {
    return request
        .response()
        .setStatusCode(206)
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream")
        .putHeader(HttpHeaders.CONTENT_RANGE, range.contentRange(fileLength));
  }

  /** Returns an action that sends a range of the segment's stored file, rather than a patch. */
  private Runnable unchanged(
      HttpServerRequest request, SnapshotId snapshot, int segment, ByteRange range)
      throws HttpRefusalException {
    StoredFile file = find(snapshot, segment, range);
    if (range.end() > file.lengthBytes()) {
      file.close();
      throw new HttpRefusalException(416, "range ends after the segment's end");
    }
    Runnable body;
    if (file.localFile().isPresent()) {
      file.close();
      body = () -> send(request, new Selection(snapshot, segment, file.localFile().get(), range));
    } else {
      body = relay.prepare(request, file, range, content.sendLimit().isLimited());
    }
    return () -> {
      var unused = partial(request, range, file.lengthBytes());
      body.run();
    };
  }

  private TransferTicket.Pull authorized(
      HttpServerRequest request, SnapshotId snapshot, int segment) throws HttpRefusalException {
    TransferTicket.Pull pull = gate.require(request, TransferTicket.Pull.class);
    if (!pull.snapshotId().equals(snapshot)
        || segment < pull.firstSegment()
        || segment >= pull.endSegment()) {
      throw new HttpRefusalException(401, "ticket is for something else");
    }
    AgentRegistered agent = gate.caller(request, pull.target());
    LOGGER
        .atDebug()
        .addKeyValue("agentId", agent.agentId())
        .addKeyValue("snapshotId", snapshot)
        .log("pull accepted");
    return pull;
  }

  private StoredFile find(SnapshotId snapshot, int segment, ByteRange range)
      throws HttpRefusalException {
    try {
      return content
          .segments()
          .find(snapshot, segment, range)
          .orElseThrow(() -> new HttpRefusalException(404, "no such committed segment"));
    } catch (KmsException e) {
      throw new HttpRefusalException(KEY_AWAY, String.valueOf(e.getMessage()));
    } catch (StoreException e) {
      LOGGER
          .atWarn()
          .addKeyValue("snapshotId", snapshot)
          .setCause(e)
          .log("segment cannot be served");
      throw refused(e);
    }
  }

  /** Maps a store's failure to a status, which tells permanent damage from an outage. */
  private static HttpRefusalException refused(StoreException problem) {
    return new HttpRefusalException(
        switch (problem.code()) {
          case SOURCE_CORRUPT -> DAMAGED;
          case NEEDS_UPGRADE -> NewerReleaseException.HTTP_STATUS;
          case STORE_UNAVAILABLE -> STORE_AWAY;
          default -> 500;
        },
        String.valueOf(problem.getMessage()));
  }

  private void send(HttpServerRequest request, Selection selection) {
    var response = request.response();
    if (response.closed()) {
      return;
    }

    ByteRange range = selection.range();
    Runnable ended =
        sends.begin(selection.snapshot(), selection.segment(), vertx.getOrCreateContext());
    TrafficShaper.sendFile(request, selection.file(), range)
        .onComplete(sent -> ended.run())
        .onFailure(
            problem -> {
              // Log at debug level, as clients often disconnect. noteDamage handles disk errors.
              LOGGER.atDebug().setCause(problem).log("segment was not sent to its end");
              noteDamage(selection, problem);
              request.connection().close();
            });
  }

  /** Passes each segment whose {@code sendfile} hangs to {@code suspect}. Call every second. */
  public void watch(ObjIntConsumer<SnapshotId> suspect) {
    sends.watch(suspect);
  }

  private void noteDamage(Selection selection, Throwable problem) {
    if (problem instanceof IOException cause) {
      String name =
          "segment %d of snapshot %s".formatted(selection.segment(), selection.snapshot());
      StoreException read = StoreException.ofSegment(name, cause);
      if (read.code() == FailureCode.SOURCE_CORRUPT) {
        LOGGER.atWarn().addKeyValue("reason", read.getMessage()).log("segment cannot be served");
        broken.note(selection.snapshot(), selection.segment(), String.valueOf(read.getMessage()));
      }
    }
  }

  private void refuse(HttpServerRequest request, Throwable problem) {
    var response = request.response();
    if (response.closed()) {
      return;
    }
    if (problem instanceof HttpRefusalException refused) {
      LOGGER
          .atLevel(refused.status() == PatchPendingException.MAKING ? Level.DEBUG : Level.INFO)
          .addKeyValue("path", request.path())
          .addKeyValue("reason", refused.getMessage())
          .log("pull refused");
      gate.refuse(request, refused);
    } else {
      LOGGER.atError().setCause(problem).log("pull failed");
      gate.refuse(request, new HttpRefusalException(500, "internal error"));
    }
  }
}
