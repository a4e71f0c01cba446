package io.sealift.client.download;

import io.sealift.client.report.Amounts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The answer to one GET request. The connection has its own thread, because a blocked connection
 * notices no interrupt. The object is confined to the caller's thread.
 */
final class WebResponse implements AutoCloseable {
  /** Fewer bytes than this within the stall time count as a stall, so that a trickle ends, too. */
  private static final int LEAST_BYTES = 1 << 10;

  private final HttpURLConnection connection;
  private final Duration stall;
  private final byte[] piece = new byte[256 << 10];
  private final ExecutorService reader =
      Executors.newSingleThreadExecutor(
          work -> {
            Thread thread = new Thread(work, "download");
            thread.setDaemon(true);
            return thread;
          });
  private int status;

  WebResponse(HttpURLConnection connection, Duration stall) {
    this.connection = connection;
    this.stall = stall;
    // The caller's limit comes first. These limits end the thread afterwards.
    connection.setConnectTimeout(Math.toIntExact(stall.toMillis() * 2));
    connection.setReadTimeout(Math.toIntExact(stall.toMillis() * 2));
  }

  /** Sends the request, and waits for the head of the answer. */
  void await() throws IOException, InterruptedException {
    status = within(connection::getResponseCode);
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

  int status() {
    return status;
  }

  /** The value of a header, or an empty text. */
  String header(String name) {
    return Objects.requireNonNullElse(connection.getHeaderField(name), "");
  }

  /** The announced length of the body, or -1. */
  long length() {
    return isChunked() ? -1 : Math.max(-1, connection.getContentLengthLong());
  }

  /** Whether the body has an end mark. Without the mark, {@link #read} fails. */
  boolean isChunked() {
    return header("Transfer-Encoding").equalsIgnoreCase("chunked");
  }

  /** The next bytes of the body, valid until the next call; none at the end, even an early one. */
  ByteBuffer read() throws IOException, InterruptedException {
    return ByteBuffer.wrap(piece, 0, within(this::fill));
  }

  private int fill() throws IOException {
    InputStream body = connection.getInputStream();
    int filled = 0;
    while (filled < LEAST_BYTES || (filled < piece.length && body.available() > 0)) {
      int count = body.read(piece, filled, piece.length - filled);
      if (count < 0) {
        break;
      }
      filled += count;
    }
    return filled;
  }

  private int within(Callable<Integer> step) throws IOException, InterruptedException {
    try {
      return reader.submit(step).get(stall.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("the server has stalled for " + Amounts.duration(stall.toSeconds()), e);
    } catch (ExecutionException e) {
      // The JDK answers some malformed responses with an unchecked exception.
      throw e.getCause() instanceof IOException problem
          ? problem
          : new IOException("the answer is malformed", e);
    }
  }

  @Override
  public void close() {
    reader.execute(connection::disconnect);
    reader.shutdown();
  }
}
