package io.sealift.coordinator.query;

import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * The jobs of one version, newest first, as one entry of a list. A rule starts a job for each site,
 * so a single release would otherwise fill the list.
 */
record VersionJobs(List<CopyJob> jobs) {

  /**
   * Groups jobs in one pass, and keeps their order. A copy that somebody has requested stays alone,
   * so that they find its id and its outcome. So does a repair.
   */
  static List<List<CopyJob>> group(List<CopyJob> newestFirst) {
    Map<Object, List<CopyJob>> groups = new LinkedHashMap<>();
    for (CopyJob job : newestFirst) {
      Object key =
          (job.kind() != JobKind.IMPORT && !job.wasStartedByRule()) || job.imageVersion().isEmpty()
              ? job.jobId()
              : job.imageVersion().get();
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(job);
    }
    return List.copyOf(groups.values());
  }

  JobJson json(JobReader reader, ClusterState state, Instant now) {
    CopyJob newest = jobs.get(0);
    if (jobs.size() == 1) {
      return reader.json(state, newest, now);
    }
    List<TargetCopy> targets = currentTargets(state);
    List<TargetCopy> unavailableTargets =
        targets.stream()
            .filter(target -> !(target.state() instanceof TargetState.Available))
            .sorted(
                Comparator.comparing((TargetCopy target) -> !target.state().isTerminal())
                    .thenComparing(target -> !isPaused(target)))
            .toList();
    List<TargetCopy> running =
        unavailableTargets.stream().filter(target -> !target.state().isTerminal()).toList();
    CopyJob mostUrgentJob =
        unavailableTargets.stream()
            .findFirst()
            .flatMap(target -> state.job(target.jobId()))
            .orElse(newest);
    JobState combinedState =
        unavailableTargets.isEmpty()
            ? JobState.SUCCEEDED
            : unavailableTargets.size() < targets.size()
                ? JobState.PARTIALLY_SUCCEEDED
                : mostUrgentJob.state();
    return reader
        .json(state, mostUrgentJob, now)
        .with()
        .name(newest.imageVersion().map(id -> id.nameId().name()))
        .version(newest.imageVersion().map(VersionId::number))
        .state(running.isEmpty() ? combinedState : JobState.RUNNING)
        .paused(!running.isEmpty() && running.stream().allMatch(VersionJobs::isPaused))
        .createdAt(newest.createdAt())
        .targets(
            unavailableTargets.stream()
                .limit(ShortList.MAX_LISTED)
                .map(target -> reader.json(state, target, now))
                .toList())
        .group(
            Optional.of(
                summarize(
                    targets, unavailableTargets, target -> reader.progress(state, target, now))))
        .build();
  }

  /**
   * Returns each region's running target, or else the one that ended last. A finished import is
   * left out beside copies, because its region is their source.
   */
  private List<TargetCopy> currentTargets(ClusterState state) {
    BinaryOperator<TargetCopy> moreRecent =
        BinaryOperator.maxBy(
            Comparator.comparing((TargetCopy target) -> !target.state().isTerminal())
                .thenComparing(target -> target.state().since()));
    Map<RegionId, TargetCopy> targetByRegion = new TreeMap<>();
    jobs.forEach(job ->
        state
            .targets(job)
            .forEach(target -> targetByRegion.merge(target.region(), target, moreRecent)));
    List<TargetCopy> copies =
        targetByRegion.values().stream()
            .filter(
                target -> !(target.imported() && target.state() instanceof TargetState.Available))
            .toList();
    return copies.isEmpty() ? List.copyOf(targetByRegion.values()) : copies;
  }

  private static boolean isPaused(TargetCopy target) {
    return target.state() instanceof TargetState.Paused;
  }

  private JobJson.JobGroup summarize(
      List<TargetCopy> targets,
      List<TargetCopy> unavailableTargets,
      Function<TargetCopy, TargetProgress> progress) {
    int percentSum = 0;
    long bytesPerSecond = 0;
    long totalBytes = 0;
    long transferredBytes = 0;
    for (TargetCopy target : targets) {
      TargetProgress targetProgress = progress.apply(target);
      percentSum += targetProgress.percent();
      bytesPerSecond += targetProgress.bytesPerSecond().orElse(0L);
      if (target.state() instanceof TargetState.Available available && !target.imported()) {
        totalBytes += targetProgress.bytesTotal();
        transferredBytes += available.transferredBytes();
      }
    }
    int openJobs = (int) unavailableTargets.stream().map(TargetCopy::jobId).distinct().count();
    return new JobJson.JobGroup(
        jobs.size(),
        openJobs,
        targets.size(),
        targets.size() - unavailableTargets.size(),
        percentSum / Math.max(1, targets.size()),
        bytesPerSecond,
        totalBytes,
        transferredBytes);
  }
}
