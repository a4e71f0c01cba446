package io.sealift.net.http;

import static java.util.Objects.requireNonNull;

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
 * One HTTP/1.1 request through OkHttp: a short one with {@link #send} or {@link #sendAsync}, or a
 * download with {@link #open}. It follows no redirect and decompresses nothing. It repeats the
 * request only if a reused connection ends before the first byte of the response, because the
 * server has then most likely closed it as idle. Confined to one thread.
 */
public final class HttpCall implements AutoCloseable {
  /** The deadline for reading a whole response body, as a multiple of the read timeout. */
  private static final int BODY_DEADLINE_MULTIPLIER = 15;

  /**
   * The minimum number of bytes that a download must receive per timeout period. With fewer, it
   * counts as stalled.
   */
  private static final int MIN_PROGRESS_BYTES = 1 << 10;

  private final String method;
  private final URI url;
  private final Map<String, String> headers;
  private final HttpTarget target;
  private final Duration timeout;
  private Duration tcpConnectTimeout = Duration.ofSeconds(5);
  private Optional<Duration> connectTimeout = Optional.empty();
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
  public HttpCall withConnectTimeout(Duration limit) {
    connectTimeout = Optional.of(limit);
    return this;
  }

  /** Sets the timeout for the TCP connect alone, without the name lookup and TLS. */
  public HttpCall withTcpConnectTimeout(Duration limit) {
    tcpConnectTimeout = limit;
    return this;
  }

  /**
   * Sends the request, and reads the whole response. Another call can then use the connection.
   *
   * @throws NoResponseException if the server closes the connection without a response
   * @throws IOException if the dialer fails, or the response is late, malformed, cut or too long
   */
  public BufferedResponse send(byte[] body, int maxResponseBytes)
      throws IOException, InterruptedException {
    try {
      execute(newRequest(body).build());
      byte[] responseBody =
          withDeadline(
              timeout.multipliedBy(BODY_DEADLINE_MULTIPLIER), () -> readAll(maxResponseBytes));
      return new BufferedResponse(status(), responseBody, header("Location"));
    } catch (IOException e) {
      throw checkInterrupted(e);
    } finally {
      close();
    }
  }

  /**
   * Runs {@link #send} on a new thread. The timeout limits only each read, so the caller needs its
   * own deadline. The request ends when the result is cancelled or times out.
   */
  public CompletableFuture<BufferedResponse> sendAsync(byte[] body, int maxResponseBytes) {
    hasDeadlines = false;
    CompletableFuture<BufferedResponse> future = new CompletableFuture<>();
    var _ = future.whenComplete((result, failure) -> abort());
    Runnable task =
        () -> {
          try {
            future.complete(send(body, maxResponseBytes));
          } catch (IOException | InterruptedException e) {
            future.completeExceptionally(e);
          }
        };
    Thread thread = new Thread(task, "http-call");
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failedThread, e) -> future.completeExceptionally(e));
    thread.start();
    return future;
  }

  /**
   * Sends the request, and waits for the response headers. The caller must close the call.
   *
   * @throws IOException if connecting fails, or the headers time out, are malformed or are
   *     truncated
   */
  public void open() throws IOException, InterruptedException {
    tcpConnectTimeout = timeout;
    try {
      execute(newRequest(new byte[0]).header("Connection", "close").build());
    } catch (IOException e) {
      throw checkInterrupted(e);
    }
  }

  /** Tells how the server was reached, and which certificate it has shown. */
  public DialedConnection connection() {
    return requireNonNull(socket).connection;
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
  public ByteBuffer read(byte[] buffer) throws IOException, InterruptedException {
    try {
      return ByteBuffer.wrap(buffer, 0, withDeadline(timeout, () -> fill(buffer)));
    } catch (IOException e) {
      throw checkInterrupted(e);
    }
  }

  private Request.Builder newRequest(byte[] body) throws IOException {
    // Use a dummy host unless a proxy needs the real one: OkHttp refuses IPv6 addresses with zones.
    String host = target.forwardProxy().isPresent() ? Urls.hostHeader(url) : "0.0.0.0";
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
          .forwardProxy()
          .flatMap(HttpProxy::authorization)
          .ifPresent(authorization -> request.header("Proxy-Authorization", authorization));
      return request;
    } catch (IllegalArgumentException mayQuoteASecret) {
      throw new IOException("the head of the request has a control character, or is not ASCII");
    }
  }

  private void execute(Request request) throws IOException {
    OkHttpClient.Builder client =
        DialerSocketFactory.client(
                target, () -> withDeadline(connectTimeout.orElse(timeout), this::dial))
            .addNetworkInterceptor(chain -> withDeadline(timeout, () -> exchange(chain)));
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
    requireNotCancelled();
    attempt.execute();
  }

  private DialedConnection dial() throws IOException {
    return target.tlsFactory().isPresent()
        ? target
            .dialer()
            .openTls(
                target.tlsFactory().get(), tcpConnectTimeout, timeout, this::requireNotCancelled)
        : target.dialer().open(tcpConnectTimeout, this::requireNotCancelled);
  }

  /** Sends the request on the connection that OkHttp has chosen, and stores the response. */
  private Response exchange(Interceptor.Chain chain) throws IOException {
    OkHttpSocketAdapter chosenSocket =
        (OkHttpSocketAdapter) requireNonNull(chain.connection()).socket();
    socket = chosenSocket;
    chosenSocket.startRequest("close".equals(chain.request().header("Connection")));
    chosenSocket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    try {
      Response networkResponse = chain.proceed(chain.request());
      chosenSocket.requireNewResponse();
      requireUnambiguousFraming(networkResponse);
      response = networkResponse;
      // Hide the real status from OkHttp, which repeats even a POST on 503 with "Retry-After: 0".
      return networkResponse.newBuilder().code(HttpURLConnection.HTTP_OK).build();
    } catch (IOException | IllegalStateException e) { // OkHttp's error for a negative status.
      throw chosenSocket.translateFailure(e);
    }
  }

  /**
   * Rejects a response with an ambiguous body length, where OkHttp would guess and may be wrong.
   */
  private static void requireUnambiguousFraming(Response networkResponse) throws IOException {
    Set<String> encodings = Set.copyOf(networkResponse.headers("Transfer-Encoding"));
    if (encodings.size() > 1 || Set.copyOf(networkResponse.headers("Content-Length")).size() > 1) {
      throw new IOException("the server announces different lengths");
    }
    if (networkResponse.body().contentLength() < -1
        || !encodings.stream().allMatch("chunked"::equalsIgnoreCase)
        || networkResponse.headers().names().stream().anyMatch(HttpCall::isPaddedFramingHeader)) {
      throw new ProtocolException();
    }
  }

  private static boolean isPaddedFramingHeader(String name) {
    return !name.equals(name.strip())
        && name.strip().matches("(?i)Content-Length|Transfer-Encoding");
  }

  private byte[] readAll(int maxBytes) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] buffer = new byte[8 << 10];
    for (int count = readSome(buffer, 0); count >= 0; count = readSome(buffer, 0)) {
      if (count > maxBytes - body.size()) {
        throw new IOException("the answer has more than %d bytes".formatted(maxBytes));
      }
      body.write(buffer, 0, count);
    }
    return body.toByteArray();
  }

  private int fill(byte[] buffer) throws IOException {
    int filled = 0;
    try {
      while (filled < MIN_PROGRESS_BYTES
          || (filled < buffer.length && requireNonNull(socket).hasInput())) {
        int count = readSome(buffer, filled);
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

  private int readSome(byte[] buffer, int offset) throws IOException {
    OkHttpSocketAdapter source = requireNonNull(socket);
    source.resetFramingLimit();
    try {
      return requireNonNull(response).body().source().read(buffer, offset, buffer.length - offset);
    } catch (IOException e) {
      throw source.translateFailure(e);
    }
  }

  /**
   * Runs a step with a deadline. The socket's read timeout does not limit writes, or a response
   * that arrives byte by byte.
   */
  private <T> T withDeadline(Duration limit, Blocking<T> step) throws IOException {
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
      throw isLate || (isConnected() && e instanceof SocketTimeoutException)
          ? abortOnTimeout(e)
          : e;
    } finally {
      watchdog.exit();
    }
  }

  private IOException abortOnTimeout(IOException cause) {
    abort();
    if (!isConnected() && connectTimeout.isPresent()) {
      return new SocketTimeoutException("the connection timed out");
    }
    long seconds = timeout.toSeconds();
    String timeoutText = seconds % 60 == 0 ? timeout.toMinutes() + " min" : seconds + " s";
    return new IOException(
        "nothing has moved for " + (seconds > 0 ? timeoutText : timeout.toMillis() + " ms"), cause);
  }

  /**
   * Returns the I/O failure, or throws if its real cause is an interrupt that closed the socket.
   */
  private static IOException checkInterrupted(IOException failure) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return failure;
  }

  private void requireNotCancelled() throws IOException {
    if (isCancelled || Thread.currentThread().isInterrupted()) {
      throw new IOException("the request was cancelled");
    }
  }

  /** Closes the connection, unless it is back in the pool. Any thread may call this. */
  private void abort() {
    isCancelled = true;
    Call currentCall = call;
    if (currentCall != null) {
      currentCall.cancel();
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
