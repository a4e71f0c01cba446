package io.sealift.agent.link;

import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.view.ViewMessage;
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
import java.util.function.Predicate;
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
  private static final Duration CHECK = Duration.ofSeconds(2);
  private static final Duration UNUSED = Duration.ofDays(1);
  private static final int AGENTS_TRIED = 3;
  private static final int THREADS = 16;

  /** A report lists all links, so this pause for each link caps the traffic of long reports. */
  private static final Duration REPORT_PAUSE = Duration.ofMillis(50);

  /** The factor by which a link's rate must change to be worth a report. */
  private static final double RATE_CHANGE = 1.5;

  private record Result(LinkProbeResult probe, Instant at, int failures) {}

  private final QualifiedAgentId own;
  private final SourceAgentSelector sources;
  private final Predicate<RegionId> isNeeded;
  private final Function<RegionId, Optional<Long>> rates;
  private final Map<RegionId, Result> results = new ConcurrentSkipListMap<>();
  private final Set<RegionId> running = ConcurrentHashMap.newKeySet();
  private final Worker timer;
  private final BiFunction<AgentRegistered, Boolean, LinkProbeResult> ports;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final Semaphore threads = new Semaphore(THREADS);
  private final AtomicBoolean isReportWanted = new AtomicBoolean(true);
  private volatile Optional<ViewMessage.PeerList> peers = Optional.empty();
  private List<LinkProbeResult> reported = List.of();
  private Instant reportedAt = Instant.MIN;
  private long knownLosses;

  /**
   * Creates the scheduler, which is idle until {@link #start}.
   *
   * @param isNeeded whether the link from a region should be probed, until a coordinator sends a
   *     list of peers
   * @param rates how fast this agent last received from a region
   */
  public LinkProbeScheduler(
      BiFunction<AgentRegistered, Boolean, LinkProbeResult> ports,
      QualifiedAgentId own,
      SourceAgentSelector sources,
      Predicate<RegionId> isNeeded,
      Function<RegionId, Optional<Long>> rates) {
    this.own = own;
    this.sources = sources;
    this.isNeeded = isNeeded;
    this.rates = rates;
    this.ports = ports;
    this.timer = sources.runtime().worker("link-probes");
  }

  /**
   * Applies a list of peers, and ignores other messages. Each list triggers a report, because its
   * sender may have just taken over the engine.
   */
  public void onMessage(ViewMessage message) {
    if (message instanceof ViewMessage.PeerList list) {
      peers = Optional.of(list);
      isReportWanted.set(true);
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
        CHECK,
        CHECK,
        () -> {
          if (knownLosses != losses.getAsLong()) {
            knownLosses = losses.getAsLong();
            isReportWanted.set(true);
          }
          boolean rests = isResting.getAsBoolean();
          check(agent -> ports.apply(agent, !rests || hasBadBlockPort(agent)), waiting::add, rests)
              .ifPresent(reporter);
          for (int left = waiting.size(); left > 0 && threads.tryAcquire(); left--) {
            sources.runtime().start("link-probe", this::probeWaiting);
          }
        });
  }

  private void probeWaiting() {
    try {
      Stream.generate(waiting::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
    } finally {
      threads.release();
    }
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
      isReportWanted.set(true);
      return Optional.empty();
    }
    Map<RegionId, List<AgentRegistered>> needed = new TreeMap<>();
    peers
        .map(ViewMessage.PeerList::probed)
        .orElseGet(() -> sources.agents().regions().stream().filter(isNeeded).toList())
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
    Instant now = sources.clock().instant();
    if (reportedAt.plus(REPORT_PAUSE.multipliedBy(links.size())).isAfter(now)) {
      return Optional.empty();
    }
    // A coordinator of 0.1.0 sends no peers, so it depends on repetitions after a takeover.
    Duration repeat = isResting ? AgentMessage.RESTING_REPEAT : LinkProbeResult.INTERVAL;
    boolean isRepeated = peers.isEmpty() && !reportedAt.plus(repeat).isAfter(now);
    if (!isReportWanted.getAndSet(false) && !isRepeated && isReported(links)) {
      return Optional.empty();
    }
    reported = links;
    reportedAt = now;
    return Optional.of(new AgentMessage.LinksProbed(own.agentId(), own.region(), links));
  }

  private boolean isReported(List<LinkProbeResult> links) {
    return links.size() == reported.size()
        && IntStream.range(0, links.size()).allMatch(i -> isAlike(links.get(i), reported.get(i)));
  }

  // The round-trip time is ignored, because it differs at each probe.
  private static boolean isAlike(LinkProbeResult one, LinkProbeResult other) {
    long rate = one.bytesPerSecond().orElse(0L);
    long otherRate = other.bytesPerSecond().orElse(0L);
    return one.source().equals(other.source())
        && one.certificateSha256().equals(other.certificateSha256())
        && one.address().equals(other.address())
        && one.problem().equals(other.problem())
        && one.tunnel().equals(other.tunnel())
        && Math.max(rate, otherRate) <= RATE_CHANGE * Math.min(rate, otherRate);
  }

  private boolean isDue(@Nullable Result last, List<AgentRegistered> agents, boolean isResting) {
    return last == null
        || agents.stream()
            .noneMatch(
                agent ->
                    agent.certificateSha256().equals(last.probe().certificateSha256())
                        && agent.controlEndpoint().host().equals(last.probe().address().host()))
        || !last.at().plus(interval(last, isResting)).isAfter(sources.clock().instant());
  }

  private Duration interval(Result last, boolean isResting) {
    RegionId source = last.probe().source();
    if (last.probe().problem().isPresent()) {
      boolean isUsed = peers.map(list -> list.used().contains(source)).orElse(true);
      return isResting
          ? AgentMessage.RESTING_REPEAT
          : Backoff.PROBE.withStableJitter(
              isUsed ? 1 : last.failures(), own.region() + ">" + source);
    }
    // A failed request marks the source's agents as down. Copies that succeed need no probe.
    return sources.live(source).isEmpty() && !isResting ? LinkProbeResult.INTERVAL : UNUSED;
  }

  private void probe(
      RegionId region,
      List<AgentRegistered> agents,
      Function<AgentRegistered, LinkProbeResult> probe) {
    try {
      LinkProbeResult first = probe.apply(agents.get(0));
      Stream<LinkProbeResult> others =
          agents.stream().limit(first.problem().isEmpty() ? 0 : AGENTS_TRIED).skip(1).map(probe);
      LinkProbeResult best =
          others.filter(other -> other.problem().isEmpty()).findFirst().orElse(first);
      int before = Optional.ofNullable(results.get(region)).map(Result::failures).orElse(0);
      results.put(
          region,
          new Result(best, sources.clock().instant(), best.problem().isEmpty() ? 0 : before + 1));
    } finally {
      running.remove(region);
    }
  }

  @Override
  public void close() {
    timer.close();
    waiting.clear();
  }
}
