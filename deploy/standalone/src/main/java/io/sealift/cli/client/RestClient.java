package io.sealift.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.StrictJson;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import io.sealift.signature.Acs3Signature;
import io.sealift.signature.SignedRequest;
import io.sealift.tls.TrustedAuthorities;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Signed calls of the coordinator's REST API. While the coordinator is away, calls that can be
 * repeated safely are repeated, up to the client's patience. The others are made once. Safe for use
 * by many threads.
 *
 * <p>It uses the JDK's old HTTP client. The new one takes a third of a short command's time.
 */
public final class RestClient {
  static {
    // Otherwise the JDK sends a POST again when its connection breaks.
    System.setProperty("sun.net.http.retryPost", "false");
  }

  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
  private static final int ANSWER_TIMEOUT_MILLIS = 60_000;

  /** A request that is still refused after some seconds shows its reason. */
  private static final int NOTED_ATTEMPT = 6;

  private static final int UNAUTHORIZED = 401;
  private static final int SERVICE_UNAVAILABLE = 503;
  private static final int FIRST_ERROR = 300;
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  private final ClientSettings settings;
  private final Optional<SSLSocketFactory> trust;
  private final Duration patience;
  private final Outage outage;

  /** Creates a client that waits up to this long for a coordinator that is away. */
  public RestClient(ClientSettings settings, Duration patience) {
    this(settings, trust(settings), patience, new Outage(note -> {}, true));
  }

  /**
   * Creates a client for people who wait. If the first connection fails, the call fails at once:
   * probably no cluster runs there.
   *
   * @param notes receives a line when the coordinator goes away, and one when it is back
   */
  public RestClient(ClientSettings settings, Duration patience, Consumer<String> notes) {
    this(settings, trust(settings), patience, new Outage(notes, false));
  }

  private static Optional<SSLSocketFactory> trust(ClientSettings settings) {
    try {
      return settings.authorities().isPresent()
          ? Optional.of(TrustedAuthorities.context(settings.authorities().get()).getSocketFactory())
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RestClient(
      ClientSettings settings, Optional<SSLSocketFactory> trust, Duration patience, Outage outage) {
    this.settings = settings;
    this.trust = trust;
    this.patience = patience;
    this.outage = outage;
  }

  /** The same client with a longer patience, for running work that survives a restart. */
  public RestClient withPatience(Duration longer) {
    return new RestClient(settings, trust, longer, outage);
  }

  /** The coordinator's address. */
  public URI endpoint() {
    return settings.endpoint();
  }

  /** Reads an object or a list. */
  public JsonNode get(String path, Map<String, String> query)
      throws IOException, InterruptedException {
    return repeat("GET", path, query, new byte[0]);
  }

  /** Deletes an object. This is not repeated, because a second try may find nothing. */
  public JsonNode delete(String path, Map<String, String> query)
      throws IOException, InterruptedException {
    return once("DELETE", path, query, new byte[0]);
  }

  /** Requests a change that must not be repeated. */
  public JsonNode post(String path, JsonNode body) throws IOException, InterruptedException {
    return once("POST", path, Map.of(), StrictJson.mapper().writeValueAsBytes(body));
  }

  /** Requests a change that can be repeated safely, for example because of its request token. */
  public JsonNode postRepeatable(String path, JsonNode body)
      throws IOException, InterruptedException {
    return repeat("POST", path, Map.of(), StrictJson.mapper().writeValueAsBytes(body));
  }

  private JsonNode repeat(String method, String path, Map<String, String> query, byte[] body)
      throws IOException, InterruptedException {
    Retries retries = new Retries(Backoff.REQUEST, patience);
    for (int attempt = 1; ; attempt++) {
      try {
        JsonNode answer = once(method, path, query, body);
        outage.ended(settings.endpoint());
        return answer;
      } catch (IOException e) {
        boolean away =
            e instanceof RestFailure refusal ? passing(refusal, attempt) : outage.isReached();
        if (!away || retries.isOver()) {
          throw e;
        }
        if (!(e instanceof RestFailure)) {
          outage.began(String.valueOf(e.getMessage()));
        } else if (attempt == NOTED_ATTEMPT) {
          outage.waits(String.valueOf(e.getMessage()));
        }
        retries.pause();
      }
    }
  }

  // The JDK sends other requests again when their connection breaks, with the same nonce. That can
  // cause one refused signature.
  private static boolean passing(RestFailure refusal, int attempt) {
    return refusal.status() == SERVICE_UNAVAILABLE
        || (refusal.status() == UNAUTHORIZED && attempt == 1);
  }

  private JsonNode once(String method, String path, Map<String, String> query, byte[] body)
      throws IOException, InterruptedException {
    List<Map.Entry<String, String>> parameters = List.copyOf(query.entrySet());
    URI uri = URI.create(settings.endpoint().resolve(path) + queryText(parameters));
    Map<String, String> headers = new TreeMap<>();
    if (body.length > 0) {
      headers.put("content-type", "application/json");
    }
    headers.put("host", hostHeader(uri));
    String date = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    headers.putAll(
        Acs3Signature.headersFor(
            new SignedRequest(method, uri.getRawPath(), parameters, headers),
            body,
            settings.accessKey(),
            date,
            UUID.randomUUID().toString()));
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setRequestMethod(method);
    headers.forEach(connection::setRequestProperty);
    // This thread notices an interrupt, which a blocked connection does not.
    FutureTask<JsonNode> answer = new FutureTask<>(() -> exchange(connection, body));
    Thread exchange = new Thread(answer, "rest-call");
    exchange.setDaemon(true);
    exchange.start();
    try {
      return answer.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException problem) {
        throw problem;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private JsonNode exchange(HttpURLConnection connection, byte[] body) throws IOException {
    connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
    connection.setReadTimeout(ANSWER_TIMEOUT_MILLIS);
    connection.setInstanceFollowRedirects(false);
    connection.setDoOutput(body.length > 0);
    if (trust.isPresent() && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(trust.get());
    }
    connect(connection);
    int status;
    byte[] answer;
    try {
      if (body.length > 0) {
        connection.getOutputStream().write(body);
      }
      status = connection.getResponseCode();
      try (@Nullable InputStream content =
          status < HttpURLConnection.HTTP_BAD_REQUEST
              ? connection.getInputStream()
              : connection.getErrorStream()) {
        answer = content == null ? new byte[0] : content.readNBytes(MAX_ANSWER_BYTES + 1);
      }
    } catch (IOException e) {
      throw unreachable(reason(e), e);
    }
    if (answer.length > MAX_ANSWER_BYTES) {
      throw new IOException("the answer has more than %d bytes".formatted(MAX_ANSWER_BYTES));
    }
    // The JDK does not report an answer that is shorter than its head says.
    if (answer.length < connection.getContentLengthLong()) {
      throw unreachable("its answer ended early", new EOFException());
    }
    return read(status, answer);
  }

  private void connect(HttpURLConnection connection) throws IOException {
    try {
      connection.connect();
      outage.reached();
    } catch (SSLException e) {
      throw unreachable(reason(e), e);
    } catch (IOException e) {
      throw outage.isReached()
          ? unreachable("no connection", e)
          : new IOException(
              "no cluster answers at %s: start it with 'sealift up', or check the address"
                  .formatted(settings.endpoint()),
              e);
    }
  }

  private IOException unreachable(String reason, IOException cause) {
    return new IOException("cannot reach %s: %s".formatted(settings.endpoint(), reason), cause);
  }

  private static String reason(IOException e) {
    if (e instanceof SSLException && String.valueOf(e.getMessage()).contains("PKIX")) {
      return "its certificate is not trusted; name the cluster's ca.pem with 'sealift login --ca'"
          + " or SEALIFT_CA";
    }
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }

  private static JsonNode read(int status, byte[] answer) throws IOException {
    if (status < FIRST_ERROR) {
      return answer.length == 0
          ? StrictJson.mapper().createObjectNode()
          : StrictJson.mapper().readTree(answer);
    }
    try {
      JsonNode error = StrictJson.mapper().readTree(answer);
      if (error.isObject() && error.hasNonNull("code")) {
        throw new RestFailure(
            status, error.get("code").asText(), error.path("message").asText("no reason given"));
      }
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      // Not one of our answers: the status alone has to do.
    }
    throw new RestFailure(status, "Http" + status, "the server answered with status " + status);
  }

  private static String queryText(List<Map.Entry<String, String>> parameters) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> parameter : parameters) {
      text.append(text.isEmpty() ? '?' : '&')
          .append(escape(parameter.getKey()))
          .append('=')
          .append(escape(parameter.getValue()));
    }
    return text.toString();
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** The host header exactly as the JDK's client sends it, because the signature covers it. */
  private static String hostHeader(URI uri) {
    int standard = "https".equals(uri.getScheme()) ? 443 : 80;
    return uri.getPort() < 0 || uri.getPort() == standard
        ? uri.getHost()
        : uri.getHost() + ":" + uri.getPort();
  }
}
