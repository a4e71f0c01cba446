package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.ManifestPage;
import io.sealift.protocol.message.ReportMessage.ManifestsRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects keys and manifests into messages, and sends each message when it is full. The manifests
 * of a whole store do not fit into one message. Confined to the attempt's thread.
 */
final class ManifestReportBatcher {
  // These limits keep a message under about 700 KiB: a key's description may have 24 KiB, a wrapped
  // key 4 KiB, the list of segments 8 KiB, and a character of a catalogue entry 3 bytes.
  private static final int MAX_CATALOG_CHARACTERS = 32_768;
  private static final int MAX_KEYS = 8;
  private static final int MAX_SNAPSHOTS = ReportMessage.ViewEntriesSeen.MAX_ENTRIES;

  private final AttemptContext context;
  private final List<KeyDescription> keys = new ArrayList<>();
  private final List<DiscoveredSnapshot> snapshots = new ArrayList<>();
  private final List<ManifestProblem> problems = new ArrayList<>();

  private Optional<SnapshotId> lastSent;
  private Optional<SnapshotId> lastAdded;

  /**
   * Creates an empty batcher.
   *
   * @param resumeAfter the last snapshot that an earlier attempt at this task has reported, after
   *     which this attempt resumes; empty to start at the beginning
   */
  ManifestReportBatcher(AttemptContext context, Optional<SnapshotId> resumeAfter) {
    this.context = context;
    this.lastSent = resumeAfter;
    this.lastAdded = resumeAfter;
  }

  void add(KeyDescription key) throws ReportFailedException {
    keys.add(key);
    if (keys.size() == MAX_KEYS) {
      send();
    }
  }

  void add(ManifestProblem problem) throws ReportFailedException {
    problems.add(problem);
    onAdded(problem.snapshotId());
  }

  void add(DiscoveredSnapshot discovered) throws ReportFailedException {
    snapshots.add(discovered);
    onAdded(discovered.snapshotId());
  }

  private void onAdded(SnapshotId snapshot) throws ReportFailedException {
    lastAdded = Optional.of(snapshot);
    int catalogCharacters =
        snapshots.stream().mapToInt(discovered -> discovered.catalog().value().length()).sum();
    if (snapshots.size() + problems.size() >= MAX_SNAPSHOTS
        || catalogCharacters >= MAX_CATALOG_CHARACTERS) {
      send();
    }
  }

  /** Sends the final batch, and returns the attempt's result. */
  ManifestsRead finish() throws ReportFailedException {
    send();
    return new ManifestsRead(context.head(), context.attempt(), context.agentId(), lastAdded);
  }

  /** Sends everything that was added since the last message. Sends nothing if that is empty. */
  private void send() throws ReportFailedException {
    if (keys.isEmpty() && snapshots.isEmpty() && problems.isEmpty()) {
      return;
    }
    context.publish(
        new ManifestPage(
            context.head(),
            context.attempt(),
            context.agentId(),
            lastSent,
            keys,
            snapshots,
            problems));
    lastSent = lastAdded;
    keys.clear();
    snapshots.clear();
    problems.clear();
  }
}
