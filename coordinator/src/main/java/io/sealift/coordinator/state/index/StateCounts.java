package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobState;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts jobs by state, and targets by region and state. Also counts holds, and finished images per
 * encryption key.
 */
public final class StateCounts {

  private final Map<JobState, Long> jobs = new EnumMap<>(JobState.class);
  private final Map<RegionId, Map<Class<?>, Long>> targets = new TreeMap<>();
  private final Map<KeyReference, Long> finishedImagesByKey = new HashMap<>();

  private final Map<AccountId, Map<ImageId, Long>> holdsByAccount = new HashMap<>();
  private final Map<RegionId, Long> holdsByRegion = new HashMap<>();

  private final Map<String, Long> holdBytesByAccessKey = new HashMap<>();
  private final Map<Map.Entry<AccountId, RegionId>, Map<Optional<String>, Long>> reportBytes =
      new HashMap<>();

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    count(before, -1);
    count(after, 1);
  }

  private void count(@Nullable Entity entity, long delta) {
    switch (entity) {
      case CopyJob job -> jobs.merge(job.state(), delta, StateCounts::sum);
      case Image image when image.isFinished() ->
          finishedImagesByKey.merge(image.keyReference(), delta, StateCounts::sum);
      case Hold hold -> {
        holdsByAccount
            .computeIfAbsent(hold.account(), _ -> new TreeMap<>())
            .merge(hold.imageId(), delta, StateCounts::sum);
        holdsByRegion.merge(hold.region(), delta, StateCounts::sum);
        hold.accessKeys()
            .forEach(
                key -> holdBytesByAccessKey.merge(key, delta * hold.bytes(), StateCounts::sum));
      }
      case FollowingHost host ->
          reportBytes
              .computeIfAbsent(
                  Map.entry(host.account(), host.report().region()), _ -> new HashMap<>())
              .merge(host.accessKeyId(), delta * host.bytes(), StateCounts::sum);
      case TargetCopy target ->
          targets
              .computeIfAbsent(target.region(), region -> new HashMap<>())
              .merge(target.state().getClass(), delta, StateCounts::sum);
      case null, default -> {}
    }
  }

  /**
   * Adds two counts for {@link Map#merge}. Returns null for a sum of 0, which removes the map
   * entry.
   */
  private static @Nullable Long sum(Long before, Long delta) {
    return before + delta == 0 ? null : before + delta;
  }

  public Map<JobState, Long> jobs() {
    return Collections.unmodifiableMap(jobs);
  }

  /**
   * Returns how many targets each region has in each state. The inner key is the state's class,
   * such as {@code TargetState.Paused}.
   */
  public Map<RegionId, Map<Class<?>, Long>> targets() {
    return Collections.unmodifiableMap(targets);
  }

  /**
   * Counts the finished images that use a key. That includes damaged and lost ones, because they
   * need their key to be checked or found again.
   */
  public long finishedImages(KeyReference key) {
    return finishedImagesByKey.getOrDefault(key, 0L);
  }

  /** Counts the finished images of all accounts and regions. */
  public long finishedImages() {
    return finishedImagesByKey.values().stream().mapToLong(Long::longValue).sum();
  }

  public long holds(AccountId account) {
    return holdsByAccount.getOrDefault(account, Map.of()).values().stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  public Stream<ImageId> heldImages(AccountId account) {
    return holdsByAccount.getOrDefault(account, Map.of()).keySet().stream();
  }

  public long holds(RegionId region) {
    return holdsByRegion.getOrDefault(region, 0L);
  }

  /** Returns the approximate total size of an access key's hold records, in bytes. */
  public long holdBytes(String accessKeyId) {
    return holdBytesByAccessKey.getOrDefault(accessKeyId, 0L);
  }

  /**
   * Returns the approximate total size of the stored reports from an account's hosts in a region,
   * in bytes for each access key. The empty key stands for reports from before release 0.3.0.
   */
  public Map<Optional<String>, Long> reportBytes(AccountId account, RegionId region) {
    return Collections.unmodifiableMap(
        reportBytes.getOrDefault(Map.entry(account, region), Map.of()));
  }
}
