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
  private static final Duration ALIVE = Duration.ofMinutes(1);

  private final Optional<Path> file;
  private final RecentLogBuffer log;
  private final Supplier<SecretRedactor> secrets;
  private final RoleRuntime runtime;
  private final List<UntrustedText> earlierLog;
  private List<String> lines = List.of();
  private DiagnosticState notes;
  private Optional<DiagnosticState> saved = Optional.empty();

  /** Loads the state that the previous process saved, and writes nothing yet. */
  public DiagnosticStateStore(
      Optional<Path> file,
      RecentLogBuffer log,
      Supplier<SecretRedactor> secrets,
      RoleRuntime runtime) {
    this.file = file;
    this.log = log;
    this.secrets = secrets;
    this.runtime = runtime;
    boolean isWritable =
        file.map(Directories::of)
            .filter(place -> Files.isWritable(place) && place.toFile().getUsableSpace() > 0)
            .isPresent();
    Instant now = now();
    this.notes =
        file.flatMap(DiagnosticState::read)
            .map(last -> last.restarted(runtime.bootId(), now, isWritable))
            .orElseGet(() -> DiagnosticState.first(runtime.bootId(), now));
    this.earlierLog = notes.log();
  }

  Instant now() {
    return runtime.instant().truncatedTo(ChronoUnit.SECONDS);
  }

  SecretRedactor redaction() {
    return secrets.get();
  }

  /**
   * Whether another running process owns the file, as when an agent is started by hand while its
   * service runs.
   */
  public boolean belongsToOther() {
    return file.flatMap(DiagnosticState::read)
        .filter(last -> last.belongsToOther(runtime.bootId()))
        .isPresent();
  }

  public synchronized void change(UnaryOperator<DiagnosticState> change) {
    notes = change.apply(notes);
  }

  /** Returns the diagnostic state with the newest lines of the log. */
  public synchronized DiagnosticState current() {
    List<String> newest = log.lines();
    if (!newest.equals(lines)) {
      lines = newest;
      List<UntrustedText> all =
          Stream.concat(earlierLog.stream(), newest.stream().map(redaction()::quote)).toList();
      notes =
          notes.withLog(DiagnosticState.tail(all, AgentMessage.SiteDiagnosed.MAX_LOG_CHARACTERS));
    }
    return notes;
  }

  /** Saves the diagnostic state if it has changed, and otherwise once a minute. */
  public synchronized void save() {
    boolean isRecent = Duration.between(notes.aliveAt(), now()).abs().compareTo(ALIVE) < 0;
    if (file.isEmpty() || (isRecent && saved.equals(Optional.of(current())))) {
      return;
    }
    notes = current().withAliveAt(now());
    saved = Optional.of(notes);
    try {
      StateFile.of(file.get(), DiagnosticState.class).write(notes);
    } catch (IOException e) {
      // Ignored: the disk check reports the cause, and the log in memory still reaches the head
      // office.
    }
  }
}
