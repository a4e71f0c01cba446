package io.sealift.coordinator.problem;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.IncrementalRuleScanner;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.rules.Reachability;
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

  private final ClusterStateReplica view;
  private final RegionReader regions;
  private final CatalogPolicy policy;
  private final LocalComponents own;
  private final InstantSource clock;
  private final IncrementalRuleScanner<List<ProblemFinding>> rules = new IncrementalRuleScanner<>();
  private final HostChecks hosts = new HostChecks();
  private final CapacityChecks capacity = new CapacityChecks(Runtime.getRuntime().maxMemory());
  private final ProblemHysteresis hysteresis = new ProblemHysteresis();
  private final Worker timer;
  private final InstantSource steady;

  /**
   * The parts of this coordinator that the checks ask directly, because their state is not in the
   * journal.
   */
  public record LocalComponents(
      ClusterCertificates certificates, ClusterBackupService backups, CoordinatorHealth health) {}

  public ProblemMonitor(
      ClusterStateReplica view,
      RegionReader regions,
      CatalogPolicy policy,
      LocalComponents own,
      RoleRuntime runtime) {
    this.own = own;
    this.view = view;
    this.regions = regions;
    this.policy = policy;

    this.clock = runtime;
    this.steady = runtime.monotonic();
    this.timer = runtime.worker("problems");
  }

  /** Starts the regular checks, and passes their results to the notifier. */
  public void start(WebhookNotifier notifier, String coordinatorId) {

    Supplier<List<Webhook>> hooks =
        () -> view.read(state -> Webhook.servedBy(state, coordinatorId));
    Worker.Work round = () -> notifier.run(hooks.get(), all(), steady.instant(), clock.instant());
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
    return problems(finding -> true, CallerIdentity.NOBODY);
  }

  private List<Problem> problems(Predicate<ProblemFinding> isVisible, CallerIdentity caller) {
    Instant now = clock.instant();
    List<ProblemFinding> found = check(now);
    Set<ProblemFinding> pending = hysteresis.apply(found, now);
    return RootCauseAnalysis.fold(found.stream().filter(isVisible).toList(), pending, caller);
  }

  private List<ProblemFinding> check(Instant now) {
    List<ProblemFinding> found = new ArrayList<>();
    view.visit(
        state -> {
          regions.agents().contacts().update(state, now);
          ClusterChecks.headOfficeLink(state, regions.agents(), found);
          List<RegionJson> all = regions.withoutTargets(state, now);
          all.forEach(
              region ->
                  new RegionChecks(state, region, own.backups().isLocal(region.region()), found)
                      .run(regions.agents(), now));
          ClusterChecks.links(state, regions, now, found);
          ImageChecks images =
              new ImageChecks(
                  state,
                  (source, target) ->
                      regions.agents().links().expected(source, target, now)
                          == Reachability.CLOSED);
          all.forEach(region -> images.checkRegion(region, found));
          images.faultySources(found);
          var ruleChecks = new ReplicationRuleChecks(state, regions.agents(), policy, now);
          rules
              .next(
                  state,
                  (named, kept) -> {
                    capacity.measure(named, now);
                    return ruleChecks.check(named, kept);
                  })
              .forEach(found::addAll);
          new UnreleasedNameChecks(state).check(found);
          capacity.check(state, all, own.backups().bytesForBranches(), found);
          hosts.check(state, found);
          ReleaseSkewChecks.check(state, all, regions.agents(now), found);
          ClusterChecks.clocks(state, regions.agents(), now, steady.instant(), found);
          ClusterChecks.restore(state, found);

          ClusterChecks.webhooks(state, found);
        });
    List<RegionId> branches =
        own.backups().isReadyForBranches()
            ? view.regions().stream().filter(region -> !own.backups().isLocal(region)).toList()
            : List.of();
    BackupChecks.check(own.backups().status(), branches, own.backups().hasNoOtherPlace(), found);
    ClusterChecks.certificates(own.certificates(), now, found);
    own.health().check(now, found);
    return found;
  }

  @Override
  public void close() {
    timer.close();
  }
}
