package io.sealift.app.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import io.sealift.protocol.message.TextSanitizer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.KeyValuePair;

class LogFormatTest {
  private static final String HOSTILE = "web\n1\u001b[2J\u009b31m\u202egnp\u2028";

  @ParameterizedTest
  @ValueSource(strings = {"json", "text"})
  void noTextInALogSteersTheTerminalThatShowsIt(String format) throws Exception {
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.putProperty("sealift.log.format", format);
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(LogFormatTest.class.getResource("/logback-role.xml"));
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    LoggingEvent event = new LoggingEvent("", root, Level.INFO, "attempt failed", null, null);
    event.addKeyValuePair(new KeyValuePair("reason", HOSTILE));

    var console = (OutputStreamAppender<ILoggingEvent>) root.getAppender("console");
    String line = new String(console.getEncoder().encode(event), UTF_8);

    assertThat(line).contains("attempt failed", "gnp").endsWith("\n");
    assertThat(TextSanitizer.isPrintable(line.stripTrailing())).isTrue();
    context.stop();
  }
}
