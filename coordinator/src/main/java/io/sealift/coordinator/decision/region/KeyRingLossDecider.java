package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.key.KeyReportDecider;
import io.sealift.coordinator.decision.key.MissingKeyTracker;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Accepts the permanent loss of a region's key ring, or of the keys and key versions that an
 * outdated key ring lacks. After the loss of the whole ring, the region takes the next ring that an
 * agent finds or creates.
 */
public record KeyRingLossDecider(DecisionContext context) implements Decider {
  /**
   * Declares the region's missing key ring, or the keys that its outdated ring lacks, lost for
   * good. Returns the id of the operation that lists the lost keys and images.
   *
   * @param effect {@code TELL} for a dry run
   * @throws RefusedException if the account is no administrator, or with {@code CONFLICT} if the
   *     key ring is neither missing nor outdated
   */
  public String accept(AccountId account, RegionId region, Effect effect) {
    ClusterState state = state();
    new AccountScopedLookup(state, account).requireAdministrator();
    KeyRingRecord ring = KeyRingRecord.of(state, region);
    if (ring.condition() == KeyRingCondition.IN_ORDER) {
      throw RefusedException.conflict(
          "region", "the key ring of region %s is neither missing nor outdated".formatted(region));
    }
    return giveUp(account, region, effect, ring.condition() == KeyRingCondition.MISSING);
  }

  /**
   * Marks all keys of the ring (if {@code isWholeRing}) or only its missing keys as lost, with the
   * images that need them. Returns the id of the operation that lists the losses.
   */
  String giveUp(AccountId account, RegionId region, Effect effect, boolean isWholeRing) {
    ClusterState state = state();
    KeyRingRecord ring = KeyRingRecord.of(state, region);
    BatchChanges.Savepoint savepoint = changes().savepoint();
    DataLossRecorder recorder = new DataLossRecorder(context);
    DataLossRecorder.LostImages losses =
        recorder.markLost(
            region,
            snapshot -> isWholeRing || UnusableReason.lacksKey(state, snapshot),
            FailureCode.KEY_NOT_FOUND,
            "a key");
    List<RegionKey> keys =
        state.references().keysIn(region).stream()
            .filter(key -> !key.isDestroyed() && (isWholeRing || !key.missingVersions().isEmpty()))
            .toList();
    keys.forEach(key -> giveUp(key, isWholeRing));
    new MissingKeyTracker(changes(), region).giveUp(now());
    changes()
        .put(
            new KeyRingRecord(
                region,
                isWholeRing ? Optional.empty() : ring.ringId(),
                Optional.of(now()),
                Optional.empty(),
                KeyRingRecord.of(state, region).storeKeys()));
    boolean isApplied = effect == Effect.ADD;
    if (!isApplied) {
      changes().undo(savepoint);
    }
    String verb = isApplied ? "is" : "would be";
    List<String> lines =
        Stream.of(
                ring.problem().stream()
                    .map(problem -> "agent %s: %s".formatted(problem.agentId(), problem.reason())),
                keys.stream()
                    .filter(key -> !key.isRegionOwned())
                    .flatMap(key -> lines(key, isWholeRing, verb))
                    .limit(DataLossRecorder.MAX_LINES),
                ring.storeKeys().needed().stream().map(needed -> line(needed, verb)),
                losses.lines(verb))
            .flatMap(Function.identity())
            .toList();
    String result =
        "region %s %s %s; %s%s"
            .formatted(
                region,
                isApplied ? "gave up" : "would give up",
                isWholeRing ? "its key ring" : "the keys that its key ring lacks",
                losses.summary(isApplied ? "are" : "would be"),
                unlistedSuffix(ring));
    return recorder.recordOperation(
        account, region, new Operation.KeyRingReplacement(effect, lines), result);
  }

  private String unlistedSuffix(KeyRingRecord ring) {
    return !ring.storeKeys().needed().isEmpty()
            || PreexistingSnapshotsMarker.isIn(state(), ring.region())
        ? ", besides those that only the store has"
        : "";
  }

  private void giveUp(RegionKey key, boolean isWholeRing) {
    if (isGone(key, isWholeRing)) {
      changes().remove(key.key());
      new MissingKeyTracker(changes(), key.description().region())
          .markGone(key.description().keyId());
      new KeyReportDecider(context).removeAliasesAndTags(key.description().keyId());
    } else {
      changes().put(key.withMissingVersionsLost());
    }
  }

  private static boolean isGone(RegionKey key, boolean isWholeRing) {
    return isWholeRing || key.withMissingVersionsLost().isDestroyed();
  }

  private static Stream<String> lines(RegionKey key, boolean isWholeRing, String verb) {
    String line =
        "key %s of account %s %s lost"
            .formatted(key.description().keyId(), key.description().owner().orElseThrow(), verb);
    return isGone(key, isWholeRing)
        ? Stream.of(line)
        : key.missingVersions().stream()
            .map(version -> "version %d of %s".formatted(version, line));
  }

  private static String line(MissingStoreKeys.NeededKey needed, String verb) {
    return "version %d of key %s %s lost, with the snapshots in the store that name it, such as %s"
        .formatted(needed.version(), needed.keyId(), verb, needed.snapshotId());
  }
}
