package io.sealift.agent.monitor;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.store.SegmentStore;
import io.sealift.protocol.message.WriteProblem;
import io.sealift.protocol.message.WriteProblem.Target;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.WriteProbe;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors whether the agent can write its store, key ring and audit log. One thread calls {@link
 * #check}, and any thread may ask for the result.
 */
public final class WritabilityMonitor {
  private static final Logger LOGGER = LoggerFactory.getLogger(WritabilityMonitor.class);

  /**
   * While there is no problem, only one in this many checks makes a test write. That is once a
   * minute, as often as the agent writes its view to disk anyway.
   */
  private static final int CHECKS_PER_TEST_WRITE = 30;

  private final Map<Target, Path> directories = new EnumMap<>(Target.class);
  private final SegmentStore store;
  private long checkCount;
  private volatile Optional<WriteProblem> problem = Optional.empty();

  public WritabilityMonitor(RegionAgentSettings settings, SegmentStore store) {
    this.store = store;
    directories.put(Target.STORE, settings.storeDirectory());
    directories.put(Target.KEY_RING, settings.keys().directory());
    settings
        .audit()
        .file()
        .ifPresent(file -> directories.put(Target.AUDIT_LOG, Directories.parentOf(file)));
  }

  /** Probes the directories and updates {@link #problem}. Blocks for as long as a disk hangs. */
  public void check() {
    boolean isDue = checkCount++ % CHECKS_PER_TEST_WRITE == 0 || problem.isPresent();
    Optional<WriteProblem> newProblem =
        store.writeRefusal().map(cause -> new WriteProblem(Target.BUCKET, cause));
    for (Map.Entry<Target, Path> entry : directories.entrySet()) {
      if (newProblem.isEmpty() && (isDue || WriteProbe.isProbablyUnwritable(entry.getValue()))) {
        newProblem =
            WriteProbe.failureCause(entry.getValue())
                .map(cause -> new WriteProblem(entry.getKey(), cause));
      }
    }
    if (!newProblem.equals(problem)) {
      newProblem.ifPresentOrElse(
          writeProblem ->
              LOGGER
                  .atWarn()
                  .addKeyValue("reason", writeProblem.describe())
                  .log("region agent cannot write, but still serves"),
          () -> LOGGER.atInfo().log("region agent can write again"));
      problem = newProblem;
    }
  }

  public Optional<WriteProblem> problem() {
    return problem;
  }
}
