package io.sealift.coordinator.problem;

import io.sealift.coordinator.access.KafkaAccessProvisioner;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.IncrementalRuleScanner;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Webhook;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RegionJson;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs all problem checks periodically on its own thread, and tracks when each problem began.
 * Thread-safe.
 */
public final class ProblemMonitor implements AutoCloseable {
  /** The period of the background checks, and so the precision of a problem's start time. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final ClusterStateReplica replica;
  private final RegionReader regions;
  private final CatalogPolicy policy;
  private final LocalComponents local;
  private final InstantSource clock;
  private final IncrementalRuleScanner<List<ProblemFinding>> ruleScanner =
      new IncrementalRuleScanner<>();
  private final HostChecks hosts = new HostChecks();
  private final CapacityChecks capacity = new CapacityChecks(Runtime.getRuntime().maxMemory());
  private final ProblemHysteresis hysteresis = new ProblemHysteresis();
  private final ProblemStartTimes startTimes;
  private final Worker timer;
  private final InstantSource monotonicClock;

  /**
   * The parts of this coordinator that the checks ask directly, because their state is not in the
   * journal.
   */
  public record LocalComponents(
      ClusterCertificates certificates,
      ClusterBackupService backups,
      CoordinatorHealth health,
      KafkaAccessProvisioner kafkaAccess,
      CoordinatorDataDirectory dataDirectory) {}

  public ProblemMonitor(
      ClusterStateReplica replica,
      RegionReader regions,
      CatalogPolicy policy,
      LocalComponents local,
      RoleRuntime runtime) {
    this.local = local;
    this.replica = replica;
    this.regions = regions;
    this.policy = policy;

    this.startTimes =
        new ProblemStartTimes(local.dataDirectory().problemStarts(), runtime.instant());
    this.clock = runtime;
    this.monotonicClock = runtime.monotonic();
    this.timer = runtime.worker("problems");
  }

  /** Starts the regular checks, and passes their results to the notifier. */
  public void start(WebhookNotifier notifier, String coordinatorId) {

    Supplier<List<Webhook>> webhooks =
        () -> replica.read(state -> Webhook.servedBy(state, coordinatorId));
    Worker.Work round =
        () ->
            notifier.run(webhooks.get(), checkAndSave(), monotonicClock.instant(), clock.instant());
    timer.repeat(INTERVAL, INTERVAL, round);
  }

  /**
   * Returns the problems that the caller may see. Problems that need manual action come before
   * warnings.
   */
  public synchronized List<Problem> seenBy(CallerIdentity caller) {
    return problems(finding -> finding.isShownTo(caller), caller).stream()
        .sorted(Comparator.comparing(problem -> !problem.needsPerson()))
        .toList();
  }

  /** Returns the problems of all accounts, without the details for administrators. */
  public synchronized List<Problem> all() {
    return problems(finding -> true, CallerIdentity.ANONYMOUS);
  }

  private synchronized List<Problem> checkAndSave() {
    List<Problem> problems = all();
    startTimes.save(hysteresis.starts());
    return problems;
  }

  private List<Problem> problems(Predicate<ProblemFinding> isVisible, CallerIdentity caller) {
    Instant now = clock.instant();
    List<ProblemFinding> findings = check(now);
    startTimes.restore(findings, now);
    Set<ProblemFinding> pending = hysteresis.apply(findings, now);
    return RootCauseAnalysis.groupByRootCause(
        findings.stream().filter(isVisible).toList(), pending, caller);
  }

  private List<ProblemFinding> check(Instant now) {
    List<ProblemFinding> findings = new ArrayList<>();
    replica.visit(state -> {
      regions.agents().contacts().update(state, now);
      ClusterChecks.checkHeadOfficeLink(state, regions.agents(), now, findings);
      List<RegionJson> regionJsons = regions.regionsWithoutTargets(state, now);
      var ruleChecks = new ReplicationRuleChecks(state, regions.agents(), policy, now);
      var ruleFindings =
          ruleScanner.next(
              state,
              (versions, retained) -> {
                capacity.measure(versions, now);
                return ruleChecks.check(versions, retained);
              });
      regionJsons.forEach(region ->
          new RegionChecks(
                  state,
                  region,
                  local.backups().isLocal(region.region()),
                  capacity.largestIn(state, region.region()),
                  findings)
              .run(regions.agents(), now));
      ClusterChecks.checkLinks(state, regions, now, findings);

      ImageChecks images =
          new ImageChecks(
              state,
              (source, target) ->
                  regions.agents().links().expected(source, target, now) == Reachability.CLOSED,
              ruleChecks::willReplace);
      regionJsons.forEach(region -> images.checkRegion(region, findings));
      images.checkFaultySources(findings);
      new KeyDeletionChecks(state).check(findings);
      ruleFindings.forEach(findings::addAll);
      new UnreleasedNameChecks(state).check(findings);
      capacity.check(state, regionJsons, local.backups().bytesForRemoteSites(), findings);
      hosts.check(state, findings);
      OldHostChecks.check(state, findings);
      ClusterChecks.checkClocks(state, regions.agents(), now, monotonicClock.instant(), findings);
      ClusterChecks.checkRestore(state, findings);
      local
          .kafkaAccess()
          .leftoverRights(state, now)
          .forEach(rights -> findings.add(ClusterChecks.leftover(rights)));

      ClusterChecks.checkWebhooks(state, findings);
    });
    List<RegionId> remoteSites =
        local.backups().isReadyForRemoteSites()
            ? replica.regions().stream().filter(region -> !local.backups().isLocal(region)).toList()
            : List.of();
    BackupChecks.check(
        local.backups().status(),
        remoteSites,
        local.backups().lacksOffMachineStorage(),
        () -> replica.read(state -> !state.all(Image.class, Image.KIND).isEmpty()),
        findings);
    ClusterChecks.checkCertificates(local.certificates(), now, findings);
    local.health().check(now, findings);
    return findings;
  }

  @Override
  public void close() {
    timer.close();
  }
}
