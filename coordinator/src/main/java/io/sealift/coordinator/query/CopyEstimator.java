package io.sealift.coordinator.query;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobState;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Estimates how much a copy transfers and how long it takes, based on the last 20 copies of the
 * account to the same region. Copies from other source regions count only if there are none from
 * the same one. Incremental copies, which reuse an older version, are compared only with other
 * incremental copies.
 */
public final class CopyEstimator {
  private static final int LAST = 20;

  /** Only this many of the account's newest jobs in each state are searched. */
  private static final int JOBS = 1_000;

  private static final double MILLIS = 1_000;
  private final List<TargetCopy> last;
  private final List<TargetCopy> similar;

  /**
   * Creates an estimator from the account's finished copies to the target region.
   *
   * @param source the source region of the copy to estimate
   * @param region its target region
   * @param named the name of the image to copy. Copies of other names are used only to estimate the
   *     link's speed
   * @param usesOlderVersion whether the region has an older version of the image to copy
   */
  public CopyEstimator(
      ClusterState state,
      AccountId account,
      RegionId source,
      RegionId region,
      Optional<ImageNameId> named,
      boolean usesOlderVersion) {
    List<TargetCopy> all =
        Arrays.stream(JobState.values())
            .flatMap(each -> state.jobs().newest(account, List.of(each)).stream().limit(JOBS))
            .filter(job -> job.targets().contains(region))
            .flatMap(job -> state.target(new TargetId(job.jobId(), region)).stream())
            .filter(target -> !target.imported() && target.bytesTotal() > 0)
            .filter(
                target ->
                    target.state() instanceof TargetState.Available
                        && target.state().since().isAfter(target.createdAt()))
            .sorted(Comparator.comparing((TargetCopy target) -> target.state().since()).reversed())
            .toList();
    List<TargetCopy> ofLink = all.stream().filter(target -> isFrom(state, target, source)).toList();
    List<TargetCopy> telling = ofLink.isEmpty() ? all : ofLink;
    last = telling.stream().limit(LAST).toList();
    similar =
        telling.stream()
            .filter(target -> named.isPresent() && named.equals(nameIdOf(state, target)))
            .filter(target -> usedOlderVersion(state, target) == usesOlderVersion)
            .limit(LAST)
            .toList();
  }

  private static boolean isFrom(ClusterState state, TargetCopy target, RegionId source) {
    return state.job(target.jobId()).flatMap(CopyJob::sourceRegion).equals(Optional.of(source));
  }

  private static Optional<ImageNameId> nameIdOf(ClusterState state, TargetCopy target) {
    return target.image(state).map(image -> image.version().nameId());
  }

  private static boolean usedOlderVersion(ClusterState state, TargetCopy target) {
    return target.snapshots().stream()
        .flatMap(id -> state.snapshot(id).stream())
        .anyMatch(snapshot -> snapshot.base().isPresent());
  }

  /**
   * Estimates the network bytes for a copy of this many plain bytes, from the ratio of transferred
   * to plain bytes in similar earlier copies. Empty if there are no such copies.
   */
  public Optional<Long> transferredFor(long bytes) {
    double transferred = similar.stream().mapToDouble(CopyEstimator::transferred).sum();
    double total = similar.stream().mapToDouble(TargetCopy::bytesTotal).sum();
    return similar.isEmpty()
        ? Optional.empty()
        : Optional.of(Math.min(bytes, (long) Math.ceil(bytes * transferred / total)));
  }

  /**
   * Returns how many seconds a copy of this many plain bytes takes after its start. The estimate
   * uses the fastest copy, because short copies and copies that had to wait are slow. Empty if
   * there is no earlier copy.
   */
  public Optional<Long> secondsFor(long bytes) {
    // If there is no similar earlier copy, estimate from the link speed that other copies reached.
    return similar.isEmpty()
        ? secondsToTransfer(bytes)
        : seconds(bytes, fastest(similar, TargetCopy::bytesTotal));
  }

  /** Returns how many seconds the link needs for this many bytes. Empty if it carried none yet. */
  public Optional<Long> secondsToTransfer(long bytes) {
    return seconds(bytes, fastest(last, CopyEstimator::transferred));
  }

  private static Optional<Long> seconds(long bytes, double rate) {
    return rate == 0 ? Optional.empty() : Optional.of((long) Math.ceil(bytes / rate / MILLIS));
  }

  private static long transferred(TargetCopy copy) {
    return ((TargetState.Available) copy.state()).transferredBytes();
  }

  /** Returns the highest speed among the copies, in bytes per millisecond; 0 for an empty list. */
  private static double fastest(List<TargetCopy> copies, ToLongFunction<TargetCopy> bytes) {
    return copies.stream()
        .mapToDouble(
            copy ->
                (double) bytes.applyAsLong(copy)
                    / Math.max(
                        1, Duration.between(copy.createdAt(), copy.state().since()).toMillis()))
        .max()
        .orElse(0);
  }
}
