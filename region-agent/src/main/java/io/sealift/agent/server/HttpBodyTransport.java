package io.sealift.agent.server;

import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A full-duplex byte stream that reads an HTTP request's body and writes its response's body.
 * Created on the event loop, then used by one other thread.
 */
final class HttpBodyTransport implements SealedChannel.ByteTransport, AutoCloseable {
  /** The timeout for writing one frame: enough for a block at 2 KB/s. */
  private static final long WRITE_TIMEOUT_SECONDS = 300;

  private final Time time;
  private final Optional<BodyReader> body;
  private final HttpServerResponse response;
  private final StopSignal stop;
  private Future<Void> lastWrite = Future.succeededFuture();

  private HttpBodyTransport(
      Time time, Optional<BodyReader> body, HttpServerResponse response, StopSignal stop) {
    this.time = time;
    this.body = body;
    this.response =
        response.setChunked(true).putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream");
    this.stop = stop;
  }

  /**
   * Creates a transport that reads the request's body and writes the response's body. Must be
   * called before any other thread uses the request.
   */
  static HttpBodyTransport duplex(Time time, HttpServerRequest request, StopSignal stop) {
    return new HttpBodyTransport(
        time,
        Optional.of(BodyReader.of(time, request)),
        request.response().putHeader(HttpHeaders.CONNECTION, "close"),
        stop);
  }

  /** Creates a write-only transport for a request without a body. The connection stays open. */
  static HttpBodyTransport writeOnly(Time time, HttpServerRequest request, StopSignal stop) {
    return new HttpBodyTransport(time, Optional.empty(), request.response(), stop);
  }

  // Queues this frame before waiting for the previous write. Otherwise a failed wait would
  // drop the frame, and leave a gap in the stream before the error message that follows.
  @Override
  public void write(ByteBuffer frame) throws FailureException {
    CompletableFuture<Void> previousWrite = lastWrite.toCompletionStage().toCompletableFuture();
    if (response.closed()) {
      throw connectionFailure("the client closed the connection");
    }
    lastWrite = response.write(ZeroCopyBuffers.wrapWritten(frame));
    long deadline = time.nanoTime() + TimeUnit.SECONDS.toNanos(WRITE_TIMEOUT_SECONDS);
    while (!isWritten(previousWrite)) {
      stop.check();
      if (time.nanoTime() - deadline > 0) {
        throw connectionFailure("the client does not read");
      }
    }
  }

  private boolean isWritten(CompletableFuture<Void> write) throws FailureException {
    try {
      time.get(write, StopSignal.CHECK_INTERVAL);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw connectionFailure("the client closed the connection");
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }

  private static FailureException connectionFailure(String reason) {
    return new FailureException(FailureCode.SOURCE_UNREACHABLE, reason);
  }

  @Override
  public void read(byte[] target, int length, StopSignal stop) throws FailureException {
    body.orElseThrow().readFully(target, length, stop);
  }

  /**
   * Always returns false. Callers use this method to detect an early error message from the peer,
   * but a client's pending input is only pipelined data.
   */
  @Override
  public boolean hasInput() {
    return false;
  }

  /** Discards the rest of the request's body. */
  @Override
  public void close() {
    body.ifPresent(BodyReader::close);
  }
}
