package io.sealift.agent.intake;

import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.model.AccessRight;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.net.kafka.AgeAwareRecordHandler;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.DirectiveMessage.RightWithdrawn;
import io.sealift.protocol.message.DirectiveMessage.StoreAccepted;
import io.sealift.protocol.message.DirectiveMessage.TicketKey;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.ticket.TicketVerifier;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the messages of {@code sealift.directives}: trusted ticket keys, withdrawn rights,
 * directives that stop or slow down targets, and the store and keys that belong to each region.
 */
public final class DirectiveListener extends AgeAwareRecordHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(DirectiveListener.class);
  private final JsonMessageCodec<DirectiveMessage> codec =
      JsonMessageCodec.lenient(DirectiveMessage.class);
  private final TicketVerifier tickets;
  private final TargetDirectives directives;
  private final StoreAcceptanceTracker acceptance;
  private final KeyDirectiveTracker keyDirectives;
  private final CoordinatorTimeEstimator timeEstimator;
  private Consumer<DirectiveMessage> observer = message -> {};
  private volatile Optional<String> upgradeAdvice = Optional.empty();

  /**
   * Counters for detecting stopped coordinators. {@code missed.get(a).get(b)} is the number of
   * ticket key announcements from coordinator {@code b} since the last one from coordinator {@code
   * a}.
   */
  private final Map<String, Map<String, Integer>> missedAnnouncements = new HashMap<>();

  public DirectiveListener(
      TicketVerifier tickets,
      TargetDirectives directives,
      StoreAcceptanceTracker acceptance,
      KeyDirectiveTracker keyDirectives,
      CoordinatorTimeEstimator timeEstimator,
      InstantSource clock) {
    super(clock);
    this.tickets = tickets;
    this.directives = directives;
    this.acceptance = acceptance;
    this.keyDirectives = keyDirectives;
    this.timeEstimator = timeEstimator;
  }

  /**
   * Adds an observer that receives every directive. Must be called before the first record is
   * handled.
   */
  public DirectiveListener observedBy(Consumer<DirectiveMessage> newObserver) {
    observer = observer.andThen(newObserver);
    return this;
  }

  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    String key = String.valueOf(record.key());
    byte @Nullable [] value = record.value();
    try {
      if (value != null) {
        if (key.startsWith(TicketKey.KEY_PREFIX) && isFromOtherProtocol(value)) {
          return;
        }
        DirectiveMessage message = codec.decode(value);
        if (!message.key().equals(key)) {
          // Reject a directive under the wrong Kafka record key, because its tombstone would never
          // remove it.
          throw new MessageFormatException("the record's key must be " + message.key());
        }
        apply(message, record);
        observer.accept(message);
      } else if (key.startsWith(CopyJobId.PREFIX)) {
        directives.remove(new CopyJobId(key));
      } else if (key.startsWith(TicketKey.KEY_PREFIX)) {
        tickets.removeCoordinator(key.substring(TicketKey.KEY_PREFIX.length()));
      } else if (key.startsWith(DirectiveMessage.KeyKnown.KEY_PREFIX)) {
        keyDirectives.remove(
            new KeyId(key.substring(DirectiveMessage.KeyKnown.KEY_PREFIX.length())));
      } else if (key.startsWith(StoreAccepted.KEY_PREFIX)) {
        acceptance.remove(new RegionId(key.substring(StoreAccepted.KEY_PREFIX.length())));
      } else if (key.startsWith(RightWithdrawn.KEY_PREFIX)) {
        tickets.restore(new AccessRight(key.substring(RightWithdrawn.KEY_PREFIX.length())));
      }
    } catch (MessageFormatException | IllegalArgumentException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("directive skipped");
    }
  }

  /**
   * Returns the release to install if the newest announcement of a coordinator has another
   * protocol. Such an announcement is no contact with the head office, and its key verifies no
   * ticket.
   */
  public Optional<String> upgradeAdvice() {
    return upgradeAdvice;
  }

  /** The field of an announcement that no protocol changes. */
  private record Announcer(ReleaseNumber release) {}

  private boolean isFromOtherProtocol(byte[] announcement) throws MessageFormatException {
    var release =
        Optional.of(JsonMessageCodec.decodePartially(announcement, Announcer.class).release());
    Optional<String> advice =
        JsonMessageCodec.findMismatch(announcement)
            .map(mismatch -> mismatch.withRelease(release).advice("this site", "the head office"));
    upgradeAdvice = advice;
    return advice.isPresent();
  }

  /**
   * Counts a ticket key announcement from the coordinator {@code coordinatorId}, and drops the
   * ticket keys of coordinators that stayed silent during too many of its announcements. Usually a
   * running coordinator withdraws such keys, but after Kafka has lost its data only the agents know
   * them.
   */
  private void recordKeyAnnouncement(String coordinatorId) {
    missedAnnouncements.remove(coordinatorId);
    for (Map.Entry<String, Map<String, Integer>> entry :
        List.copyOf(missedAnnouncements.entrySet())) {
      if (entry.getValue().merge(coordinatorId, 1, Integer::sum) > TicketKey.MISSED_ANNOUNCEMENTS) {
        tickets.removeCoordinator(entry.getKey());
        missedAnnouncements.remove(entry.getKey());
      }
    }
    missedAnnouncements.put(coordinatorId, new HashMap<>());
  }

  private void apply(DirectiveMessage message, ConsumerRecord<?, ?> record) {
    switch (message) {
      case TicketKey key -> {
        tickets.trust(key, ageOf(record));
        recordKeyAnnouncement(key.coordinatorId());
        Instant now = key.wallClock().orElse(key.at());
        Instant confirmed = key.confirmed().orElse(now);
        if (isNew(record)) {
          timeEstimator.recordAnnouncement(now, confirmed);
        } else {
          timeEstimator.resume(new CoordinatorTimeEstimator.Estimate(confirmed, confirmed));
        }
      }
      case JobDirectives jobDirectives -> directives.apply(jobDirectives);
      case DirectiveMessage.RegionDirective regionDirective -> directives.apply(regionDirective);
      case StoreAccepted store -> acceptance.apply(store);
      case DirectiveMessage.KeyRingAccepted ring -> keyDirectives.apply(ring);
      case DirectiveMessage.KeyKnown key -> keyDirectives.apply(key);
      case RightWithdrawn withdrawn -> tickets.withdraw(withdrawn.right());
      // AgentRegistryUpdater and CertificateRenewal handle these.
      case DirectiveMessage.AgentAddress _,
          DirectiveMessage.CertificateRenewed _,
          DirectiveMessage.RegionRemoved _ -> {}
    }
  }
}
