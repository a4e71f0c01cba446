package io.sealift.coordinator.site;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.query.StateReader;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.security.signature.TextSigner;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the parts (pages) of the views that a change affects, and sends them to their sites.
 * Every coordinator computes them, to tell users which sites are behind. Only the owner of the
 * engine sends: a standby's state may be in the middle of a transaction.
 *
 * <p>Sending does not wait for Kafka's acknowledgement. If a message is lost, the site reports an
 * outdated view, and gets the view's head again. It then reports the pages that it lacks. The same
 * happens after a restart or a takeover. Confined to one thread.
 */
public final class ViewPublisher {
  /**
   * From this resend on, a site gets all pages, because an agent with a hanging disk cannot report
   * the missing ones.
   */
  private static final int FIRST_FULL_RESEND = 5;

  /**
   * Gives read access to the engine's cluster state. Readers never see a half-applied transaction.
   */
  public interface StateSource extends StateReader {
    /** Returns a counter that grows with each journal change that may affect a site's view. */
    long changeCount();

    boolean isOwner();
  }

  /**
   * Sends view messages to a region in order. {@code send} returns false if it fails immediately;
   * the caller should then skip the remaining messages.
   */
  public interface Sender {
    boolean send(RegionId region, SiteMessage message);
  }

  /** The ids of one site's view, and the state of its delivery. */
  private static final class Site {
    final Map<Integer, String> pageIds = new TreeMap<>();

    /** The pages to send even if they are unchanged. */
    final BitSet duePages = new BitSet();

    String viewId = "";
    boolean isHeadDue;

    /**
     * Whether a report of missing pages gets an answer. One for each resend limits a hostile site.
     */
    boolean mayRequestPages;

    /** The start of the current wait for a running agent's confirmation. */
    Optional<Instant> awaitedSince = Optional.empty();

    int resends;

    void resendHead() {
      isHeadDue = true;
      mayRequestPages = true;
    }
  }

  /**
   * The result of one read. After the last batch, all pages so far are those of {@code history}.
   */
  private record Batch(
      Map<Integer, UnsignedViewPage> pages,
      boolean isLast,
      JournalHistory history,
      Optional<Long> maxOfflineSeconds) {}

  private final StateSource journal;
  private final SiteViewProjector projector;
  private final TextSigner signer;
  private final Sender sender;
  private final ViewSyncTracker viewSync;
  private final String signingKey;
  private final Map<RegionId, Site> sites = new HashMap<>();
  private final Map<RegionId, IncrementalView> views = new HashMap<>();
  private final ViewInvalidator invalidator = new ViewInvalidator(views);
  private final PositionAnnouncer positionAnnouncer;

  /** The regions that get no view because the journal may not match their stores. */
  private Set<RegionId> regionsWithoutView = Set.of();

  private long lastChangeCount = -1;
  private boolean wasOwner;
  private boolean isUpdating;

  public ViewPublisher(
      StateSource journal,
      CatalogPolicy policy,
      SecretSealer sealer,
      Sender sender,
      ViewSyncTracker viewSync) {
    this.journal = journal;
    this.projector = new SiteViewProjector(policy, sealer);
    this.signer = sealer.signer();
    this.signingKey = signer.verifier().encoded().get(0);
    this.sender = sender;
    this.viewSync = viewSync;
    this.positionAnnouncer =
        new PositionAnnouncer(
            region -> journal.read(state -> PositionAnnouncer.newRevocations(state, region)),
            sender,
            signer,
            viewSync);
    viewSync.enableWaiting();
  }

  /**
   * Sends changed views to the sites, and completes the requests that wait for sites to apply them.
   * It costs almost nothing while nothing changes.
   */
  public void step(Instant now) {
    long waiterSequence = viewSync.waiterSequence();
    long changeCount = journal.changeCount();
    boolean isOwner = journal.isOwner();
    if (isFirstStep()) {
      viewSync.startComputing(now);
    }
    if (isOwner) {
      sites.forEach((region, site) -> planResend(region, site, now));
    }
    if (changeCount != lastChangeCount
        || isOwner != wasOwner
        || isUpdating
        || sites.values().stream().anyMatch(site -> site.isHeadDue)) {
      updateAll(isOwner, now);
    }
    if (!regionsWithoutView.isEmpty()) {
      JournalHistory history = journal.read(JournalRevision::history);
      viewSync.setJournalEnd(history.end());
      if (isOwner) {
        positionAnnouncer.announce(history, regionsWithoutView, now);
      }
    }
    lastChangeCount = changeCount;
    wasOwner = isOwner;
    viewSync.completeWaiters(waiterSequence, now);
  }

  private boolean isFirstStep() {
    return lastChangeCount < 0;
  }

  private void planResend(RegionId region, Site site, Instant now) {
    if (!views.containsKey(region) || !viewSync.isAwaited(region, now)) {
      site.awaitedSince = Optional.empty();
      site.resends = 0;
      return;
    }
    Instant since = site.awaitedSince.orElse(now);
    site.awaitedSince = Optional.of(since);

    Duration resendDelay = Backoff.VIEW.withStableJitter(site.resends + 1, region.value());
    if (Duration.between(since, now).abs().compareTo(resendDelay) > 0) {
      site.awaitedSince = Optional.of(now);
      site.resends++;
      site.resendHead();
      if (site.resends >= FIRST_FULL_RESEND) {
        site.duePages.set(0, ViewMessage.PAGE_COUNT);
      }
    }
    List<Integer> missingPages =
        site.mayRequestPages ? viewSync.takeMissingPages(region) : List.of();
    if (!missingPages.isEmpty()) {
      missingPages.forEach(site.duePages::set);
      site.isHeadDue = true;
      site.mayRequestPages = false;
    }
  }

  private void updateAll(boolean isOwner, Instant now) {
    if (isUpdating) {
      // The last update has thrown, and may have lost pages that no longer count as stale.
      views.clear();
    }
    isUpdating = true;
    Map<RegionId, Optional<String>> withheldViews = journal.read(this::refreshRegions);
    boolean needsWitnesses = journal.read(_ -> invalidator.takeProtectionChanged());
    regionsWithoutView =
        withheldViews.keySet().stream()
            .filter(region -> withheldViews.getOrDefault(region, Optional.empty()).isPresent())
            .collect(Collectors.toCollection(TreeSet::new));
    sites.forEach((region, site) -> {
      if (isOwner && !wasOwner) {
        site.resendHead();
      }
      site.isHeadDue |= needsWitnesses;
      @Nullable IncrementalView view = views.get(region);
      if (withheldViews.containsKey(region)) {
        viewSync.keepLastView(region, withheldViews.get(region), now);
        // The next head is sent in any case, because the journal may then have another history.
        site.viewId = "";
      } else if (view == null || !view.isCurrent() || site.isHeadDue) {
        update(region, site, isOwner, now);
      } else {
        viewSync.setDesiredView(region, site.viewId, now);
      }
      site.isHeadDue = false;
      site.duePages.clear();
    });
    isUpdating = false;
  }

  /** Finds the stale parts of all views. Returns the regions that get no view, with the reasons. */
  private Map<RegionId, Optional<String>> refreshRegions(ClusterState state) {
    if (isFirstStep()) {
      state.setObserver(invalidator::onChange);
    }
    Map<RegionId, Optional<String>> withheldViews = new HashMap<>();
    for (RegionId region : state.regions()) {
      sites.computeIfAbsent(region, _ -> new Site());
      if (!SiteViewProjector.hasView(state, region)) {
        withheldViews.put(region, SiteViewProjector.whyWithheld(state, region));
      }
    }
    sites.keySet().retainAll(state.regions());
    views
        .keySet()
        .removeIf(region -> withheldViews.containsKey(region) || !sites.containsKey(region));
    invalidator.invalidate(state);
    return withheldViews;
  }

  private Optional<Batch> nextBatch(ClusterState state, RegionId region) {
    if (!SiteViewProjector.hasView(state, region)) {
      return Optional.empty();
    }
    invalidator.invalidate(state);
    IncrementalView view =
        views.computeIfAbsent(region, _ -> new IncrementalView(projector, state, region));
    Map<Integer, UnsignedViewPage> pages = view.nextBatch(state);
    return Optional.of(
        new Batch(
            pages,
            view.isCurrent(),
            JournalRevision.history(state),
            RegionSettings.of(state, region).maxOfflineSeconds()));
  }

  /**
   * Computes a site's stale pages. Hashes, signs and sends them between the reads, while the engine
   * runs.
   */
  private void update(RegionId region, Site site, boolean isOwner, Instant now) {
    Optional.ofNullable(views.get(region))
        .ifPresent(view -> site.duePages.stream().forEach(view::invalidatePage));
    boolean canSend = isOwner;
    while (!Thread.currentThread().isInterrupted()) {
      Optional<Batch> batch = journal.read(state -> nextBatch(state, region));
      if (batch.isEmpty()) {
        views.remove(region);
        viewSync.keepLastView(
            region, journal.read(state -> SiteViewProjector.whyWithheld(state, region)), now);
        return;
      }
      canSend &= journal.isOwner();
      for (Map.Entry<Integer, UnsignedViewPage> page : batch.get().pages().entrySet()) {
        Optional<String> id = recordPage(site, page.getKey(), page.getValue());
        // The pages of the first step are not new: an earlier owner has probably sent them.
        if (canSend && id.isPresent() && !isFirstStep()) {
          canSend = sender.send(region, page.getValue().sign(page.getKey(), id.get(), signer));
        }
      }
      if (batch.get().isLast()) {
        String previousViewId = site.viewId;
        site.viewId = UnsignedViewPage.idOf(site.pageIds, batch.get().maxOfflineSeconds());
        viewSync.setDesiredView(region, site.viewId, now);
        if (canSend && (site.isHeadDue || !site.viewId.equals(previousViewId))) {
          var _ = sender.send(region, head(site, batch.get()));
        }
        return;
      }
    }
  }

  /**
   * Records a page's content hash, and returns it if the page must be sent. The hash includes the
   * signing key, so that all pages are signed again after a key change.
   */
  private Optional<String> recordPage(Site site, int number, UnsignedViewPage page) {
    if (page.equals(UnsignedViewPage.EMPTY)) {
      site.pageIds.remove(number);
      return Optional.empty();
    }
    String id = UnsignedViewPage.idOf(signingKey, page);
    boolean isChanged = !id.equals(site.pageIds.put(number, id));
    return isChanged || site.duePages.get(number) ? Optional.of(id) : Optional.empty();
  }

  private ViewHead head(Site site, Batch lastBatch) {
    JournalPosition end = lastBatch.history().end();
    return new ViewHead(
        new SignedJournalPosition(end, signer.sign(SignedJournalPosition.PURPOSE, end.text())),
        lastBatch.history().earlier(),
        site.viewId,
        new TreeMap<>(site.pageIds),
        lastBatch.maxOfflineSeconds());
  }
}
