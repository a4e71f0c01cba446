package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.rules.KeyDisplayNames;
import io.sealift.coordinator.state.KeyProfile;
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
   * A region creates only a few keys for itself. The limit is needed because an agent could report
   * keys that do not exist.
   */
  private static final int MOST_OWN_KEYS = 100;

  public void keyChanged(KeyChanged report, Optional<Operation> asked) {
    KeyDescription key = report.key();
    // A late report of a finished change would restore an older state. A report without any
    // operation is a change that the key service made on its own.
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
    // The key service may have reported a new version before this report arrived.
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
   * Records a key that an agent has reported outside any operation. Only a rebuild adds the keys of
   * customers.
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
   * Returns the journal's key with the newer versions and changes that its ring has. An unusable
   * key stays so.
   */
  static RegionKey joined(ClusterState state, RegionKey known, KeyDescription key) {
    KeyDescription before = known.description();
    // While a change runs, only its own report counts, because it may make the key usable again.
    boolean isNewer = key.revision() > before.revision() && !state.work().isChanging(key.keyId());
    if (known.isDestroyed()) {
      return isNewer
          ? known.destroyed(key.revision() + 1, before.deletionAt().orElseThrow())
          : known;
    }
    return known.described(isNewer ? key.reconciledWith(before) : before.withVersionsOf(key));
  }

  /**
   * Records that a key ring has destroyed a key. Its images stay, and show that their key is
   * missing.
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
    changes().remove(KeyProfile.KIND + id);
  }

  /** Whether both keys have the same region and owner. These never change. */
  static boolean isSame(KeyDescription one, KeyDescription other) {
    return one.region().equals(other.region()) && one.owner().equals(other.owner());
  }

  /** Ends running copies at once if they need the key, instead of at their next block. */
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
