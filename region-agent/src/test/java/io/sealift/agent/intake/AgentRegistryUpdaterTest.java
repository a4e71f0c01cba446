package io.sealift.agent.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.kafka.RecordAgeEstimator;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.DirectiveMessage.AgentAddress;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class AgentRegistryUpdaterTest {
  private static final RegionId NORTH = new RegionId("north");

  private Instant now = Instant.parse("2026-03-01T12:00:00Z");
  private final AgentRegistry agents = new AgentRegistry();
  private final SourceAgentSelector sources =
      new SourceAgentSelector(SystemRuntime.INSTANCE, agents, () -> now);
  private final AgentRegistryUpdater listener =
      new AgentRegistryUpdater(agents, () -> now, new RecordAgeEstimator(() -> now), record -> {});
  private final AgentRegistered agent =
      new AgentRegistered(
          new AgentId("north-1"),
          NORTH,
          new StoreIdentity(new StoreId("st-1"), Optional.empty()),
          ProgramRelease.CURRENT,
          new Endpoint("north", 1),
          new Endpoint("north", 2),
          Optional.empty(),
          "",
          "",
          "",
          0,
          0,
          false,
          0,
          1,
          "",
          0,
          StoreStatus.directory(""),
          KeyProtection.DEFAULT,
          Instant.EPOCH,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  private void refreshAfter(Duration time) {
    now = now.plus(time);
    listener.refresh();
  }

  @Test
  void anAgentStaysAliveWithoutFurtherRecords() {
    listener.onDirective(new AgentAddress(agent, false));

    refreshAfter(Duration.ofDays(30));

    assertThat(sources.liveAgents(NORTH)).containsExactly(agent);
  }

  @Test
  void aSilentAgentIsOnlyAskedForAWhile() {
    listener.onDirective(new AgentAddress(agent, false));
    listener.onDirective(new AgentAddress(agent, true));

    refreshAfter(Duration.ofSeconds(1));
    assertThat(sources.liveAgents(NORTH)).isEmpty();
    assertThat(sources.candidates(NORTH)).containsExactly(agent);
    refreshAfter(Duration.ofMinutes(10));
    assertThat(sources.candidates(NORTH)).isEmpty();
  }

  @Test
  void aTombstoneRemovesTheAgentForGood() {
    AgentAddress address = new AgentAddress(agent, false);
    listener.onDirective(address);

    listener.handle(new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, 0, address.key(), null));
    refreshAfter(Duration.ofSeconds(1));

    assertThat(agents.all()).isEmpty();
  }

  @Test
  void theAgentsOfARemovedRegionDoNotReturnWithItsName() {
    listener.onDirective(new AgentAddress(agent, false));
    now = now.plusSeconds(1);

    listener.handle(
        new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, 0, "removed/north", new byte[1]));
    listener.handle(new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, 1, "removed/north", null));
    refreshAfter(Duration.ofSeconds(1));

    assertThat(agents.all()).isEmpty();
  }

  private void peers(RegionId... regions) {
    listener.onSiteMessage(
        new SiteMessage.PeerAddresses(NORTH, List.of(new AgentAddress(agent, false))));
    listener.onSiteMessage(new SiteMessage.PeerList(List.of(), List.of(), List.of(regions)));
    refreshAfter(Duration.ofHours(1));
  }

  @Test
  void thePeersAddressCountsOnlyWhileTheListNamesIt() {
    peers(NORTH);
    assertThat(sources.liveAgents(NORTH)).containsExactly(agent);

    peers();
    assertThat(agents.all()).isEmpty();
  }

  @Test
  void anAddressStaysWhileEitherTopicHasIt() {
    AgentAddress address = new AgentAddress(agent, false);
    listener.onDirective(address);
    peers();
    assertThat(sources.liveAgents(NORTH)).containsExactly(agent);

    peers(NORTH);
    listener.handle(new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, 0, address.key(), null));
    refreshAfter(Duration.ofHours(1));
    assertThat(sources.liveAgents(NORTH)).containsExactly(agent);
  }
}
