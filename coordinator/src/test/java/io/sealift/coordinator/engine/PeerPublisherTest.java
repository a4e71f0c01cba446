package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.policy.routing.PeerPlan;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Region;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.LinkJson;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What each site of a fleet learns about the others. */
class PeerPublisherTest {
  private static final RegionId OFFICE = new RegionId("zurich");

  private final ClusterStateReplica replica = new ClusterStateReplica();
  private final LiveAgents agents = new LiveAgents();
  private final Map<RegionId, Set<RegionId>> used = new HashMap<>();
  private final Set<Set<RegionId>> failingLinks = new HashSet<>();
  private final List<String> broadcast = new ArrayList<>();
  private final Map<RegionId, List<SiteMessage>> received = new HashMap<>();
  private final AgentAddressPublisher publisher =
      new AgentAddressPublisher((key, value) -> broadcast.add(key));
  private final PeerPublisher peerPublisher =
      new PeerPublisher((to, message) -> at(to).add(message));
  private Instant now = Instant.parse("2026-03-01T12:00:00Z");

  private static RegionId shop(int number) {
    return new RegionId("shop-" + number);
  }

  private List<SiteMessage> at(RegionId region) {
    return received.computeIfAbsent(region, any -> new ArrayList<>());
  }

  private void put(Entity entity) {
    replica.apply(entity.key(), entity);
  }

  private AgentRegistered agent(RegionId region) {
    return TestAgents.agent("a", region, 1, 1, now);
  }

  private void start(int shops) throws InterruptedException {
    put(Region.configured(OFFICE));
    for (int i = 0; i < shops; i++) {
      put(new Region(shop(i), 1, Region.Status.ADDED, Optional.empty()));
    }
    replica.regions().forEach(region -> agents.recordRegistration(agent(region), now));
    publisher.onCaughtUp();
    step(true);
  }

  private void step(boolean isInCharge) throws InterruptedException {
    received.clear();
    broadcast.clear();
    publisher.step(
        agents,
        () -> replica.read(state -> PeerPlan.of(state, used).withFailingLinks(failingLinks)),
        peerPublisher,
        isInCharge,
        now);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 30, 300})
  void aBranchKnowsOnlyTheHeadOfficeAndItself(int shops) throws Exception {
    start(shops);

    assertThat(broadcast).containsExactly("address/zurich/a");
    assertThat(at(shop(1)))
        .hasSize(2)
        .endsWith(new SiteMessage.PeerList(List.of(OFFICE), List.of(), List.of(shop(1))));
    assertThat(at(OFFICE)).hasSize(shops + 1);
    List<LinkJson> links = replica.read(state -> RegionJsonMapper.links(state, agents, now));
    assertThat(links).hasSize(2 * shops);
  }

  @Test
  void aRestartOfABranchReachesNoOtherBranchButAnnouncesTheTime() throws Exception {
    start(30);
    assertThat(publisher.takeChanges()).isTrue();
    agents.recordRegistration(agent(shop(1)).withSigningPublicKey("new"), now);
    step(true);

    assertThat(broadcast).isEmpty();
    assertThat(received).containsOnlyKeys(OFFICE, shop(1));
    assertThat(at(OFFICE)).hasSize(1);
    assertThat(publisher.takeChanges()).isTrue();
  }

  @Test
  void aCopyBetweenBranchesIntroducesThemToEachOther() throws Exception {
    start(30);
    used.put(shop(1), Set.of(shop(2)));
    step(true);

    assertThat(received).containsOnlyKeys(shop(1), shop(2));
    assertThat(at(shop(1))).map(SiteMessage::key).containsExactly("peer/shop-2", "peers");
    assertThat(at(shop(2))).map(SiteMessage::key).containsExactly("peer/shop-1", "peers");
  }

  @Test
  void aBroadcastOutlastsTheRegistrationThatCausedItByAnHour() throws Exception {
    used.put(shop(1), Set.of(shop(2)));
    start(5);
    var singleAgentStore =
        new StoreStatus(
            StoreStatus.Kind.S3,
            "s3://images",
            Optional.of(new UntrustedText("no conditional writes")),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    agents.recordRegistration(agent(shop(2)).withStoreStatus(singleAgentStore), now);
    step(true);
    assertThat(broadcast).containsExactly("address/shop-2/a");

    agents.recordRegistration(agent(shop(2)), now);
    step(true);
    assertThat(broadcast).isEmpty();
    assertThat(received).isEmpty();

    now = now.plusSeconds(3601);
    replica.regions().forEach(region -> agents.recordRegistration(agent(region), now));
    step(true);
    assertThat(broadcast).containsExactly("address/shop-2/a");
    assertThat(at(shop(1))).map(SiteMessage::key).contains("peer/shop-2");
  }

  @Test
  void theKeyOfAReplacedMachineIsRevokedEvenIfItHasUsedUpItsBudget() throws Exception {
    start(5);
    List<SiteMessage> all = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      agents.recordRegistration(agent(shop(1)).withSigningPublicKey("key" + i), now);
      step(true);
      all.addAll(at(OFFICE));
    }
    agents.markReplaced(shop(1), now.plusSeconds(1));
    step(true);
    all.addAll(at(OFFICE));

    assertThat(all)
        .hasSizeLessThan(2_000)
        .endsWith(new SiteMessage.PeerAddresses(shop(1), List.of()));
  }

  @Test
  void recordsAreRepeatedOnlyAfterATakeoverOrTheLossOfATopic() throws Exception {
    start(5);
    step(true);
    assertThat(received).isEmpty();

    peerPublisher.onTopicRecreated(Topics.DEFAULT, Topics.DEFAULT.views(shop(1)));
    step(true);
    assertThat(received).containsOnlyKeys(shop(1));

    step(false);
    step(true);
    assertThat(received).hasSize(6);
  }

  @Test
  void bothSitesOfAFailingCopyGetTheirAddressesAgainAfterAMinute() throws Exception {
    used.put(shop(1), Set.of(shop(2)));
    start(5);
    failingLinks.add(Set.of(shop(1), shop(2)));
    step(true);
    assertThat(received).isEmpty();

    now = now.plusSeconds(60);
    replica.regions().forEach(region -> agents.recordRegistration(agent(region), now));
    step(true);

    assertThat(received).containsOnlyKeys(shop(1), shop(2));
    assertThat(at(shop(1))).map(SiteMessage::key).contains("peer/shop-2");
  }
}
