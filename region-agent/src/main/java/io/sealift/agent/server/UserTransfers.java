package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.PageIndexes;
import io.sealift.agent.attempt.TransferMemory;
import io.sealift.agent.grant.GrantKeyPair;
import io.sealift.agent.server.AnnouncedTransfers.Announced;
import io.sealift.agent.transfer.BodyReader;
import io.sealift.agent.transfer.RefusedException;
import io.sealift.agent.transfer.TicketGate;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.AttemptId;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.Endpoint;
import io.sealift.telemetry.TraceScope;
import io.sealift.telemetry.Traces;
import io.sealift.ticket.TransferTicket;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Uploads and downloads of users. The control port accepts the ticket and a new key for each
 * segment. The block port then carries the bytes, sealed with this key. So neither a ticket nor a
 * plain byte crosses the block port, and no user learns a stored data key.
 */
public final class UserTransfers implements AutoCloseable {
  private static final Pattern UPLOADED =
      Pattern.compile("/v1/uploads/(s-[a-z0-9]{1,32})/(\\d{1,9})/(a-[a-z0-9]{1,32})");
  private static final Pattern PAGES = Pattern.compile("/v1/uploads/(s-[a-z0-9]{1,32})/pages");
  private static final Pattern DOWNLOAD_DIGEST =
      Pattern.compile("/v1/downloads/(s-[a-z0-9]{1,32})/(\\d{1,9})/digest");

  private final Vertx vertx;
  private final TicketGate gate;
  private final UploadHandler uploads;
  private final UploadedSegment uploaded;
  private final DownloadHandler downloads;
  private final Traces traces = new Traces();
  private final AnnouncedTransfers announced = new AnnouncedTransfers(System::nanoTime);
  private final AnnouncementHandler announcements;
  private final PageSearch pageSearch;
  private final TransferThreads threads;

  /** A transfer may wait for a search, so searches have their own threads. */
  private final TransferThreads searchThreads = new TransferThreads(TransferMemory.PAGE_SEARCHES);

  public UserTransfers(
      Vertx vertx,
      TicketGate gate,
      GrantKeyPair keyPair,
      AttemptTools tools,
      AttemptContext.Dependencies dependencies,
      TransferMemory memory) {
    this.vertx = vertx;
    this.gate = gate;
    this.announcements = new AnnouncementHandler(gate, tools, keyPair, announced);
    this.uploaded = new UploadedSegment(tools);
    this.uploads = new UploadHandler(tools, dependencies, uploaded);
    this.downloads = new DownloadHandler(tools);
    this.pageSearch = new PageSearch(tools, PageIndexes.ofBytes(memory.searchIndexes()));
    this.threads = new TransferThreads(memory.userTransfers());
  }

  /**
   * Accepts the announcement of a transfer. A comparison with stored blocks takes as long as a
   * transfer, so it takes a place of its account.
   */
  void announce(HttpServerRequest request, byte[] body, Answers answers, Endpoint blockPort) {
    vertx
        .executeBlocking(() -> announcements.read(request, body, answers.trace()), false)
        .onSuccess(
            read ->
                run(
                    read.held().isPresent() ? placesOf(read.transfer().ticket()) : Runnable::run,
                    answers,
                    () -> answers.json(ControlServer.json(announcements.accept(read, blockPort)))))
        .onFailure(answers::fail);
  }

  /** Whether a request at the control port asks for pages of an older version. */
  static boolean searchesPages(HttpServerRequest request) {
    return request.method().equals(HttpMethod.POST)
        && PAGES.matcher(String.valueOf(request.path())).matches();
  }

  /** Finds pages of an upload in the older version of the image. */
  void searchPages(HttpServerRequest request, byte[] body, Answers answers) {
    SnapshotId snapshot = new SnapshotId(request.path().split("/", -1)[3]);
    vertx
        .executeBlocking(
            () -> pageSearch.read(gate, request, snapshot, body, answers.trace()), false)
        .onSuccess(
            wanted ->
                run(
                    task -> searchThreads.execute(wanted.ticket().account(), task),
                    answers,
                    () -> answers.json(ControlServer.json(pageSearch.find(wanted)))))
        .onFailure(answers::fail);
  }

  /**
   * Carries the bytes of an announced transfer over the block port. Returns false if the request is
   * for something else.
   */
  public boolean carry(HttpServerRequest request) {
    Matcher path = AnnouncementHandler.PATH.matcher(String.valueOf(request.path()));
    if (!path.matches()) {
      return false;
    }
    Optional<Announced> found =
        announced.start(
            String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION)),
            request.method() + " " + request.path());
    Answers answers =
        new Answers(request, found.map(Announced::trace).orElseGet(traces::begin), vertx);
    if (found.isEmpty()) {
      answers.refuse(new RefusedException(401, "the transfer is not announced, or has started"));
      return true;
    }
    Executor places = placesOf(found.get().ticket());
    int segment = Integer.parseInt(path.group(3));
    if (found.get().ticket() instanceof TransferTicket.Upload ticket) {
      // Start reading on the event loop, before any other thread uses the request.
      BodyReader body = BodyReader.of(request);
      if (!run(places, answers, () -> upload(found.get(), ticket, segment, body, answers))) {
        body.close();
      }
    } else {
      run(places, answers, () -> downloads.handle(request.response(), found.get(), segment));
    }
    return true;
  }

  private void upload(
      Announced transfer,
      TransferTicket.Upload ticket,
      int segment,
      BodyReader body,
      Answers answers)
      throws Exception {
    try (body;
        TransferCipher cipher = new TransferCipher(transfer.key(), transfer.equal())) {
      var upload = new UploadHandler.Upload(ticket, transfer, segment, body, cipher);
      answers.json(ControlServer.json(uploads.handle(upload)));
    }
  }

  /**
   * Answers a request at the control port for the digest of a segment. Returns false if the request
   * is for something else.
   */
  boolean digest(HttpServerRequest request, Answers answers) {
    String path = String.valueOf(request.path());
    Matcher upload = UPLOADED.matcher(path);
    Matcher download = DOWNLOAD_DIGEST.matcher(path);
    if (!request.method().equals(HttpMethod.GET) || !(upload.matches() || download.matches())) {
      return false;
    }
    Matcher named = upload.matches() ? upload : download;
    SnapshotId snapshot = new SnapshotId(named.group(1));
    // Anybody can send a request. Without its ticket, it must not take the place of a transfer.
    vertx
        .executeBlocking(() -> ticket(gate, request, upload.matches(), snapshot), false)
        .onSuccess(
            ticket ->
                run(
                    placesOf(ticket),
                    answers,
                    () -> answers.json(ControlServer.json(digest(ticket, named, answers.trace())))))
        .onFailure(answers::fail);
    return true;
  }

  private UploadedSegment.Content digest(
      TransferTicket.OfUser ticket, Matcher path, TraceParent trace) throws Exception {
    int segment = Integer.parseInt(path.group(2));
    return ticket instanceof TransferTicket.Upload upload
        ? uploaded.content(upload, trace, segment, new AttemptId(path.group(3)))
        : uploaded.content(ticket.snapshotId(), trace, segment);
  }

  /** Returns the request's ticket, which must be for this snapshot. */
  static TransferTicket.OfUser ticket(
      TicketGate gate, HttpServerRequest request, boolean isUpload, SnapshotId snapshot)
      throws RefusedException {
    Class<? extends TransferTicket.OfUser> kind =
        isUpload ? TransferTicket.Upload.class : TransferTicket.Download.class;
    TransferTicket.OfUser ticket = gate.require(request, kind);
    if (!ticket.snapshotId().equals(snapshot)) {
      throw new RefusedException(401, "ticket is for something else");
    }
    return ticket;
  }

  private Executor placesOf(TransferTicket.OfUser ticket) {
    return task -> threads.execute(ticket.account(), task);
  }

  /** Work on a transfer, on a separate thread. An exception becomes an error response. */
  private interface Work {
    @SuppressWarnings("checkstyle:IllegalThrows")
    void run() throws Exception;
  }

  /** Returns false if the work was refused. */
  // Every exception must end the request. Otherwise the client would wait until its timeout.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private boolean run(Executor places, Answers answers, Work work) {
    try {
      TraceScope.over(places, answers.trace())
          .execute(
              () -> {
                try {
                  work.run();
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                  answers.refuse(new RefusedException(503, "agent is stopping"));
                } catch (Exception e) {
                  answers.fail(e);
                }
              });
      return true;
    } catch (RejectedExecutionException e) {
      answers.refuse(new RefusedException(503, "too many transfers at once"));
      return false;
    }
  }

  @Override
  public void close() {
    threads.close();
    searchThreads.close();
  }
}
