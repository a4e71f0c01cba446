package io.sealift.net.kafka;

import io.sealift.model.TraceParent;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * Reads and writes the W3C {@code traceparent} header of Kafka records. Its format is the same as
 * in HTTP.
 */
public final class TraceHeader {
  private TraceHeader() {}

  public static void put(Headers headers, TraceParent trace) {
    headers.add(TraceParent.HEADER, trace.header().getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Returns the header as text, without checking it. Empty if there is no such header, or more than
   * one.
   */
  public static String text(Headers headers) {
    Iterator<Header> iterator = headers.headers(TraceParent.HEADER).iterator();
    if (!iterator.hasNext()) {
      return "";
    }
    byte[] value = iterator.next().value();
    return value == null || iterator.hasNext()
        ? ""
        : new String(value, StandardCharsets.ISO_8859_1);
  }
}
