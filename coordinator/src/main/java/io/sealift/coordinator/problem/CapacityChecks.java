package io.sealift.coordinator.problem;

import io.sealift.coordinator.query.VersionGrowth;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.config.ByteSize;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Warns administrators long before the stores, the head office's backup or the coordinator's heap
 * are full, and names the replication rule that adds the most. Not thread-safe.
 */
final class CapacityChecks {
  private static final String CLUSTER = "cluster";

  /** A store's growth in this past period is the forecast for the next one. */
  private static final Duration FORECAST_PERIOD = Duration.ofDays(30);

  /** Any rule keeps about this many versions, so only further ones count as growth. */
  private static final int BASELINE_VERSIONS = 3;

  private static final int HEAP_BYTES_PER_JOB = 3 << 10;

  /** A rule that keeps all versions, with the bytes that it has recently added to each store. */
  private record GrowingRule(VersionGrowth growth, Map<RegionId, Long> recentBytes) {
    long images() {
      return growth.versions() * growth.regions().size();
    }
  }

  private final long maxHeapBytes;
  private final Map<ImageNameId, GrowingRule> rules = new TreeMap<>();

  CapacityChecks(long maxHeapBytes) {
    this.maxHeapBytes = maxHeapBytes;
  }

  /** Measures a name that has a rule. The result counts until the name is measured again. */
  void measure(ImageVersions versions, Instant now) {
    rules.remove(versions.id());
    Optional<VersionGrowth> growth = VersionGrowth.of(versions, versions.rule().orElseThrow());
    if (growth.isPresent()) {
      Map<RegionId, Long> recentBytes = new HashMap<>();
      versions
          .newestFirst()
          .limit(Math.max(0, growth.get().versions() - BASELINE_VERSIONS))
          .takeWhile(version -> versions.createdAt(version.id()).plus(FORECAST_PERIOD).isAfter(now))
          .filter(versions::isFinished)
          .map(version -> VersionGrowth.addedBy(versions, version.id(), growth.get().regions()))
          .forEach(addedBytes -> addAll(addedBytes, recentBytes));
      rules.put(versions.id(), new GrowingRule(growth.get(), recentBytes));
    }
  }

  private static void addAll(Map<RegionId, Long> bytes, Map<RegionId, Long> sums) {
    bytes.forEach((region, count) -> sums.merge(region, count, Long::sum));
  }

  /**
   * Returns the rule whose versions add the most, of those that keep all versions in the region.
   */
  Optional<VersionGrowth> largestIn(ClusterState state, RegionId region) {
    return rules.values().stream()
        .map(GrowingRule::growth)
        .filter(growth ->
            growth.regions().contains(region) && state.names().withRules().contains(growth.name()))
        .max(Comparator.comparingLong(growth -> growth.addedBytesIn(region)));
  }

  /**
   * Adds at most one warning for each kind of limit.
   *
   * @param backupBytes the size of the backup that the remote sites must take, or 0
   */
  void check(
      ClusterState state,
      List<RegionJson> regions,
      long backupBytes,
      List<ProblemFinding> findings) {
    rules.keySet().retainAll(state.names().withRules());
    checkStores(regions).ifPresent(findings::add);
    Optional<GrowingRule> largest =
        rules.values().stream()
            .filter(rule -> rule.growth().versions() > BASELINE_VERSIONS)
            .max(Comparator.comparingLong(GrowingRule::images));
    long limit = SiteMessage.BackupPiece.MAX_BACKUP_BYTES;
    if (backupBytes > limit / 2) {
      String detail =
          "It has %s, and remote sites take at most %s. Keep fewer images, or set coordinator.backup-directory to another drive."
              .formatted(ByteSize.formatRounded(backupBytes), ByteSize.formatRounded(limit));
      findings.add(
          warning(ProblemCode.BACKUP_LARGE, "The head office's backup is large", detail, largest)
              .causedBy(cause -> backupBytes > limit && cause.code == ProblemCode.BACKUP_LOCAL));
    }
    // An estimate from counts, because the used heap includes garbage, and so would flap.
    long jobs = state.counts().jobs().values().stream().mapToLong(Long::longValue).sum();
    long heapBytes =
        state.counts().finishedImages() * VersionGrowth.HEAP_BYTES_PER_IMAGE
            + jobs * HEAP_BYTES_PER_JOB;
    if (heapBytes > maxHeapBytes / 2) {
      String detail =
          "Images and jobs take about %s of its %s. Keep fewer images, or raise -Xmx in SEALIFT_JAVA_OPTS."
              .formatted(ByteSize.formatRounded(heapBytes), ByteSize.formatRounded(maxHeapBytes));
      findings.add(
          warning(
              ProblemCode.COORDINATOR_MEMORY_LOW,
              "The coordinator's memory is over half full",
              detail,
              largest));
    }
  }

  private Optional<ProblemFinding> checkStores(List<RegionJson> regions) {
    Map<RegionId, Long> addedBytes = new HashMap<>();
    rules.values().forEach(rule -> addAll(rule.recentBytes(), addedBytes));
    // The free space of an offline site is unknown.
    List<RegionJson> filling =
        regions.stream()
            .filter(region -> region.storeTotalBytes() > 0)
            .filter(
                region -> region.storeFreeBytes() < addedBytes.getOrDefault(region.region(), 0L))
            .toList();
    if (filling.isEmpty()) {
      return Optional.empty();
    }
    RegionJson fullest =
        Collections.min(filling, Comparator.comparingLong(RegionJson::storeFreeBytes));
    RegionId id = fullest.region();
    String message =
        filling.size() == 1
            ? "The store of %s is filling up".formatted(id)
            : "The stores of %d regions are filling up".formatted(filling.size());
    String detail =
        "In %s, new versions took about %s within %d days, and only %s is free. Keep fewer versions, or add space."
            .formatted(
                id,
                ByteSize.formatRounded(addedBytes.getOrDefault(id, 0L)),
                FORECAST_PERIOD.toDays(),
                ByteSize.formatRounded(fullest.storeFreeBytes()));
    Optional<GrowingRule> fastest =
        rules.values().stream()
            .filter(rule -> rule.growth().regions().contains(id))
            .max(Comparator.comparingLong(rule -> rule.recentBytes().getOrDefault(id, 0L)));
    return Optional.of(warning(ProblemCode.STORE_FILLING, message, detail, fastest));
  }

  private static ProblemFinding warning(
      ProblemCode code, String message, String detail, Optional<GrowingRule> cause) {
    ProblemFinding finding = new ProblemFinding(code, CLUSTER, message).warning();
    if (cause.isEmpty()) {
      return finding.detail(detail);
    }
    VersionGrowth growth = cause.get().growth();
    String name = growth.name().name();
    return finding
        .detail(
            "%s The rule of %s keeps all %d versions.".formatted(detail, name, growth.versions()))
        .ownedBy(growth.name().account(), Optional.of(name))
        .remedy(
            Remedy.of("to delete all but the newest N", "image replicate", name, "--keep", "N"));
  }
}
