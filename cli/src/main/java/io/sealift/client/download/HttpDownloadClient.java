package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.QuantityFormat;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.tls.SystemTrustStore;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;

/**
 * Downloads files over HTTP, with support for redirects and proxies. Requests throw {@link
 * IOException} for retryable errors, and {@link CommandFailure} for permanent ones. Not
 * thread-safe.
 */
public final class HttpDownloadClient {
  static final int BUFFER_BYTES = 256 << 10;

  private static final int MAX_REDIRECTS = 10;
  private static final Set<Integer> REDIRECT_STATUSES = Set.of(301, 302, 303, 307, 308);
  private static final Set<Integer> RETRYABLE_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

  private final ProxySettings proxies;
  private final SystemTrustStore trustStore;
  private final Duration stallTimeout;
  private final Duration retryTimeout;
  private final Consumer<String> messages;
  private Optional<SSLSocketFactory> socketFactory = Optional.empty();
  private boolean hasReachedServer;

  /**
   * Creates a client with the default timeouts: 30 seconds for a stalled connection, and 2 minutes
   * of retries without progress. If the server is unreachable from the start, the client fails at
   * once, because a user is waiting.
   *
   * @param messages receives a line for each retry
   */
  public HttpDownloadClient(Map<String, String> environment, Consumer<String> messages) {
    this(environment, messages, Duration.ofSeconds(30), Duration.ofMinutes(2));
  }

  /**
   * Creates a client with custom timeouts.
   *
   * @param stallTimeout how long a connection may stall before it is closed
   * @param retryTimeout how long to keep retrying while no new bytes arrive
   */
  HttpDownloadClient(
      Map<String, String> environment,
      Consumer<String> messages,
      Duration stallTimeout,
      Duration retryTimeout) {
    this.proxies = new ProxySettings(environment);
    this.trustStore = SystemTrustStore.of(environment);
    this.messages = messages;
    this.stallTimeout = stallTimeout;
    this.retryTimeout = retryTimeout;
  }

  interface Attempt<T> {
    T run() throws IOException, InterruptedException, CommandFailure;
  }

  /**
   * Reads a list of checksums into memory. Refuses a list that is too large, or that the network
   * could forge at any step of its redirects.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for HTTP 404 or 410, {@code REFUSED} for denied
   *     access or an oversized file, or {@code FAILED} if the server stays unreachable
   */
  public byte[] read(DownloadUrl url, int maxBytes) throws InterruptedException, CommandFailure {
    return withRetries(
        url,
        () -> 0,
        () -> {
          try (HttpCall call = get(url, Map.of(), true)) {
            requireStatus(url, call, HttpURLConnection.HTTP_OK);
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (ByteBuffer chunk = call.read(buffer);
                chunk.hasRemaining();
                chunk = call.read(buffer)) {
              content.write(chunk.array(), chunk.arrayOffset(), chunk.limit());
              if (content.size() > maxBytes) {
                throw failure(
                    ExitCode.REFUSED, url, "it is larger than " + QuantityFormat.bytes(maxBytes));
              }
            }
            if (content.size() < call.length()) {
              throw new EOFException("the connection ended early");
            }
            return content.toByteArray();
          }
        });
  }

  /**
   * Repeats an attempt until it succeeds, or makes no progress for too long.
   *
   * @param progress returns the number of bytes received; only exceeding its earlier maximum counts
   *     as progress
   */
  <T> T withRetries(DownloadUrl url, LongSupplier progress, Attempt<T> attempt)
      throws InterruptedException, CommandFailure {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION, retryTimeout);
    long maxProgress = progress.getAsLong();
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (progress.getAsLong() > maxProgress) {
          maxProgress = progress.getAsLong();
          retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION, retryTimeout);
        }
        if (retries.isTimedOut()) {
          throw failure(ExitCode.FAILED, url, reason(e));
        }
        messages.accept("download: %s; trying again".formatted(reason(e)));
        retries.pause();
      }
    }
  }

  /** Sends a GET request, follows redirects, and returns the final response. */
  HttpCall get(DownloadUrl url, Map<String, String> headers)
      throws IOException, InterruptedException, CommandFailure {
    return get(url, headers, false);
  }

  private HttpCall get(DownloadUrl url, Map<String, String> headers, boolean isProof)
      throws IOException, InterruptedException, CommandFailure {
    DownloadUrl current = url;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      if (isProof && !Urls.isConfidential(current.target())) {
        throw failure(
            ExitCode.REFUSED,
            url,
            "checksums that come over plain http prove nothing, because the network can replace"
                + " them; use https, or --checksum sha256:HEX");
      }
      HttpCall call = request(url, current, headers);
      if (!REDIRECT_STATUSES.contains(call.status()) || call.header("Location").isEmpty()) {
        return call;
      }
      try (call) {
        current = current.resolveRedirect(call.header("Location"));
      } catch (IllegalArgumentException e) {
        throw failure(ExitCode.REFUSED, url, "a redirect is refused: " + e.getMessage());
      }
    }
    throw failure(ExitCode.FAILED, url, "more than %d redirects".formatted(MAX_REDIRECTS));
  }

  private HttpCall request(DownloadUrl url, DownloadUrl current, Map<String, String> headers)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, String> requestHeaders = new TreeMap<>(headers);
    current.authorization().ifPresent(value -> requestHeaders.put("Authorization", value));
    HttpCall call;
    String server;
    try {
      server = Urls.host(current.target()) + proxies.describeRoute(current.target());
      call =
          new HttpCall(
              "GET",
              current.target(),
              requestHeaders,
              HttpTarget.of(current.target(), socketFactoryFor(current), proxies),
              stallTimeout);
    } catch (IOException e) {
      throw CommandFailure.usage(reason(e), e);
    }
    try {
      call.open();
      hasReachedServer = true;
      return call;
    } catch (InterruptedException e) {
      call.close();
      throw e;
    } catch (IOException e) {
      call.close();
      String reason =
          e instanceof ProxyException
              ? reason(e)
              : "cannot reach %s: %s".formatted(server, reason(e));
      if (isUntrusted(e) || (!hasReachedServer && isUnreachable(e))) {
        throw failure(ExitCode.FAILED, url, reason);
      }
      throw new IOException(reason, e);
    }
  }

  private Optional<SSLSocketFactory> socketFactoryFor(DownloadUrl url) {
    if (socketFactory.isEmpty() && url.isSecure()) {
      socketFactory = Optional.of(trustStore.context().getSocketFactory());
    }
    return socketFactory;
  }

  private static boolean isUntrusted(IOException exception) {
    return exception instanceof SSLHandshakeException
        && exception.getCause() instanceof CertificateException;
  }

  private static boolean isUnreachable(IOException exception) {
    return exception instanceof UnknownHostException
        || exception instanceof SSLException
        || exception instanceof ConnectException
        || exception instanceof ProxyException;
  }

  private static String reason(IOException exception) {
    String text = Objects.requireNonNullElse(exception.getMessage(), "the connection failed");
    Optional<String> certificateProblem = TlsErrorClassifier.of(exception);
    if (certificateProblem.isPresent()) {
      return "its certificate " + certificateProblem.get();
    }
    if (isUntrusted(exception) && text.contains("PKIX path building")) {
      return "its certificate is not trusted; add its authority to this machine's trust store, or"
          + " name a PEM file in SSL_CERT_FILE";
    }

    return exception instanceof UnknownHostException ? "unknown host " + text : text;
  }

  /**
   * Throws unless the response has the expected status. The error never quotes the server's
   * untrusted text.
   */
  static void requireStatus(DownloadUrl url, HttpCall call, int expected)
      throws IOException, CommandFailure {
    int status = call.status();
    if (status == expected) {
      return;
    }
    String reason =
        status < 0 ? "the answer is not HTTP" : "the server answered with status " + status;
    if (RETRYABLE_STATUSES.contains(status)) {
      throw new IOException(reason);
    }
    throw switch (status) {
      case 404, 410 -> failure(ExitCode.NOT_FOUND, url, reason + " (not found)");
      case 401, 403 -> failure(ExitCode.REFUSED, url, reason + " (access denied)");
      case 407 -> failure(ExitCode.FAILED, url, ProxySettings.AUTH_REFUSED_MESSAGE);
      default -> failure(ExitCode.FAILED, url, reason);
    };
  }

  static CommandFailure failure(ExitCode code, DownloadUrl url, String reason) {
    return new CommandFailure(code, "cannot download %s: %s".formatted(url, reason));
  }
}
