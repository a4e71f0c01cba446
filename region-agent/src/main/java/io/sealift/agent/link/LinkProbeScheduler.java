package io.sealift.agent.link;

import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests the network links from the regions that the coordinator names. A newly seen agent is probed
 * at once, and so is one to which a request has failed. Otherwise probes are rare, because each
 * costs both sides traffic. Only one agent per region sends probes, to at most three agents of each
 * other region. Probes run in a thread pool, because an unreachable port takes seconds.
 */
public final class LinkProbeScheduler implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration HEALTHY_PROBE_INTERVAL = Duration.ofDays(1);
  private static final int MAX_AGENTS_TRIED = 3;
  private static final int MAX_THREADS = 16;

  /** A report lists all links, so this pause for each link caps the traffic of long reports. */
  private static final Duration REPORT_DELAY_PER_LINK = Duration.ofMillis(50);

  /** The factor by which a link's rate must change to be worth a report. */
  private static final double RATE_CHANGE_FACTOR = 1.5;

  private record Result(LinkProbeResult probe, Instant at, int failures) {}

  private final QualifiedAgentId self;
  private final SourceAgentSelector sources;
  private final Function<RegionId, Optional<Long>> rates;
  private final Map<RegionId, Result> results = new ConcurrentSkipListMap<>();
  private final Set<RegionId> runningProbes = ConcurrentHashMap.newKeySet();
  private final Worker timer;
  private final BiFunction<AgentRegistered, Boolean, LinkProbeResult> portProbe;
  private final Queue<Runnable> pendingProbes = new ConcurrentLinkedQueue<>();
  private final Semaphore threadPermits = new Semaphore(MAX_THREADS);
  private final AtomicBoolean isReportDue = new AtomicBoolean(true);
  private volatile SiteMessage.PeerList peers =
      new SiteMessage.PeerList(List.of(), List.of(), List.of());
  private List<LinkProbeResult> lastReported = List.of();
  private Instant reportedAt = Instant.MIN;
  private long lastLossCount;

  /**
   * Creates the scheduler, which is idle until {@link #start}.
   *
   * @param rates how fast this agent last received from a region
   */
  public LinkProbeScheduler(
      BiFunction<AgentRegistered, Boolean, LinkProbeResult> portProbe,
      QualifiedAgentId self,
      SourceAgentSelector sources,
      Function<RegionId, Optional<Long>> rates) {
    this.self = self;
    this.sources = sources;
    this.rates = rates;
    this.portProbe = portProbe;
    this.timer = sources.runtime().worker("link-probes");
  }

  /**
   * Applies a list of peers, and ignores other messages. Each list triggers a report, because its
   * sender may have just taken over the engine.
   */
  public void onMessage(SiteMessage message) {
    if (message instanceof SiteMessage.PeerList list) {
      peers = list;
      isReportDue.set(true);
    }
  }

  /**
   * Starts probing. The results are reported when they change.
   *
   * @param losses counts the records that did not reach Kafka; each loss repeats the report
   */
  public void start(
      Consumer<AgentMessage.LinksProbed> reporter, BooleanSupplier isResting, LongSupplier losses) {
    timer.repeat(
        CHECK_INTERVAL,
        CHECK_INTERVAL,
        () -> {
          if (lastLossCount != losses.getAsLong()) {
            lastLossCount = losses.getAsLong();
            isReportDue.set(true);
          }
          boolean resting = isResting.getAsBoolean();
          check(
                  agent -> portProbe.apply(agent, !resting || hasBadBlockPort(agent)),
                  pendingProbes::add,
                  resting)
              .ifPresent(reporter);
          for (int remaining = pendingProbes.size();
              remaining > 0 && threadPermits.tryAcquire();
              remaining--) {
            sources.runtime().start("link-probe", this::runPendingProbes);
          }
        });
  }

  private void runPendingProbes() {
    try {
      Stream.generate(pendingProbes::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
    } finally {
      threadPermits.release();
    }
  }

  /**
   * Whether the last probe found a fault at the block port. The next probe must then also send
   * large packets, because merely connecting could miss that fault.
   */
  private boolean hasBadBlockPort(AgentRegistered agent) {
    return Optional.ofNullable(results.get(agent.region()))
        .map(Result::probe)
        .filter(lastResult ->
            lastResult.problem().isPresent() && lastResult.address().equals(agent.blockEndpoint()))
        .isPresent();
  }

  /**
   * Starts the link probes that are due, if this agent has the lowest id in its region. Returns the
   * results of finished probes if there is something new to report.
   */
  Optional<AgentMessage.LinksProbed> check(
      Function<AgentRegistered, LinkProbeResult> probe, Executor executor, boolean isResting) {
    if (!sources.hasLowestId(self)) {
      results.clear();
      isReportDue.set(true);
      return Optional.empty();
    }
    Map<RegionId, List<AgentRegistered>> candidatesByRegion = new TreeMap<>();
    peers.probed().forEach(region -> candidatesByRegion.put(region, sources.candidates(region)));
    candidatesByRegion.values().removeIf(List::isEmpty);
    results.keySet().retainAll(candidatesByRegion.keySet());
    candidatesByRegion.forEach((region, agents) -> {
      if (isDue(results.get(region), agents, isResting) && runningProbes.add(region)) {
        executor.execute(() -> probe(region, agents, probe));
      }
    });

    List<LinkProbeResult> links =
        results.values().stream()
            .map(result -> result.probe().withRate(rates.apply(result.probe().source())))
            .toList();
    Instant now = sources.clock().instant();
    if (reportedAt.plus(REPORT_DELAY_PER_LINK.multipliedBy(links.size())).isAfter(now)) {
      return Optional.empty();
    }
    if (!isReportDue.getAndSet(false) && isReported(links)) {
      return Optional.empty();
    }
    lastReported = links;
    reportedAt = now;
    return Optional.of(new AgentMessage.LinksProbed(self.agentId(), self.region(), links));
  }

  private boolean isReported(List<LinkProbeResult> links) {
    return links.size() == lastReported.size()
        && IntStream.range(0, links.size())
            .allMatch(i -> isSimilar(links.get(i), lastReported.get(i)));
  }

  // The round-trip time is ignored, because it differs at each probe.
  private static boolean isSimilar(LinkProbeResult link, LinkProbeResult other) {
    long rate = link.bytesPerSecond().orElse(0L);
    long otherRate = other.bytesPerSecond().orElse(0L);
    return link.source().equals(other.source())
        && link.certificateSha256().equals(other.certificateSha256())
        && link.address().equals(other.address())
        && link.problem().equals(other.problem())
        && link.tunnel() == other.tunnel()
        && Math.max(rate, otherRate) <= RATE_CHANGE_FACTOR * Math.min(rate, otherRate);
  }

  private boolean isDue(
      @Nullable Result lastResult, List<AgentRegistered> agents, boolean isResting) {
    return lastResult == null
        || agents.stream()
            .noneMatch(agent ->
                agent.certificateSha256().equals(lastResult.probe().certificateSha256())
                    && agent.controlEndpoint().host().equals(lastResult.probe().address().host()))
        || !lastResult
            .at()
            .plus(interval(lastResult, isResting))
            .isAfter(sources.clock().instant());
  }

  private Duration interval(Result lastResult, boolean isResting) {
    RegionId source = lastResult.probe().source();
    if (lastResult.probe().problem().isPresent()) {
      boolean isUsed = peers.used().contains(source);
      return isResting
          ? AgentMessage.RESTING_REPEAT_INTERVAL
          : Backoff.PROBE.withStableJitter(
              isUsed ? 1 : lastResult.failures(), self.region() + ">" + source);
    }
    // A failed request marks the source's agents as down. Copies that succeed need no probe.
    return sources.liveAgents(source).isEmpty() && !isResting
        ? LinkProbeResult.INTERVAL
        : HEALTHY_PROBE_INTERVAL;
  }

  private void probe(
      RegionId region,
      List<AgentRegistered> agents,
      Function<AgentRegistered, LinkProbeResult> probe) {
    try {
      LinkProbeResult first = probe.apply(agents.get(0));
      Stream<LinkProbeResult> others =
          agents.stream()
              .limit(first.problem().isEmpty() ? 0 : MAX_AGENTS_TRIED)
              .skip(1)
              .map(probe);
      LinkProbeResult best =
          others.filter(other -> other.problem().isEmpty()).findFirst().orElse(first);
      int previousFailures =
          Optional.ofNullable(results.get(region)).map(Result::failures).orElse(0);
      results.put(
          region,
          new Result(
              best,
              sources.clock().instant(),
              best.problem().isEmpty() ? 0 : previousFailures + 1));
    } finally {
      runningProbes.remove(region);
    }
  }

  @Override
  public void close() {
    timer.close();
    pendingProbes.clear();
  }
}
