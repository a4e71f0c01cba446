package io.sealift.net.http;

import io.sealift.net.dial.Dialed;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.Proxies;
import io.sealift.net.dial.Urls;
import io.sealift.security.tls.MachineTrust;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/1.1 request on a connection of a {@link Dialer}. The JDK's clients cannot do that: they
 * try only the first address of a name, and take no socket. It follows no redirect. Confined to one
 * thread at a time, but any thread may close it.
 */
public final class WebRequest implements AutoCloseable {
  private static final IdleConnections IDLE = new IdleConnections();
  private static final Duration REACH = Duration.ofSeconds(5);

  /**
   * Requests share connections only if all of this is equal.
   *
   * @param trust empty for plain HTTP
   * @param forwarder the proxy that gets requests of plain HTTP in the server's place
   */
  public record Server(
      Dialer dialer, Optional<SSLSocketFactory> trust, Optional<HttpProxy> forwarder) {
    public Server(Dialer dialer, SSLSocketFactory trust) {
      this(dialer, Optional.of(trust), Optional.empty());
    }

    /** The server of a URL. Without {@code trust}, the system's authorities decide. */
    public static Server of(URI url, Optional<SSLSocketFactory> trust, Proxies proxies)
        throws IOException {
      Dialer dialer = Dialer.of(url, proxies);
      return url.getScheme().equals("https")
          ? new Server(dialer, trust.orElseGet(() -> SystemTrust.SOCKETS))
          : new Server(dialer, Optional.empty(), proxies.proxyFor(url));
    }

    /**
     * Lets the other server use this one's idle connection, whose certificate the caller has
     * checked.
     */
    public void handOver(Server other) {
      IDLE.take(this).ifPresent(connection -> IDLE.keep(other, connection));
    }

    /** Also tries this machine, if TLS can tell whether it is the server. */
    public Server orThisMachine() {
      return trust.isPresent() ? new Server(dialer.orThisMachine(), trust.get()) : this;
    }
  }

  /** Loaded at the first use, because that takes 70 ms. */
  private static final class SystemTrust {
    static final SSLSocketFactory SOCKETS = MachineTrust.ofProcess().context().getSocketFactory();
  }

  /**
   * A whole response.
   *
   * @param location the target of a redirect, or an empty text
   */
  public record Reply(int status, String location, String body) {}

  private final Server server;
  private final String method;
  private final URI url;
  private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Duration timeout;
  private final AtomicReference<@Nullable Dialed> held = new AtomicReference<>();
  private volatile boolean isClosed;
  private boolean wasIdle;
  private Optional<Dialed> connection = Optional.empty();

  /**
   * Sends nothing yet.
   *
   * @param timeout for each read
   */
  public WebRequest(
      Server server, String method, URI url, Map<String, String> fields, Duration timeout) {
    this.server = server;
    this.method = method;
    this.url = URI.create(url.toASCIIString());
    this.timeout = timeout;
    headers.putAll(Map.of("Host", Urls.hostHeader(url), "User-Agent", "sealift", "Accept", "*/*"));
    headers.putAll(fields);
    server
        .forwarder()
        .flatMap(HttpProxy::authorization)
        .ifPresent(login -> headers.put("Proxy-Authorization", login));
  }

  /** Takes an idle connection, or opens one. Each address may take this long to accept. */
  public void connect(Duration reach) throws IOException {
    Optional<Dialed> idle = IDLE.take(server);
    wasIdle = idle.isPresent();
    use(idle.isPresent() ? idle.get() : dial(reach));
  }

  private Dialed dial(Duration reach) throws IOException {
    return server.trust().isPresent()
        ? server.dialer().openTls(server.trust().get(), reach, timeout, this::requireOpen)
        : server.dialer().open(reach, this::requireOpen);
  }

  private void use(Dialed next) throws IOException {
    connection = Optional.of(next);
    Optional.ofNullable(held.getAndSet(next)).ifPresent(Dialed::close);
    requireOpen();
    next.socket().setSoTimeout(Math.toIntExact(timeout.toMillis()));
  }

  private void requireOpen() throws IOException {
    if (isClosed) {
      close();
      throw new IOException("the request was cancelled");
    }
  }

  /** Tells how the server was reached, and which certificate it has shown. */
  public Dialed connection() {
    return connection.orElseThrow();
  }

  /**
   * Sends the request, and reads the head of the response. The server may have closed an idle
   * connection meanwhile. So if such a connection ends before the first byte, this sends the
   * request once more.
   */
  public WebResponse send(byte[] body) throws IOException {
    byte[] request = encode(body);
    InputStream answer;
    try {
      answer = exchange(request);
    } catch (SocketTimeoutException | SSLHandshakeException e) {
      throw e;
    } catch (IOException e) {
      if (!wasIdle) {
        throw e;
      }
      use(dial(REACH));
      answer = exchange(request);
    }
    return new WebResponse(answer);
  }

  private InputStream exchange(byte[] request) throws IOException {
    Socket socket = connection.orElseThrow().socket();
    InputStream answer = new BufferedInputStream(socket.getInputStream());
    socket.getOutputStream().write(request);
    answer.mark(1);
    if (answer.read() < 0) {
      throw new SocketException("Unexpected end of file from server");
    }
    answer.reset();
    return answer;
  }

  private byte[] encode(byte[] body) throws IOException {
    String target =
        (server.forwarder().isPresent() ? "http://" + Urls.hostHeader(url) : "")
            + (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
            + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
    List<String> lines = new ArrayList<>(List.of(method + " " + target + " HTTP/1.1"));
    headers.forEach((name, value) -> lines.add(name + ": " + value));
    if (body.length > 0 || method.equals("POST")) {
      lines.add("Content-Length: " + body.length);
    }
    if (lines.stream().flatMapToInt(String::chars).anyMatch(each -> each < ' ' && each != '\t')) {
      throw new IOException("the head of the request has a control character");
    }
    byte[] head = (String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
    return ByteBuffer.allocate(head.length + body.length).put(head).put(body).array();
  }

  /** Reads the whole body, and leaves the connection to another request. A longer body fails. */
  public byte[] finish(WebResponse response, int maxBytes) throws IOException {
    byte[] body = response.readAll(maxBytes);
    if (response.allowsAnotherRequest()) {
      Optional.ofNullable(held.getAndSet(null)).ifPresent(free -> IDLE.keep(server, free));
    }
    return body;
  }

  /** Does all steps on a new thread. To cancel the result, or to let it time out, ends them. */
  public CompletableFuture<Reply> fetch(byte[] body, int maxAnswerBytes) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    var unused = reply.whenComplete((result, problem) -> close());
    Thread thread =
        new Thread(
            () -> {
              try {
                connect(REACH);
                WebResponse response = send(body);
                String text = new String(finish(response, maxAnswerBytes), StandardCharsets.UTF_8);
                reply.complete(new Reply(response.status(), response.header("Location"), text));
              } catch (IOException e) {
                reply.completeExceptionally(e);
              }
            },
            "web-request");
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((ended, e) -> reply.completeExceptionally(e));
    thread.start();
    return reply;
  }

  @Override
  public void close() {
    isClosed = true;
    Optional.ofNullable(held.getAndSet(null)).ifPresent(Dialed::close);
  }
}
