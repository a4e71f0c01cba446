package io.sealift.agent.diagnosis;

import io.sealift.operations.doctor.RecentLogBuffer;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Keeps an agent's diagnostic state in memory, and saves it to a file while the disk is writable.
 * Thread-safe.
 */
public final class DiagnosticStateStore {
  private static final Duration ALIVE_INTERVAL = Duration.ofMinutes(1);

  private final Optional<Path> file;
  private final RecentLogBuffer log;
  private final Supplier<SecretRedactor> redactorSupplier;
  private final RoleRuntime runtime;
  private final List<UntrustedText> earlierLog;
  private List<String> lastLines = List.of();
  private DiagnosticState state;
  private Optional<DiagnosticState> lastSaved = Optional.empty();

  /** Loads the state that the previous process saved, and writes nothing yet. */
  public DiagnosticStateStore(
      Optional<Path> file,
      RecentLogBuffer log,
      Supplier<SecretRedactor> redactorSupplier,
      RoleRuntime runtime) {
    this.file = file;
    this.log = log;
    this.redactorSupplier = redactorSupplier;
    this.runtime = runtime;
    boolean isWritable =
        file.map(Directories::parentOf)
            .filter(
                directory -> Files.isWritable(directory) && directory.toFile().getUsableSpace() > 0)
            .isPresent();
    Instant now = now();
    this.state =
        file.flatMap(DiagnosticState::read)
            .map(savedState -> savedState.restarted(runtime.bootId(), now, isWritable))
            .orElseGet(() -> DiagnosticState.initial(runtime.bootId(), now));
    this.earlierLog = state.log();
  }

  Instant now() {
    return runtime.instant().truncatedTo(ChronoUnit.SECONDS);
  }

  SecretRedactor redactor() {
    return redactorSupplier.get();
  }

  /**
   * Whether another running process owns the file, as when an agent is started by hand while its
   * service runs.
   */
  public boolean isOwnedByOtherProcess() {
    return file.flatMap(DiagnosticState::read)
        .filter(savedState -> savedState.isOwnedByOtherProcess(runtime.bootId()))
        .isPresent();
  }

  public synchronized void update(UnaryOperator<DiagnosticState> change) {
    state = change.apply(state);
  }

  /** Returns the diagnostic state with the newest lines of the log. */
  public synchronized DiagnosticState current() {
    List<String> currentLines = log.lines();
    if (!currentLines.equals(lastLines)) {
      lastLines = currentLines;
      List<UntrustedText> combinedLog =
          Stream.concat(earlierLog.stream(), currentLines.stream().map(redactor()::quote)).toList();
      state =
          state.withLog(
              DiagnosticState.tail(combinedLog, AgentMessage.SiteDiagnosed.MAX_LOG_CHARACTERS));
    }
    return state;
  }

  /** Saves the diagnostic state if it has changed, and otherwise once a minute. */
  public synchronized void save() {
    boolean isRecent = Duration.between(state.aliveAt(), now()).abs().compareTo(ALIVE_INTERVAL) < 0;
    if (file.isEmpty() || (isRecent && lastSaved.equals(Optional.of(current())))) {
      return;
    }
    state = current().withAliveAt(now());
    lastSaved = Optional.of(state);
    try {
      StateFile.of(file.get(), DiagnosticState.class).write(state);
    } catch (IOException e) {
      // Ignored: the disk check reports the cause, and the log in memory still reaches the head
      // office.
    }
  }
}
