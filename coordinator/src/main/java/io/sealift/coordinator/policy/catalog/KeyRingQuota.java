package io.sealift.coordinator.policy.catalog;

import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits an account's part of a region's key ring. All accounts share the ring, and each agent
 * holds it in memory.
 */
public record KeyRingQuota(ClusterState state, AccountId account, RegionId region) {
  private static final int MAX_KEYS = 500;
  private static final int MAX_DESCRIPTION_CHARACTERS = 131_072;

  /**
   * The most bytes that one account's keys may take in the key ring file, because a backup of that
   * file holds only 540 KiB. Usage is estimated with {@link #KEY_BYTES} per key and {@link
   * #VERSION_BYTES} per key version.
   */
  private static final int MAX_BYTES = 400 << 10;

  private static final int KEY_BYTES = 400;
  private static final int VERSION_BYTES = 50;

  /**
   * Refuses a new key or a longer key description that would exceed the account's limits in the key
   * ring. Key changes that are still running count towards the limits.
   *
   * @throws RefusedException with {@code FORBIDDEN}
   */
  public void require(KeyId key, String description) {
    Map<KeyId, Integer> lengths = descriptionLengths();
    if (!lengths.containsKey(key) && lengths.size() >= MAX_KEYS) {
      throw RefusedException.forbidden(
          "region",
          "the account has %d keys in %s, and the limit is %d"
              .formatted(lengths.size(), region, MAX_KEYS));
    }
    int addedCharacters = description.length() - lengths.getOrDefault(key, 0);
    long usedCharacters = lengths.values().stream().mapToLong(Integer::longValue).sum();
    if (addedCharacters > 0 && usedCharacters + addedCharacters > MAX_DESCRIPTION_CHARACTERS) {
      throw RefusedException.forbidden(
          "description",
          "the account's key descriptions in %s must have at most %d characters in total"
              .formatted(region, MAX_DESCRIPTION_CHARACTERS));
    }
    if (addedCharacters > 0 || !lengths.containsKey(key)) {
      requireRoomInBackup();
    }
  }

  /**
   * Refuses the request if the account's keys are already close to the size limit of a key ring
   * backup.
   *
   * @throws RefusedException with {@code FORBIDDEN}
   */
  public void requireRoomInBackup() {
    long bytes =
        state.references().keysIn(region).stream()
            .filter(key -> !key.isRegionOwned() && key.isVisibleTo(account))
            .map(RegionKey::description)
            .mapToLong(key ->
                KEY_BYTES
                    + (long) VERSION_BYTES * key.version()
                    + key.description().getBytes(StandardCharsets.UTF_8).length)
            .sum();
    if (bytes > MAX_BYTES) {
      throw RefusedException.forbidden(
          "region",
          "the keys of account %s take %d KiB of the key ring in %s; delete unused ones"
              .formatted(account, bytes >> 10, region));
    }
  }

  private Map<KeyId, Integer> descriptionLengths() {
    Map<KeyId, Integer> lengths = new HashMap<>();
    for (RegionKey key : state.references().keysIn(region)) {
      if (!key.isRegionOwned() && key.isVisibleTo(account)) {
        lengths.put(key.description().keyId(), key.description().description().length());
      }
    }
    for (Operation operation : state.openWork().keyChangesIn(region)) {
      if (operation.account().equals(account)
          && operation.kind() instanceof Operation.KeyChange change) {
        lengths.merge(change.keyId(), change.description().length(), Math::max);
      }
    }
    return lengths;
  }
}
