package io.sealift.coordinator.job;

import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.copy.KeyReference;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.KeyState;
import io.sealift.protocol.ReportMessage.KeyChanged;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Applies an agent's report about a key: updates the key, and ends the copies that can no longer
 * use it.
 */
record KeyReports(Changes changes, TargetLifecycle lifecycle, TargetRights rights, Instant now) {
  /**
   * A region creates only a few keys for itself. The limit is needed because an agent could report
   * keys that do not exist.
   */
  private static final int MOST_OWN_KEYS = 100;

  /**
   * Applies a report about a key.
   *
   * @param asked the running operation that the report answers, if there is one
   */
  void keyChanged(KeyChanged report, Optional<Operation> asked) {
    KeyDescription key = report.key();
    // A late report of a finished change would restore an older state. A report without any
    // operation is a change that the key service made on its own.
    boolean late = state().operation(report.head().jobId()).isPresent() && asked.isEmpty();
    if (late || !key.region().equals(report.head().region())) {
      changes.fence();
      return;
    }
    Optional<KeyDescription> known = state().key(key.keyId()).map(RegionKey::description);
    if (asked.isEmpty() && key.owner().isPresent()) {
      grown(known, key);
      return;
    }
    boolean another = known.filter(before -> !isSame(before, key)).isPresent();
    if (another
        || (known.isEmpty()
            && asked.isEmpty()
            && state().references().ownKeys(key.region()) >= MOST_OWN_KEYS)) {
      changes.fence();
      return;
    }
    // The key service may have reported a new version before this report arrived.
    changes.put(new RegionKey(known.map(key::withVersionsOf).orElse(key)));
    String ended = key.state() == KeyState.ENABLED ? "" : "; " + withdraw(key);
    asked.ifPresent(
        operation ->
            changes.put(
                operation.succeeded(
                    "key %s, version %d, is %s%s"
                        .formatted(key.keyId(), key.version(), words(key.state()), ended),
                    now)));
  }

  /**
   * Takes only new versions from a report that no operation asked for. The reported state of the
   * key may be older than the one in the journal.
   */
  private void grown(Optional<KeyDescription> known, KeyDescription key) {
    if (known.isEmpty() || !isSame(known.get(), key) || known.get().version() >= key.version()) {
      changes.fence();
      return;
    }
    changes.put(new RegionKey(known.get().withVersionsOf(key)));
  }

  /** Whether both keys have the same region and owner. These never change. */
  private static boolean isSame(KeyDescription one, KeyDescription other) {
    return one.region().equals(other.region()) && one.owner().equals(other.owner());
  }

  /** Ends running copies at once if they need the key, instead of at their next block. */
  private String withdraw(KeyDescription key) {
    KeyReference reference = KeyReference.of(key.keyId());
    int ended = rights.endLost(lifecycle, reference);
    long closed = state().counts().availableImages(reference);
    return "%d running copies were stopped, %d images cannot be used until the key is enabled"
        .formatted(ended, closed);
  }

  private static String words(KeyState state) {
    return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private ClusterState state() {
    return changes.state();
  }
}
