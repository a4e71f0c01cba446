package io.sealift.coordinator.engine;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.DirectiveMessage.AgentAddress;
import io.sealift.protocol.view.SiteMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Sends each site its list of peers and their addresses, when they change. Only {@link
 * #onTopicRecreated} may be called from another thread.
 */
final class PeerPublisher {
  /**
   * Coordinators cannot read the sites' topics. So they repeat all records after this time, which
   * repairs a lost record, or a late one of an earlier owner of the engine.
   */
  private static final Duration RESEND_INTERVAL = Duration.ofHours(1);

  /** The interval while a copy fails, because one of its two sites may lack the other's address. */
  private static final Duration RESEND_INTERVAL_AFTER_FAILURE = Duration.ofMinutes(1);

  private record Sent(Instant since, Map<String, SiteMessage> byKey) {
    /** Also true if the clock was set back by that much. */
    boolean isOlderThan(Duration age, Instant now) {
      return Duration.between(since, now).abs().compareTo(age) >= 0;
    }
  }

  private final Map<RegionId, Sent> sent = new ConcurrentHashMap<>();
  private final BiPredicate<RegionId, SiteMessage> sender;

  /** The sender writes to the topic of a region's view, and returns false if that has failed. */
  PeerPublisher(BiPredicate<RegionId, SiteMessage> sender) {
    this.sender = sender;
  }

  /** Forgets what all other regions have received, so that they get everything on their return. */
  void retain(Set<RegionId> running, Instant now) {
    sent.keySet().retainAll(running);
    sent.values().removeIf(entry -> entry.isOlderThan(RESEND_INTERVAL, now));
  }

  /** Makes the next calls repeat the records of these regions, unless they were sent recently. */
  void resendSoon(Set<RegionId> regions, Instant now) {
    sent.entrySet()
        .removeIf(entry ->
            regions.contains(entry.getKey())
                && entry.getValue().isOlderThan(RESEND_INTERVAL_AFTER_FAILURE, now));
  }

  void onTopicRecreated(Topics topics, String topic) {
    sent.keySet().removeIf(region -> topics.views(region).equals(topic));
  }

  /**
   * Sends the records that the region lacks. After a failure, the next call continues.
   *
   * @param addresses lacks the peers about which nothing is known yet; the site keeps their last
   *     addresses
   */
  void publish(
      RegionId region,
      SiteMessage.PeerList peerList,
      Map<RegionId, List<AgentAddress>> addresses,
      Instant now) {
    List<SiteMessage> messages = new ArrayList<>();
    for (RegionId peer : peerList.addressed()) {
      Optional.ofNullable(addresses.get(peer))
          .ifPresent(agents -> messages.add(new SiteMessage.PeerAddresses(peer, agents)));
    }
    // The list comes last, because it would make the outdated addresses of a former peer valid.
    messages.add(peerList);
    Map<String, SiteMessage> sentByKey =
        sent.computeIfAbsent(region, any -> new Sent(now, new HashMap<>())).byKey();
    for (SiteMessage message : messages) {
      if (!message.equals(sentByKey.get(message.key()))) {
        if (!sender.test(region, message)) {
          return;
        }
        sentByKey.put(message.key(), message);
      }
    }
  }
}
