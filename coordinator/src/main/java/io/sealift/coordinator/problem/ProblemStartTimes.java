package io.sealift.coordinator.problem;

import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the start of each problem in a file, so that a problem of last week does not look new after
 * a restart of the coordinator. Not thread-safe: its {@link ProblemMonitor} serializes the calls.
 */
final class ProblemStartTimes {
  private static final Logger LOGGER = LoggerFactory.getLogger(ProblemStartTimes.class);

  /** A problem that lasts is found again within this time after a restart. */
  private static final Duration REDISCOVERY_PERIOD = Duration.ofMinutes(3);

  /** The content of the file: the start of each problem, by its identity. */
  record Starts(Map<String, Instant> since) {}

  private final StateFile<Starts> file;
  private final Instant startedAt;
  private final Map<String, Instant> awaited;
  private Map<String, Instant> saved;

  ProblemStartTimes(Path path, Instant now) {
    this.file = StateFile.shared(path, Starts.class);
    this.startedAt = now;
    this.saved = file.readOrEmpty().map(Starts::since).orElse(Map.of());
    this.awaited = new HashMap<>(saved);
  }

  /** Gives each finding that was a problem before the restart its earlier start, once. */
  void restore(List<ProblemFinding> findings, Instant now) {
    if (Duration.between(startedAt, now).abs().compareTo(REDISCOVERY_PERIOD) > 0) {
      awaited.clear();
    }
    if (!awaited.isEmpty()) {
      // Another coordinator shares the file, and may have seen the end of a problem.
      file.readOrEmpty()
          .ifPresent(starts -> awaited.entrySet().retainAll(starts.since().entrySet()));
    }
    for (ProblemFinding finding : findings) {
      Optional.ofNullable(awaited.remove(finding.identity())).ifPresent(finding::since);
    }
  }

  /** Saves these starts, and those of the problems that may still be found again. */
  void save(Map<String, Instant> current) {
    Map<String, Instant> starts = new TreeMap<>(awaited);
    starts.putAll(current);
    if (!starts.equals(saved)) {
      try {
        file.write(new Starts(starts));
        saved = starts;
      } catch (IOException e) {
        LOGGER.atDebug().addKeyValue("reason", e.toString()).log("problems not saved");
      }
    }
  }
}
