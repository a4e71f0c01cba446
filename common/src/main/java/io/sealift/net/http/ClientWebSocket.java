package io.sealift.net.http;

import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.DialerSocketFactory.Blocking;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import okio.ByteString;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket (RFC 6455) through OkHttp. It first exchanges text messages, and then carries the
 * bytes of one TCP connection. Each direction blocks while its receiver is slow. One thread uses it
 * at a time, but any thread may close it.
 */
public final class ClientWebSocket implements AutoCloseable {
  /**
   * The largest payload of a binary message. A message is delivered only when it is complete, so a
   * larger one would make a slow link look stalled.
   */
  public static final int MAX_MESSAGE_BYTES = 8_000;

  private static final int MAX_QUEUED_BYTES = 64 << 10;

  /** A frame's header has two bytes up to this size, and else four (RFC 6455, section 5.2). */
  private static final int MAX_SHORT_FRAME_BYTES = 125;

  private static final int NORMAL_CLOSURE = 1000;
  private static final long MIN_BACKOFF_NANOS = 50_000;
  private static final long MAX_BACKOFF_NANOS = 20_000_000;

  /** Thrown if the server, or a proxy before it, answers with HTTP and not with a WebSocket. */
  public static final class UpgradeRefusedException extends IOException {
    private static final long serialVersionUID = 1L;
    private final int status;

    UpgradeRefusedException(Response response) {
      super(
          "status "
              + response.code()
              + Optional.ofNullable(response.header("Server"))
                  .map(name -> " from " + UntrustedText.value("%.40s".formatted(name)))
                  .orElse(""));
      this.status = response.code();
    }

    public int status() {
      return status;
    }
  }

  private final OkHttpSocketAdapter socket;
  private final WebSocket webSocket;
  private final BlockingQueue<Blocking<String>> textMessages = new ArrayBlockingQueue<>(4);
  private final CompletableFuture<SocketChannel> localChannel = new CompletableFuture<>();

  /** Starts the handshake on an open connection, which this object then owns. */
  public ClientWebSocket(URI url, DialedConnection connection) throws IOException {
    socket = new OkHttpSocketAdapter(connection);
    Request request =
        new Request.Builder()
            .url("http://0.0.0.0" + url.getRawPath())
            .header("Host", Urls.hostHeader(url))
            .header("User-Agent", "sealift")
            .build();
    webSocket =
        DialerSocketFactory.clientOn(socket)
            .addInterceptor(ClientWebSocket::disableCompression)
            .build()
            .newWebSocket(request, new Listener());
  }

  /**
   * Turns compression off. Encrypted bytes do not shrink, and a small message could fill the heap.
   */
  private static Response disableCompression(Interceptor.Chain chain) throws IOException {
    String header = "Sec-WebSocket-Extensions";
    return chain
        .proceed(chain.request().newBuilder().removeHeader(header).build())
        .newBuilder()
        .removeHeader(header)
        .build();
  }

  public void sendText(String text) {
    webSocket.send(text);
  }

  /**
   * Waits for the next text message.
   *
   * @throws UpgradeRefusedException if the server has refused the handshake
   * @throws IOException if the connection ends, or the time is over
   */
  public String readText(Duration timeout) throws IOException {
    try {
      Blocking<String> message = textMessages.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (message == null) {
        throw new SocketTimeoutException("no answer within %d s".formatted(timeout.toSeconds()));
      }
      return message.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the wait was interrupted", e);
    }
  }

  /**
   * Carries a blocking channel's bytes in both directions until one side closes, and then closes
   * the other.
   */
  public void relay(SocketChannel channel) {
    try (channel) {
      localChannel.complete(channel);
      ByteBuffer bytes = ByteBuffer.allocate(MAX_MESSAGE_BYTES);
      CoalescingReader reader = new CoalescingReader(channel, SystemRuntime.INSTANCE);
      while (!socket.isClosed()
          && reader.readInto(bytes.clear())
          && webSocket.send(ByteString.of(bytes.flip()))) {
        awaitQueueSpace();
      }
    } catch (IOException e) {
      // A reset ends the stream like a normal close. The protocol inside notices missing bytes.
    }
    webSocket.close(NORMAL_CLOSURE, null);
  }

  // OkHttp does not report when its queue shrinks.
  private void awaitQueueSpace() {
    for (long backoffNanos = MIN_BACKOFF_NANOS;
        webSocket.queueSize() > MAX_QUEUED_BYTES && !socket.isClosed();
        backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS)) {
      LockSupport.parkNanos(backoffNanos);
    }
  }

  /** Closes the WebSocket and the relayed channel at once. */
  @Override
  public void close() {
    socket.close();
    localChannel.cancel(false);
    var _ = localChannel.thenAccept(IOUtils::closeQuietly);
  }

  /** Runs on the thread that reads the WebSocket. */
  private final class Listener extends WebSocketListener {

    @Override
    public void onMessage(WebSocket source, String text) {
      if (!textMessages.offer(() -> text)) {
        close();
      }
    }

    @Override
    public void onMessage(WebSocket source, ByteString message) {
      // Pings stay counted, because OkHttp queues its answers without a limit.
      socket.recordDelivered(message.size() + (message.size() <= MAX_SHORT_FRAME_BYTES ? 2 : 4));
      try {
        for (ByteBuffer bytes = message.asByteBuffer(); bytes.hasRemaining(); ) {
          localChannel.join().write(bytes);
        }
      } catch (IOException | CancellationException e) {
        close();
        source.cancel();
      }
    }

    @Override
    public void onClosing(WebSocket source, int code, String reason) {
      source.close(NORMAL_CLOSURE, null);
      closeWithError(new EOFException("the server closed the connection"));
    }

    @Override
    public void onFailure(WebSocket source, Throwable cause, @Nullable Response response) {
      closeWithError(
          response != null
              ? new UpgradeRefusedException(response)
              : socket.translateFailure(
                  cause instanceof Exception exception ? exception : new IOException(cause)));
    }

    private void closeWithError(IOException cause) {
      boolean _ =
          textMessages.offer(() -> {
            throw cause;
          });
      close();
    }
  }
}
