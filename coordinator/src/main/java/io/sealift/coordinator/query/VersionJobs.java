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
import io.sealift.protocol.api.OpenEnum;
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
   * Groups jobs in one pass, and keeps their order. A repair stays alone, so that it is noticed.
   */
  static List<List<CopyJob>> group(List<CopyJob> newestFirst) {
    Map<Object, List<CopyJob>> groups = new LinkedHashMap<>();
    for (CopyJob job : newestFirst) {
      Object key =
          job.kind() == JobKind.REPAIR || job.imageVersion().isEmpty()
              ? job.jobId()
              : job.imageVersion().get();
      groups.computeIfAbsent(key, any -> new ArrayList<>()).add(job);
    }
    return List.copyOf(groups.values());
  }

  JobJson json(JobReader reader, ClusterState state, Instant now) {
    CopyJob newest = jobs.get(0);
    if (jobs.size() == 1) {
      return reader.json(state, newest, now);
    }
    List<TargetCopy> targets = currentTargets(state);
    List<TargetCopy> open =
        targets.stream()
            .filter(target -> !(target.state() instanceof TargetState.Available))
            .sorted(
                Comparator.comparing((TargetCopy target) -> !target.state().isEnd())
                    .thenComparing(target -> !isPaused(target)))
            .toList();
    List<TargetCopy> running = open.stream().filter(target -> !target.state().isEnd()).toList();
    CopyJob urgent =
        open.stream().findFirst().flatMap(target -> state.job(target.jobId())).orElse(newest);
    JobState together =
        open.isEmpty()
            ? JobState.SUCCEEDED
            : open.size() < targets.size() ? JobState.PARTIALLY_SUCCEEDED : urgent.state();
    return reader
        .json(state, urgent, now)
        .with()
        .name(newest.imageVersion().map(id -> id.nameId().name()))
        .version(newest.imageVersion().map(VersionId::number))
        .state(OpenEnum.of(running.isEmpty() ? together : JobState.RUNNING))
        .paused(
            !running.isEmpty() && running.stream().allMatch(VersionJobs::isPaused)
                ? Optional.of(true)
                : Optional.empty())
        .createdAt(newest.createdAt())
        .targets(
            open.stream()
                .limit(ShortList.MOST_NAMED)
                .map(target -> reader.json(state, target, now))
                .toList())
        .group(Optional.of(sum(targets, open, target -> reader.progress(state, target, now))))
        .build();
  }

  /** Returns each region's running target, or else the one that ended last. */
  private List<TargetCopy> currentTargets(ClusterState state) {
    BinaryOperator<TargetCopy> later =
        BinaryOperator.maxBy(
            Comparator.comparing((TargetCopy target) -> !target.state().isEnd())
                .thenComparing(target -> target.state().since()));
    Map<RegionId, TargetCopy> current = new TreeMap<>();
    jobs.forEach(
        job -> state.targets(job).forEach(target -> current.merge(target.region(), target, later)));
    return List.copyOf(current.values());
  }

  private static boolean isPaused(TargetCopy target) {
    return target.state() instanceof TargetState.Paused;
  }

  private JobJson.JobGroup sum(
      List<TargetCopy> targets,
      List<TargetCopy> open,
      Function<TargetCopy, TargetProgress> progress) {
    int percent = 0;
    long rate = 0;
    long total = 0;
    long sent = 0;
    for (TargetCopy target : targets) {
      TargetProgress done = progress.apply(target);
      percent += done.percent();
      rate += done.bytesPerSecond().orElse(0L);
      if (target.state() instanceof TargetState.Available available && !target.imported()) {
        total += done.bytesTotal();
        sent += available.transferredBytes();
      }
    }
    int openJobs = (int) open.stream().map(TargetCopy::jobId).distinct().count();
    return new JobJson.JobGroup(
        jobs.size(),
        openJobs,
        targets.size(),
        targets.size() - open.size(),
        percent / Math.max(1, targets.size()),
        rate,
        total,
        sent);
  }
}
