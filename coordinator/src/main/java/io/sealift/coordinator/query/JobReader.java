package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.replication.ReplicationRetryPolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.progress.TargetStatistics;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobJsonBuilder;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TargetJson.FailureJson;
import io.sealift.protocol.api.TargetJson.TargetDisk;
import io.sealift.protocol.api.TargetJsonBuilder;
import io.sealift.protocol.api.TargetStateName;
import io.sealift.protocol.api.TimelineJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a user's jobs from the cluster state as JSON records. Thread-safe if called within {@link
 * ClusterStateReplica#read}.
 */
public final class JobReader {
  private record CachedPositions(QueuePositions positions, Instant at) {}

  private final ProgressAggregator progress;
  private final LiveAgents agents;
  private final Duration queueCacheTtl;
  private volatile @Nullable CachedPositions cachedPositions;

  /**
   * Creates a reader with live progress.
   *
   * @param queueCacheTtl how long queue positions are reused, because computing them visits every
   *     open target
   */
  public JobReader(ProgressAggregator progress, LiveAgents agents, Duration queueCacheTtl) {
    this.agents = agents;
    this.progress = progress;
    this.queueCacheTtl = queueCacheTtl;
  }

  /**
   * Returns the matching jobs of the account, newest first. Filters and groups a snapshot of the
   * index, so that the state's lock is held for only about 1,000 jobs at a time.
   */
  public PageRequest.Slice<JobJson> jobs(
      StateReader reader, AccountId account, JobQuery query, Instant now) {
    if (!query.needsScan()) {
      return query
          .page()
          .read(
              reader,
              state -> query.select(state.jobs(), account),
              (state, job) -> entry(state, List.of(job), query, now),
              job -> 1);
    }
    List<CopyJob> selected = reader.read(state -> query.select(state.jobs(), account).snapshot());
    List<CopyJob> matching = selected.stream().filter(query::matches).toList();
    if (query.wantsPaused() || query.name().isPresent()) {
      matching = filter(reader, matching, query);
    }
    List<List<CopyJob>> entries =
        query.byVersion()
            ? VersionJobs.group(matching).stream()
                .filter(jobs -> jobs.stream().anyMatch(job -> query.wantsState(job.state())))
                .toList()
            : matching.stream().map(List::of).toList();
    return query
        .page()
        .read(
            reader,
            state -> entries,
            (state, jobs) -> entry(state, jobs, query, now),
            job -> job.group().map(JobJson.JobGroup::jobs).orElse(1));
  }

  private static List<CopyJob> filter(StateReader reader, List<CopyJob> jobs, JobQuery query) {
    List<CopyJob> matching = new ArrayList<>();
    for (int from = 0; from < jobs.size(); from += PageRequest.MAX_ITEMS) {
      List<CopyJob> batch = jobs.subList(from, Math.min(jobs.size(), from + PageRequest.MAX_ITEMS));
      matching.addAll(
          reader.read(state -> batch.stream().filter(job -> matches(state, job, query)).toList()));
    }
    return matching;
  }

  private static boolean matches(ClusterState state, CopyJob job, JobQuery query) {
    // A renamed image's job is found under both names.
    return (!query.wantsPaused() || isPaused(state, job))
        && (query.name().isEmpty()
            || job.imageVersion().filter(query::wantsVersion).isPresent()
            || version(state, job).filter(query::wantsVersion).isPresent());
  }

  /** Reads the jobs again, because they may have ended or been archived since their selection. */
  private Optional<JobJson> entry(
      ClusterState state, List<CopyJob> selected, JobQuery query, Instant now) {
    List<CopyJob> jobs =
        selected.stream()
            .flatMap(job -> state.job(job.jobId()).stream())
            .filter(job -> query.wantsWholeVersions() || query.wantsState(job.state()))
            .toList();
    return jobs.stream().noneMatch(job -> query.wantsState(job.state()))
        ? Optional.empty()
        : Optional.of(new VersionJobs(jobs).json(this, state, now));
  }

  TargetProgress progress(ClusterState state, TargetCopy target, Instant now) {
    return progress.of(state, target, now);
  }

  private static boolean isRestartable(ClusterState state, CopyJob job) {
    return job.imageVersion()
            .filter(version ->
                ReplicationRetryPolicy.awaitsManualRetry(state, version, job.targets().get(0)))
            .isPresent()
        && ReplicationRetryPolicy.isRequiredByRule(state, job);
  }

  private static boolean isPaused(ClusterState state, CopyJob job) {
    List<TargetState> openStates =
        state.targets(job).stream()
            .map(TargetCopy::state)
            .filter(targetState -> !targetState.isTerminal())
            .toList();
    return !openStates.isEmpty()
        && openStates.stream().allMatch(TargetState.Paused.class::isInstance);
  }

  public Optional<JobJson> job(ClusterState state, AccountId account, CopyJobId id, Instant now) {
    return find(state, account, id).map(job -> json(state, job, now));
  }

  public static Optional<CopyJob> find(ClusterState state, AccountId account, CopyJobId id) {
    return state.job(id).filter(job -> job.account().equals(account));
  }

  JobJson json(ClusterState state, CopyJob job, Instant now) {
    Optional<VersionId> version = version(state, job);
    return JobJsonBuilder.builder()
        .jobId(job.jobId())
        .account(job.account())
        .kind(job.kind())
        .state(job.state())
        .paused(isPaused(state, job))
        .restartable(isRestartable(state, job))
        .name(version.map(id -> id.nameId().name()))
        .version(version.map(VersionId::number))
        .digest(job.digest(state))
        .sourceRegion(job.sourceRegion())
        .sourceImageId(job.sourceImage())
        .priority(job.priority())
        .maxBytesPerSecond(job.maxBytesPerSecond())
        .createdAt(job.createdAt())
        .finishedAt(job.finishedAt())
        .targets(state.targets(job).stream().map(target -> json(state, target, now)).toList())
        .accessKeyId(job.accessKeyId())
        .build();
  }

  /**
   * Returns the image version to show for a job: the version of an image that the job creates, or
   * else the version of its source image.
   */
  private static Optional<VersionId> version(ClusterState state, CopyJob job) {
    Stream<ImageId> copies =
        state.targets(job).stream().flatMap(target -> target.imageId().stream());
    return version(state, job, copies)
        .or(job::imageVersion)
        .or(() -> version(state, job, job.sourceImage().stream()));
  }

  private static Optional<VersionId> version(
      ClusterState state, CopyJob job, Stream<ImageId> images) {
    return images
        .flatMap(id -> state.image(id).stream())
        // Use only the account's own images, because another account may have stopped sharing its
        // image.
        .filter(image -> image.account().equals(job.account()))
        .filter(image -> !image.attributes().name().isEmpty())
        .map(Image::version)
        .findFirst();
  }

  TargetJson json(ClusterState state, TargetCopy target, Instant now) {
    TargetProgress targetProgress = progress.of(state, target, now);
    Optional<FailureJson> waitingReason = waitingReason(state, target, now);
    return TargetJsonBuilder.builder()
        .region(target.region())
        .via(target.hop().map(CopySourceOverride::via))
        .base(
            target.snapshots().stream()
                .flatMap(id -> state.snapshot(id).flatMap(Snapshot::base).stream())
                .flatMap(
                    base -> new DeltaBaseSelector(state).describe(target.account(), base).stream())
                .findFirst())
        .imageId(target.imageId())
        .snapshotIds(target.snapshots())
        .keyName(KeyDisplayNames.nameOf(state, target.keyReference()))
        .state(TargetStateName.of(target.state().getClass()))
        .progress(targetProgress.percent())
        .bytesTotal(targetProgress.bytesTotal())
        .bytesDone(targetProgress.bytesDone())
        .bytesTransferred(transferred(state, target))
        .bytesPerSecond(targetProgress.bytesPerSecond())
        .etaSeconds(waitingReason.isEmpty() ? targetProgress.etaSeconds() : Optional.empty())
        .queuePlace(
            target.state() instanceof TargetState.Waiting && target.awaitedHub().isEmpty()
                ? queuePosition(state, target.id(), now)
                : Optional.empty())
        .attempts(target.round())
        .disks(disks(state, target))
        .waitingReason(waitingReason)
        .failure(failure(state, target))
        .build();
  }

  private Optional<FailureJson> waitingReason(ClusterState state, TargetCopy target, Instant now) {
    return new WaitingReasons(state, agents, progress, now)
        .of(target)
        .filter(reason ->
            !isRetrying(state, target, reason.code())
                || progress.of(state, target, now).bytesPerSecond().isEmpty());
  }

  /**
   * Whether a target that transfers data again counts as recovered from the outage {@code code},
   * which its tasks still record. For an unreachable source or a missing upgrade, flowing data is
   * proof enough. But a broken service, such as the store, can accept data and fail only at the end
   * of each segment. Then an attempt must also get further than all earlier ones.
   */
  private boolean isRetrying(ClusterState state, TargetCopy target, FailureCode code) {
    return code == FailureCode.SOURCE_UNREACHABLE
        || code == FailureCode.NEEDS_UPGRADE
        || (code.isServiceOutage()
            && state.openWork().tasksOf(target.id()).stream()
                .filter(task -> task.isBlocked() && task.phase() == AgentTask.Phase.DISPATCHED)
                .anyMatch(task -> !progress.isCatchingUp(task)));
  }

  /** Returns why a target has failed or waits. */
  Optional<String> problem(ClusterState state, TargetId id, Instant now) {
    return state
        .target(id)
        .flatMap(target ->
            target.state() instanceof TargetState.Paused
                ? Optional.of("paused")
                : failure(state, target)
                    .or(() -> waitingReason(state, target, now))
                    .map(FailureJson::message));
  }

  private static Optional<Long> transferred(ClusterState state, TargetCopy target) {
    if (target.state() instanceof TargetState.Available available) {
      return Optional.of(available.transferredBytes());
    }
    return target.state().isTerminal()
        ? Optional.empty()
        : Optional.of(state.segments().transferredBytes(target.snapshots()));
  }

  private List<TargetDisk> disks(ClusterState state, TargetCopy target) {
    List<TargetDisk> disks = new ArrayList<>();
    progress
        .diskBytes(state, target)
        .forEach((id, bytesDone) ->
            state
                .snapshot(id)
                .map(snapshot -> bytesTotal(state, snapshot))
                .ifPresent(
                    total -> disks.add(new TargetDisk(id, total, Math.min(total, bytesDone)))));
    return List.copyOf(disks);
  }

  private static long bytesTotal(ClusterState state, Snapshot snapshot) {
    if (snapshot.status() == Snapshot.Status.AVAILABLE) {
      return state.segments().plainBytes(snapshot.snapshotId());
    }
    return snapshot
        .source()
        .map(source -> state.segments().plainBytes(source.snapshotId()))
        .orElse(snapshot.geometry().sizeBytes());
  }

  public Optional<TimelineJson> timeline(ClusterState state, AccountId account, CopyJobId id) {
    return find(state, account, id)
        .map(job ->
            new TimelineJson(
                id, state.targets(job).stream().map(target -> timeline(state, target)).toList()));
  }

  private TimelineJson.TargetTimeline timeline(ClusterState state, TargetCopy target) {
    TargetStatistics statistics = progress.statistics(target.id());
    TargetStatistics.Rates rates = statistics.rates();
    return new TimelineJson.TargetTimeline(
        target.region(),
        TargetHistory.of(state, target.id()).states().stream().map(JobReader::step).toList(),
        statistics.times(),
        rates.bytes().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new TimelineJson.Rates(
                    Instant.ofEpochSecond(rates.since()), rates.stepSeconds(), rates.bytes())));
  }

  private static TimelineJson.Step step(TargetState state) {
    return new TimelineJson.Step(
        TargetStateName.of(state.getClass()),
        state.since(),
        state instanceof TargetState.CreateFailed failed
            ? Optional.of(failed.code())
            : Optional.empty());
  }

  private static Optional<FailureJson> failure(ClusterState state, TargetCopy target) {
    return target.state() instanceof TargetState.CreateFailed failed
        ? state.job(target.jobId()).map(job -> FailureAdvice.of(job, target.region(), failed))
        : Optional.empty();
  }

  private Optional<Integer> queuePosition(ClusterState state, TargetId id, Instant now) {
    CachedPositions cached = cachedPositions;
    if (cached != null && Duration.between(cached.at(), now).abs().compareTo(queueCacheTtl) < 0) {
      Optional<Integer> position = cached.positions().of(id);
      // Use the cached queue position if there is one. Otherwise the target was queued after the
      // cache was filled, and the positions are recomputed.
      if (position.isPresent()) {
        return position;
      }
    }
    QueuePositions positions = QueuePositions.of(state);
    cachedPositions = new CachedPositions(positions, now);
    return positions.of(id);
  }
}
