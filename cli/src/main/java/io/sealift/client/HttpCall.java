package io.sealift.client;

import io.sealift.client.report.Amounts;
import io.sealift.tls.MachineTrust;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request: a short one with {@link #send}, or a download with {@link #open}. The
 * connection has its own thread, because a blocked connection notices no interrupt. The object is
 * confined to the caller's thread.
 *
 * <p>It uses the JDK's old HTTP client. The new one takes a third of a short command's time, and
 * its thread delays the end of the process by 0.3 s.
 */
public final class HttpCall implements AutoCloseable {
  /** How many times its timeout a short answer may take, so that a trickle of bytes ends, too. */
  private static final int MAX_ROUNDS = 15;

  /** A download that gets fewer bytes within its timeout has stalled. */
  private static final int LEAST_BYTES = 1 << 10;

  private static final int PIECE_BYTES = 8 << 10;

  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private final HttpURLConnection connection;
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
  private int status;
  private int reachMillis = CONNECT_TIMEOUT_MILLIS;

  /** The status and the body of a response. */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  public record Answer(int status, byte[] body) {}

  /**
   * Prepares a request, and sends nothing yet.
   *
   * @param trust decides about the server's certificate; without it, the system's authorities do
   * @param timeout until the answer's head has arrived, and then for each read
   */
  public HttpCall(
      String method,
      URI uri,
      Map<String, String> headers,
      Optional<SSLSocketFactory> trust,
      Proxies proxies,
      Duration timeout)
      throws IOException {
    // Without a default, the JDK would take 70 ms to load all authorities of the system. No call
    // uses the default, because each one sets its factory.
    if ("https".equalsIgnoreCase(uri.getScheme())) {
      HttpsURLConnection.setDefaultSSLSocketFactory(trust.orElseGet(() -> SystemTrust.SOCKETS));
    }
    this.timeout = timeout;
    connection = proxies.open(uri);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(trust.orElseGet(() -> SystemTrust.SOCKETS));
    }
    connection.setRequestMethod(method);
    headers.forEach(connection::setRequestProperty);
    connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
    connection.setInstanceFollowRedirects(false);
  }

  /** Connections are reused only for the same factory. */
  private static final class SystemTrust {
    static final SSLSocketFactory SOCKETS = MachineTrust.ofProcess().context().getSocketFactory();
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
    connection.setConnectTimeout(reachMillis);
    connection.setDoOutput(body.length > 0);
    try {
      connect();

      status = within(timeout, () -> request(body));
      byte[] answer = within(timeout.multipliedBy(MAX_ROUNDS), () -> readAll(maxAnswerBytes + 1));
      if (answer.length > maxAnswerBytes) {
        throw new IOException("the answer has more than %d bytes".formatted(maxAnswerBytes));
      }
      // The JDK does not report an answer that is shorter than its head says.
      if (answer.length < length()) {
        throw new EOFException("its answer ended early");
      }
      return new Answer(status, answer);
    } finally {
      worker.shutdown();
    }
  }

  /** Limits the time for TCP alone, which a busy machine does not prolong. */
  public HttpCall reachingWithin(Duration limit) {
    reachMillis = Math.toIntExact(limit.toMillis());
    return this;
  }

  /** Sends the request, and waits for the head of the answer. The caller must close the call. */
  public void open() throws IOException, InterruptedException {
    connection.setConnectTimeout(connection.getReadTimeout());
    status = within(timeout, connection::getResponseCode);
    long lengths =
        connection.getHeaderFields().entrySet().stream()
            .filter(field -> "Content-Length".equalsIgnoreCase(field.getKey()))
            .flatMap(field -> field.getValue().stream())
            .distinct()
            .count();
    if (lengths > 1) {
      throw new IOException("the server announces different lengths");
    }
  }

  /** Whether {@link #send} has reached the server, even if it failed afterwards. */
  public boolean isConnected() {
    return isConnected;
  }

  public int status() {
    return status;
  }

  /** Returns an empty text for a missing header. */
  public String header(String name) {
    return Objects.requireNonNullElse(connection.getHeaderField(name), "");
  }

  /** The announced length of the body, or -1. */
  public long length() {
    return isChunked() ? -1 : Math.max(-1, connection.getContentLengthLong());
  }

  /** Whether the body has an end mark. Without the mark, {@link #read} fails. */
  public boolean isChunked() {
    return header("Transfer-Encoding").equalsIgnoreCase("chunked");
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
              connection.connect();
              return true;
            });
  }

  private int request(byte[] body) throws IOException {
    if (body.length > 0) {
      connection.getOutputStream().write(body);
    }
    return connection.getResponseCode();
  }

  private byte[] readAll(int mostBytes) throws IOException {
    try (@Nullable InputStream content =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      byte[] piece = new byte[PIECE_BYTES];
      while (content != null && all.size() < mostBytes) {
        int count = readOrEnd(content, piece, 0);
        if (count < 0) {
          break;
        }
        all.write(piece, 0, count);
      }
      return all.toByteArray();
    }
  }

  private int fill(byte[] piece) throws IOException {
    InputStream body = connection.getInputStream();
    int filled = 0;
    while (filled < LEAST_BYTES || (filled < piece.length && body.available() > 0)) {
      int count = readOrEnd(body, piece, filled);
      if (count < 0) {
        break;
      }
      filled += count;
    }
    return filled;
  }

  /**
   * Returns -1 at an early end of a body with a length, as Java 17 does. Newer Javas throw there.
   */
  private int readOrEnd(InputStream body, byte[] piece, int offset) throws IOException {
    try {
      return body.read(piece, offset, piece.length - offset);
    } catch (IOException e) {
      // The JDK has no type for this.
      if (!isChunked() && "Premature EOF".equals(e.getMessage())) {
        return -1;
      }
      throw e;
    }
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
      // The JDK answers some malformed responses with an unchecked exception.
      throw e.getCause() instanceof IOException problem
          ? problem
          : new IOException("the answer is malformed", e);
    }
  }

  private IOException stalled(Exception cause) {
    // Closing TLS may wait for the server, too. Not in the common pool: it may have a single
    // thread.
    Thread closing = new Thread(connection::disconnect, "http-close");
    closing.setDaemon(true);
    closing.start();
    String time =
        timeout.toSeconds() > 0
            ? Amounts.duration(timeout.toSeconds())
            : timeout.toMillis() + " ms";
    return new IOException("nothing has moved for " + time, cause);
  }

  @Override
  public void close() {
    worker.execute(connection::disconnect);
    worker.shutdown();
  }
}
