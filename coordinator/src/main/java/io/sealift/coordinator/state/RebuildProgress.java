package io.sealift.coordinator.state;

import io.sealift.model.SnapshotId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Progress of rebuilding a region. Agents report snapshots in the order of their ids. Snapshots up
 * to {@code after} are already counted, and are not counted again when a report is repeated.
 *
 * @param keys customer keys that were added to the catalogue
 * @param added snapshots that were added, or that finished an open target
 * @param known snapshots that the journal already had
 * @param lost snapshots that the journal had, but the store has not
 * @param leftAlone snapshots that cannot be added; {@code lines} gives the reason for each
 * @param lines report for the administrator
 * @param unlisted number of lines left out because the report was full
 */
@RecordBuilder
public record RebuildProgress(
    Optional<SnapshotId> after,
    int keys,
    int added,
    int known,
    LostSnapshots lost,
    int leftAlone,
    List<String> lines,
    int unlisted)
    implements RebuildProgressBuilder.With {
  public static final RebuildProgress NONE =
      new RebuildProgress(
          Optional.empty(), 0, 0, 0, new LostSnapshots(0, List.of()), 0, List.of(), 0);

  // Keeps this record small: it is rewritten to the journal for each batch that an agent reports.
  private static final int MAX_LINES = 1_000;

  public RebuildProgress {
    lines = List.copyOf(lines);
  }

  public boolean isNew(SnapshotId snapshot) {
    return after.isEmpty() || snapshot.compareTo(after.get()) > 0;
  }

  /** Marks all snapshots up to this one as counted. */
  public RebuildProgress upTo(SnapshotId snapshot) {
    return isNew(snapshot) ? withAfter(Optional.of(snapshot)) : this;
  }

  public RebuildProgress countKey() {
    return withKeys(keys + 1);
  }

  public RebuildProgress countAdded() {
    return withAdded(added + 1);
  }

  public RebuildProgress countKnown() {
    return withKnown(known + 1);
  }

  public RebuildProgress countSkipped(SnapshotId snapshot, String reason) {
    return withLeftAlone(leftAlone + 1)
        .withLine("snapshot %s was skipped: %s".formatted(snapshot, reason));
  }

  public boolean hasLine(String line) {
    return lines.contains(line);
  }

  /**
   * Adds an informational line to the rebuild's report, unless the report is half full. The other
   * half is reserved for problems.
   */
  public RebuildProgress withNote(String line) {
    return lines.size() < MAX_LINES / 2 ? withLine(line) : withUnlisted(unlisted + 1);
  }

  /** Adds a line, unless the report already has it. */
  public RebuildProgress withLine(String line) {
    if (hasLine(line)) {
      return this;
    }
    if (lines.size() >= MAX_LINES) {
      return withUnlisted(unlisted + 1);
    }
    List<String> updatedLines = new ArrayList<>(lines);
    updatedLines.add(line);
    return withLines(updatedLines);
  }

  /**
   * The snapshots that a rebuild found to be missing from the store.
   *
   * @param unreported the ids of these snapshots, up to a limit. The report lists them when the
   *     rebuild ends, unless a repair has replaced them
   */
  public record LostSnapshots(int count, List<SnapshotId> unreported) {
    public LostSnapshots {
      unreported = unreported.stream().limit(MAX_LINES).toList();
    }

    public LostSnapshots with(SnapshotId snapshot) {
      return new LostSnapshots(
          count + 1, Stream.concat(unreported.stream(), Stream.of(snapshot)).toList());
    }
  }
}
