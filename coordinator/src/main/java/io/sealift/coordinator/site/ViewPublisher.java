package io.sealift.coordinator.site;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.security.ticket.TextSigner;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes all views after each change, and sends each site the changed parts (pages) of its view.
 * Every coordinator computes them, to tell users which sites are behind. Only the owner of the
 * engine sends: a standby's state may be in the middle of a transaction.
 *
 * <p>Sending does not wait for Kafka's acknowledgement. If a message is lost, the site reports an
 * outdated view, and all pages are sent again. Confined to one thread.
 */
public final class ViewPublisher {

  /**
   * Gives read access to the engine's cluster state. Readers never see a half-applied transaction.
   */
  public interface StateSource {
    /** Returns a counter that grows with each journal change that may affect a site's view. */
    long changes();

    boolean isOwner();

    <T> T read(Function<ClusterState, T> question);
  }

  /**
   * Sends view messages to a region in order. {@code send} returns false if it fails immediately;
   * the caller should then skip the remaining messages.
   */
  public interface Sender {
    boolean send(RegionId region, ViewMessage message);
  }

  /**
   * The backoff state for resending a view that a running agent has not confirmed: the start of the
   * current wait, and the number of resends so far.
   */
  private record Lag(Instant since, int resends) {}

  private final StateSource journal;
  private final SiteViewProjector projection;
  private final TextSigner signer;
  private final Sender sender;
  private final ViewSyncTracker known;
  private final Map<RegionId, ViewHead> sent = new HashMap<>();
  private final Map<RegionId, Lag> lags = new HashMap<>();
  private long changes = -1;
  private boolean wasOwner;

  public ViewPublisher(
      StateSource journal,
      CatalogPolicy policy,
      SecretSealer sealer,
      Sender sender,
      ViewSyncTracker known) {
    this.journal = journal;
    this.projection = new SiteViewProjector(policy, sealer);
    this.signer = sealer.signer();
    this.sender = sender;
    this.known = known;
    known.enableWaiting();
  }

  /**
   * Sends changed views to the sites, and completes the requests that wait for sites to apply them.
   * It costs almost nothing while nothing changes.
   */
  public void step(Instant now) {
    long asked = known.waiterSequence();
    long newest = journal.changes();
    boolean isOwner = journal.isOwner();
    if (isOwner != wasOwner) {
      sent.clear();
    }
    boolean resends = forgetLagging(now);
    if (resends || newest != changes || isOwner != wasOwner) {
      Set<RegionId> regions = journal.read(state -> Set.copyOf(state.regions()));
      // Read the state separately for each region, because each read blocks the engine.
      regions.forEach(region -> update(region, isOwner, now));
      sent.keySet().retainAll(regions);
      lags.keySet().retainAll(regions);
    }
    changes = newest;
    wasOwner = isOwner;
    known.completeWaiters(asked, now);
  }

  private boolean forgetLagging(Instant now) {
    boolean found = false;
    for (RegionId region : List.copyOf(sent.keySet())) {
      if (!known.isAwaited(region, now)) {
        lags.remove(region);
        continue;
      }
      Lag lag = lags.computeIfAbsent(region, any -> new Lag(now, 0));
      if (Duration.between(lag.since(), now).abs().compareTo(Backoff.VIEW.after(lag.resends() + 1))
          > 0) {
        lags.put(region, new Lag(now, lag.resends() + 1));
        sent.remove(region);
        found = true;
      }
    }
    return found;
  }

  private void update(RegionId region, boolean isOwner, Instant now) {
    Optional<UnsignedSiteView> draft = journal.read(state -> projection.of(state, region));
    if (draft.isEmpty()) {
      known.keepLastView(
          region, journal.read(state -> SiteViewProjector.whyKept(state, region)), now);
      return;
    }
    ViewHead head = draft.get().head(signer);
    known.setDesiredView(region, head.id(), now);
    if (isOwner && journal.isOwner()) {
      send(region, draft.get(), head);
    }
  }

  private void send(RegionId region, UnsignedSiteView draft, ViewHead head) {
    @Nullable ViewHead before = sent.put(region, head);
    if (before != null && before.id().equals(head.id())) {
      return;
    }
    for (Map.Entry<Integer, String> page : head.pages().entrySet()) {
      boolean isKnown = before != null && page.getValue().equals(before.pages().get(page.getKey()));
      if (!isKnown && !sender.send(region, draft.page(page.getKey(), page.getValue(), signer))) {
        return;
      }
    }
    boolean unused = sender.send(region, head);
  }
}
