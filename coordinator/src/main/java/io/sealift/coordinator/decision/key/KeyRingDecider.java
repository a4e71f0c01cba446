package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.KeyRingRecord.Problem;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AgentId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.KeyRingDifferences.MissingKey;
import io.sealift.protocol.message.ReportMessage.KeyRingChecked;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Binds each region to the first key ring that one of its agents reports. Also records whether that
 * key ring later goes missing or lacks keys.
 */
public record KeyRingDecider(DecisionContext context) implements Decider {
  public void onChecked(KeyRingChecked report) {
    RegionId region = report.region();
    KeyRingRecord recordedRing = KeyRingRecord.of(state(), region);
    if (report.stopping()) {
      roster().recordDeparture(new QualifiedAgentId(region, report.agentId()));
    }
    if (recordedRing.givenUpAt().isPresent()
        && !recordedRing.givenUpAt().equals(report.givenUpAt())) {
      return;
    }
    if (report.hasSnapshots()
        && state().find(KeyRingRecord.class, recordedRing.key()).isEmpty()
        && state().snapshots().isEmpty(region)) {
      changes().putIfChanged(new PreexistingSnapshotsMarker(region));
    }
    Optional<KeyRingId> ringId =
        recordedRing.ringId().or(() -> report.ring().map(KeyRingDifferences::ringId));
    Optional<KeyRingDifferences> differences =
        report.ring().filter(ring -> ringId.equals(Optional.of(ring.ringId())));
    Optional<Problem> problem = recordedRing.problem();
    if (mayChangeProblem(report, recordedRing, differences)) {
      problem = problem(report, differences);
      differences.ifPresent(ring -> recordMissingKeys(region, ring.missing()));
    }
    changes().putIfChanged(recordedRing.withRingId(ringId).withProblem(problem));
    differences.ifPresent(ring -> applyDifferences(region, ring));
    differences
        .flatMap(ring ->
            report
                .backupSigner()
                .map(signer -> BackupSigners.of(state(), region).with(ring.ringId(), signer)))
        .ifPresent(changes()::putIfChanged);
  }

  /**
   * Whether this report may change the recorded problem of the key ring. Agents of a region may see
   * different rings. So only the agent that reported a problem can clear it, as long as that agent
   * runs. A report from an agent that cannot start counts only if the region has no running agent.
   */
  private boolean mayChangeProblem(
      KeyRingChecked report, KeyRingRecord recordedRing, Optional<KeyRingDifferences> differences) {
    RegionId region = report.region();
    if (differences.isEmpty() && !isAlive(region, report.agentId())) {
      return !hasAgent(region);
    }
    return recordedRing
        .problem()
        .map(Problem::agentId)
        .filter(other -> !other.equals(report.agentId()) && isAlive(region, other))
        .isEmpty();
  }

  private boolean isAlive(RegionId region, AgentId agent) {
    return roster().has(new QualifiedAgentId(region, agent), engineTime());
  }

  private static Optional<Problem> problem(
      KeyRingChecked report, Optional<KeyRingDifferences> differences) {
    if (differences.isEmpty()) {
      return Optional.of(
          new Problem(
              KeyRingCondition.MISSING,
              report.agentId(),
              report
                  .problem()
                  .map(cause -> cause.attributedTo(report.region()))
                  .orElse("the agent has another key ring")));
    }
    return differences.get().missing().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Problem(
                KeyRingCondition.OUTDATED,
                report.agentId(),
                "the key ring lacks keys or versions that the cluster knows"));
  }

  private void recordMissingKeys(RegionId region, List<MissingKey> missing) {
    if (missing.isEmpty() && KeyRingRecord.of(state(), region).problem().isEmpty()) {
      return;
    }
    Map<KeyId, List<Integer>> versions = new HashMap<>();
    missing.forEach(key -> versions.put(key.keyId(), key.versions()));
    for (RegionKey key : state().references().keysIn(region)) {
      changes()
          .putIfChanged(
              key.withMissingVersions(versions.getOrDefault(key.description().keyId(), List.of())));
    }
  }

  private void applyDifferences(RegionId region, KeyRingDifferences ring) {
    ClusterState state = state();
    ring.destroyed().stream()
        .flatMap(id -> state.key(id).stream())
        .filter(key ->
            key.description().region().equals(region) && !key.isRegionOwned() && !key.isDestroyed())
        .toList()
        .forEach(new KeyReportDecider(context)::markDestroyed);
    // Skip accounts' keys while the region awaits its comparison after a restore: the comparison
    // updates them and reports the changes.
    ring.newer().stream()
        .filter(key ->
            key.region().equals(region)
                && (key.owner().isEmpty() || !Restore.awaitsComparison(state, region)))
        .forEach(new KeyReportDecider(context)::recordReportedKey);
    new MissingKeyTracker(changes(), region).onRingChecked(ring);
  }
}
