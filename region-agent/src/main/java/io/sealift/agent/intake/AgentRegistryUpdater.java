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
import io.sealift.protocol.view.ViewMessage;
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
  public static final Duration REFRESH = Duration.ofSeconds(30);

  private static final Duration SILENCE = Duration.ofSeconds(AgentMessage.ADDRESS_SILENCE_SECONDS);

  private final Map<QualifiedAgentId, AgentRegistered> running = new HashMap<>();
  private final Set<QualifiedAgentId> broadcast = new HashSet<>();
  private final Map<RegionId, List<AgentAddress>> ofPeers = new HashMap<>();
  private Set<RegionId> peers = Set.of();
  private final AgentRegistry agents;
  private final InstantSource steady;
  private final RecordAgeEstimator age;
  private final RecordHandler next;

  /**
   * Creates an updater that forwards each record to {@code next}. {@code steady} must be the
   * monotonic clock that the agent registry uses.
   */
  public AgentRegistryUpdater(
      AgentRegistry agents, InstantSource steady, RecordAgeEstimator age, RecordHandler next) {
    this.agents = agents;
    this.steady = steady;
    this.age = age;
    this.next = next;
  }

  @Override
  public void readingFrom(Map<TopicPartition, Long> ends) {
    age.readingFrom(ends);
    next.readingFrom(ends);
  }

  @Override
  public synchronized void recordsLost(String topic) {
    running.keySet().removeAll(broadcast);
    broadcast.clear();
    age.recreated(topic);
    next.recordsLost(topic);
  }

  @Override
  public synchronized void handle(ConsumerRecord<String, byte[]> record) {
    String key = String.valueOf(record.key());
    if (key.matches(DirectiveMessage.RegionRemoved.KIND + IdFormat.NAME)) {
      RegionId region = new RegionId(key.substring(DirectiveMessage.RegionRemoved.KIND.length()));
      if (record.value() == null) {
        agents.added(region, steady.instant().minus(age.of(record)));
      } else {
        agents.removed(region);
        ofPeers.remove(region);
        running.keySet().removeIf(agent -> agent.region().equals(region));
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
      broadcast.add(address.agent().name());
      add(address);
    }
  }

  /** Updates the registry if the message is about the site's peers. Ignores other messages. */
  public synchronized void onViewMessage(ViewMessage message) {
    if (message instanceof ViewMessage.PeerAddresses peer) {
      ofPeers.put(peer.region(), peer.agents());
      update(peer.region());
    } else if (message instanceof ViewMessage.PeerList list) {
      peers = Set.copyOf(list.addressed());
      ofPeers.keySet().forEach(this::update);
    }
  }

  private void endBroadcast(QualifiedAgentId name) {
    broadcast.remove(name);
    running.remove(name);
    update(name.region());
  }

  // An address can move between the two topics, whose records arrive in any order. So an agent is
  // removed only if neither topic has it.
  private void update(RegionId region) {
    Set<QualifiedAgentId> gone = new HashSet<>();
    agents.of(region).forEach(known -> gone.add(known.agent().name()));
    if (peers.contains(region)) {
      for (AgentAddress address : ofPeers.getOrDefault(region, List.of())) {
        gone.remove(address.agent().name());
        if (!broadcast.contains(address.agent().name())) {
          add(address);
        }
      }
    }
    gone.removeAll(broadcast);
    gone.forEach(running::remove);
    gone.forEach(agents::left);
  }

  private void add(AgentAddress address) {
    AgentRegistered agent = address.agent();
    running.compute(agent.name(), (name, before) -> address.silent() ? null : agent);
    agents.recordRegistration(
        agent, steady.instant().minus(address.silent() ? SILENCE : Duration.ZERO));
  }

  /**
   * Restarts the heartbeat timeout of all running agents, so that they do not expire in the
   * registry. This includes those to which a request has failed. An agent counts as running until a
   * coordinator reports it as silent or gone.
   */
  public synchronized void refresh() {
    running.values().forEach(agent -> agents.recordRegistration(agent, steady.instant()));
  }
}
