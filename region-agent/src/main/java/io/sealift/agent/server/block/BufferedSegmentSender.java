package io.sealift.agent.server.block;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.server.ZeroCopyBuffers;
import io.sealift.agent.store.StoredFile;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.net.http.ByteRange;
import io.sealift.runtime.telemetry.MetricNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams segment files from a bucket to other agents through a buffer, because {@code sendfile}
 * works only for local files. A slow reader holds one buffer, and no thread. Safe for use by many
 * threads.
 */
final class BufferedSegmentSender {
  private static final Logger LOGGER = LoggerFactory.getLogger(BufferedSegmentSender.class);

  private static final int CHUNKS_PER_RANGE = 32;
  private static final int MIN_CHUNK_BYTES = 64 << 10;
  private static final int MAX_CHUNK_BYTES = 512 << 10;

  private final Vertx vertx;
  private final Semaphore memory;
  private final Counter sentBytes;

  /** Creates the sender. {@code memory} limits its buffers, with one permit for each byte. */
  BufferedSegmentSender(Vertx vertx, Semaphore memory, MeterRegistry meters) {
    this.vertx = vertx;
    this.memory = memory;
    this.sentBytes = meters.counter(MetricNames.BYTES, "path", "relayed");
  }

  /**
   * Takes ownership of the file, and returns an action that sends the byte range as the response
   * body. The action must run on the event loop.
   *
   * @param isLimited whether a send limit applies. Many responses then wait, so each gets a small
   *     buffer
   */
  Runnable prepare(HttpServerRequest request, StoredFile file, ByteRange range, boolean isLimited)
      throws HttpRefusalException {
    int bufferBytes =
        chunkBytes(isLimited ? Math.min(range.length(), MIN_CHUNK_BYTES) : range.length());
    if (!memory.tryAcquire(bufferBytes)) {
      file.close();
      throw new HttpRefusalException(503, "agent is sending too many other blocks");
    }
    RelayedResponse relay =
        new RelayedResponse(request, file, ByteBuffer.allocate(bufferBytes), range.end());
    return () -> {
      request.response().putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(range.length()));
      send(relay, range.first());
    };
  }

  /**
   * Returns the buffer size for sending a range. A single block is buffered whole, because the
   * client times it to measure the link. Other short ranges get small buffers, because clients on
   * high-latency links request many at once.
   */
  private static int chunkBytes(long rangeBytes) {
    return (int)
        (rangeBytes <= MAX_CHUNK_BYTES
            ? rangeBytes
            : Math.clamp(rangeBytes / CHUNKS_PER_RANGE, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES));
  }

  private record RelayedResponse(
      HttpServerRequest request, StoredFile file, ByteBuffer buffer, long end) {}

  private void send(RelayedResponse relay, long position) {
    int length = (int) Math.min(relay.buffer().capacity(), relay.end() - position);
    boolean isLast = position + length == relay.end();
    HttpServerResponse response = relay.request().response();
    vertx
        .executeBlocking(
            () -> {
              relay.file().read(relay.buffer().clear().limit(length), position);
              return ZeroCopyBuffers.wrapWritten(relay.buffer());
            },
            false)
        .compose(bytes -> response.write(bytes))
        // End the response only after its last bytes, because that starts the wait for the next
        // request.
        .compose(sent -> isLast ? response.end() : Future.<Void>succeededFuture())
        .onSuccess(sent -> {
          sentBytes.increment(length);
          if (isLast) {
            release(relay);
          } else {
            send(relay, position + length);
          }
        })
        .onFailure(error -> {
          // Only close the connection: the client retries, and then gets the error.
          LOGGER.atDebug().setCause(error).log("segment was not sent to its end");
          relay.request().connection().close();
          release(relay);
        });
  }

  private void release(RelayedResponse relay) {
    memory.release(relay.buffer().capacity());
    vertx.executeBlocking(Executors.callable(relay.file()::close), false);
  }
}
