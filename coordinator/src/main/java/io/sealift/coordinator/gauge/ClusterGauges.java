package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi.StorageUsage;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.TargetStateName;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.SiteMetricNames;
import io.sealift.runtime.telemetry.TargetMetricNames;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The gauges that are computed from the cluster's state for each scrape. */
public final class ClusterGauges {
  private static final int MAX_PROBLEMS = 100;

  private final ClusterStateReplica replica;
  private final MeterRegistry registry;
  private final MultiGaugeUpdater gauges;
  private final RegionGauges regions;
  private final TargetGauges targets;
  private final ReplicationLagGauges lagGauges;

  /** Creates the gauges, which have no values until the first {@link #refresh}. */
  public ClusterGauges(
      ClusterStateReplica replica,
      LiveAgents agents,
      ProgressAggregator progress,
      MeterRegistry registry) {
    this.replica = replica;
    this.registry = registry;
    this.gauges = new MultiGaugeUpdater(registry);
    this.regions = new RegionGauges(replica, agents, gauges);
    this.lagGauges = new ReplicationLagGauges(replica, gauges);
    this.targets = new TargetGauges(replica, progress, gauges);
  }

  public synchronized void refresh(
      Instant now, List<Problem> problems, List<BackupApi.MachineBackupJson> backups) {
    gauges.replace(() -> {
      add(now, problems);
      backups.forEach(backup -> addBackup(backup, now));
    });
  }

  private void add(Instant now, List<Problem> problems) {
    replica.visit(state -> addJobs(state, now));
    replica.visit(state -> addTraffic(state, RegionTraffic.monthOf(now)));
    replica.visit(this::addRestore);
    addProblems(problems);
    problems.stream()
        .sorted(Comparator.comparing(problem -> !problem.needsPerson()))
        .limit(MAX_PROBLEMS)
        .forEach(problem -> addAge(problem, now));
    for (RegionId region : replica.regions()) {
      // Register the engine's meters at zero, or Prometheus would miss their first increase.
      registry.counter(MetricNames.DAMAGE_FOUND, "region", region.value());
      registry.timer(MetricNames.QUEUE_WAIT, "region", region.value());
      for (Class<?> endState :
          List.of(
              TargetState.Available.class,
              TargetState.CreateFailed.class,
              TargetState.Cancelled.class)) {
        registry.timer(
            TargetMetricNames.DURATION,
            "region",
            region.value(),
            "outcome",
            StrictJson.nameOf(endState));
      }
      regions.add(region, now);
    }
    addAccounts(now);
    lagGauges.add(now);
    targets.add(now);
  }

  private void addJobs(ClusterState state, Instant now) {
    // Export the zeros, because a missing series would look like a coordinator that is down.
    for (JobState jobState : JobState.values()) {
      gauges.count(
          MetricNames.JOBS,
          Tags.of("state", jobState.name()),
          state.counts().jobs().getOrDefault(jobState, 0L));
    }
    Map<RegionId, Instant> oldest = new HashMap<>();
    for (TargetCopy target : state.openWork().openTargets()) {
      if (target.state() instanceof TargetState.Waiting waiting) {
        oldest.merge(target.region(), waiting.since(), (a, b) -> a.isBefore(b) ? a : b);
      }
    }
    for (RegionId region : state.regions()) {
      Tags tags = Tags.of("region", region.value());
      Map<TargetStateName, Long> counts = new EnumMap<>(TargetStateName.class);
      state
          .counts()
          .targets()
          .getOrDefault(region, Map.of())
          .forEach((type, count) -> counts.put(TargetStateName.of(type), count));
      for (TargetStateName name : TargetStateName.values()) {
        gauges.count(
            MetricNames.TARGETS, tags.and("state", name.name()), counts.getOrDefault(name, 0L));
      }
      gauges.count(MetricNames.QUEUE_DEPTH, tags, counts.getOrDefault(TargetStateName.WAITING, 0L));
      gauges.between(MetricNames.QUEUE_AGE, tags, oldest.getOrDefault(region, now), now);
    }
  }

  private void addTraffic(ClusterState state, YearMonth month) {
    Map<RegionId, Long> uncountedBytes = new HashMap<>();
    for (TargetCopy target : state.openWork().openTargets()) {
      target
          .snapshots()
          .forEach(disk ->
              uncountedBytes.merge(
                  target.region(), state.segments().uncountedTraffic(disk), Long::sum));
    }
    for (RegionId region : state.regions()) {
      RegionTraffic recorded = RegionTraffic.of(state, region);
      Tags tags = Tags.of("region", region.value());
      gauges.bytes(
          SiteMetricNames.RECEIVED,
          tags.and("month", "current"),
          recorded.bytesIn(month) + uncountedBytes.getOrDefault(region, 0L));
      gauges.bytes(
          SiteMetricNames.RECEIVED,
          tags.and("month", "previous"),
          recorded.bytesIn(month.minusMonths(1)));
    }
  }

  private void addRestore(ClusterState state) {
    long awaitingComparison =
        state.regions().stream().filter(region -> Restore.awaitsComparison(state, region)).count();
    boolean unconfirmed = UnconfirmedImageName.waitingSince(state).isPresent();
    gauges.count(MetricNames.RESTORE_PENDING, Tags.of("step", "comparison"), awaitingComparison);
    gauges.flag(MetricNames.RESTORE_PENDING, Tags.of("step", "confirmation"), unconfirmed);
    gauges.count(
        MetricNames.RESTORE_PENDING, Tags.of("step", "rights"), SuspendedRight.all(state).size());
  }

  private void addBackup(BackupApi.MachineBackupJson backup, Instant now) {
    Tags tags = Tags.of("machine", backup.machine());
    backup.lastAt().ifPresent(at -> gauges.between(MetricNames.BACKUP_AGE, tags, at, now));
    gauges.flag(MetricNames.BACKUP_SAFE, tags, backup.state() == BackupApi.BackupState.SAFE);
  }

  private void addAge(Problem problem, Instant now) {
    Tags tags =
        Tags.of("code", problem.code(), "severity", problem.severity().name())
            .and("subject", problem.subject())
            .and("region", problem.region().map(RegionId::value).orElse(""))
            .and("message", problem.message())
            .and("advice", advice(problem));
    gauges.between(SiteMetricNames.PROBLEM_AGE, tags, problem.since(), now);
  }

  /**
   * Returns the problem's detail and then its command, without the text that a site has written.
   */
  private static String advice(Problem problem) {
    Stream<String> command =
        problem.remedy().stream()
            .map(remedy ->
                "Remedy (%s): sealift %s %s"
                    .formatted(
                        remedy.purpose(), remedy.command(), String.join(" ", remedy.arguments()))
                    .strip());
    return Stream.concat(problem.detail().stream().map(UntrustedText::withoutQuotedText), command)
        .collect(Collectors.joining(" "));
  }

  /**
   * Counts the problems by code and severity. Zeros are exported too, so that alerts can resolve.
   */
  private void addProblems(List<Problem> problems) {
    for (ProblemCode code : ProblemCode.values()) {
      for (Problem.Severity severity : Problem.Severity.values()) {
        long count =
            problems.stream()
                .filter(
                    problem -> problem.code().equals(code.name()) && problem.severity() == severity)
                .count();
        Tags tags = Tags.of("code", code.name(), "severity", severity.name());
        gauges.count(MetricNames.PROBLEMS, tags, count);
      }
    }
  }

  /** Gauges of the accounts: stored data, quotas, received shares, and access keys that expire. */
  private void addAccounts(Instant now) {
    for (StorageUsage usage : replica.read(state -> state.usage().all())) {
      Tags tags = Tags.of("account", usage.accountId().value(), "region", usage.region().value());
      gauges.bytes(MetricNames.ACCOUNT_STORED, tags, usage.storedBytes());
      usage.quotaBytes().ifPresent(bytes -> gauges.bytes(MetricNames.ACCOUNT_QUOTA, tags, bytes));
    }
    for (Account account :
        replica.read(state -> List.copyOf(state.all(Account.class, Account.KIND)))) {
      Tags tags = Tags.of("account", account.accountId().value());
      replica.visit(state -> addShares(state, account.accountId(), tags));
      account.accessKeys().stream()
          .filter(Account.StoredAccessKey::enabled)
          .flatMap(key -> key.expiresAt().stream())
          .min(Comparator.naturalOrder())
          .map(earliestExpiry -> Duration.between(now, earliestExpiry).toSeconds())
          .ifPresent(seconds -> gauges.seconds(MetricNames.ACCESS_KEY_REMAINING, tags, seconds));
    }
  }

  private void addShares(ClusterState state, AccountId account, Tags tags) {
    Set<ImageIndex.Relation> shared = Set.of(ImageIndex.Relation.SHARED);
    for (RegionId region : state.images().regions()) {
      int count =
          state.images().seenBy(account, region, shared, EnumSet.allOf(ImageStatus.class)).size();
      if (count > 0) {
        gauges.count(MetricNames.SHARED_IMAGES, tags.and("region", region.value()), count);
      }
    }
  }
}
