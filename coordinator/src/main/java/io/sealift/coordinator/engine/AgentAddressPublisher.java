package io.sealift.coordinator.engine;

import io.sealift.coordinator.policy.routing.PeerPlan;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessageAgentRegisteredBuilder;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.AgentAddress;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.view.SiteMessage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the addresses and keys of agents on to the sites that need them. An address goes either to
 * the region's peers, or as a directive to all sites (broadcast). Only changes are sent, with a
 * rate limit for each region. It reads the directives to learn what earlier owners of the engine
 * have sent. Thread-safe, if only one thread calls {@link #step}.
 */
final class AgentAddressPublisher implements RecordHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(AgentAddressPublisher.class);

  /**
   * The interval between two checks for changed agent addresses. It is short, because a new agent
   * cannot fetch blocks until its address is known.
   */
  static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  private static final Duration SILENCE_TIMEOUT =
      Duration.ofSeconds(AgentMessage.ADDRESS_TIMEOUT_SECONDS);

  /** A peer gets all agents of a region in one record, so larger regions are broadcast. */
  private static final int MAX_AGENTS_FOR_PEERS = 4;

  /**
   * How long a broadcast outlasts the registration that has caused it. Otherwise a region whose
   * agents come and go would switch its broadcast on and off, until its budget is spent and no site
   * gets its address.
   */
  private static final Duration BROADCAST_HOLD = Duration.ofHours(1);

  /**
   * Writes a record to the directives topic, and waits for Kafka's acknowledgement. A null value is
   * a tombstone.
   */
  @FunctionalInterface
  interface Sender {
    void send(String key, byte @Nullable [] value) throws IOException, InterruptedException;
  }

  private final JsonMessageCodec<DirectiveMessage> codec =
      JsonMessageCodec.lenient(DirectiveMessage.class);
  private final Map<QualifiedAgentId, AgentAddress> published = new ConcurrentHashMap<>();
  private final SiteTokenBucket bucket = SiteTokenBucket.ofChanges();
  private final Sender sender;

  // The addresses that go only to peers. A region is missing while nothing is known about it.
  private final Map<RegionId, List<AgentAddress>> peerAddresses = new HashMap<>();
  private final Map<RegionId, Instant> broadcastNeededAt = new HashMap<>();
  private boolean hasChanges;

  // The agents that were seen alive since listensSince. The set may be incomplete, because some
  // registrations may not have been read yet.
  private final Set<QualifiedAgentId> seen = new HashSet<>();
  private Optional<Instant> listeningSince = Optional.empty();
  private volatile boolean hasCaughtUp;

  AgentAddressPublisher(Sender sender) {
    this.sender = sender;
  }

  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    AgentAddress.agentOf(String.valueOf(record.key()))
        .ifPresent(name -> read(name, record.value()));
  }

  private void read(QualifiedAgentId name, byte @Nullable [] value) {
    try {
      if (value == null) {
        published.remove(name);
      } else if (codec.decode(value) instanceof AgentAddress address) {
        published.put(name, address);
      }
    } catch (MessageFormatException e) {
      published.remove(name); // Unreadable, so the address will be published again.
    }
  }

  @Override
  public void onCaughtUp() {
    hasCaughtUp = true;
  }

  @Override
  public void onRecordsLost(String topic) {
    published.clear();
  }

  /**
   * Publishes the agent addresses that have changed since the last call.
   *
   * @param ownsEngine whether this coordinator owns the engine, and Kafka answers
   * @param now the current time, by the clock that {@code agents} uses
   */
  void step(
      AgentRegistry agents,
      Supplier<PeerPlan> planner,
      PeerPublisher publisher,
      boolean ownsEngine,
      Instant now)
      throws InterruptedException {
    if (!ownsEngine || !hasCaughtUp) {
      seen.clear();
      peerAddresses.clear();
      publisher.retain(Set.of(), now);
      listeningSince = Optional.empty();
      return;
    }
    listeningSince = listeningSince.or(() -> Optional.of(now));
    boolean hasSeenAllAgents =
        Duration.between(listeningSince.get(), now).abs().compareTo(SILENCE_TIMEOUT) > 0;
    Set<QualifiedAgentId> names = new HashSet<>(published.keySet());
    agents.all().forEach(agent -> names.add(agent.qualifiedId()));
    seen.retainAll(names);
    PeerPlan plan = planner.get();
    Map<RegionId, Set<RegionId>> peers = plan.peers();
    Set<RegionId> readers = new HashSet<>();
    for (RegionId region : peers.keySet()) {
      List<AgentRegistered> running =
          agents.of(region).stream()
              .filter(registration -> !isSilent(registration, now))
              .map(AgentRegistry.LastRegistration::agent)
              .toList();
      running.forEach(agent -> seen.add(agent.qualifiedId()));
      if (!running.isEmpty()) {
        readers.add(region);
      }
      if (!updateForPeers(agents, region, hasSeenAllAgents || !running.isEmpty(), now)) {
        broadcastNeededAt.put(region, now);
      }
    }
    Set<RegionId> broadcast = broadcastRegions(plan, now);
    peerAddresses.keySet().retainAll(peers.keySet());
    publisher.retain(readers, now);
    // A site that is offline explains the failure, and must not cause traffic at the other one.
    plan.failingLinks().stream()
        .filter(readers::containsAll)
        .forEach(link -> publisher.resendSoon(link, now));
    for (RegionId region : readers) {
      var peerList =
          new SiteMessage.PeerList(
              List.copyOf(plan.probed().getOrDefault(region, Set.of())),
              List.copyOf(plan.recentSources().getOrDefault(region, Set.of())),
              peers.getOrDefault(region, Set.of()).stream()
                  .filter(peer -> !broadcast.contains(peer))
                  .toList());
      publisher.publish(region, peerList, peerAddresses, now);
    }
    try {
      for (QualifiedAgentId name : names) {
        if (hasSeenAllAgents || seen.contains(name) || agents.isRemoved(name.region())) {
          publish(
              name,
              broadcast.contains(name.region())
                  ? agents.find(name).flatMap(registration -> address(registration, now))
                  : Optional.empty(),
              now);
        }
      }
    } catch (IOException e) {
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("address not published");
    }
  }

  /**
   * Whether an address for peers has changed since the last call. Call it on the thread of {@link
   * #step}.
   */
  boolean takeChanges() {
    boolean hadChanges = hasChanges;
    hasChanges = false;
    return hadChanges;
  }

  /**
   * Updates the addresses that the region's peers get, or returns false if they must be broadcast.
   */
  private boolean updateForPeers(
      AgentRegistry agents, RegionId region, boolean isKnown, Instant now) {
    List<AgentRegistry.LastRegistration> registrations = agents.of(region);
    List<AgentAddress> addresses =
        registrations.stream()
            .flatMap(registration -> address(registration, now).stream())
            .sorted(Comparator.comparing(address -> address.agent().agentId()))
            .toList();
    // If a store allows only one agent, a second agent looks for the first before it reads its
    // view.
    if (addresses.size() > MAX_AGENTS_FOR_PEERS
        || registrations.stream()
            .anyMatch(registration ->
                registration.agent().storeStatus().singleAgentReason().isPresent())) {
      return false;
    }
    if ((isKnown || peerAddresses.containsKey(region))
        && !addresses.equals(peerAddresses.get(region))) {
      List<AgentAddress> before = peerAddresses.getOrDefault(region, List.of());
      long bytes = addresses.stream().mapToLong(address -> codec.encode(address).length).sum();
      boolean isWithinRate = bucket.tryAcquire("peers of " + region, bytes, now.toEpochMilli());
      peerAddresses.put(
          region, isWithinRate ? addresses : addresses.stream().filter(before::contains).toList());
      hasChanges |= isWithinRate && !addresses.isEmpty();
    }
    return true;
  }

  private Set<RegionId> broadcastRegions(PeerPlan plan, Instant now) {
    broadcastNeededAt
        .values()
        .removeIf(at -> Duration.between(at, now).abs().compareTo(BROADCAST_HOLD) > 0);
    Set<RegionId> regions = new HashSet<>(plan.wellKnown());
    regions.addAll(broadcastNeededAt.keySet());
    return regions;
  }

  private static boolean isSilent(AgentRegistry.LastRegistration registration, Instant now) {
    return !registration.isWithin(SILENCE_TIMEOUT, now) && !registration.isAlive(now);
  }

  private static Optional<AgentAddress> address(
      AgentRegistry.LastRegistration registration, Instant now) {
    return registration.isWithin(TicketVerifier.MAX_VALIDITY, now)
        ? Optional.of(new AgentAddress(stripped(registration.agent()), isSilent(registration, now)))
        : Optional.empty();
  }

  // Only new addresses are rate-limited. A removal must go out, as it can revoke a stolen key.
  private void publish(QualifiedAgentId name, Optional<AgentAddress> address, Instant now)
      throws IOException, InterruptedException {
    @Nullable AgentAddress publishedAddress = published.get(name);
    if (address.isPresent() && !address.get().equals(publishedAddress)) {
      byte[] value = codec.encode(address.get());
      if (bucket.tryAcquire("addresses of " + name.region(), value.length, now.toEpochMilli())) {
        sender.send(address.get().key(), value);
        published.put(name, address.get());
      }
    } else if (address.isEmpty() && publishedAddress != null) {
      sender.send(publishedAddress.key(), null);
      published.remove(name);
    }
  }

  /**
   * Strips a registration down to the fields that other agents need. The store's size is reduced to
   * a flag that says whether the agent can read its store.
   */
  private static AgentRegistered stripped(AgentRegistered agent) {
    return AgentMessageAgentRegisteredBuilder.builder()
        .agentId(agent.agentId())
        .region(agent.region())
        .store(agent.store())
        .program(agent.program())
        .blockEndpoint(agent.blockEndpoint())
        .controlEndpoint(agent.controlEndpoint())
        .certificateSha256(agent.certificateSha256())
        .grantPublicKey(agent.grantPublicKey())
        .signingPublicKey(agent.signingPublicKey())
        .storeTotalBytes(Long.signum(agent.storeTotalBytes()))
        .sealEngine("")
        .storeStatus(StoreStatus.directory(""))
        .keyProtection(KeyProtection.DEFAULT)
        .at(Instant.EPOCH)
        .others(agent.others())
        .tunnel(agent.tunnel())
        .build();
  }
}
