package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.QuantityFormat;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.dial.ProxySettings;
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
  static final int PIECE_BYTES = 256 << 10;

  private static final int MAX_REDIRECTS = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final Set<Integer> PASSING = Set.of(408, 429, 500, 502, 503, 504);

  private final ProxySettings proxies;
  private final SystemTrustStore authorities;
  private final Duration stall;
  private final Duration timeout;
  private final Consumer<String> notes;
  private Optional<SSLSocketFactory> trust = Optional.empty();
  private boolean wasAnswered;

  /**
   * Creates a client with the default timeouts: 30 seconds for a stalled connection, and 2 minutes
   * of retries without progress. If the server is unreachable from the start, the client fails at
   * once, because a user is waiting.
   *
   * @param notes receives a line for each retry
   */
  public HttpDownloadClient(Map<String, String> environment, Consumer<String> notes) {
    this(environment, notes, Duration.ofSeconds(30), Duration.ofMinutes(2));
  }

  /**
   * Creates a client with custom timeouts.
   *
   * @param stall how long a connection may stall before it is closed
   * @param timeout how long to keep retrying while no new bytes arrive
   */
  HttpDownloadClient(
      Map<String, String> environment, Consumer<String> notes, Duration stall, Duration timeout) {
    this.proxies = new ProxySettings(environment);
    this.authorities = SystemTrustStore.of(environment);
    this.notes = notes;
    this.stall = stall;
    this.timeout = timeout;
  }

  interface Attempt<T> {
    T run() throws IOException, InterruptedException, CommandFailure;
  }

  /**
   * Reads a small file into memory, and refuses a larger one.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for HTTP 404 or 410, {@code REFUSED} for denied
   *     access or an oversized file, or {@code FAILED} if the server stays unreachable
   */
  public byte[] read(DownloadUrl address, int maxBytes)
      throws InterruptedException, CommandFailure {
    return repeat(
        address,
        () -> 0,
        () -> {
          try (HttpCall response = get(address, Map.of())) {
            requireStatus(address, response, HttpURLConnection.HTTP_OK);
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            byte[] buffer = new byte[PIECE_BYTES];
            for (ByteBuffer piece = response.read(buffer);
                piece.hasRemaining();
                piece = response.read(buffer)) {
              content.write(piece.array(), piece.arrayOffset(), piece.limit());
              if (content.size() > maxBytes) {
                throw failure(
                    ExitCode.REFUSED,
                    address,
                    "it is larger than " + QuantityFormat.bytes(maxBytes));
              }
            }
            if (content.size() < response.length()) {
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
  <T> T repeat(DownloadUrl address, LongSupplier progress, Attempt<T> attempt)
      throws InterruptedException, CommandFailure {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION, timeout);
    long most = progress.getAsLong();
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (progress.getAsLong() > most) {
          most = progress.getAsLong();
          retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION, timeout);
        }
        if (retries.isOver()) {
          throw failure(ExitCode.FAILED, address, reason(e));
        }
        notes.accept("download: %s; trying again".formatted(reason(e)));
        retries.pause();
      }
    }
  }

  /** Sends a GET request, follows redirects, and returns the final response. */
  HttpCall get(DownloadUrl address, Map<String, String> headers)
      throws IOException, InterruptedException, CommandFailure {
    DownloadUrl current = address;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      HttpCall response = request(address, current, headers);
      if (!REDIRECTS.contains(response.status()) || response.header("Location").isEmpty()) {
        return response;
      }
      try (response) {
        current = current.redirected(response.header("Location"));
      } catch (IllegalArgumentException e) {
        throw failure(ExitCode.REFUSED, address, "a redirect is refused: " + e.getMessage());
      }
    }
    throw failure(ExitCode.FAILED, address, "more than %d redirects".formatted(MAX_REDIRECTS));
  }

  private HttpCall request(DownloadUrl address, DownloadUrl current, Map<String, String> headers)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, String> all = new TreeMap<>(headers);
    current.authorization().ifPresent(value -> all.put("Authorization", value));
    HttpCall response;
    String server;
    try {
      server = current.target().getHost() + proxies.route(current.target());
      response =
          new HttpCall(
              "GET",
              current.target(),
              all,
              HttpTarget.of(current.target(), trust(current), proxies),
              stall);
    } catch (IOException e) {
      throw CommandFailure.usage(reason(e), e);
    }
    try {
      response.open();
      wasAnswered = true;
      return response;
    } catch (InterruptedException e) {
      response.close();
      throw e;
    } catch (IOException e) {
      response.close();
      String reason =
          e instanceof ProxyException
              ? reason(e)
              : "cannot reach %s: %s".formatted(server, reason(e));
      if (isUntrusted(e) || (!wasAnswered && isUnreachable(e))) {
        throw failure(ExitCode.FAILED, address, reason);
      }
      throw new IOException(reason, e);
    }
  }

  private Optional<SSLSocketFactory> trust(DownloadUrl address) {
    if (trust.isEmpty() && address.isSecure()) {
      trust = Optional.of(authorities.context().getSocketFactory());
    }
    return trust;
  }

  private static boolean isUntrusted(IOException problem) {
    return problem instanceof SSLHandshakeException
        && problem.getCause() instanceof CertificateException;
  }

  private static boolean isUnreachable(IOException problem) {
    return problem instanceof UnknownHostException
        || problem instanceof SSLException
        || problem instanceof ConnectException
        || problem instanceof ProxyException;
  }

  private static String reason(IOException problem) {
    String text = Objects.requireNonNullElse(problem.getMessage(), "the connection failed");
    Optional<String> refused = TlsErrorClassifier.of(problem);
    if (refused.isPresent()) {
      return "its certificate " + refused.get();
    }
    if (isUntrusted(problem) && text.contains("PKIX path building")) {
      return "its certificate is not trusted; add its authority to this machine's trust store, or"
          + " name a PEM file in SSL_CERT_FILE";
    }

    return problem instanceof UnknownHostException ? "unknown host " + text : text;
  }

  /**
   * Throws unless the response has the expected status. The error never quotes the server's
   * untrusted text.
   */
  static void requireStatus(DownloadUrl address, HttpCall response, int expected)
      throws IOException, CommandFailure {
    int status = response.status();
    if (status == expected) {
      return;
    }
    String reason =
        status < 0 ? "the answer is not HTTP" : "the server answered with status " + status;
    if (PASSING.contains(status)) {
      throw new IOException(reason);
    }
    throw switch (status) {
      case 404, 410 -> failure(ExitCode.NOT_FOUND, address, reason + " (not found)");
      case 401, 403 -> failure(ExitCode.REFUSED, address, reason + " (access denied)");
      case 407 -> failure(ExitCode.FAILED, address, ProxySettings.REFUSED);
      default -> failure(ExitCode.FAILED, address, reason);
    };
  }

  static CommandFailure failure(ExitCode code, DownloadUrl address, String reason) {
    return new CommandFailure(code, "cannot download %s: %s".formatted(address, reason));
  }
}
