package io.sealift.app.run;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.sealift.operations.doctor.RecentLogBuffer;
import java.time.temporal.ChronoUnit;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Keeps recent log events in memory as one-line texts, which {@code sealift region logs} shows. */
public final class RecentLogAppender extends AppenderBase<ILoggingEvent> {
  @Override
  protected void append(ILoggingEvent event) {

    StringJoiner line = new StringJoiner(" ");
    line.add(event.getInstant().truncatedTo(ChronoUnit.SECONDS) + " " + event.getLevel())
        .add(event.getFormattedMessage());
    if (event.getKeyValuePairs() != null) {
      // Omit audit records, which fall back to this log while the audit file is unwritable. They
      // must stay at the site, and 'region logs' sends these lines to the head office.
      event.getKeyValuePairs().stream()
          .filter(pair -> !pair.key.equals("audit"))
          .forEach(pair -> line.add(pair.key + "=" + pair.value));
    }
    event.getMDCPropertyMap().forEach((key, value) -> line.add(key + "=" + value));
    for (IThrowableProxy cause = event.getThrowableProxy();
        cause != null;
        cause = cause.getCause()) {
      line.add("cause=" + cause.getClassName() + ": " + cause.getMessage());
      Stream.of(cause.getStackTraceElementProxyArray())
          .limit(1)
          .forEach(frame -> line.add(frame.toString()));
    }
    RecentLogBuffer.INSTANCE.add(line.toString());
  }
}
