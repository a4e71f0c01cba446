package io.sealift.system.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Takes over the roles' log during a simulation, and fails it at an unexpected error. {@code
 * -Dsealift.simulation.log=INFO} prints the log with the simulation's time.
 */
final class SimulationLog extends AppenderBase<ILoggingEvent> {
  private static final Optional<Level> PRINTED =
      Optional.ofNullable(System.getProperty("sealift.simulation.log")).map(Level::toLevel);

  private final Logger roles = (Logger) LoggerFactory.getLogger("io.sealift");
  private final Level levelBefore = roles.getLevel();
  private final Set<String> expected = new HashSet<>();

  /** Null after the stop, because Logback keeps a detached appender until it logs again. */
  private volatile @Nullable Simulation attached;

  SimulationLog(Simulation simulation) {
    this.attached = simulation;
  }

  @Override
  public void start() {
    setContext(roles.getLoggerContext());
    super.start();
    roles.setLevel(PRINTED.orElse(Level.ERROR));
    roles.setAdditive(false);
    roles.addAppender(this);
  }

  void expect(String part) {
    expected.add(part);
  }

  @Override
  protected void append(ILoggingEvent event) {
    Simulation simulation = attached;
    if (simulation == null || !simulation.ownsCurrentThread()) {
      // A real cluster of an earlier test may still run in this JVM.
      roles.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).callAppenders(event);
      return;
    }
    Optional<SimulatedProcess> process = simulation.currentProcess();
    if (!process.map(SimulatedProcess::isAlive).orElse(true)) {
      return;
    }
    String line =
        "%s %s [%s] %s %s %s"
            .formatted(
                simulation.now().truncatedTo(ChronoUnit.MILLIS),
                event.getLevel(),
                process.map(String::valueOf).orElse("test"),
                event.getFormattedMessage(),
                Objects.toString(event.getKeyValuePairs(), ""),
                ThrowableProxyUtil.asString(event.getThrowableProxy()));
    if (PRINTED.isPresent()) {
      System.out.println(line);
    }
    if (event.getLevel().isGreaterOrEqual(Level.ERROR)
        && expected.stream().noneMatch(line::contains)) {
      simulation.fail(new AssertionError("unexpected error: " + line));
    }
  }

  @Override
  public void stop() {
    roles.detachAppender(this);
    roles.setAdditive(true);
    roles.setLevel(levelBefore);
    super.stop();
    attached = null;
  }
}
