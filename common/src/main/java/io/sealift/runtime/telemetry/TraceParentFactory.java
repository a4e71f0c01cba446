package io.sealift.runtime.telemetry;

import io.sealift.model.TraceParent;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Starts new traces, and continues traces from requests. Safe for use by many threads. */
public final class TraceParentFactory {
  private static final int TRACE_ID_BYTES = 16;
  private static final int SPAN_ID_BYTES = 8;

  // Generates trace and span ids. An all-zero id is invalid, so it is generated again.
  private final SecureRandom random = new SecureRandom();

  /**
   * Creates a span for a request with this {@code traceparent} header. The span continues the
   * header's trace. If the header is not valid, it starts a new trace.
   *
   * @param header empty if there was none, or more than one
   */
  public TraceParent next(String header) {
    return TraceParent.parse(header).map(this::next).orElseGet(this::newTrace);
  }

  /**
   * Continues the trace in a request's {@code traceparent} header. Starts a new trace unless there
   * is exactly one valid header.
   */
  public TraceParent next(List<String> headers) {
    return next(headers.size() == 1 ? headers.get(0) : "");
  }

  public TraceParent next(TraceParent parent) {
    return parent.withSpanId(randomId(SPAN_ID_BYTES));
  }

  /** Starts a new trace. It is not sampled, because Sealift does not record spans. */
  public TraceParent newTrace() {
    return new TraceParent(randomId(TRACE_ID_BYTES), randomId(SPAN_ID_BYTES), false);
  }

  private String randomId(int length) {
    byte[] bytes = new byte[length];
    while (Arrays.equals(bytes, new byte[length])) {
      random.nextBytes(bytes);
    }
    return HexFormat.of().formatHex(bytes);
  }
}
