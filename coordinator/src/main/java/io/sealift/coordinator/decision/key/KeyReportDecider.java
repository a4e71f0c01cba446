package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.rules.KeyDisplayNames;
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
  private static final int MOST_OWN_KEYS = 100;

  public void keyChanged(KeyChanged report, Optional<Operation> asked) {
    KeyDescription key = report.key();
    // Ignore a report for an operation that has already ended: it would restore an older state of
    // the key. A report without an operation is valid, because the key service also changes keys by
    // itself.
    boolean late = state().operation(report.head().jobId()).isPresent() && asked.isEmpty();
    if (late || !key.region().equals(report.head().region())) {
      changes().countFenced();
      return;
    }
    if (asked.isEmpty()) {
      learn(key);
      return;
    }
    Optional<RegionKey> known = state().key(key.keyId());
    if (known.filter(before -> !isSame(before.description(), key)).isPresent()) {
      changes().countFenced();
      return;
    }
    // Merge the report into the known key, because the key service may have reported a new version
    // before this report arrived.
    changes().put(known.map(before -> before.described(key)).orElseGet(() -> new RegionKey(key)));
    String ended = key.state() == KeyState.ENABLED ? "" : "; " + withdraw(key);
    asked.ifPresent(
        operation ->
            changes()
                .put(
                    operation.succeeded(
                        "key %s, version %d, is %s%s"
                            .formatted(
                                KeyDisplayNames.nameOf(state(), KeyReference.of(key.keyId())),
                                key.version(),
                                key.state().words(),
                                ended),
                        now())));
  }

  /**
   * Records a key that an agent has reported outside any operation. An unknown customer key is
   * ignored, because only a rebuild may add one.
   */
  void learn(KeyDescription key) {
    Optional<RegionKey> known = state().key(key.keyId());
    if (known.isPresent() && isSame(known.get().description(), key)) {
      RegionKey joined = joined(state(), known.get(), key);
      changes().putIfChanged(joined);
      if (joined.description().state() != known.get().description().state()) {
        rights().failUnauthorized(lifecycle(), KeyReference.of(key.keyId()));
      }
    } else if (known.isEmpty()
        && key.owner().isEmpty()
        && state().references().ownKeys(key.region()) < MOST_OWN_KEYS) {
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
  static RegionKey joined(ClusterState state, RegionKey known, KeyDescription key) {
    KeyDescription before = known.description();
    // While an operation is changing the key, take only new versions from the key ring. The key's
    // state must come from that operation's report, which might enable the key again.
    boolean isNewer = key.revision() > before.revision() && !state.work().isChanging(key.keyId());
    if (known.isDestroyed()) {
      return isNewer
          ? known.destroyed(key.revision() + 1, before.deletionAt().orElseThrow())
          : known;
    }
    return known.described(isNewer ? key.reconciledWith(before) : before.withVersionsOf(key));
  }

  /**
   * Records that a key was destroyed in its key ring. Images encrypted with the key are kept, and
   * are shown as "key missing".
   */
  void destroyed(RegionKey key) {
    KeyId id = key.description().keyId();
    changes().put(key.destroyed(key.description().revision(), now()));
    forgetNames(id);
    rights().failUnauthorized(lifecycle(), KeyReference.of(id));
  }

  /** Marks an operation as failed. If it was to create a key, the key's reserved name is freed. */
  public void failed(Operation operation, String reason) {
    changes().put(operation.failed(reason, now()));
    if (operation.kind() instanceof Operation.KeyChange change
        && state().key(change.keyId()).isEmpty()) {
      forgetNames(change.keyId());
    }
  }

  /** Removes the aliases and the tags of a key that no longer exists. */
  public void forgetNames(KeyId id) {
    state().references().aliasesOf(id).forEach(alias -> changes().remove(alias.key()));
    changes().remove(KeyAttributes.KIND + id);
  }

  /**
   * Whether two descriptions can be of the same key: they agree on its region and owner, which
   * never change.
   */
  static boolean isSame(KeyDescription one, KeyDescription other) {
    return one.region().equals(other.region()) && one.owner().equals(other.owner());
  }

  /**
   * Immediately fails the running copies that need this unusable key, and returns a summary of the
   * consequences for the user.
   */
  private String withdraw(KeyDescription key) {
    KeyReference reference = KeyReference.of(key.keyId());
    int ended = rights().failUnauthorized(lifecycle(), reference);
    long closed = state().counts().finishedImages(reference);
    return "%s stopped, %s cannot be used %s"
        .formatted(
            Plurals.of(ended, "running copy was", "running copies were"),
            Plurals.of(closed, "image"),
            key.deletionAt()
                .map(
                    at ->
                        "and will be lost at %s; to undo this, run sealift key cancel-deletion %s"
                            .formatted(
                                ReadableTime.utc(at),
                                String.join(
                                    " ",
                                    KeyDisplayNames.arguments(state(), key.keyId(), key.region()))))
                .orElse("until the key is enabled"));
  }
}
