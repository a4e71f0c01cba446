package io.sealift.agent.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.dial.AgentDialers;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkProbeSchedulerTest {
  private static final RegionId NORTH = new RegionId("north");
  private static final RegionId SOUTH = new RegionId("south");

  private final AgentRegistry agents = new AgentRegistry();
  private final List<AgentRegistered> probed = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private boolean isResting;
  private int reports;
  private Optional<Long> rate = Optional.of(1L);

  private AgentRegistered heard(RegionId region, int number, int port) {
    Endpoint endpoint = new Endpoint("127.0.0.1", port);
    AgentRegistered agent =
        new AgentRegistered(
            new AgentId("agent-" + number),
            region,
            new StoreIdentity(new StoreId("st-1"), Optional.empty()),
            ProgramRelease.CURRENT,
            endpoint,
            endpoint,
            Optional.empty(),
            "of-" + number,
            "",
            "",
            1,
            1,
            false,
            1,
            1,
            "none",
            0,
            StoreStatus.directory("/store"),
            KeyProtection.DEFAULT,
            now,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    agents.recordRegistration(agent, now);
    return agent;
  }

  /** Returns how many probes all agents of the south make in a minute. */
  private int probesOf(int agentsPerRegion, Optional<String> problem) {
    List<LinkProbeScheduler> all = new ArrayList<>();
    for (int number = 0; number < agentsPerRegion; number++) {
      heard(NORTH, number, 1);
      heard(new RegionId("not-needed"), number, 1);
      all.add(scheduler(number, NORTH));
    }
    for (int second = 0; second < 60; second += 2) {
      all.forEach(probes ->
          probes.check(
              agent -> {
                probed.add(agent);
                return new LinkProbeResult(
                    agent.region(),
                    agent.certificateSha256(),
                    agent.blockEndpoint(),
                    problem.map(UntrustedText::new),
                    0,
                    Optional.empty(),
                    false);
              },
              Runnable::run,
              isResting));
      now = now.plusSeconds(2);
    }
    return probed.size();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 100})
  void anOpenLinkCostsTheSameWithAnyNumberOfAgents(int count) {
    assertThat(probesOf(count, Optional.empty())).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 100})
  void aClosedLinkIsTriedAtThreeAgents(int count) {
    assertThat(probesOf(count, Optional.of("no answer"))).isEqualTo(18);
  }

  @Test
  void aRemovedRegionHasNoAgentsAndItsOldOnesNeverReturn() {
    QualifiedAgentId old = heard(NORTH, 1, 1).qualifiedId();
    agents.markRemoved(NORTH);
    assertThat(probesOf(1, Optional.empty())).isZero();

    agents.markAdded(NORTH, now);

    assertThat(agents.find(old)).isEmpty();
    assertThat(agents.find(heard(NORTH, 2, 1).qualifiedId())).isPresent();
  }

  @Test
  void aLinkThatNoCopyUsesIsProbedOnce() {
    rate = Optional.empty();

    assertThat(probesOf(1, Optional.empty())).isEqualTo(1);
  }

  @Test
  void aRestingAgentProbesOpenAndClosedLinksOnce() {
    isResting = true;

    assertThat(probesOf(1, Optional.empty())).isEqualTo(1);
    probed.clear();
    assertThat(probesOf(1, Optional.of("no answer"))).isEqualTo(1);
  }

  @Test
  void aClosedPortIsNamed() {
    LinkProbeResult probe = new PortProbe(AgentDialers::of).probe(heard(NORTH, 1, 1), true);

    assertThat(probe.address()).hasToString("127.0.0.1:1");
    assertThat(probe.problem()).contains(new UntrustedText("connection refused"));
  }

  private LinkProbeScheduler withNorthAsPeer(RegionId... used) {
    return scheduler(0, used);
  }

  private LinkProbeScheduler scheduler(int agentNumber, RegionId... used) {
    var probes =
        new LinkProbeScheduler(
            new PortProbe(AgentDialers::of)::probe,
            heard(SOUTH, agentNumber, 1).qualifiedId(),
            new SourceAgentSelector(SystemRuntime.INSTANCE, agents, () -> now),
            region -> rate);
    probes.onMessage(new SiteMessage.PeerList(List.of(NORTH), List.of(used), List.of()));
    return probes;
  }

  /** Runs a busy site, to which each probe reports another round-trip time. */
  private void run(LinkProbeScheduler probes, int seconds, boolean isOpen) {
    for (int second = 0; second < seconds; second += 2) {
      heard(NORTH, 0, 1);
      IntStream.range(0, 29).forEach(i -> heard(new RegionId("shop-" + i), 0, 1));
      check(probes, isOpen);
    }
  }

  private void check(LinkProbeScheduler probes, boolean isOpen) {
    Optional<UntrustedText> problem =
        isOpen ? Optional.empty() : Optional.of(new UntrustedText("no answer"));
    probes
        .check(
            agent -> {
              probed.add(agent);
              return new LinkProbeResult(
                  agent.region(),
                  agent.certificateSha256(),
                  agent.blockEndpoint(),
                  problem,
                  probed.size(),
                  Optional.empty(),
                  false);
            },
            Runnable::run,
            false)
        .ifPresent(report -> reports++);
    now = now.plusSeconds(2);
  }

  @Test
  void aClosedLinkBacksOffUnlessCopiesUseIt() {
    run(withNorthAsPeer(), 600, false);
    assertThat(probed).hasSizeBetween(6, 7);
    assertThat(reports).isEqualTo(1);

    probed.clear();
    run(withNorthAsPeer(NORTH), 600, false);
    assertThat(probed).hasSize(60);
  }

  @Test
  void anOpenLinkIsProbedAgainOnlyAfterAFailedRequest() {
    LinkProbeScheduler probes = withNorthAsPeer(NORTH);
    run(probes, 120, true);
    assertThat(probed).hasSize(1);

    new SourceAgentSelector(SystemRuntime.INSTANCE, agents, () -> now.minusMillis(1))
        .recordFailure(
            probed.get(0).qualifiedId(),
            new FailureException(FailureCode.SOURCE_UNREACHABLE, "no answer"));
    check(probes, false);
    assertThat(reports).isEqualTo(2);
  }

  @Test
  void onlyALargeChangeOfTheRateOrAListOfPeersIsAnswered() {
    LinkProbeScheduler probes = withNorthAsPeer(NORTH);
    for (long measured : List.of(100L, 120L, 90L, 200L)) {
      rate = Optional.of(measured);
      run(probes, 60, true);
    }
    assertThat(reports).isEqualTo(2);

    probes.onMessage(new SiteMessage.PeerList(List.of(NORTH), List.of(NORTH), List.of()));
    run(probes, 60, true);
    assertThat(reports).isEqualTo(3);
  }
}
