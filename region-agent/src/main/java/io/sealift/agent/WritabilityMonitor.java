package io.sealift.agent;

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
final class WritabilityMonitor {
  private static final Logger LOGGER = LoggerFactory.getLogger(WritabilityMonitor.class);

  /**
   * While there is no problem, only one in this many checks makes a test write. That is once a
   * minute, as often as the agent writes its view to disk anyway.
   */
  private static final int QUIET_CHECKS = 30;

  private final Map<Target, Path> directories = new EnumMap<>(Target.class);
  private final SegmentStore store;
  private long checks;
  private volatile Optional<WriteProblem> problem = Optional.empty();

  WritabilityMonitor(RegionAgentSettings settings, SegmentStore store) {
    this.store = store;
    directories.put(Target.STORE, settings.storeDirectory());
    directories.put(Target.KEY_RING, settings.keys().directory());
    settings
        .audit()
        .file()
        .ifPresent(file -> directories.put(Target.AUDIT_LOG, Directories.of(file)));
  }

  /** Probes the directories and updates {@link #problem}. Blocks for as long as a disk hangs. */
  void check() {
    boolean isDue = checks++ % QUIET_CHECKS == 0 || problem.isPresent();
    Optional<WriteProblem> found =
        store.writeRefusal().map(cause -> new WriteProblem(Target.BUCKET, cause));
    for (Map.Entry<Target, Path> each : directories.entrySet()) {
      if (found.isEmpty() && (isDue || WriteProbe.isSuspect(each.getValue()))) {
        found =
            WriteProbe.refusal(each.getValue())
                .map(cause -> new WriteProblem(each.getKey(), cause));
      }
    }
    if (!found.equals(problem)) {
      found.ifPresentOrElse(
          why ->
              LOGGER
                  .atWarn()
                  .addKeyValue("reason", why.words())
                  .log("region agent cannot write, but still serves"),
          () -> LOGGER.atInfo().log("region agent can write again"));
      problem = found;
    }
  }

  Optional<WriteProblem> problem() {
    return problem;
  }
}
