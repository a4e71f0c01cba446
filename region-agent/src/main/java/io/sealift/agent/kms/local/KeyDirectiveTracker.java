package io.sealift.agent.kms.local;

import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage.KeyKnown;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Collects the directives about one region's key ring and keys. Safe for use by many threads. */
public final class KeyDirectiveTracker {
  private final RegionId region;
  private final Map<KeyId, KeyKnown> keys = new HashMap<>();
  private KeyRingAccepted ringDirective;
  private Optional<KeyRingId> assumedRingId = Optional.empty();
  private @Nullable ExpectedKeyRing expected;
  private boolean ignoresDirectives;
  private CompletableFuture<Boolean> nextRingDirective = new CompletableFuture<>();

  /** Starts without a directive: the region has no accepted key ring yet. */
  public KeyDirectiveTracker(RegionId region) {
    this.region = region;
    this.ringDirective = KeyRingAccepted.none(region);
  }

  /** Applies a directive about the key ring, unless it is for another region. */
  public synchronized void apply(KeyRingAccepted accepted) {
    if (accepted.region().equals(region)) {
      ringDirective = accepted;
      expected = null;
      nextRingDirective.complete(true);
      nextRingDirective = new CompletableFuture<>();
    }
  }

  /** Applies a directive about a key, unless it is for another region. */
  public synchronized void apply(KeyKnown key) {
    if (key.description().region().equals(region)) {
      keys.put(key.description().keyId(), key);
      expected = null;
    }
  }

  /**
   * Assumes that the key ring from before the agent's restart is still the accepted one, until a
   * directive arrives. Meanwhile, data keys can be wrapped and unwrapped, but no key is rotated or
   * destroyed.
   */
  public synchronized void assume(Optional<KeyRingId> savedRingId) {
    assumedRingId = savedRingId;
    expected = null;
  }

  /**
   * While set to true, ignores the directives and keeps using the key ring from before the restart.
   * This stops a cloned machine from rotating or destroying keys.
   */
  public synchronized void setIgnoreDirectives(boolean value) {
    ignoresDirectives = value;
    expected = null;
  }

  /**
   * Drops the tracked state of a key. Must be called when the directive about that key is removed.
   */
  public synchronized void remove(KeyId keyId) {
    keys.remove(keyId);

    expected = null;
  }

  /**
   * Returns the newest directive that says which key ring the coordinators have accepted for this
   * region.
   */
  public synchronized KeyRingAccepted ring() {
    return ringDirective;
  }

  /**
   * Returns a future that completes with the next ring directive, or at once if a ring is accepted.
   */
  public synchronized CompletableFuture<Boolean> ringDecision() {
    return ringDirective.ringId().isEmpty()
        ? nextRingDirective
        : CompletableFuture.completedFuture(true);
  }

  RegionId region() {
    return region;
  }

  synchronized ExpectedKeyRing expected() {
    boolean isUndecided =
        ignoresDirectives
            || (ringDirective.ringId().isEmpty() && ringDirective.givenUpAt().isEmpty());
    if (expected == null && assumedRingId.isPresent() && isUndecided) {
      expected =
          new ExpectedKeyRing(
              new KeyRingAccepted(
                  region, assumedRingId, Optional.empty(), false, false, false, List.of(), false),
              List.of());
    } else if (expected == null) {
      expected =
          new ExpectedKeyRing(
              ringDirective,
              keys.values().stream()
                  .filter(key -> key.givenUpAt().equals(ringDirective.givenUpAt()))
                  .sorted(Comparator.comparing(key -> key.description().keyId()))
                  .toList());
    }
    return expected;
  }
}
