package io.sealift.site.broker;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ShareFetchRequest;

/** Finds a site's requests that would take far more of Kafka's memory than their size. */
final class SiteRequests {
  /** For a request without records, and for the names of all partitions that a site reads. */
  private static final int SMALL = 4 << 10;

  private final Set<Object> partitions = new HashSet<>();
  private final Map<Object, String> members = new WeakHashMap<>();

  boolean allows(Object connection, ByteBuffer request) {
    RequestHeader header = RequestHeader.parse(request);
    short version = header.apiVersion();
    if (request.limit() > SMALL) {
      // From version 9: no transactional id, 6 other bytes, and the number of topics plus 1.
      return header.apiKey() == ApiKeys.PRODUCE
          && version >= 9
          && request.get() == 0
          && Byte.toUnsignedInt(request.get(request.position() + 6)) <= 4;
    }
    var body = new ByteBufferAccessor(request);
    if (header.apiKey() == ApiKeys.SHARE_FETCH) {
      // Kafka frees only the last session of a connection. The others would stay for ever.
      ShareFetchRequest fetch = ShareFetchRequest.parse(body, version);
      String member = fetch.data().memberId();
      return member.equals(members.computeIfAbsent(connection, first -> member))
          && reads(fetch.shareFetchData(Map.of()));
    }
    return header.apiKey() != ApiKeys.FETCH
        || reads(FetchRequest.parse(body, version).fetchData(Map.of()).keySet());
  }

  // A session keeps each partition that a fetch has named, even if the partition does not exist.
  private boolean reads(Collection<?> named) {
    if (!partitions.containsAll(named) && ("" + partitions + named).length() <= SMALL) {
      partitions.addAll(named);
    }
    return partitions.containsAll(named);
  }
}
