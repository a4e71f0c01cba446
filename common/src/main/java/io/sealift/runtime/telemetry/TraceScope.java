package io.sealift.runtime.telemetry;

import io.sealift.model.TraceParent;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Sets the trace that the current thread works for. Every line that the thread logs then contains
 * the trace's id. Only logging reads the trace from here; all other code receives it as a
 * parameter.
 */
public final class TraceScope {
  private TraceScope() {}

  /**
   * Work that a thread does for a trace.
   *
   * @param <T> the result
   * @param <E> the exception that the work may throw
   */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object, E extends Exception> {
    T run() throws E;
  }

  /**
   * Runs the work with this trace. Afterwards, the thread returns to its previous trace.
   *
   * @throws E if the work throws it
   */
  public static <T extends @Nullable Object, E extends Exception> T within(
      TraceParent trace, Work<T, E> work) throws E {
    @Nullable String previousTraceId = MDC.get("traceId");
    MDC.put("traceId", trace.traceId());
    try {
      return work.run();
    } finally {
      if (previousTraceId == null) {
        MDC.remove("traceId");
      } else {
        MDC.put("traceId", previousTraceId);
      }
    }
  }

  public static void run(TraceParent trace, Runnable work) {
    within(
        trace,
        () -> {
          work.run();
          return trace;
        });
  }

  public static Executor wrap(Executor executor, TraceParent trace) {
    return work -> executor.execute(() -> run(trace, work));
  }
}
