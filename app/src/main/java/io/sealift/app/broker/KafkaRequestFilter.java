package io.sealift.app.broker;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ShareFetchRequest;

/**
 * Detects requests from sites that are small on the wire but would make Kafka allocate a lot of
 * memory.
 */
final class KafkaRequestFilter {
  /**
   * The maximum size in bytes of any request other than a produce request. It also limits the total
   * length of the partition names that one site fetches.
   */
  private static final int MAX_REQUEST_BYTES = 4 << 10;

  /**
   * The size limit of a produce request: the largest record, plus a small batch for a second topic.
   */
  private static final int MAX_PRODUCE_BYTES = (1 << 20) + (64 << 10);

  /**
   * The maximum total number of records and headers in one batch. An agent's batch has a few
   * hundred.
   */
  private static final int MAX_RECORDS_AND_HEADERS = 4_000;

  /**
   * The maximum wait time that a fetch request may ask for. A waiting fetch holds memory even after
   * its connection is closed.
   */
  private static final int MAX_WAIT_MILLIS = 120_000;

  /**
   * How many consumer groups one user may use within a day. Kafka keeps each group in memory for a
   * week, and a producer may choose the names of its groups.
   */
  static final int MAX_GROUPS = 256;

  private static final long GROUP_PERIOD_NANOS = Duration.ofDays(1).toNanos();

  private final Map<String, Long> lastUseNanosByGroup = new HashMap<>();
  private final Set<Object> partitions = new HashSet<>();
  private final Map<Object, String> memberByConnection = new WeakHashMap<>();

  private final boolean checksRecords;

  KafkaRequestFilter() {
    this(true);
  }

  private KafkaRequestFilter(boolean checksRecords) {
    this.checksRecords = checksRecords;
  }

  /**
   * Creates the filter for a user's own Kafka client, as opposed to a region agent. For produce
   * requests, it checks the size but not the records, because third-party clients compress them and
   * use older protocol versions.
   */
  static KafkaRequestFilter ofProducer() {
    return new KafkaRequestFilter(false);
  }

  boolean allows(Object connection, ByteBuffer request) {
    RequestHeader header = RequestHeader.parse(request);
    short version = header.apiVersion();
    var body = new ByteBufferAccessor(request);
    if (header.apiKey() == ApiKeys.PRODUCE && !checksRecords) {
      return request.limit() <= MAX_PRODUCE_BYTES;
    }
    if (header.apiKey() == ApiKeys.PRODUCE) {
      // Before parsing, require no transactional id and at most 3 topics. Since protocol version 9,
      // byte 0 is zero without such an id, and byte 7 is the number of topics plus 1.
      return request.limit() <= MAX_PRODUCE_BYTES
          && version >= 9
          && request.get(request.position()) == 0
          && Byte.toUnsignedInt(request.get(request.position() + 7)) <= 4
          && ProduceRequest.parse(body, version).data().topicData().stream()
              .map(TopicProduceData::partitionData)
              .allMatch(partitionData ->
                  partitionData.size() == 1 && allowsRecords(partitionData.get(0).records()));
    }
    if (request.limit() > MAX_REQUEST_BYTES) {
      return false;
    }
    if (header.apiKey() == ApiKeys.SHARE_FETCH) {
      // Allow one share group member per connection: Kafka frees only a connection's last share
      // session, and would leak the others.
      ShareFetchRequest fetch = ShareFetchRequest.parse(body, version);
      String member = fetch.data().memberId();
      return member.equals(memberByConnection.computeIfAbsent(connection, key -> member))
          && allowsFetch(fetch.shareFetchData(Map.of()), fetch.maxWait());
    }
    if (header.apiKey() == ApiKeys.FETCH) {
      FetchRequest fetch = FetchRequest.parse(body, version);
      return allowsFetch(fetch.fetchData(Map.of()).keySet(), fetch.maxWait());
    }
    return groupOf(header.apiKey(), body, version).map(this::allowsGroup).orElse(true);
  }

  /** Returns the consumer group that a request would create if it did not exist. */
  private static Optional<String> groupOf(ApiKeys api, ByteBufferAccessor body, short version) {
    return Optional.ofNullable(
        switch (api) {
          case JOIN_GROUP -> new JoinGroupRequestData(body, version).groupId();
          case OFFSET_COMMIT -> new OffsetCommitRequestData(body, version).groupId();
          case CONSUMER_GROUP_HEARTBEAT ->
              new ConsumerGroupHeartbeatRequestData(body, version).groupId();
          case SHARE_GROUP_HEARTBEAT -> new ShareGroupHeartbeatRequestData(body, version).groupId();
          case STREAMS_GROUP_HEARTBEAT ->
              new StreamsGroupHeartbeatRequestData(body, version).groupId();
          case ALTER_SHARE_GROUP_OFFSETS ->
              new AlterShareGroupOffsetsRequestData(body, version).groupId();
          default -> null;
        });
  }

  private boolean allowsGroup(String group) {
    long now = System.nanoTime();
    lastUseNanosByGroup.values().removeIf(lastUse -> now - lastUse > GROUP_PERIOD_NANOS);
    if (lastUseNanosByGroup.size() >= MAX_GROUPS && !lastUseNanosByGroup.containsKey(group)) {
      return false;
    }
    lastUseNanosByGroup.put(group, now);
    return true;
  }

  // Refuse compressed batches here. The topics refuse them too, but only after Snappy has allocated
  // as much memory as the batch claims to need.
  private static boolean allowsRecords(BaseRecords records) {
    if (!(records instanceof MemoryRecords batches)
        || StreamSupport.stream(batches.batches().spliterator(), false)
            .anyMatch(RecordBatch::isCompressed)) {
      return false;
    }
    int count = 0;
    for (var record : batches.records()) {
      count += 1 + record.headers().length;
    }
    return count <= MAX_RECORDS_AND_HEADERS;
  }

  // Whether a fetch is allowed. Limits its wait time, and the total of partitions that the site has
  // named, because Kafka keeps each in its fetch session, even a nonexistent one.
  private boolean allowsFetch(Collection<?> requestedPartitions, int waitMillis) {
    if (!partitions.containsAll(requestedPartitions)
        && ("" + partitions + requestedPartitions).length() <= MAX_REQUEST_BYTES) {
      partitions.addAll(requestedPartitions);
    }
    return waitMillis <= MAX_WAIT_MILLIS && partitions.containsAll(requestedPartitions);
  }
}
