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
  private static final int MAX_SAMPLES = 20;

  /** Only this many of the account's newest jobs in each state are searched. */
  private static final int MAX_SEARCHED_JOBS = 1_000;

  private static final double MILLIS_PER_SECOND = 1_000;
  private final List<TargetCopy> recentCopies;
  private final List<TargetCopy> similarCopies;

  /**
   * Creates an estimator from the account's finished copies to the target region.
   *
   * @param source the source region of the copy to estimate
   * @param region its target region
   * @param nameId the name of the image to copy. Copies of other names are used only to estimate
   *     the link's speed
   * @param usesBase whether the region has an older version of the image to copy
   */
  public CopyEstimator(
      ClusterState state,
      AccountId account,
      RegionId source,
      RegionId region,
      Optional<ImageNameId> nameId,
      boolean usesBase) {
    List<TargetCopy> finishedCopies =
        Arrays.stream(JobState.values())
            .flatMap(jobState ->
                state.jobs().newest(account, List.of(jobState)).stream().limit(MAX_SEARCHED_JOBS))
            .filter(job -> job.targets().contains(region))
            .flatMap(job -> state.target(new TargetId(job.jobId(), region)).stream())
            .filter(target -> !target.imported() && target.bytesTotal() > 0)
            .filter(target ->
                target.state() instanceof TargetState.Available
                    && target.state().since().isAfter(target.createdAt()))
            .sorted(Comparator.comparing((TargetCopy target) -> target.state().since()).reversed())
            .toList();
    List<TargetCopy> sameSourceCopies =
        finishedCopies.stream().filter(target -> isFrom(state, target, source)).toList();
    List<TargetCopy> relevantCopies =
        sameSourceCopies.isEmpty() ? finishedCopies : sameSourceCopies;
    recentCopies = relevantCopies.stream().limit(MAX_SAMPLES).toList();
    similarCopies =
        relevantCopies.stream()
            .filter(target -> nameId.isPresent() && nameId.equals(nameIdOf(state, target)))
            .filter(target -> usedBase(state, target) == usesBase)
            .limit(MAX_SAMPLES)
            .toList();
  }

  private static boolean isFrom(ClusterState state, TargetCopy target, RegionId source) {
    return state.job(target.jobId()).flatMap(CopyJob::sourceRegion).equals(Optional.of(source));
  }

  private static Optional<ImageNameId> nameIdOf(ClusterState state, TargetCopy target) {
    return target.image(state).map(image -> image.version().nameId());
  }

  private static boolean usedBase(ClusterState state, TargetCopy target) {
    return target.snapshots().stream()
        .flatMap(id -> state.snapshot(id).stream())
        .anyMatch(snapshot -> snapshot.base().isPresent());
  }

  /**
   * Estimates the network bytes for a copy of this many plain bytes, from the ratio of transferred
   * to plain bytes in similar earlier copies. Empty if there are no such copies.
   */
  public Optional<Long> transferredFor(long bytes) {
    double transferred = similarCopies.stream().mapToDouble(CopyEstimator::transferred).sum();
    double total = similarCopies.stream().mapToDouble(TargetCopy::bytesTotal).sum();
    return similarCopies.isEmpty()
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
    return similarCopies.isEmpty()
        ? secondsToTransfer(bytes)
        : seconds(bytes, fastest(similarCopies, TargetCopy::bytesTotal));
  }

  /** Returns how many seconds the link needs for this many bytes. Empty if it carried none yet. */
  public Optional<Long> secondsToTransfer(long bytes) {
    return seconds(bytes, fastest(recentCopies, CopyEstimator::transferred));
  }

  private static Optional<Long> seconds(long bytes, double rate) {
    return rate == 0
        ? Optional.empty()
        : Optional.of((long) Math.ceil(bytes / rate / MILLIS_PER_SECOND));
  }

  private static long transferred(TargetCopy copy) {
    return ((TargetState.Available) copy.state()).transferredBytes();
  }

  /** Returns the highest speed among the copies, in bytes per millisecond; 0 for an empty list. */
  private static double fastest(List<TargetCopy> copies, ToLongFunction<TargetCopy> bytes) {
    return copies.stream()
        .mapToDouble(copy ->
            (double) bytes.applyAsLong(copy)
                / Math.max(1, Duration.between(copy.createdAt(), copy.state().since()).toMillis()))
        .max()
        .orElse(0);
  }
}
