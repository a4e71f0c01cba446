package io.sealift.coordinator.progress;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.api.SitesJson.SiteJson;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.ViewApplied;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether each site is up to date, by comparing the view that it should serve with the views
 * that its agents have applied. Requests can wait until sites have caught up. Thread-safe.
 */
public final class ViewSyncTracker {
  /**
   * How long a request waits for sites to confirm a view: enough for a round trip on a slow link.
   */
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

  /** The limit of agents listed for a site, because a host tries them one after another. */
  private static final int MAX_LISTED_AGENTS = 8;

  /**
   * An agent counts as permanently gone if its last report is this much older than the newest
   * report from its region.
   */
  private static final Duration GONE_AFTER = Duration.ofDays(1);

  /**
   * A site that may serve an older view.
   *
   * @param reason completes the sentence "the site is behind, because …"
   * @param since when this coordinator first noticed the lag
   */
  public record SiteLag(String reason, Instant since) {}

  /** The view that a site should serve, or else the reason why it keeps its last view. */
  private record DesiredView(
      Optional<String> viewId, Optional<String> pauseReason, Instant since) {}

  private record Report(ViewApplied view, Instant at, List<Integer> unsentPages) {}

  private record SyncWaiter(
      long number, Predicate<Instant> isSatisfied, CompletableFuture<Void> completion) {}

  private final LiveAgents agents;
  private final Map<RegionId, DesiredView> desiredViews = new HashMap<>();
  // Each region's reports, the oldest first.
  private final Map<RegionId, Map<AgentId, Report>> reports = new HashMap<>();
  private final Queue<SyncWaiter> waiters = new ConcurrentLinkedQueue<>();
  private long waiterCount;
  private boolean isWaitingEnabled;
  private Optional<Instant> computedAt = Optional.empty();
  private Optional<JournalPosition> journalEnd = Optional.empty();

  ViewSyncTracker(LiveAgents agents) {
    this.agents = agents;
  }

  /** Records which view an agent reports to have applied. Ignores other messages. */
  public synchronized void onAgentMessage(AgentMessage message, Instant at) {
    if (message instanceof ViewApplied report) {
      Map<AgentId, Report> agentReports =
          reports.computeIfAbsent(report.region(), region -> new LinkedHashMap<>());
      agentReports.remove(report.agentId());
      agentReports.put(
          report.agentId(), new Report(report, at, report.missingPages().orElse(List.of())));
      if (agentReports.size() > AgentRegistry.MAX_AGENTS_PER_REGION) {
        agentReports.remove(agentReports.keySet().iterator().next());
      }
    }
  }

  /**
   * Returns the numbers of the pages that the region's agents lack. Each report counts only once.
   */
  public synchronized List<Integer> takeMissingPages(RegionId region) {
    Map<AgentId, Report> agentReports = reports.getOrDefault(region, new HashMap<>());
    List<Integer> pages =
        agentReports.values().stream().flatMap(report -> report.unsentPages().stream()).toList();
    agentReports.replaceAll((agent, report) -> new Report(report.view(), report.at(), List.of()));
    return pages;
  }

  /**
   * Records the start of the first computation of the views. If it takes long, all sites count as
   * behind.
   */
  public synchronized void startComputing(Instant now) {
    computedAt = computedAt.or(() -> Optional.of(now));
  }

  public synchronized void setDesiredView(RegionId region, String viewId, Instant now) {
    putDesiredView(region, Optional.of(viewId), Optional.empty(), now);
  }

  /**
   * Records that view updates for the site are paused, for example during a restore. {@code reason}
   * is empty if the site has never had an agent.
   */
  public synchronized void keepLastView(RegionId region, Optional<String> reason, Instant now) {
    putDesiredView(region, Optional.empty(), reason, now);
  }

  private void putDesiredView(
      RegionId region, Optional<String> viewId, Optional<String> pauseReason, Instant now) {
    Instant since = lagBehindDesiredView(region, now).map(SiteLag::since).orElse(now);
    desiredViews.put(region, new DesiredView(viewId, pauseReason, since));
  }

  /**
   * Returns why the site lags, or empty if it has applied all changes that this coordinator knows.
   */
  public synchronized Optional<SiteLag> behind(RegionId region, Instant now) {
    // Also report a lag if this coordinator is late in computing the views, because the site may
    // then lack recent changes although it has the last computed view.
    return lagBehindDesiredView(region, now)
        .or(() ->
            computedAt
                .filter(at -> !at.plus(CONFIRMATION_TIMEOUT).isAfter(now))
                .map(at -> new SiteLag("the coordinator is still computing its view", at)));
  }

  private Optional<SiteLag> lagBehindDesiredView(RegionId region, Instant now) {
    @Nullable DesiredView view = desiredViews.get(region);
    if (view == null) {
      return Optional.empty();
    }
    return view.pauseReason()
        .or(() -> view.viewId().flatMap(id -> lagReason(region, id, now)))
        .map(text -> new SiteLag(text, view.since()));
  }

  private Optional<String> lagReason(RegionId region, String viewId, Instant now) {
    List<ViewApplied> serving = servingAgents(region, now);
    Optional<ViewApplied> lacking =
        serving.stream().filter(agent -> !agent.viewId().equals(Optional.of(viewId))).findFirst();
    if (!agents.isAlive(region, now)) {
      if (!serving.isEmpty() && lacking.isEmpty()) {
        return Optional.empty();
      }
      return agents
          .needsUpgrade(region, now)
          .or(() -> Optional.of("it has no contact with the head office"));
    }
    if (!isAwaited(region, now) && lacking.filter(agent -> isRunning(agent, now)).isPresent()) {
      return Optional.of(
          "it cannot save the changes: they hold, unless it restarts without its link");
    }
    return isAwaited(region, now)
        ? Optional.of("its agents have not confirmed the changes yet")
        : lacking.map(agent ->
            "its agent %s has no contact with the head office (a killed agent counts for a day)"
                .formatted(agent.agentId()));
  }

  /**
   * Returns the agents that hosts may use, running agents first. Agents that have lost contact with
   * the head office are included, because they may still serve hosts. Such an agent is dropped once
   * it has been silent for {@link #GONE_AFTER}, or another agent has taken its address. An agent
   * that has unregistered is dropped as soon as another one runs, because the region's agents share
   * the saved view with which it would start again.
   */
  private List<ViewApplied> servingAgents(RegionId region, Instant now) {
    List<Report> newestFirst = new ArrayList<>(reports.getOrDefault(region, Map.of()).values());
    Collections.reverse(newestFirst);
    Set<Endpoint> usedEndpoints = new HashSet<>();
    return newestFirst.stream()
        .filter(report -> agents.admits(region, report.at()))
        .filter(report -> report.at().plus(GONE_AFTER).isAfter(newestFirst.get(0).at()))
        .map(Report::view)
        .filter(agent -> isRegistered(agent) || !agents.isAlive(region, now))
        .filter(agent -> usedEndpoints.add(agent.controlEndpoint()) || isRunning(agent, now))
        .sorted(Comparator.comparing(agent -> !isRunning(agent, now)))
        .toList();
  }

  private Optional<QualifiedAgentId> tunnel(ViewApplied report, Instant now) {
    return agents.aliveIn(report.region(), now).stream()
        .filter(agent -> agent.agentId().equals(report.agentId()))
        .findAny()
        .flatMap(LiveAgents::tunnelForUsers);
  }

  private boolean isRegistered(ViewApplied agent) {
    return agents.find(new QualifiedAgentId(agent.region(), agent.agentId())).isPresent();
  }

  private boolean isRunning(ViewApplied agent, Instant now) {
    return agents.isAlive(new QualifiedAgentId(agent.region(), agent.agentId()), now);
  }

  /** Whether a running agent of the region has not yet confirmed the view that it should serve. */
  public synchronized boolean isAwaited(RegionId region, Instant now) {
    @Nullable DesiredView view = desiredViews.get(region);
    Map<AgentId, Report> agentReports = reports.getOrDefault(region, Map.of());
    return view != null
        && view.pauseReason().isEmpty()
        && agents.aliveIn(region, now).stream()
            .map(agent -> agentReports.get(agent.agentId()))
            .anyMatch(report ->
                report == null
                    || view.viewId().isEmpty()
                    || !report
                        .view()
                        .unsavedViewId()
                        .or(report.view()::viewId)
                        .equals(view.viewId()));
  }

  boolean isOverdue(RegionId region, Instant now) {
    return isAwaited(region, now) && !isWorthWaiting(region, now);
  }

  /**
   * Whether a request should wait for the site to confirm its view. True only if the site fell
   * behind recently. A site that never confirms must not delay every command.
   */
  private synchronized boolean isWorthWaiting(RegionId region, Instant now) {
    return isAwaited(region, now)
        && behind(region, now)
            .filter(site -> site.since().plus(Backoff.VIEW.delayAfter(2)).isAfter(now))
            .isPresent();
  }

  public synchronized SiteJson site(RegionId region, Instant now) {
    boolean isComputing =
        lagBehindDesiredView(region, now).isEmpty() && behind(region, now).isPresent();
    return new SiteJson(
        region,
        servingAgents(region, now).stream()
            .limit(MAX_LISTED_AGENTS)
            .map(report ->
                new SiteAgentJson(
                    report.controlEndpoint(),
                    report.publicKey(),
                    report.others(),
                    tunnel(report, now).isPresent(),
                    tunnel(report, now)))
            .toList(),
        behind(region, now).map(SiteLag::reason),
        isAwaited(region, now) || isComputing);
  }

  /**
   * Completes when the running agents of these regions have applied all changes so far, and at the
   * latest after 3 seconds.
   */
  public CompletionStage<Void> whenApplied(Set<RegionId> regions, Scheduler scheduler) {
    return await(
        now -> regions.stream().noneMatch(region -> isWorthWaiting(region, now)), scheduler);
  }

  /**
   * Completes when the running agents of these regions have confirmed the journal's current
   * position, and at the latest after 3 seconds. Only sites that get no view are sent that
   * position, so use it only during a restore.
   */
  public CompletionStage<Void> whenWitnessed(Set<RegionId> regions, Scheduler scheduler) {
    return await(
        now -> regions.stream().noneMatch(region -> lacksJournalEnd(region, now)), scheduler);
  }

  /** Records the position that the sites without a view are being sent. */
  public synchronized void setJournalEnd(JournalPosition end) {
    journalEnd = Optional.of(end);
  }

  private synchronized boolean lacksJournalEnd(RegionId region, Instant now) {
    return journalEnd.filter(end -> lacksPosition(region, end, now)).isPresent();
  }

  private synchronized CompletionStage<Void> await(
      Predicate<Instant> isSatisfied, Scheduler scheduler) {
    if (!isWaitingEnabled) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> completion = new CompletableFuture<>();
    waiters.add(new SyncWaiter(++waiterCount, isSatisfied, completion));
    return scheduler.orTimeout(completion, CONFIRMATION_TIMEOUT).exceptionally(timeout -> null);
  }

  /**
   * Signals that the {@code ViewPublisher} is running and will call {@link #completeWaiters}. Until
   * then, {@link #whenApplied} does not wait.
   */
  public synchronized void enableWaiting() {
    isWaitingEnabled = true;
  }

  /**
   * Returns how many waiters {@link #whenApplied} has registered. Read it before computing the
   * views, and then pass it to {@link #completeWaiters}.
   */
  public synchronized long waiterSequence() {
    return waiterCount;
  }

  /**
   * Records that the views were just computed, and completes the futures of {@link #whenApplied}
   * that have no more sites to wait for.
   *
   * @param sequence the {@link #waiterSequence} from before the computation; later waiters keep
   *     waiting
   */
  public void completeWaiters(long sequence, Instant now) {
    synchronized (this) {
      computedAt = Optional.of(now);
    }
    for (SyncWaiter waiter : waiters) {
      if (waiter.number() <= sequence && waiter.isSatisfied().test(now)) {
        waiter.completion().complete(null);
      }
    }
    waiters.removeIf(waiter -> waiter.completion().isDone());
  }

  /** Whether a running agent of the region has not confirmed this position. */
  public boolean lacksPosition(RegionId region, JournalPosition position, Instant now) {
    return agents.aliveIn(region, now).stream()
        .anyMatch(agent ->
            !agent.epoch().equals(Optional.of(position.journal()))
                || !agent
                    .seen()
                    .map(SignedJournalPosition::position)
                    .equals(Optional.of(position)));
  }
}
