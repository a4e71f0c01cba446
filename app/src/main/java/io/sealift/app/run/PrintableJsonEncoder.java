package io.sealift.app.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.sealift.protocol.message.TextSanitizer;

/** Writes the log as JSON with control characters escaped, to prevent terminal escape injection. */
public final class PrintableJsonEncoder extends JsonEncoder {
  @Override
  public byte[] encode(ILoggingEvent event) {
    String line = new String(super.encode(event), UTF_8).stripTrailing();
    return (TextSanitizer.escapedJson(line) + "\n").getBytes(UTF_8);
  }
}
