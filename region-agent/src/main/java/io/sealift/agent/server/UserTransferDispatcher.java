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
import io.sealift.protocol.message.StrictJson;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.runtime.telemetry.TraceScope;
import io.sealift.security.cipher.TransferCipher;
import io.sealift.security.ticket.TransferTicket;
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

  private static final Pattern HASHES = Pattern.compile("/v1/downloads/(s-[a-z0-9]{1,32})/hashes");

  /**
   * How long a transfer may be queued before it is refused as busy. Less than the client's read
   * timeout of one minute.
   */
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final RoleRuntime runtime;
  private final Vertx vertx;

  private final TransferSetupHandler announcements;
  private final UploadHandler uploads;
  private final DownloadHandler downloads;
  private final TraceParentFactory traces = new TraceParentFactory();
  private final FairTransferExecutor transfers;
  private final FairTransferExecutor reads;

  /** Creates a dispatcher that runs as many concurrent transfers as the memory budget allows. */
  public UserTransferDispatcher(
      RoleRuntime runtime,
      Vertx vertx,
      TransferSetupHandler announcements,
      UploadHandler uploads,
      DownloadHandler downloads,
      TransferMemoryBudget memory) {
    this.runtime = runtime;
    this.vertx = vertx;

    this.announcements = announcements;
    this.uploads = uploads;
    this.downloads = downloads;
    this.transfers = new FairTransferExecutor(runtime, memory.userTransfers());
    this.reads = new FairTransferExecutor(runtime, memory.reads());
  }

  void announce(
      HttpServerRequest request, byte[] body, AgentResponseWriter answers, Endpoint blockPort) {
    answers.jsonOf(
        () -> StrictJson.text(announcements.accept(request, body, answers.trace(), blockPort)));
  }

  /**
   * Serves a block port request for an upload, download or read that the client has registered at
   * the control port. Returns false if the request is for something else.
   */
  public boolean serve(HttpServerRequest request) {
    Optional<BlockReadRequest> read =
        request.method().equals(HttpMethod.GET)
            ? BlockReadRequest.parse(
                String.valueOf(request.path()),
                String.valueOf(request.getHeader(BlockBitmap.HEADER)))
            : Optional.empty();
    if (read.isEmpty() && !TransferSetupHandler.handles(request)) {
      return false;
    }
    Optional<AnnouncedTransfer> found =
        read.isEmpty()
            ? announcements.start(request)
            : announcements
                .sessions()
                .admit(read.get(), String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION)));
    if (found.isPresent()) {
      ConnectionGuard.connectionOf(request).authenticated("transfers");
    }
    AgentResponseWriter answers =
        new AgentResponseWriter(
            request, found.map(AnnouncedTransfer::trace).orElseGet(traces::begin), vertx);
    if (found.isEmpty()) {
      answers.refuse(
          new HttpRefusalException(401, "the transfer is not announced, or has started"));
    } else if (read.isPresent()) {
      read(request, found.get(), read.get(), answers);
    } else {
      serve(request, found.get(), answers);
    }
    return true;
  }

  private void serve(
      HttpServerRequest request, AnnouncedTransfer transfer, AgentResponseWriter answers) {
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
    HttpBodyTransport wire = HttpBodyTransport.bothWays(runtime, request, stop);
    SealedChannel channel =
        new SealedChannel(runtime, wire, TransferCipher.ofAgent(transfer.key()), stop);
    answers.sealWith(channel);
    run(
        transfers,
        transfer.ticket(),
        answers,
        () -> {
          if (attempt.isPresent()) {
            uploads.handle(attempt.get(), transfer, segment, channel);
          } else {
            downloads.handle(transfer, segment, channel);
          }
        },
        () -> {
          channel.close();
          wire.close();
          answers.endSealed();
        });
  }

  private void read(
      HttpServerRequest request,
      AnnouncedTransfer session,
      BlockReadRequest read,
      AgentResponseWriter answers) {
    SealedChannel channel =
        new SealedChannel(
            runtime,
            HttpBodyTransport.answerOnly(runtime, request, session.stop()),
            TransferCipher.ofAgent(read.answerKey(session.key())),
            session.stop());
    answers.sealWith(channel);
    run(
        reads,
        session.ticket(),
        answers,
        () -> downloads.read(session, read, channel),
        () -> {
          channel.close();
          answers.endSealed();
        });
  }

  /**
   * Answers a request at the control port for the hashes of a disk's segments. Returns false if the
   * request is for something else.
   */
  boolean describe(HttpServerRequest request, AgentResponseWriter answers) {
    Matcher path = HASHES.matcher(String.valueOf(request.path()));
    if (!request.method().equals(HttpMethod.GET) || !path.matches()) {
      return false;
    }
    SnapshotId snapshot = new SnapshotId(path.group(1));
    // Check the ticket first, so that an unauthenticated request cannot occupy a transfer slot.
    vertx
        .executeBlocking(
            () -> announcements.admit(request, "downloads", snapshot, answers.trace()).ticket(),
            false)
        .onSuccess(
            ticket ->
                run(
                    reads,
                    ticket,
                    answers,
                    () ->
                        answers.json(StrictJson.text(downloads.segments(ticket, answers.trace()))),
                    () -> {}))
        .onFailure(answers::fail);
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
      FairTransferExecutor threads,
      TransferTicket.OfUser ticket,
      AgentResponseWriter answers,
      Work work,
      Runnable end) {
    // Reads are limited per access key: hosts share an account, and one must not starve the rest.
    Object user =
        threads == reads
            ? ticket.rights().stream().filter(AccessRight::namesAccessKey).toList()
            : ticket.account();
    Runnable busy =
        () -> {
          answers.refuse(new HttpRefusalException(429, "the agent is busy with other transfers"));
          end.run();
        };
    // The queue timer must be cancelled, or it would keep a finished transfer's buffers alive.
    AtomicLong timer = new AtomicLong();
    Runnable transfer =
        () ->
            TraceScope.run(
                answers.trace(),
                () -> {
                  vertx.cancelTimer(timer.get());
                  try {
                    work.run();
                  } catch (Exception | Error e) {
                    answers.fail(e);
                  } finally {
                    end.run();
                  }
                });
    if (threads == reads) {
      // Free the slot when the client disconnects, even if a disk read hangs. The store itself
      // limits the number of hung reads.
      answers.whenAbandoned(() -> reads.release(user, transfer));
    }
    timer.set(
        vertx.setTimer(
            MAX_WAIT.toMillis(),
            late -> {
              if (threads.withdraw(user, transfer)) {
                busy.run();
              }
            }));
    try {
      threads.execute(user, transfer);
    } catch (RejectedExecutionException e) {
      vertx.cancelTimer(timer.get());
      busy.run();
    }
  }

  @Override
  public void close() {
    transfers.close();
    reads.close();
  }
}
