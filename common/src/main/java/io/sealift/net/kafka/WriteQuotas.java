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
  private static final String QUOTA_KEY = "producer_byte_rate";

  /**
   * The write quota of {@link Principals#PRODUCER}, the Kafka user that all accounts share, in
   * bytes per second. It allows about 1,000 copy requests a second.
   */
  private static final double SHARED_PRODUCER_BYTES_PER_SECOND = 1 << 20;

  /**
   * The write quota in bytes per second. It applies to each account's producer, and to each
   * region's agents combined. For comparison, an idle agent writes about 0.5 KiB/s.
   */
  private static final double DEFAULT_BYTES_PER_SECOND = 128 << 10;

  private WriteQuotas() {}

  /**
   * Creates the missing write quotas for these Kafka users. Quotas that an operator has changed are
   * kept.
   *
   * @return descriptions of the new quotas
   */
  static List<String> provision(Admin admin, Collection<String> users) throws InterruptedException {
    Map<ClientQuotaEntity, Map<String, Double>> existingQuotas =
        AdminFutures.await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    Map<String, Double> limits =
        new TreeMap<>(Map.of(Principals.PRODUCER, SHARED_PRODUCER_BYTES_PER_SECOND));
    users.forEach(user -> limits.put(user, DEFAULT_BYTES_PER_SECOND));
    limits
        .keySet()
        .removeIf(
            user -> existingQuotas.getOrDefault(userEntity(user), Map.of()).containsKey(QUOTA_KEY));
    alter(admin, limits.entrySet().stream().map(e -> quotaAlteration(e.getKey(), e.getValue())));
    return limits.entrySet().stream()
        .map(
            limit ->
                "%s may write %.0f KiB/s to each broker"
                    .formatted(KafkaAcls.user(limit.getKey()), limit.getValue() / (1 << 10)))
        .toList();
  }

  /** Removes the write quotas of {@code removedUsers}, the Kafka users of removed regions. */
  static void remove(Admin admin, Collection<String> removedUsers) throws InterruptedException {
    alter(admin, removedUsers.stream().map(user -> quotaAlteration(user, null)));
  }

  private static void alter(Admin admin, Stream<ClientQuotaAlteration> alterations)
      throws InterruptedException {
    AdminFutures.await(admin.alterClientQuotas(alterations.toList()).all());
  }

  private static ClientQuotaAlteration quotaAlteration(
      String principal, @Nullable Double bytesPerSecond) {
    return new ClientQuotaAlteration(
        userEntity(principal), List.of(new ClientQuotaAlteration.Op(QUOTA_KEY, bytesPerSecond)));
  }

  private static ClientQuotaEntity userEntity(String principal) {
    return new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, principal));
  }
}
