package io.sealift.coordinator.progress;

import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which coordinators run, and which ones have run together before. A coordinator that is
 * alone after it had a standby has lost its redundancy, whereas one that never had a standby has
 * not. A file keeps this knowledge across restarts. Thread-safe.
 */
public final class CoordinatorRoster {
  private static final Logger LOGGER = LoggerFactory.getLogger(CoordinatorRoster.class);

  /**
   * How many observations in a row prove that coordinators run together. Kafka lists a stopped
   * coordinator for some seconds, so it can briefly appear beside its replacement.
   */
  private static final int OBSERVATIONS_AS_PROOF = 3;

  /** The content of the file: the coordinators that last ran together. */
  record Members(Set<String> coordinators) {}

  private final String ownId;
  private final StateFile<Members> file;
  private Set<String> running = Set.of();
  private Set<String> expected = Set.of();
  private int equalObservations;

  public CoordinatorRoster(String ownId, Path file) {
    this.ownId = ownId;
    this.file = StateFile.shared(file, Members.class);
  }

  /**
   * Records the ids of the running coordinators. A set without this coordinator is ignored, because
   * Kafka is then still assembling the group.
   */
  public synchronized void observe(Set<String> ids) {
    if (!ids.contains(ownId)) {
      return;
    }
    equalObservations = ids.equals(running) ? equalObservations + 1 : 1;
    running = new TreeSet<>(ids);
    // The file is read each time, so that deleting it takes effect without a restart.
    expected = file.readOrEmpty().map(Members::coordinators).orElse(Set.of());
    if (ids.size() > 1 && equalObservations >= OBSERVATIONS_AS_PROOF && !ids.equals(expected)) {
      try {
        file.write(new Members(running));
        expected = running;
      } catch (IOException e) {
        LOGGER.atDebug().addKeyValue("reason", e.toString()).log("coordinators not saved");
      }
    }
  }

  public String ownId() {
    return ownId;
  }

  /** Returns the other running coordinators, sorted by id. */
  public synchronized List<String> others() {
    return running.stream().filter(id -> !id.equals(ownId)).toList();
  }

  /** Returns the coordinators that have run together with others and are now gone, sorted by id. */
  public synchronized List<String> absent() {
    return expected.stream().filter(id -> !running.contains(id)).sorted().toList();
  }

  /** Whether this coordinator runs alone, although the cluster had a standby. */
  public synchronized boolean hasLostStandby() {
    return others().isEmpty() && !absent().isEmpty();
  }

  /** Returns the file to delete if the absent coordinators are gone for good. */
  public Path file() {
    return file.path();
  }
}
