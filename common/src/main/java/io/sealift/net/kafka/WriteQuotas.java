package io.sealift.net.kafka;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  static final double SHARED_PRODUCER_BYTES_PER_SECOND = 1 << 20;

  /**
   * The write quota in bytes per second. It applies to each account's producer, and to each
   * region's agents combined. For comparison, an idle agent writes about 0.5 KiB/s.
   */
  static final double DEFAULT_BYTES_PER_SECOND = 128 << 10;

  private WriteQuotas() {}

  /**
   * Creates the missing write quotas. Quotas that an operator has set are kept.
   *
   * @param bytesPerSecond the quota of each Kafka user, by user name
   * @return descriptions of the new quotas
   */
  static List<String> provision(Admin admin, Map<String, Double> bytesPerSecond)
      throws InterruptedException {
    if (bytesPerSecond.isEmpty()) {
      return List.of();
    }
    Map<String, Double> limits = new TreeMap<>(bytesPerSecond);
    limits.keySet().removeAll(read(admin, limits.keySet()).keySet());
    alter(admin, limits.entrySet().stream().map(e -> quotaAlteration(e.getKey(), e.getValue())));
    return limits.entrySet().stream()
        .map(limit ->
            "%s may write %.0f KiB/s to each broker"
                .formatted(KafkaAcls.principal(limit.getKey()), limit.getValue() / (1 << 10)))
        .toList();
  }

  /** Removes the write quotas that Sealift has given to these users. Other quotas are kept. */
  static void remove(Admin admin, Collection<String> removedUsers) throws InterruptedException {
    if (removedUsers.isEmpty()) {
      return;
    }
    alter(
        admin,
        read(admin, removedUsers).entrySet().stream()
            .filter(quota -> quota.getValue() == DEFAULT_BYTES_PER_SECOND)
            .map(quota -> quotaAlteration(quota.getKey(), null)));
  }

  /** Returns the write quotas of those of the users that have one. */
  private static Map<String, Double> read(Admin admin, Collection<String> users)
      throws InterruptedException {
    var quotas = AdminFutures.await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    Map<String, Double> found = new TreeMap<>();
    for (String user : users) {
      Optional.ofNullable(quotas.getOrDefault(userEntity(user), Map.of()).get(QUOTA_KEY))
          .ifPresent(quota -> found.put(user, quota));
    }
    return found;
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
