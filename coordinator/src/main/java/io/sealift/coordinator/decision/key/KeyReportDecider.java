package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.Plurals;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage.KeyChanged;
import java.util.Optional;

/**
 * Applies an agent's report about a key: updates the key, and ends the copies that can no longer
 * use it.
 */
public record KeyReportDecider(DecisionContext context) implements Decider {
  /**
   * The maximum number of keys owned by a region rather than by an account. A region needs only a
   * few; the limit protects against an agent that reports fake keys.
   */
  private static final int MAX_REGION_KEYS = 100;

  public void keyChanged(KeyChanged report, Optional<Operation> runningOperation) {
    KeyDescription key = report.key();
    // Ignore a report for an operation that has already ended: it would restore an older state of
    // the key. A report without an operation is valid, because the key service also changes keys by
    // itself.
    boolean isLate =
        state().operation(report.head().jobId()).isPresent() && runningOperation.isEmpty();
    if (isLate || !key.region().equals(report.head().region())) {
      changes().countFenced();
      return;
    }
    if (runningOperation.isEmpty()) {
      recordReportedKey(key);
      return;
    }
    Optional<RegionKey> existingKey = state().key(key.keyId());
    if (existingKey.filter(before -> !isSameKey(before.description(), key)).isPresent()) {
      changes().countFenced();
      return;
    }
    // Merge the report into the known key, because the key service may have reported a new version
    // before this report arrived.
    changes()
        .put(
            existingKey
                .map(before -> before.withReportedDescription(key))
                .orElseGet(() -> new RegionKey(key)));
    String consequences = key.state() == KeyState.ENABLED ? "" : "; " + withdraw(key);
    runningOperation.ifPresent(operation ->
        changes()
            .put(
                operation.succeeded(
                    "key %s, version %d, is %s%s"
                        .formatted(
                            KeyDisplayNames.nameOf(state(), KeyReference.of(key.keyId())),
                            key.version(),
                            key.state().description(),
                            consequences),
                    now())));
  }

  /**
   * Records a key that an agent has reported outside any operation. An unknown customer key is
   * ignored, because only a rebuild may add one.
   */
  void recordReportedKey(KeyDescription key) {
    Optional<RegionKey> existingKey = state().key(key.keyId());
    if (existingKey.isPresent() && isSameKey(existingKey.get().description(), key)) {
      RegionKey merged = merge(state(), existingKey.get(), key);
      changes().putIfChanged(merged);
      if (merged.description().state() != existingKey.get().description().state()) {
        permissions().failUnauthorized(lifecycle(), KeyReference.of(key.keyId()));
      }
    } else if (existingKey.isEmpty()
        && key.owner().isEmpty()
        && state().references().regionOwnedKeyCount(key.region()) < MAX_REGION_KEYS) {
      changes().put(new RegionKey(key));
      changes().renewRights(new RegionKey(key));
    } else {
      changes().countFenced();
    }
  }

  /**
   * Merges the key ring's description of a key ({@code key}) into the journal's record ({@code
   * known}). The merge takes newer versions and changes, but never makes an unusable key usable.
   */
  static RegionKey merge(ClusterState state, RegionKey existingKey, KeyDescription key) {
    KeyDescription before = existingKey.description();
    // While an operation is changing the key, take only new versions from the key ring. The key's
    // state must come from that operation's report, which might enable the key again.
    boolean isNewer =
        key.revision() > before.revision() && !state.openWork().hasRunningKeyChange(key.keyId());
    if (existingKey.isDestroyed()) {
      return isNewer
          ? existingKey.destroyed(key.revision() + 1, before.deletionAt().orElseThrow())
          : existingKey;
    }
    return existingKey.withReportedDescription(
        isNewer ? key.reconciledWith(before) : before.withVersionsOf(key));
  }

  /**
   * Records that a key was destroyed in its key ring. Images encrypted with the key are kept, and
   * are shown as "key missing".
   */
  void markDestroyed(RegionKey key) {
    KeyId id = key.description().keyId();
    changes().put(key.destroyed(key.description().revision(), now()));
    removeAliasesAndTags(id);
    permissions().failUnauthorized(lifecycle(), KeyReference.of(id));
  }

  /** Marks an operation as failed. If it was to create a key, the key's reserved name is freed. */
  public void failOperation(Operation operation, String reason) {
    changes().put(operation.failed(reason, now()));
    if (operation.kind() instanceof Operation.KeyChange change
        && state().key(change.keyId()).isEmpty()) {
      removeAliasesAndTags(change.keyId());
    }
  }

  /** Removes the aliases and the tags of a key that no longer exists. */
  public void removeAliasesAndTags(KeyId id) {
    state().references().aliasesOf(id).forEach(alias -> changes().remove(alias.key()));
    changes().remove(KeyAttributes.KIND + id);
  }

  /**
   * Whether two descriptions can be of the same key: they agree on its region and owner, which
   * never change.
   */
  static boolean isSameKey(KeyDescription first, KeyDescription second) {
    return first.region().equals(second.region()) && first.owner().equals(second.owner());
  }

  /**
   * Immediately fails the running copies that need this unusable key, and returns a summary of the
   * consequences for the user.
   */
  private String withdraw(KeyDescription key) {
    KeyReference reference = KeyReference.of(key.keyId());
    int stoppedCopies = permissions().failUnauthorized(lifecycle(), reference);
    long unusableImages = state().counts().finishedImages(reference);
    return "%s stopped, %s cannot be used %s"
        .formatted(
            Plurals.of(stoppedCopies, "running copy was", "running copies were"),
            Plurals.of(unusableImages, "image"),
            key.deletionAt()
                .map(at ->
                    "and will be lost at %s; to undo this, run sealift key cancel-deletion %s"
                        .formatted(
                            ReadableTime.utc(at),
                            String.join(
                                " ",
                                KeyDisplayNames.arguments(state(), key.keyId(), key.region()))))
                .orElse("until the key is enabled"));
  }
}
