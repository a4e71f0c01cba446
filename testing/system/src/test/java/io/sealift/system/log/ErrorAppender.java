package io.sealift.system.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

/** Passes the errors of roles in this JVM to {@link RoleLogs}. {@code logback-test.xml} adds it. */
public final class ErrorAppender extends AppenderBase<ILoggingEvent> {
  private final PatternLayout layout = new PatternLayout();

  @Override
  public void start() {
    layout.setContext(getContext());
    layout.setPattern("%d{HH:mm:ss.SSS} %level [%thread] %logger %msg %kvp %ex{1}");
    layout.start();
    super.start();
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
      RoleLogs.add("the test's JVM", layout.doLayout(event).replace('\n', ' '));
    }
  }
}
