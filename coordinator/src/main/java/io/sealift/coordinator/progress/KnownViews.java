package io.sealift.coordinator.progress;

import io.sealift.api.SitesJson.SiteAgentJson;
import io.sealift.api.SitesJson.SiteJson;
import io.sealift.copy.AgentId;
import io.sealift.copy.AgentName;
import io.sealift.copy.RegionId;
import io.sealift.protocol.AgentMessage;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.AgentMessage.ViewApplied;
import io.sealift.protocol.AgentRegistry;
import io.sealift.schedule.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The view that each site should serve, and the views that its agents report. Thread-safe. */
public final class KnownViews {
  /** Enough for a round trip on a slow link. A user waits this long for a site that is cut off. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** A host tries its agents in turn. */
  private static final int LISTED_AGENTS = 8;

  /**
   * A site that may serve an older view.
   *
   * @param reason completes the sentence "the site is behind, because …"
   * @param since when this coordinator first knew it
   */
  public record Behind(String reason, Instant since) {}

  /** Without an id, the site keeps its last view for this reason. */
  private record Wanted(Optional<String> viewId, Optional<String> whyKept, Instant since) {}

  private record Question(long number, Set<RegionId> regions, CompletableFuture<Void> answer) {}

  private final LiveAgents agents;
  private final Map<RegionId, Wanted> wanted = new HashMap<>();
  // Each region's reports, the oldest first.
  private final Map<RegionId, Map<AgentId, ViewApplied>> reports = new HashMap<>();
  private final Queue<Question> open = new ConcurrentLinkedQueue<>();
  private long questions;
  private boolean isFollowed;

  KnownViews(LiveAgents agents) {
    this.agents = agents;
  }

  /** Takes every message of an agent, and ignores all but reports about views. */
  public synchronized void heard(AgentMessage message) {
    if (message instanceof ViewApplied report) {
      Map<AgentId, ViewApplied> known =
          reports.computeIfAbsent(report.region(), region -> new LinkedHashMap<>());
      known.remove(report.agentId());
      known.put(report.agentId(), report);
      if (known.size() > AgentRegistry.MOST_OF_REGION) {
        known.remove(known.keySet().iterator().next());
      }
    }
  }

  public synchronized void wants(RegionId region, String viewId, Instant now) {
    want(region, Optional.of(viewId), Optional.empty(), now);
  }

  /** The site gets no view now. Without a reason, it has never had an agent. */
  public synchronized void keeps(RegionId region, Optional<String> reason, Instant now) {
    want(region, Optional.empty(), reason, now);
  }

  private void want(
      RegionId region, Optional<String> viewId, Optional<String> whyKept, Instant now) {
    Instant since = behind(region, now).map(Behind::since).orElse(now);
    wanted.put(region, new Wanted(viewId, whyKept, since));
  }

  /** Empty if the site has applied all changes that this coordinator knows. */
  public synchronized Optional<Behind> behind(RegionId region, Instant now) {
    @Nullable Wanted view = wanted.get(region);
    if (view == null) {
      return Optional.empty();
    }
    Optional<String> reason = view.whyKept();
    if (view.viewId().isPresent() && !hasApplied(region, view.viewId(), now)) {
      reason =
          Optional.of(
              agents.isAlive(region, now)
                  ? "its agents have not confirmed the changes yet"
                  : "it has no contact with the head office");
    }
    return reason.map(text -> new Behind(text, view.since()));
  }

  /** Without a running agent, the last report counts. Other silent agents are probably gone. */
  private boolean hasApplied(RegionId region, Optional<String> viewId, Instant now) {
    Map<AgentId, ViewApplied> known = reports.getOrDefault(region, Map.of());
    List<AgentRegistered> running = agents.aliveIn(region, now);
    Stream<Optional<ViewApplied>> counted =
        running.isEmpty()
            ? Stream.of(known.values().stream().reduce((older, newer) -> newer))
            : running.stream().map(agent -> Optional.ofNullable(known.get(agent.agentId())));
    return counted.allMatch(report -> report.flatMap(ViewApplied::viewId).equals(viewId));
  }

  /** Whether a running agent should confirm a view soon. */
  public synchronized boolean isAwaited(RegionId region, Instant now) {
    @Nullable Wanted view = wanted.get(region);
    return view != null
        && view.whyKept().isEmpty()
        && agents.isAlive(region, now)
        && !hasApplied(region, view.viewId(), now);
  }

  /** A site that never confirms must not delay every command. */
  private synchronized boolean isWorthWaiting(RegionId region, Instant now) {
    return isAwaited(region, now)
        && behind(region, now)
            .filter(site -> site.since().plus(Backoff.VIEW.after(2)).isAfter(now))
            .isPresent();
  }

  public synchronized SiteJson site(RegionId region, Instant now) {
    List<ViewApplied> known = new ArrayList<>(reports.getOrDefault(region, Map.of()).values());
    Collections.reverse(known);
    return new SiteJson(
        region,
        known.stream()
            .sorted(
                Comparator.comparing(
                    report -> !agents.isAlive(new AgentName(region, report.agentId()), now)))
            .limit(LISTED_AGENTS)
            .map(report -> new SiteAgentJson(report.controlEndpoint(), report.publicKey()))
            .toList(),
        behind(region, now).map(Behind::reason));
  }

  /**
   * Completes when the running agents of these regions have applied all changes so far, and at the
   * latest after 3 seconds.
   */
  public synchronized CompletionStage<Void> applied(Set<RegionId> regions) {
    if (!isFollowed) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> answer = new CompletableFuture<>();
    open.add(new Question(++questions, regions, answer));
    return answer.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Must be called before the first {@link #answer}. Until then, no caller waits. */
  public synchronized void followed() {
    isFollowed = true;
  }

  /** Counts the calls of {@link #applied}. */
  public synchronized long questions() {
    return questions;
  }

  /** Says that the wanted views were computed after this many questions had been asked. */
  public void answer(long asked, Instant now) {
    for (Question question : open) {
      if (question.number() <= asked
          && question.regions().stream().noneMatch(region -> isWorthWaiting(region, now))) {
        question.answer().complete(null);
      }
    }
    open.removeIf(question -> question.answer().isDone());
  }
}
