package io.sealift.coordinator.site;

import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.security.signature.TextSigner;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the journal's position to the sites that get no view, as after a restore. Their agents then
 * stop all work for earlier journals, and can prove a further loss of decisions. Only the owner of
 * the engine may use it. Confined to one thread.
 */
final class PositionAnnouncer {
  /** The shortest time between two messages to a site, so that a burst of changes costs one. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  /**
   * A message may get lost, so it is repeated after this time until the agents have confirmed it.
   */
  private static final Duration RESEND_INTERVAL = Duration.ofSeconds(10);

  private record Sent(JournalPosition position, Instant at) {}

  private final Function<RegionId, List<Revocations>> newRevocations;
  private final ViewPublisher.Sender sender;
  private final TextSigner signer;
  private final ViewSyncTracker viewSync;
  private final Map<RegionId, Sent> lastSent = new HashMap<>();

  /**
   * Creates an announcer. The function reads {@link #newRevocations(ClusterState, RegionId)} from
   * the journal.
   */
  PositionAnnouncer(
      Function<RegionId, List<Revocations>> newRevocations,
      ViewPublisher.Sender sender,
      TextSigner signer,
      ViewSyncTracker viewSync) {
    this.newRevocations = newRevocations;
    this.sender = sender;
    this.signer = signer;
    this.viewSync = viewSync;
  }

  /** Sends the end of the history to those of the regions whose agents need it now. */
  void announce(JournalHistory history, Set<RegionId> regions, Instant now) {
    lastSent.keySet().retainAll(regions);
    JournalPosition end = history.end();
    for (RegionId region : regions) {
      if (isDue(region, end, now)) {
        lastSent.put(region, new Sent(end, now));
        var signed =
            new SignedJournalPosition(end, signer.sign(SignedJournalPosition.PURPOSE, end.text()));
        List<SignedRevocations> revocations =
            newRevocations.apply(region).stream()
                .map(list -> SignedRevocations.of(list.text(), signer))
                .toList();
        var _ =
            sender.send(
                region, new SiteMessage.PositionReached(signed, history.earlier(), revocations));
      }
    }
  }

  /**
   * Returns the revocations since a restore that concern the region. A second rollback would lose
   * them.
   */
  static List<Revocations> newRevocations(ClusterState state, RegionId region) {
    return Restore.of(state).isEmpty()
        ? List.of()
        : SiteViewProjector.revocationsFor(state, region)
            .map(list -> list.decidedSinceRestore(state))
            .filter(list -> !list.entries().isEmpty())
            .toList();
  }

  private boolean isDue(RegionId region, JournalPosition end, Instant now) {
    @Nullable Sent last = lastSent.get(region);
    Duration interval =
        last != null && last.position().equals(end) ? RESEND_INTERVAL : MIN_INTERVAL;
    return (last == null || Duration.between(last.at(), now).abs().compareTo(interval) >= 0)
        && viewSync.lacksPosition(region, end, now);
  }
}
