package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A report from an agent, on the topic {@code sealift.reports.<region>} of its region. Every number
 * is a total, so repeated, late or reordered messages do no harm.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface ReportMessage extends MessageFromRegion {
  AgentId agentId();

  /** A report about one attempt at a task. */
  sealed interface AttemptReport extends ReportMessage {
    /** The header of the task that the attempt works on, exactly as the engine published it. */
    TaskHeader head();

    AttemptId attempt();

    @Override
    default RegionId region() {
      return head().region();
    }
  }

  /** All attempts that an agent is running. Sent every two seconds while there are any. */
  record AttemptsRunning(AgentId agentId, RegionId region, List<RunningAttempt> attempts)
      implements ReportMessage {
    private static final int MAX_ATTEMPTS = 100;

    public AttemptsRunning {
      attempts = List.copyOf(attempts);
      if (attempts.size() > MAX_ATTEMPTS) {
        throw new IllegalArgumentException("an agent runs at most 100 attempts");
      }
      if (attempts.stream().anyMatch(attempt -> !attempt.head().region().equals(region))) {
        throw new IllegalArgumentException("an agent runs only attempts of region " + region);
      }
    }
  }

  /** An attempt that has not ended. {@code bytesDone} counts plain bytes. */
  record RunningAttempt(TaskHeader head, AttemptId attempt, long bytesDone) {
    public RunningAttempt {
      if (bytesDone < 0) {
        throw new IllegalArgumentException("bytes done must be 0 or more: " + bytesDone);
      }
    }
  }

  /** The attempt failed. {@code reason} is one line for users, without secrets. */
  record AttemptFailed(
      TaskHeader head, AttemptId attempt, AgentId agentId, FailureCode code, UntrustedText reason)
      implements AttemptReport {}

  /**
   * Reports that a target has passed its preflight checks (key, free space, source), and carries
   * the wrapped data key of each new snapshot.
   */
  record TargetPrepared(
      TaskHeader head, AttemptId attempt, AgentId agentId, List<PreparedSnapshot> snapshots)
      implements AttemptReport {
    public TargetPrepared {
      snapshots = List.copyOf(snapshots);
    }
  }

  /**
   * Reports that a segment's file is durably stored.
   *
   * @param transferredBytes how many bytes the region received for this segment; less than the
   *     segment's size if an older version of the disk contains some of its blocks
   * @param times how long the stages of the attempt took; only for copied segments
   */
  record SegmentSealed(
      TaskHeader head,
      AttemptId attempt,
      AgentId agentId,
      SnapshotId snapshotId,
      SegmentReceipt receipt,
      long transferredBytes,
      Optional<StageTimes> times)
      implements AttemptReport {
    public SegmentSealed {
      if (transferredBytes < 0 || transferredBytes > SegmentReceipt.MAX_BYTES) {
        throw new IllegalArgumentException("transferred bytes out of range: " + transferredBytes);
      }
    }

    /** Creates the report for an imported segment. All of its plain bytes count as transferred. */
    public SegmentSealed(
        TaskHeader head,
        AttemptId attempt,
        AgentId agentId,
        SnapshotId snapshotId,
        SegmentReceipt receipt) {
      this(head, attempt, agentId, snapshotId, receipt, receipt.plainBytes(), Optional.empty());
    }
  }

  /** Reports segments that equal the older version's, and whose files are durably linked. */
  record SegmentsLinked(
      TaskHeader head,
      AttemptId attempt,
      AgentId agentId,
      SnapshotId snapshotId,
      List<SegmentReceipt> receipts)
      implements AttemptReport {
    public static final int MAX_SEGMENTS = 500;

    public SegmentsLinked {
      receipts = List.copyOf(receipts);
      if (receipts.size() > MAX_SEGMENTS) {
        throw new IllegalArgumentException("a report has at most 500 linked segments");
      }
    }
  }

  /** Ends a task that links segments: those that no report has named must be copied. */
  record LinkingEnded(TaskHeader head, AttemptId attempt, AgentId agentId)
      implements AttemptReport {}

  /** The manifests of all the target's snapshots are durable. */
  record TargetCommitted(
      TaskHeader head, AttemptId attempt, AgentId agentId, List<CommittedSnapshot> snapshots)
      implements AttemptReport {
    public TargetCommitted {
      snapshots = List.copyOf(snapshots);
    }
  }

  /** The store no longer holds anything of these snapshots. */
  record SnapshotsDeleted(
      TaskHeader head, AttemptId attempt, AgentId agentId, List<SnapshotId> snapshots)
      implements AttemptReport {
    public SnapshotsDeleted {
      snapshots = List.copyOf(snapshots);
    }
  }

  /**
   * The result of checking snapshots for damage. Snapshots that {@code problems} does not list are
   * intact.
   */
  record SnapshotsVerified(
      TaskHeader head,
      AttemptId attempt,
      AgentId agentId,
      long blocks,
      long plainBytes,
      List<SnapshotVerificationProblem> problems)
      implements AttemptReport {
    public static final int MAX_PROBLEMS = 100;

    public SnapshotsVerified {
      problems = problems.stream().limit(MAX_PROBLEMS).toList();
    }
  }

  /**
   * A key was created or changed, and its new state is saved in the key ring. Also sent for keys
   * that a region creates by itself, with a task id from the agent.
   */
  record KeyChanged(TaskHeader head, AttemptId attempt, AgentId agentId, KeyDescription key)
      implements AttemptReport {}

  /**
   * One page of the list of a region's keys and stored snapshots, which an agent sends for a
   * rebuild. The pages of an attempt are in the order of the snapshots' ids. Each snapshot is
   * either in {@code snapshots} or in {@code problems}.
   *
   * @param after the last snapshot before this page. The store has no other snapshot between that
   *     one and the last one of this page
   */
  record ManifestPage(
      TaskHeader head,
      AttemptId attempt,
      AgentId agentId,
      Optional<SnapshotId> after,
      List<KeyDescription> keys,
      List<DiscoveredSnapshot> snapshots,
      List<ManifestProblem> problems)
      implements AttemptReport {
    public ManifestPage {
      keys = List.copyOf(keys);
      snapshots = List.copyOf(snapshots);
      problems = List.copyOf(problems);
    }
  }

  /**
   * Ends the listing for a rebuild: the preceding {@link ManifestPage} reports have covered all
   * keys and snapshots of the region.
   *
   * @param last the last snapshot in the store
   */
  record ManifestsRead(
      TaskHeader head, AttemptId attempt, AgentId agentId, Optional<SnapshotId> last)
      implements AttemptReport {}

  /**
   * The snapshots in the region's store that have no manifest. The engine decides which of them to
   * delete. If there are too many for one report, the rest follows when the first ones are deleted.
   */
  record StoreInventory(AgentId agentId, RegionId region, List<SnapshotId> uncommitted)
      implements ReportMessage {
    public static final int MAX_SNAPSHOTS = 10_000;

    public StoreInventory {
      uncommitted = uncommitted.stream().limit(MAX_SNAPSHOTS).toList();
    }
  }

  /**
   * Tells a rebuild a version number that must not be reused. The store's manifests might not show
   * it, for example because the version was deleted. Sent before {@link ManifestsRead}.
   *
   * @param entry an image with that version number, as serialized in the site's view
   * @param signature a coordinator's signature of {@code entry}, which proves that the version
   *     existed
   */
  record NumberSeen(AgentId agentId, RegionId region, String entry, String signature)
      implements ReportMessage {}

  /**
   * Sends the site's signed list of revocations back to the head office, which may have lost them
   * in a restore. Sent before {@link ManifestsRead}.
   *
   * @param outdated true if the list lacks the revocations of a journal that sent no views, because
   *     its restore was never confirmed; otherwise absent
   */
  record RevocationsSeen(
      AgentId agentId, RegionId region, SignedRevocations revocations, @JsonFlag boolean outdated)
      implements ReportMessage {}

  /**
   * Sends the entries of the site's view for the images of a {@link ManifestPage}, right after that
   * page. They show whether each version was released, which no manifest can know.
   */
  record ViewEntriesSeen(AgentId agentId, RegionId region, List<ViewEntry> entries)
      implements ReportMessage {
    /** The maximum number of entries, which is that of the snapshots in a page. */
    public static final int MAX_ENTRIES = 24;

    public ViewEntriesSeen {
      entries = List.copyOf(entries);
      if (entries.size() > MAX_ENTRIES) {
        throw new IllegalArgumentException("a report has at most 24 entries of a view");
      }
    }
  }

  /** The text of an image's entry in a site's view, with a coordinator's signature. */
  record ViewEntry(String text, String signature) {}

  /**
   * Reports that an agent could not read a stored segment for a client's download. The engine then
   * has the segment checked for damage.
   */
  record DamageSuspected(AgentId agentId, RegionId region, SnapshotId snapshotId, int segment)
      implements ReportMessage {}

  /**
   * Reports how an agent's key ring compares with the keys in the directives. The agent repeats the
   * report as long as there are differences.
   *
   * @param givenUpAt when keys of the region were last declared lost, as far as the agent knows.
   *     The report is ignored if that has happened again since
   * @param ring empty if the agent finds no ring, or cannot open it
   * @param problem one line: why the agent cannot use its ring at all
   * @param stopping whether the agent does not start because of the problem
   * @param backupSigner the public key of the ring's backups; empty if the agent cannot use its
   *     ring
   * @param hasSnapshots whether the store has snapshots. Every report states it, because a new
   *     journal must learn it from the first report that it gets
   */
  @RecordBuilder
  record KeyRingChecked(
      AgentId agentId,
      RegionId region,
      Optional<Instant> givenUpAt,
      Optional<KeyRingDifferences> ring,
      Optional<UntrustedText> problem,
      boolean stopping,
      Optional<String> backupSigner,
      boolean hasSnapshots)
      implements ReportMessage, ReportMessageKeyRingCheckedBuilder.With {
    public KeyRingChecked {
      backupSigner = backupSigner.map(key -> TextSanitizer.of(key, 100));
    }
  }
}
