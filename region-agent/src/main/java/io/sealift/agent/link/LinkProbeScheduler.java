package io.sealift.agent.link;

import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.runtime.schedule.BackgroundScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests the network links to the regions that this region fetches from. A newly seen agent is
 * probed at once, and a link in use every 30 seconds. Other links are probed rarely, because a
 * probe costs both sides traffic. Only one agent per region sends probes, to at most three agents
 * of each other region. Probes run in a thread pool, because an unreachable port takes seconds.
 */
public final class LinkProbeScheduler implements AutoCloseable {
  private static final Duration CHECK = Duration.ofSeconds(2);
  private static final Duration AFTER_PROBLEM = Duration.ofSeconds(10);
  private static final Duration UNUSED = Duration.ofDays(1);
  private static final int AGENTS_TRIED = 3;
  private static final int THREADS = 16;

  private record Result(LinkProbeResult probe, Instant at) {}

  private final QualifiedAgentId own;
  private final SourceAgentSelector sources;
  private final Predicate<RegionId> isNeeded;
  private final Function<RegionId, Optional<Long>> rates;
  private final Map<RegionId, Result> results = new ConcurrentSkipListMap<>();
  private final Set<RegionId> running = ConcurrentHashMap.newKeySet();
  private final BackgroundScheduler timer = new BackgroundScheduler("link-probes");
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          work -> {
            Thread thread = new Thread(work, "link-probe");
            thread.setDaemon(true);
            return thread;
          },
          new ThreadPoolExecutor.DiscardPolicy());
  private List<Object> reported = List.of();

  /**
   * Creates the scheduler, which is idle until {@link #start}.
   *
   * @param isNeeded whether the link from a region should be probed
   * @param rates how fast this agent last received from a region
   */
  public LinkProbeScheduler(
      QualifiedAgentId own,
      SourceAgentSelector sources,
      Predicate<RegionId> isNeeded,
      Function<RegionId, Optional<Long>> rates) {
    this.own = own;
    this.sources = sources;
    this.isNeeded = isNeeded;
    this.rates = rates;
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Starts probing. The results are reported when they change, and also every 30 seconds, so that a
   * coordinator that has just taken over learns them.
   */
  public void start(Consumer<AgentMessage.LinksProbed> reporter, BooleanSupplier isResting) {
    timer.repeat(
        CHECK,
        CHECK,
        () -> {
          boolean rests = isResting.getAsBoolean();
          check(agent -> PortProbe.of(agent, !rests || hasBadBlockPort(agent)), threads, rests)
              .ifPresent(reporter);
        });
  }

  /**
   * Whether the last probe found a fault at the block port. The next probe must then also send
   * large packets, because merely connecting could miss that fault.
   */
  private boolean hasBadBlockPort(AgentRegistered agent) {
    return Optional.ofNullable(results.get(agent.region()))
        .map(Result::probe)
        .filter(last -> last.problem().isPresent() && last.address().equals(agent.blockEndpoint()))
        .isPresent();
  }

  /**
   * Starts the link probes that are due, if this agent has the lowest id in its region. Returns the
   * results of finished probes if there is something new to report.
   */
  Optional<AgentMessage.LinksProbed> check(
      Function<AgentRegistered, LinkProbeResult> probe, Executor executor, boolean isResting) {
    if (!sources.hasLowestId(own)) {
      results.clear();
      return Optional.empty();
    }
    Map<RegionId, List<AgentRegistered>> needed = new TreeMap<>();
    sources.agents().regions().stream()
        .filter(isNeeded)
        .forEach(region -> needed.put(region, sources.candidates(region)));
    needed.values().removeIf(List::isEmpty);
    results.keySet().retainAll(needed.keySet());
    needed.forEach(
        (region, agents) -> {
          if (isDue(results.get(region), agents, isResting) && running.add(region)) {
            executor.execute(() -> probe(region, agents, probe));
          }
        });

    List<LinkProbeResult> links =
        results.values().stream()
            .map(result -> result.probe().with(rates.apply(result.probe().source())))
            .toList();
    List<Object> before = reported;
    reported = List.of(links, sources.clock().millis() / LinkProbeResult.INTERVAL.toMillis());
    var report = new AgentMessage.LinksProbed(own.agentId(), own.region(), links);
    return reported.equals(before) ? Optional.empty() : Optional.of(report);
  }

  private boolean isDue(@Nullable Result last, List<AgentRegistered> agents, boolean isResting) {
    return last == null
        || agents.stream()
            .noneMatch(
                agent ->
                    agent.certificateSha256().equals(last.probe().certificateSha256())
                        && agent.controlEndpoint().host().equals(last.probe().address().host()))
        || !last.at().plus(interval(last.probe(), isResting)).isAfter(sources.clock().instant());
  }

  private Duration interval(LinkProbeResult last, boolean isResting) {
    if (last.problem().isPresent()) {
      return isResting ? AgentMessage.RESTING_REPEAT : AFTER_PROBLEM;
    }
    // Also count the link as used if its source has no live agent: a failed request over this
    // link may have marked the agents as down.
    boolean isUsed =
        rates.apply(last.source()).isPresent() || sources.live(last.source()).isEmpty();
    return isUsed && !isResting ? LinkProbeResult.INTERVAL : UNUSED;
  }

  private void probe(
      RegionId region,
      List<AgentRegistered> agents,
      Function<AgentRegistered, LinkProbeResult> probe) {
    try {
      LinkProbeResult first = probe.apply(agents.get(0));
      Stream<LinkProbeResult> others =
          agents.stream().limit(first.problem().isEmpty() ? 0 : AGENTS_TRIED).skip(1).map(probe);
      results.put(
          region,
          new Result(
              others.filter(other -> other.problem().isEmpty()).findFirst().orElse(first),
              sources.clock().instant()));
    } finally {
      running.remove(region);
    }
  }

  @Override
  public void close() {
    timer.close();
    threads.shutdownNow();
  }
}
