package io.sealift.coordinator.http;

import io.sealift.coordinator.http.Response.Event;
import io.sealift.coordinator.http.Response.StreamPosition;
import io.sealift.runtime.json.StrictJson;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes server-sent events. It looks at the state every 200 ms, writes a change at once, and
 * repeats an unchanged state every second. A slow client gets fewer events, never a longer queue.
 * The fields belong to the context's event loop.
 */
final class EventStream {
  private static final Logger LOGGER = LoggerFactory.getLogger(EventStream.class);
  private static final int POLL_INTERVAL_MILLIS = 200;
  private static final int POLLS_PER_REPEAT = 5;

  private enum PollState {
    IDLE,
    UNDER_WAY,
    OVER
  }

  private record Frame(String text, StreamPosition position) {}

  private final Context context;
  private final HttpServerResponse response;
  private final Response.Events events;
  private final Executor workers;
  private final Runnable onClose;
  private PollState pollState = PollState.IDLE;
  private String lastText = "";
  private int pollsSinceWrite;
  private long timerId;

  EventStream(
      Context context,
      HttpServerResponse response,
      Response.Events events,
      Executor workers,
      Runnable onClose) {
    this.context = context;
    this.response = response;
    this.events = events;
    this.workers = workers;
    this.onClose = onClose;
  }

  void start() {
    response.putHeader("content-type", "text/event-stream");
    response.setChunked(true);
    response.closeHandler(closed -> stopPolling());
    response.exceptionHandler(broken -> stopPolling());
    timerId = context.owner().setPeriodic(POLL_INTERVAL_MILLIS, tick -> poll());
    poll();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles success and failure.
  private void poll() {
    if (pollState != PollState.IDLE) {
      return;
    }
    try {
      CompletableFuture<Optional<Frame>> frame =
          CompletableFuture.supplyAsync(
              () -> events.source().get().map(EventStream::frame), workers);
      pollState = PollState.UNDER_WAY;
      frame.whenComplete(
          (result, problem) -> context.runOnContext(ignored -> onPolled(result, problem)));
    } catch (RejectedExecutionException e) {
      LOGGER.atDebug().log("event stream skips an event because all workers are busy");
    }
  }

  private static Frame frame(Event event) {
    // JSON escapes line breaks, so one data line is enough.
    String data = StrictJson.text(event.data());
    return new Frame("event: " + event.name() + "\ndata: " + data + "\n\n", event.position());
  }

  private void onPolled(Optional<Frame> frame, Throwable problem) {
    if (pollState == PollState.OVER) {
      return;
    }
    pollState = PollState.IDLE;
    if (problem != null) {
      LOGGER.atError().setCause(problem).log("event stream failed");
      end();
      return;
    }
    pollsSinceWrite++;
    frame.ifPresentOrElse(this::write, this::end);
  }

  private void write(Frame frame) {
    boolean isDue = !frame.text().equals(lastText) || pollsSinceWrite >= POLLS_PER_REPEAT;
    if (frame.position() == StreamPosition.LAST) {
      response.write(frame.text());
      end();
    } else if (isDue && !response.writeQueueFull()) {
      response.write(frame.text());
      lastText = frame.text();
      pollsSinceWrite = 0;
    }
  }

  private void end() {
    stopPolling();
    response.end();
  }

  private void stopPolling() {
    if (pollState != PollState.OVER) {
      pollState = PollState.OVER;
      context.owner().cancelTimer(timerId);
      onClose.run();
    }
  }
}
