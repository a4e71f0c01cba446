package io.sealift.net.http;

import static java.util.Objects.requireNonNull;

import io.sealift.model.release.ReleaseHeader;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.DialerSocketFactory.Blocking;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.AsyncTimeout;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/1.1 request through OkHttp: a short one with {@link #send} or {@link #fetch}, or a
 * download with {@link #open}. It follows no redirect and decompresses nothing. It repeats the
 * request only if a reused connection ends before the first byte of the response, because the
 * server has then most likely closed it as idle. Confined to one thread.
 */
public final class HttpCall implements AutoCloseable {
  /** The deadline for reading a whole response body, as a multiple of the read timeout. */
  private static final int MAX_ROUNDS = 15;

  /**
   * The minimum number of bytes that a download must receive per timeout period. With fewer, it
   * counts as stalled.
   */
  private static final int LEAST_BYTES = 1 << 10;

  private final String method;
  private final URI url;
  private final Map<String, String> headers;
  private final HttpTarget target;
  private final Duration timeout;
  private Duration reach = Duration.ofSeconds(5);
  private Optional<Duration> connectLimit = Optional.empty();
  private boolean hasDeadlines = true;
  private volatile boolean isCancelled;
  private volatile @Nullable Call call;
  private @Nullable OkHttpSocketAdapter socket;
  private @Nullable Response response;

  /**
   * Prepares a request, and sends nothing yet.
   *
   * @param timeout for the connection, then for the response's head, and then for each read
   */
  public HttpCall(
      String method, URI url, Map<String, String> headers, HttpTarget target, Duration timeout) {
    this.method = method;
    this.url = URI.create(url.toASCIIString());
    this.headers = headers;
    this.target = target;
    this.timeout = timeout;
  }

  /** Limits the time for the name lookup, TCP, a proxy's tunnel and TLS together. */
  public HttpCall connectingWithin(Duration limit) {
    connectLimit = Optional.of(limit);
    return this;
  }

  /** Sets the timeout for the TCP connect alone, without the name lookup and TLS. */
  public HttpCall reachingWithin(Duration limit) {
    reach = limit;
    return this;
  }

  /**
   * Sends the request, and reads the whole response. Another call can then use the connection.
   *
   * @throws NoResponseException if the server closes the connection without a response
   * @throws IOException if the dialer fails, or the response is late, malformed, cut or too long
   */
  public BufferedResponse send(byte[] body, int maxAnswerBytes)
      throws IOException, InterruptedException {
    try {
      execute(request(body).build());
      byte[] answer = within(timeout.multipliedBy(MAX_ROUNDS), () -> readAll(maxAnswerBytes));
      return new BufferedResponse(status(), answer, header(ReleaseHeader.NAME), header("Location"));
    } catch (IOException e) {
      throw unlessInterrupted(e);
    } finally {
      close();
    }
  }

  /**
   * Runs {@link #send} on a new thread. The timeout limits only each read, so the caller needs its
   * own deadline. The request ends when the result is cancelled or times out.
   */
  public CompletableFuture<BufferedResponse> fetch(byte[] body, int maxAnswerBytes) {
    hasDeadlines = false;
    CompletableFuture<BufferedResponse> answer = new CompletableFuture<>();
    var unused = answer.whenComplete((result, problem) -> abort());
    Runnable work =
        () -> {
          try {
            answer.complete(send(body, maxAnswerBytes));
          } catch (IOException | InterruptedException e) {
            answer.completeExceptionally(e);
          }
        };
    Thread thread = new Thread(work, "http-call");
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((ended, e) -> answer.completeExceptionally(e));
    thread.start();
    return answer;
  }

  /**
   * Sends the request, and waits for the response headers. The caller must close the call.
   *
   * @throws IOException if connecting fails, or the headers time out, are malformed or are
   *     truncated
   */
  public void open() throws IOException, InterruptedException {
    reach = timeout;
    try {
      execute(request(new byte[0]).header("Connection", "close").build());
    } catch (IOException e) {
      throw unlessInterrupted(e);
    }
  }

  /** Tells how the server was reached, and which certificate it has shown. */
  public DialedConnection connection() {
    return requireNonNull(socket).dialed;
  }

  /** Whether {@link #send} has reached the server, even if it failed afterwards. */
  public boolean isConnected() {
    return socket != null;
  }

  public int status() {
    return requireNonNull(response).code();
  }

  /** Returns the value of a response header, or an empty string if the header is missing. */
  public String header(String name) {
    return Objects.toString(requireNonNull(response).header(name), "");
  }

  /** The announced length of the body, or -1. */
  public long length() {
    return requireNonNull(response).body().contentLength();
  }

  public boolean isChunked() {
    return header("Transfer-Encoding").equalsIgnoreCase("chunked");
  }

  /**
   * Reads the next bytes of the body into the array. Returns an empty buffer at the end of the
   * body, even if fewer than {@link #length} bytes have arrived.
   *
   * @throws IOException if the body stalls, or a chunked body is malformed or cut
   */
  public ByteBuffer read(byte[] piece) throws IOException, InterruptedException {
    try {
      return ByteBuffer.wrap(piece, 0, within(timeout, () -> fill(piece)));
    } catch (IOException e) {
      throw unlessInterrupted(e);
    }
  }

  private Request.Builder request(byte[] body) throws IOException {
    // Use a dummy host unless a proxy needs the real one: OkHttp refuses IPv6 addresses with zones.
    String host = target.forwarder().isPresent() ? Urls.hostHeader(url) : "0.0.0.0";
    String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
    boolean hasBody = body.length > 0 || method.equals("POST");
    try {
      Request.Builder request =
          new Request.Builder()
              .url("http://" + host + url.getRawPath() + query)
              .method(method, hasBody ? RequestBody.create(body) : null)
              .header("Host", Urls.hostHeader(url))
              .header("User-Agent", "sealift")
              .header("Accept", "*/*")
              .header("Accept-Encoding", "identity");
      headers.forEach(request::header);
      target
          .forwarder()
          .flatMap(HttpProxy::authorization)
          .ifPresent(login -> request.header("Proxy-Authorization", login));
      return request;
    } catch (IllegalArgumentException mayQuoteASecret) {
      throw new IOException("the head of the request has a control character, or is not ASCII");
    }
  }

  private void execute(Request request) throws IOException {
    OkHttpClient.Builder client =
        DialerSocketFactory.client(target, () -> within(connectLimit.orElse(timeout), this::dial))
            .addNetworkInterceptor(chain -> within(timeout, () -> exchange(chain)));
    try {
      execute(client, request);
    } catch (IOException e) {
      if (socket == null
          || !socket.mayBeStale()
          || isCancelled
          || e instanceof SocketTimeoutException) {
        throw e;
      }
      // The other idle connections may be stale too, so the second attempt gets an empty pool.
      execute(client.connectionPool(new ConnectionPool(0, 1, TimeUnit.SECONDS)), request);
    }
  }

  private void execute(OkHttpClient.Builder client, Request request) throws IOException {
    Call attempt = client.build().newCall(request);
    call = attempt;
    requireWanted();
    attempt.execute();
  }

  private DialedConnection dial() throws IOException {
    return target.trust().isPresent()
        ? target.dialer().openTls(target.trust().get(), reach, timeout, this::requireWanted)
        : target.dialer().open(reach, this::requireWanted);
  }

  /** Sends the request on the connection that OkHttp has chosen, and stores the response. */
  private Response exchange(Interceptor.Chain chain) throws IOException {
    OkHttpSocketAdapter chosen = (OkHttpSocketAdapter) requireNonNull(chain.connection()).socket();
    socket = chosen;
    chosen.startRequest();
    chosen.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    try {
      Response head = chain.proceed(chain.request());
      chosen.requireNewResponse();
      requireClearFraming(head);
      response = head;
      // Hide the real status from OkHttp, which repeats even a POST on 503 with "Retry-After: 0".
      return head.newBuilder().code(HttpURLConnection.HTTP_OK).build();
    } catch (IOException | IllegalStateException e) { // OkHttp's error for a negative status.
      throw chosen.explain(e);
    }
  }

  /**
   * Rejects a response with an ambiguous body length, where OkHttp would guess and may be wrong.
   */
  private static void requireClearFraming(Response head) throws IOException {
    Set<String> encodings = Set.copyOf(head.headers("Transfer-Encoding"));
    if (encodings.size() > 1 || Set.copyOf(head.headers("Content-Length")).size() > 1) {
      throw new IOException("the server announces different lengths");
    }
    if (head.body().contentLength() < -1
        || !encodings.stream().allMatch("chunked"::equalsIgnoreCase)
        || head.headers().names().stream().anyMatch(HttpCall::isPaddedFramingHeader)) {
      throw new ProtocolException();
    }
  }

  private static boolean isPaddedFramingHeader(String name) {
    return !name.equals(name.strip())
        && name.strip().matches("(?i)Content-Length|Transfer-Encoding");
  }

  private byte[] readAll(int maxBytes) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] piece = new byte[8 << 10];
    for (int count = readSome(piece, 0); count >= 0; count = readSome(piece, 0)) {
      if (count > maxBytes - all.size()) {
        throw new IOException("the answer has more than %d bytes".formatted(maxBytes));
      }
      all.write(piece, 0, count);
    }
    return all.toByteArray();
  }

  private int fill(byte[] piece) throws IOException {
    int filled = 0;
    try {
      while (filled < LEAST_BYTES || (filled < piece.length && requireNonNull(socket).hasInput())) {
        int count = readSome(piece, filled);
        if (count < 0) {
          break;
        }
        filled += count;
      }
    } catch (EOFException e) {
      // If the body has a Content-Length, return the partial data; the caller reports the rest as
      // missing.
      if (isChunked()) {
        throw e;
      }
    }
    return filled;
  }

  private int readSome(byte[] into, int offset) throws IOException {
    OkHttpSocketAdapter source = requireNonNull(socket);
    source.resetFramingLimit();
    try {
      return requireNonNull(response).body().source().read(into, offset, into.length - offset);
    } catch (IOException e) {
      throw source.explain(e);
    }
  }

  /**
   * Runs a step with a deadline. The socket's read timeout does not limit writes, or a response
   * that arrives byte by byte.
   */
  private <T> T within(Duration limit, Blocking<T> step) throws IOException {
    if (!hasDeadlines) {
      return step.run();
    }
    AsyncTimeout watchdog =
        new AsyncTimeout() {
          @Override
          protected void timedOut() {
            abort();
          }
        };
    watchdog.deadlineNanoTime(System.nanoTime() + limit.toNanos());
    watchdog.enter();
    try {
      return step.run();
    } catch (IOException e) {
      boolean isLate = System.nanoTime() - watchdog.deadlineNanoTime() >= 0;
      throw isLate || (isConnected() && e instanceof SocketTimeoutException) ? stalled(e) : e;
    } finally {
      watchdog.exit();
    }
  }

  private IOException stalled(IOException cause) {
    abort();
    if (!isConnected() && connectLimit.isPresent()) {
      return new SocketTimeoutException("the connection timed out");
    }
    long seconds = timeout.toSeconds();
    String time = seconds % 60 == 0 ? timeout.toMinutes() + " min" : seconds + " s";
    return new IOException(
        "nothing has moved for " + (seconds > 0 ? time : timeout.toMillis() + " ms"), cause);
  }

  /**
   * Returns the I/O failure, or throws if its real cause is an interrupt that closed the socket.
   */
  private static IOException unlessInterrupted(IOException failure) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return failure;
  }

  private void requireWanted() throws IOException {
    if (isCancelled || Thread.currentThread().isInterrupted()) {
      throw new IOException("the request was cancelled");
    }
  }

  /** Closes the connection, unless it is back in the pool. Any thread may call this. */
  private void abort() {
    isCancelled = true;
    Call running = call;
    if (running != null) {
      running.cancel();
    }
  }

  @Override
  public void close() {
    abort();
    if (response != null) {
      response.close();
    }
  }
}
