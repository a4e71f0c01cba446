package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The commands that users run. Safe for use by many threads. */
final class Clients {
  // A command also waits for the end of a fault and for the cluster's next start.
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final List<SealiftProcess> running = new ArrayList<>();
  private int done;
  private boolean over;

  /** Runs a command to its end, which may come early. */
  Terminal.Ended run(Terminal terminal, List<String> arguments) {
    try (SealiftProcess process = terminal.start(arguments.toArray(String[]::new))) {
      synchronized (running) {
        assertThat(over).as("the run is over").isFalse();
        running.add(process);
      }
      int code = process.awaitExit(TIMEOUT);
      synchronized (running) {
        running.remove(process);
        done += code == 0 ? 1 : 0;
      }
      return new Terminal.Ended(code, process.out(), process.err());
    }
  }

  /** Ends the commands that still run; no others run from now on. */
  void kill() {
    synchronized (running) {
      over = true;
      running.forEach(SealiftProcess::kill);
    }
  }

  /** How many commands have ended well. */
  int done() {
    synchronized (running) {
      return done;
    }
  }

  /** Sends a signal to one of the commands, if any runs. */
  void signalAny(String signal, SplittableRandom random) {
    synchronized (running) {
      List<SealiftProcess> alive = running.stream().filter(SealiftProcess::isAlive).toList();
      if (!alive.isEmpty()) {
        Fault.any(alive, random).signal(signal);
      }
    }
  }
}
