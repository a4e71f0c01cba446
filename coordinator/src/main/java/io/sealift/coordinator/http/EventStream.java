package io.sealift.coordinator.http;

import io.sealift.coordinator.http.Response.Event;
import io.sealift.coordinator.http.Response.StreamPosition;
import io.sealift.protocol.message.StrictJson;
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
  private static final int LOOK_EVERY_MILLIS = 200;
  private static final int WRITE_EVERY_LOOKS = 5;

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
  private final Runnable whenOver;
  private PollState look = PollState.IDLE;
  private String lastText = "";
  private int looksSinceWrite;
  private long timer;

  EventStream(
      Context context,
      HttpServerResponse response,
      Response.Events events,
      Executor workers,
      Runnable whenOver) {
    this.context = context;
    this.response = response;
    this.events = events;
    this.workers = workers;
    this.whenOver = whenOver;
  }

  void start() {
    response.putHeader("content-type", "text/event-stream");
    response.setChunked(true);
    response.closeHandler(closed -> over());
    response.exceptionHandler(broken -> over());
    timer = context.owner().setPeriodic(LOOK_EVERY_MILLIS, tick -> look());
    look();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles success and failure.
  private void look() {
    if (look != PollState.IDLE) {
      return;
    }
    try {
      CompletableFuture<Optional<Frame>> frame =
          CompletableFuture.supplyAsync(
              () -> events.source().get().map(EventStream::frame), workers);
      look = PollState.UNDER_WAY;
      frame.whenComplete((found, problem) -> context.runOnContext(ignored -> seen(found, problem)));
    } catch (RejectedExecutionException e) {
      LOGGER.atDebug().log("event stream skips an event because all workers are busy");
    }
  }

  private static Frame frame(Event event) {
    // JSON escapes line breaks, so one data line is enough.
    String data = StrictJson.text(event.data());
    return new Frame("event: " + event.name() + "\ndata: " + data + "\n\n", event.position());
  }

  private void seen(Optional<Frame> frame, Throwable problem) {
    if (look == PollState.OVER) {
      return;
    }
    look = PollState.IDLE;
    if (problem != null) {
      LOGGER.atError().setCause(problem).log("event stream failed");
      end();
      return;
    }
    looksSinceWrite++;
    frame.ifPresentOrElse(this::write, this::end);
  }

  private void write(Frame frame) {
    boolean isDue = !frame.text().equals(lastText) || looksSinceWrite >= WRITE_EVERY_LOOKS;
    if (frame.position() == StreamPosition.LAST) {
      response.write(frame.text());
      end();
    } else if (isDue && !response.writeQueueFull()) {
      response.write(frame.text());
      lastText = frame.text();
      looksSinceWrite = 0;
    }
  }

  private void end() {
    over();
    response.end();
  }

  private void over() {
    if (look != PollState.OVER) {
      look = PollState.OVER;
      context.owner().cancelTimer(timer);
      whenOver.run();
    }
  }
}
