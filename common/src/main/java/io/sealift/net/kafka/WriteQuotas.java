package io.sealift.net.kafka;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many bytes per second a role may write to each broker. Kafka delays a role that writes
 * more, so a role that writes without end cannot block the others. Coordinators have no limit.
 */
final class WriteQuotas {
  private static final String BYTES_PER_SECOND = "producer_byte_rate";

  /** The shared producer's quota in bytes per second: about 1,000 copy requests. */
  private static final double PRODUCER = 1 << 20;

  /**
   * The quota in bytes per second for an account's producer, and for all agents of a region
   * together: an agent at rest writes about 0.5 KiB/s.
   */
  private static final double LIMITED = 128 << 10;

  private WriteQuotas() {}

  /**
   * Sets the missing limits. A limit that an operator changed stays.
   *
   * @return the new limits, in words
   */
  static List<String> provision(Admin admin, Collection<String> users) throws InterruptedException {
    Map<ClientQuotaEntity, Map<String, Double>> present =
        AdminFutures.await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    Map<String, Double> limits = new TreeMap<>(Map.of(Principals.PRODUCER, PRODUCER));
    users.forEach(user -> limits.put(user, LIMITED));
    limits
        .keySet()
        .removeIf(user -> present.getOrDefault(user(user), Map.of()).containsKey(BYTES_PER_SECOND));
    alter(admin, limits.entrySet().stream().map(e -> limit(e.getKey(), e.getValue())));
    return limits.entrySet().stream()
        .map(
            limit ->
                "%s may write %.0f KiB/s to each broker"
                    .formatted(KafkaAcls.user(limit.getKey()), limit.getValue() / (1 << 10)))
        .toList();
  }

  /** Removes the limits of regions that are gone. */
  static void remove(Admin admin, Collection<String> gone) throws InterruptedException {
    alter(admin, gone.stream().map(agent -> limit(agent, null)));
  }

  private static void alter(Admin admin, Stream<ClientQuotaAlteration> limits)
      throws InterruptedException {
    AdminFutures.await(admin.alterClientQuotas(limits.toList()).all());
  }

  private static ClientQuotaAlteration limit(String principal, @Nullable Double bytesPerSecond) {
    return new ClientQuotaAlteration(
        user(principal), List.of(new ClientQuotaAlteration.Op(BYTES_PER_SECOND, bytesPerSecond)));
  }

  private static ClientQuotaEntity user(String principal) {
    return new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, principal));
  }
}
