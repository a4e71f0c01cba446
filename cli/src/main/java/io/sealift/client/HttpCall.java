package io.sealift.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One short request to a coordinator or an agent. Confined to one thread.
 *
 * <p>It uses the JDK's old HTTP client. The new one takes a third of a short command's time, and
 * its thread delays the end of the process by 0.3 s.
 */
public final class HttpCall {
  /** How many times its timeout a whole call may take, so that a trickle of bytes ends, too. */
  private static final int MAX_ROUNDS = 15;

  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private final HttpURLConnection connection;
  private volatile boolean isConnected;
  private volatile boolean isAnswered;

  /** The status and the body of a response. */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  public record Answer(int status, byte[] body) {}

  /**
   * Prepares a request without a proxy, and sends nothing yet.
   *
   * @param trust decides about the server's certificate; without it, the system's authorities do
   */
  public HttpCall(
      String method, URI uri, Map<String, String> headers, Optional<SSLSocketFactory> trust)
      throws IOException {
    this(method, uri, headers, trust, Proxies.NONE);
  }

  /** Prepares a request that may go through a proxy. */
  HttpCall(
      String method,
      URI uri,
      Map<String, String> headers,
      Optional<SSLSocketFactory> trust,
      Proxies proxies)
      throws IOException {
    // Without a default, the JDK would take 70 ms to load all authorities of the system. No call
    // uses the default, because each one sets its factory.
    trust.ifPresent(HttpsURLConnection::setDefaultSSLSocketFactory);
    connection = proxies.open(uri);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(trust.orElseGet(() -> SystemTrust.SOCKETS));
    }
    connection.setRequestMethod(method);
    headers.forEach(connection::setRequestProperty);
    connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
    connection.setInstanceFollowRedirects(false);
  }

  /** Connections are reused only for the same factory. */
  private static final class SystemTrust {
    static final SSLSocketFactory SOCKETS = (SSLSocketFactory) SSLSocketFactory.getDefault();
  }

  /**
   * Sends the request, and reads the whole answer.
   *
   * @param timeout until the answer's head has arrived, and then for each read
   */
  public Answer send(byte[] body, int maxAnswerBytes, Duration timeout)
      throws IOException, InterruptedException {
    connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
    // This thread notices an interrupt, which a blocked connection does not.
    FutureTask<Answer> answer = new FutureTask<>(() -> exchange(body, maxAnswerBytes));
    Thread exchange = new Thread(answer, "http-call");
    exchange.setDaemon(true);
    exchange.start();
    try {
      return await(answer, timeout);
    } catch (ExecutionException e) {
      // The handshake of TLS reads, too. Only its message tells a read from a failed connect.
      if (e.getCause() instanceof SocketTimeoutException late
          && String.valueOf(late.getMessage()).startsWith("Read")) {
        throw stalled(timeout, e);
      }
      if (e.getCause() instanceof IOException problem) {
        throw problem;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private Answer await(Future<Answer> answer, Duration timeout)
      throws IOException, InterruptedException, ExecutionException {
    // The read timeout limits each pause of an answer, but not the sending of the request.
    for (int round = 1; ; round++) {
      try {
        return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (!isAnswered || round == MAX_ROUNDS) {
          throw stalled(timeout, e);
        }
      }
    }
  }

  private IOException stalled(Duration timeout, Exception cause) {
    // Closing TLS may wait for the server, too.
    ForkJoinPool.commonPool().execute(connection::disconnect);
    return new IOException("nothing has moved for %d ms".formatted(timeout.toMillis()), cause);
  }

  /** Whether the server was reached, even if the call failed afterwards. */
  public boolean isConnected() {
    return isConnected;
  }

  private Answer exchange(byte[] body, int maxAnswerBytes) throws IOException {
    connection.setDoOutput(body.length > 0);
    connection.connect();
    isConnected = true;
    if (body.length > 0) {
      connection.getOutputStream().write(body);
    }
    int status = connection.getResponseCode();
    isAnswered = true;
    byte[] answer;
    try (@Nullable InputStream content =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      answer = content == null ? new byte[0] : content.readNBytes(maxAnswerBytes + 1);
    }
    if (answer.length > maxAnswerBytes) {
      throw new IOException("the answer has more than %d bytes".formatted(maxAnswerBytes));
    }
    // The JDK does not report an answer that is shorter than its head says.
    if (answer.length < connection.getContentLengthLong()) {
      throw new EOFException("its answer ended early");
    }
    return new Answer(status, answer);
  }
}
