package io.sealift.coordinator.engine;

import io.sealift.net.kafka.AgeAwareRecordHandler;
import io.sealift.protocol.message.DirectiveMessage.RightWithdrawn;
import io.sealift.protocol.message.DirectiveMessage.TicketKey;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Finds records of {@code sealift.directives} that can be removed: ticket keys that no coordinator
 * announces any more, and withdrawn rights that no valid ticket can use.
 *
 * <p>The age of a key is counted in announcements of this coordinator, not in minutes, because no
 * coordinator can announce its key during a Kafka outage. Thread-safe.
 */
final class ExpiredDirectiveFinder extends AgeAwareRecordHandler {
  /**
   * How long the directive about a revoked right is kept. It exceeds the validity of any ticket
   * that could still use the right.
   */
  private static final Duration TICKETS_EXPIRED_AFTER = Duration.ofHours(1);

  private final String ownKey;
  private final Time clock;
  private final Map<String, Long> keyLastSeenAt = new HashMap<>();
  private final Map<String, Long> withdrawnAtNanos = new HashMap<>();
  private long ownAnnouncements;
  private boolean hasNewDirective;

  ExpiredDirectiveFinder(String ownKey, Time clock) {
    super(clock);
    this.clock = clock;
    this.ownKey = ownKey;
  }

  @Override
  public synchronized void handle(ConsumerRecord<String, byte[]> record) {
    String key = String.valueOf(record.key());
    hasNewDirective |= !key.startsWith(TicketKey.KEY_PREFIX);
    if (record.value() == null) {
      keyLastSeenAt.remove(key);
      withdrawnAtNanos.remove(key);
    } else if (key.equals(ownKey)) {
      ownAnnouncements++;
    } else if (key.startsWith(TicketKey.KEY_PREFIX)) {
      keyLastSeenAt.put(key, ownAnnouncements);
    } else if (key.startsWith(RightWithdrawn.KEY_PREFIX)) {
      withdrawnAtNanos.put(key, clock.nanoTime() - ageOf(record).toNanos());
    }
  }

  /** Whether a directive other than a ticket key has arrived since the last call. */
  synchronized boolean takeNewDirective() {
    boolean hadNewDirective = hasNewDirective;
    hasNewDirective = false;
    return hadNewDirective;
  }

  synchronized List<String> find() {
    long cutoffNanos = clock.nanoTime() - TICKETS_EXPIRED_AFTER.toNanos();
    List<String> expiredKeys = new ArrayList<>();
    keyLastSeenAt.forEach((key, lastSeenAt) -> {
      if (ownAnnouncements - lastSeenAt >= TicketKey.MISSED_ANNOUNCEMENTS) {
        expiredKeys.add(key);
      }
    });
    withdrawnAtNanos.forEach((key, at) -> {
      if (at - cutoffNanos < 0) {
        expiredKeys.add(key);
      }
    });
    return expiredKeys;
  }
}
