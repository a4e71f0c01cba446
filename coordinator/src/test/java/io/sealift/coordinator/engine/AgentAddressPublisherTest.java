package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.policy.routing.PeerPlan;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.AgentAddress;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AgentAddressPublisherTest {
  private static final RegionId SHOP = new RegionId("shop");
  private static final String KEY = "address/shop/shop-1";

  private final AgentRegistry agents = new AgentRegistry();
  private final List<ConsumerRecord<String, byte[]>> topic = new ArrayList<>();
  private AgentAddressPublisher publisher = new AgentAddressPublisher(this::send);
  private Instant now = Instant.parse("2026-03-01T12:00:00Z");

  private final PeerPublisher peerPublisher = new PeerPublisher((region, message) -> true);

  private PeerPlan plan() {
    RegionId north = new RegionId("north");
    return new PeerPlan(Map.of(SHOP, Set.of(north)), Map.of(), Set.of(SHOP, north), Set.of());
  }

  private void send(String key, byte @Nullable [] value) {
    topic.add(new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, topic.size(), key, value));
  }

  @BeforeEach
  void takeOver() {
    publisher = new AgentAddressPublisher(this::send);
    topic.forEach(publisher::handle);
    publisher.onCaughtUp();
  }

  private AgentRegistered register(String id, RegionId region, int freeSlots) {
    AgentRegistered agent = TestAgents.agent(id, region, 4, freeSlots, now);
    agents.recordRegistration(agent, now);
    return agent;
  }

  private void stepAfter(long seconds) throws InterruptedException {
    now = now.plusSeconds(seconds);
    publisher.step(agents, this::plan, peerPublisher, true, now);
  }

  private List<String> sent() throws MessageFormatException {
    List<String> sent = new ArrayList<>();
    for (ConsumerRecord<String, byte[]> record : topic) {
      if (record.value() == null) {
        sent.add(record.key() + " gone");
      } else {
        AgentAddress address =
            (AgentAddress) JsonMessageCodec.of(DirectiveMessage.class).decode(record.value());
        sent.add(record.key() + (address.silent() ? " silent" : ""));
      }
    }
    return sent;
  }

  @Test
  void anAddressIsSentOnceAlsoAcrossATakeover() throws Exception {
    for (int turn = 0; turn < 100; turn++) {
      register("shop-1", SHOP, turn % 4);
      stepAfter(2);
      if (turn == 50) {
        takeOver();
      }
    }

    assertThat(sent()).containsExactly(KEY);
  }

  @Test
  void aStandbySendsNothing() throws Exception {
    register("shop-1", SHOP, 4);

    publisher.step(agents, this::plan, peerPublisher, false, now);

    assertThat(topic).isEmpty();
  }

  @Test
  void aSilentAgentIsMarkedAndLaterRemoved() throws Exception {
    register("shop-1", SHOP, 4);
    for (int minute = 0; minute < 62; minute++) {
      stepAfter(60);
    }

    assertThat(sent()).containsExactly(KEY, KEY + " silent", KEY + " gone");
  }

  @Test
  void aNewOwnerRemovesAnAgentThatItHasNotHeardOnlyAfterAWhile() throws Exception {
    AgentRegistered agent = register("shop-1", SHOP, 4);
    stepAfter(0);
    agents.unregister(agent.qualifiedId());
    takeOver();

    stepAfter(0);
    stepAfter(60);
    assertThat(sent()).containsExactly(KEY);
    stepAfter(60);
    assertThat(sent()).containsExactly(KEY, KEY + " gone");
  }

  @Test
  void aRegionThatKeepsChangingCostsTheOthersLittleAndDoesNotDelayThem() throws Exception {
    for (int turn = 0; turn < 5_000; turn++) {
      AgentRegistered invented = register("shop-" + turn, SHOP, 4);
      stepAfter(0);
      agents.unregister(invented.qualifiedId());
    }
    register("north-1", new RegionId("north"), 4);
    stepAfter(0);

    assertThat(
            topic.stream()
                .filter(record -> record.value() != null)
                .mapToLong(record -> record.value().length)
                .sum())
        .isLessThan(1_100_000);
    assertThat(sent()).contains("address/north/north-1");
    assertThat(sent())
        .as("each invented agent is removed")
        .filteredOn(line -> line.endsWith("gone"))
        .hasSize((topic.size() - 1) / 2);
  }
}
