package io.sealift.net.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A token bucket for each site, which limits the load that one site can put on other sites. The
 * balance may go negative, so even a message larger than the bucket can pass. Confined to one
 * thread.
 */
public final class SiteTokenBucket {
  private static final Logger LOGGER = LoggerFactory.getLogger(SiteTokenBucket.class);
  private static final int BYTES_PER_RECORD = 8 << 10;
  private static final long WARNING_INTERVAL_MILLIS = Duration.ofMinutes(10).toMillis();

  private static final class Balance {
    double spent;
    long updatedAtMillis;
    long nextWarningMillis;
  }

  private final String label;
  private final long capacity;
  private final double refillPerSecond;
  private final Map<String, Balance> balances = new HashMap<>();

  private SiteTokenBucket(String label, long capacity, double refillPerSecond) {
    this.label = label;
    this.capacity = capacity;
    this.refillPerSecond = refillPerSecond;
  }

  /**
   * Creates the rate limit for the Kafka records that a region sends; use it with {@link
   * #tryAdmit}. It allows 2,000 records a second, twice the rate of a region with 1,000 busy
   * agents.
   */
  public static SiteTokenBucket ofRecords() {
    return new SiteTokenBucket("records", 10_000, 2_000);
  }

  /**
   * Creates the rate limit for invalid Kafka records from a site, because each causes a dead letter
   * and a log line: a burst of 100, and then one a minute.
   */
  public static SiteTokenBucket ofFaults() {
    return new SiteTokenBucket("bad records", 100, 1.0 / 60);
  }

  /**
   * Creates the budget for changes that a site announces and all other sites may have to download,
   * such as agents' addresses: a burst of 1 MiB (1,000 agents), and then 41 MB a month.
   */
  public static SiteTokenBucket ofChanges() {
    return new SiteTokenBucket("changes", 1 << 20, 16);
  }

  /**
   * Creates the rate limit for sending the head office's backups to one site: a burst of 16 MiB,
   * and then 104 MB a month.
   */
  public static SiteTokenBucket ofBackups() {
    return new SiteTokenBucket("backups", 16 << 20, 40);
  }

  /**
   * Returns the budget for logs that a site sends on an administrator's request: a burst of about
   * 70 logs, and then 21 MB a month.
   */
  public static SiteTokenBucket ofLogs() {
    return new SiteTokenBucket("requests for logs", 4 << 20, 8);
  }

  /**
   * Creates the budget for the health check results that a site sends on its own initiative: a
   * burst of about 12 reports, and then 2 MB a month.
   */
  public static SiteTokenBucket ofChecks() {
    return new SiteTokenBucket("changed checks", 384 << 10, 0.75);
  }

  /**
   * Takes tokens for a Kafka record from a region. Returns false if the region is over its limit
   * and the record must be skipped. Refills follow the records' timestamps, so reading a backlog
   * quickly does not exhaust the bucket.
   */
  public boolean tryAdmit(ConsumerRecord<?, ?> record) {
    int cost = 1 + record.serializedValueSize() / BYTES_PER_RECORD;
    return tryAcquire(record.topic(), cost, record.timestamp());
  }

  /**
   * Takes {@code cost} tokens from a bucket, or returns false if the bucket is empty.
   *
   * @param key the bucket's key, which also appears in the warning. Buckets are never removed, so
   *     use only a few keys per region
   * @param nowMillis the current time in milliseconds, from any clock; if it goes backward, no
   *     tokens are added
   */
  public boolean tryAcquire(String key, long cost, long nowMillis) {
    Balance balance = balances.computeIfAbsent(key, any -> new Balance());
    double refill = Math.max(0, nowMillis - balance.updatedAtMillis) * refillPerSecond / 1000;
    balance.spent = Math.max(0, balance.spent - refill);
    balance.updatedAtMillis = nowMillis;
    if (balance.spent < capacity) {
      balance.spent += (double) cost;
      return true;
    }
    if (nowMillis >= balance.nextWarningMillis) {
      balance.nextWarningMillis = nowMillis + WARNING_INTERVAL_MILLIS;
      LOGGER
          .atWarn()
          .addKeyValue("subject", key)
          .addKeyValue("reason", "too many " + label)
          .log("a site is over its budget, and the excess is ignored");
    }
    return false;
  }
}
