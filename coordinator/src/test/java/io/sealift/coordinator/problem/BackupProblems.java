package io.sealift.coordinator.problem;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Opens the checks of backups to the tests of other packages. */
public final class BackupProblems {
  private BackupProblems() {}

  /** Returns the problems that need a person, as the notifier gets them. */
  public static List<String> urgent(ClusterBackupService backups) {
    return all(backups).stream()
        .filter(Problem::needsPerson)
        .map(problem -> problem.code() + " " + problem.subject())
        .toList();
  }

  /** Returns the warnings, too. */
  public static List<Problem> all(ClusterBackupService backups) {
    List<ProblemFinding> found = new ArrayList<>();
    BackupChecks.check(
        backups.status(), List.of(), backups.lacksOffMachineStorage(), () -> true, found);
    return found.stream()
        .map(finding -> finding.since(Instant.EPOCH).seenBy(CallerIdentity.ANONYMOUS, List.of()))
        .toList();
  }

  /** Returns the warnings about a heap and a backup of these sizes, in bytes. */
  public static List<Problem> ofCapacity(ImageVersions versions, long maxHeap, long backup) {
    List<ProblemFinding> found = new ArrayList<>();
    CapacityChecks checks = new CapacityChecks(maxHeap);
    checks.measure(versions, Instant.EPOCH);
    checks.check(versions.state(), List.of(), backup, found);
    return RootCauseAnalysis.groupByRootCause(found, Set.of(), CallerIdentity.ANONYMOUS);
  }
}
