package io.sealift.client;

import io.sealift.client.report.Amounts;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.net.dial.Dialed;
import io.sealift.net.http.WebRequest;
import io.sealift.net.http.WebResponse;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One HTTP request: a short one with {@link #send}, or a download with {@link #open}. The
 * connection has its own thread, because a blocked connection notices no interrupt. The object is
 * confined to the caller's thread.
 */
public final class HttpCall implements AutoCloseable {
  /** How many times its timeout a short answer may take, so that a trickle of bytes ends, too. */
  private static final int MAX_ROUNDS = 15;

  /** A download that gets fewer bytes within its timeout has stalled. */
  private static final int LEAST_BYTES = 1 << 10;

  private final WebRequest request;
  private final Duration timeout;
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(
          work -> {
            Thread thread = new Thread(work, "http-call");
            thread.setDaemon(true);
            return thread;
          });
  private Optional<Duration> connectLimit = Optional.empty();
  private boolean isConnected;
  private Optional<WebResponse> response = Optional.empty();
  private Duration reach = Duration.ofSeconds(5);

  /** The status, the body and the {@link ReleaseHeader} of a response. */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  public record Answer(int status, byte[] body, String release) {
    /** A newer server's answer that this release cannot read is not malformed, but too new. */
    public <T> T decode(Class<T> type) throws IOException {
      try {
        return ApiJson.decode(body, type);
      } catch (IOException e) {
        Optional<ReleaseNumber> server = ReleaseHeader.newer(release);
        if (server.isEmpty()
            || NewerReleaseException.in(e).flatMap(NewerReleaseException::needed).isPresent()) {
          throw e;
        }
        IOException newer = new NewerReleaseException(server);
        newer.initCause(e);
        throw newer;
      }
    }
  }

  /**
   * Prepares a request, and sends nothing yet.
   *
   * @param timeout until the answer's head has arrived, and then for each read
   */
  public HttpCall(
      String method,
      URI uri,
      Map<String, String> headers,
      WebRequest.Server server,
      Duration timeout) {
    this.timeout = timeout;
    request = new WebRequest(server, method, uri, headers, timeout);
  }

  /**
   * Limits the time for the name lookup, TCP, a proxy's tunnel and TLS together. Socket timeouts
   * cannot do that: they ignore the lookup, and start again with each step.
   */
  public HttpCall connectingWithin(Duration limit) {
    connectLimit = Optional.of(limit);
    return this;
  }

  /** Sends the request, and reads the whole answer. Another call can then use the connection. */
  public Answer send(byte[] body, int maxAnswerBytes) throws IOException, InterruptedException {
    try {
      connect();
      WebResponse head = within(timeout, () -> request.send(body));
      response = Optional.of(head);
      return new Answer(
          head.status(),
          within(timeout.multipliedBy(MAX_ROUNDS), () -> request.finish(head, maxAnswerBytes)),
          head.header(ReleaseHeader.NAME));
    } finally {
      close();
    }
  }

  /** Limits the time for TCP alone, which a busy machine does not prolong. */
  public HttpCall reachingWithin(Duration limit) {
    reach = limit;
    return this;
  }

  /** Sends the request, and waits for the head of the answer. The caller must close the call. */
  public void open() throws IOException, InterruptedException {
    reach = timeout;
    connect();
    response = Optional.of(within(timeout, () -> request.send(new byte[0])));
  }

  /** Tells how the server was reached, and which certificate it has shown. */
  public Dialed connection() {
    return request.connection();
  }

  /** Whether {@link #send} has reached the server, even if it failed afterwards. */
  public boolean isConnected() {
    return isConnected;
  }

  public int status() {
    return response.orElseThrow().status();
  }

  /** Returns an empty text for a missing header. */
  public String header(String name) {
    return response.orElseThrow().header(name);
  }

  /** The announced length of the body, or -1. */
  public long length() {
    return response.orElseThrow().length();
  }

  /** Whether the body has an end mark. Without the mark, {@link #read} fails. */
  public boolean isChunked() {
    return response.orElseThrow().isChunked();
  }

  /**
   * Reads the next bytes of the body into the array. Returns none at the end, even an early one.
   */
  public ByteBuffer read(byte[] piece) throws IOException, InterruptedException {
    return ByteBuffer.wrap(piece, 0, within(timeout, () -> fill(piece)));
  }

  /** A separate step, so that a connection that comes too late sends no request. */
  private void connect() throws IOException, InterruptedException {
    isConnected =
        within(
            connectLimit.orElse(timeout),
            () -> {
              request.connect(reach);
              return true;
            });
  }

  private int fill(byte[] piece) throws IOException {
    WebResponse body = response.orElseThrow();
    int filled = 0;
    while (filled < LEAST_BYTES || (filled < piece.length && body.hasInput())) {
      int count = body.read(piece, filled);
      if (count < 0) {
        break;
      }
      filled += count;
    }
    return filled;
  }

  /** The socket's timeout limits each pause of an answer, but not a trickle or the sending. */
  private <T> T within(Duration limit, Callable<T> step) throws IOException, InterruptedException {
    try {
      return worker.submit(step).get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      IOException stalled = stalled(e);
      throw isConnected || connectLimit.isEmpty()
          ? stalled
          : new SocketTimeoutException("the connection timed out");
    } catch (ExecutionException e) {
      // The handshake of TLS reads, too. Only its message tells a read from a failed connect.
      if (e.getCause() instanceof SocketTimeoutException late
          && String.valueOf(late.getMessage()).startsWith("Read")) {
        throw stalled(e);
      }

      throw e.getCause() instanceof IOException problem ? problem : new IOException(e.getCause());
    }
  }

  private IOException stalled(Exception cause) {
    request.close();
    String time =
        timeout.toSeconds() > 0
            ? Amounts.duration(timeout.toSeconds())
            : timeout.toMillis() + " ms";
    return new IOException("nothing has moved for " + time, cause);
  }

  @Override
  public void close() {
    request.close();
    worker.shutdown();
  }
}
