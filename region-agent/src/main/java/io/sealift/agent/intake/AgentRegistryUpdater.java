package io.sealift.agent.intake;

import io.sealift.model.IdFormat;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.RecordAgeEstimator;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.AgentAddress;
import io.sealift.protocol.view.SiteMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the registry of agents up to date from the directives (addresses for all sites, and removed
 * regions) and from the addresses of this site's peers. It passes every directive on. Thread-safe.
 */
public final class AgentRegistryUpdater implements RecordHandler {
  /** How often {@link #refresh} must be called to keep running agents marked as live. */
  public static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

  private static final Duration SILENCE_TIMEOUT =
      Duration.ofSeconds(AgentMessage.ADDRESS_TIMEOUT_SECONDS);

  private final Map<QualifiedAgentId, AgentRegistered> runningAgents = new HashMap<>();
  private final Set<QualifiedAgentId> broadcastAgents = new HashSet<>();
  private final Map<RegionId, List<AgentAddress>> peerAddresses = new HashMap<>();
  private Set<RegionId> peers = Set.of();
  private final AgentRegistry agents;
  private final InstantSource monotonicClock;
  private final RecordAgeEstimator ageEstimator;
  private final RecordHandler next;

  /**
   * Creates an updater that forwards each record to {@code next}. {@code monotonicClock} must be
   * the monotonic clock that the agent registry uses.
   */
  public AgentRegistryUpdater(
      AgentRegistry agents,
      InstantSource monotonicClock,
      RecordAgeEstimator ageEstimator,
      RecordHandler next) {
    this.agents = agents;
    this.monotonicClock = monotonicClock;
    this.ageEstimator = ageEstimator;
    this.next = next;
  }

  @Override
  public void onReadStarted(Map<TopicPartition, Long> endOffsets) {
    ageEstimator.recordEndOffsets(endOffsets);
    next.onReadStarted(endOffsets);
  }

  @Override
  public synchronized void onRecordsLost(String topic) {
    runningAgents.keySet().removeAll(broadcastAgents);
    broadcastAgents.clear();
    ageEstimator.resetTopic(topic);
    next.onRecordsLost(topic);
  }

  @Override
  public synchronized void handle(ConsumerRecord<String, byte[]> record) {
    String key = String.valueOf(record.key());
    if (key.matches(DirectiveMessage.RegionRemoved.KEY_PREFIX + IdFormat.NAME)) {
      RegionId region =
          new RegionId(key.substring(DirectiveMessage.RegionRemoved.KEY_PREFIX.length()));
      if (record.value() == null) {
        agents.markAdded(region, monotonicClock.instant().minus(ageEstimator.ageOf(record)));
      } else {
        agents.markRemoved(region);
        peerAddresses.remove(region);
        runningAgents.keySet().removeIf(agent -> agent.region().equals(region));
      }
    } else if (record.value() == null) {
      AgentAddress.agentOf(key).ifPresent(this::endBroadcast);
    }
    next.handle(record);
  }

  /**
   * Updates the registry if the directive announces an agent's address. Ignores other directives.
   */
  public synchronized void onDirective(DirectiveMessage message) {
    if (message instanceof AgentAddress address) {
      broadcastAgents.add(address.agent().qualifiedId());
      add(address);
    }
  }

  /** Updates the registry if the message is about the site's peers. Ignores other messages. */
  public synchronized void onSiteMessage(SiteMessage message) {
    if (message instanceof SiteMessage.PeerAddresses peer) {
      peerAddresses.put(peer.region(), peer.agents());
      update(peer.region());
    } else if (message instanceof SiteMessage.PeerList list) {
      peers = Set.copyOf(list.addressed());
      peerAddresses.keySet().forEach(this::update);
    }
  }

  private void endBroadcast(QualifiedAgentId name) {
    broadcastAgents.remove(name);
    runningAgents.remove(name);
    update(name.region());
  }

  // An address can move between the two topics, whose records arrive in any order. So an agent is
  // removed only if neither topic has it.
  private void update(RegionId region) {
    Set<QualifiedAgentId> departedAgents = new HashSet<>();
    agents.of(region).forEach(entry -> departedAgents.add(entry.agent().qualifiedId()));
    if (peers.contains(region)) {
      for (AgentAddress address : peerAddresses.getOrDefault(region, List.of())) {
        departedAgents.remove(address.agent().qualifiedId());
        if (!broadcastAgents.contains(address.agent().qualifiedId())) {
          add(address);
        }
      }
    }
    departedAgents.removeAll(broadcastAgents);
    departedAgents.forEach(runningAgents::remove);
    departedAgents.forEach(agents::unregister);
  }

  private void add(AgentAddress address) {
    AgentRegistered agent = address.agent();
    runningAgents.compute(agent.qualifiedId(), (name, before) -> address.silent() ? null : agent);
    agents.recordRegistration(
        agent, monotonicClock.instant().minus(address.silent() ? SILENCE_TIMEOUT : Duration.ZERO));
  }

  /**
   * Restarts the heartbeat timeout of all running agents, so that they do not expire in the
   * registry. This includes those to which a request has failed. An agent counts as running until a
   * coordinator reports it as silent or gone.
   */
  public synchronized void refresh() {
    runningAgents
        .values()
        .forEach(agent -> agents.recordRegistration(agent, monotonicClock.instant()));
  }
}
