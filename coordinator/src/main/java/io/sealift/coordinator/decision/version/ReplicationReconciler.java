package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.ImageRemover;
import io.sealift.coordinator.decision.lifecycle.SourceFailover;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.replication.ReplicationPlanner.Present;
import io.sealift.coordinator.policy.replication.ReplicationPlanner.ReadyToStart;
import io.sealift.coordinator.policy.replication.ReplicationPlanner.ReplicaStatus;
import io.sealift.coordinator.policy.replication.ReplicationPlanner.Running;
import io.sealift.coordinator.policy.replication.ReplicationRetryPolicy;
import io.sealift.coordinator.policy.retention.HoldValidator;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.policy.retention.UnsettledVersions;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopySourceOverride;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares the versions that a replication rule wants with the images that exist, and then
 * releases, copies and deletes. Like a Kubernetes controller it is level-triggered: it reads only
 * the state, so it cannot miss an event, and it changes nothing once the state matches the rule.
 */
public record ReplicationReconciler(DecisionContext context) implements Decider {
  /**
   * The polling interval for a replication rule that waits for an external condition, such as a
   * running agent or a usable key.
   */
  public static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  private static final int DELETE_BATCH_SIZE = 50;

  /**
   * Applies the name's replication rule once. Returns the delay until the next run, or empty if
   * none is needed until the name changes.
   */
  public Optional<Duration> reconcile(ImageNameId id) {
    ImageVersions versions = new ImageVersions(state(), id);
    if (versions.rule().isEmpty()) {
      return Optional.empty();
    }
    ReplicationRule rule = versions.rule().get();
    ReplicationPlanner planner =
        new ReplicationPlanner(
            versions, rule, policy().catalog(), this::hasAgent, roster()::link, now());
    VersionReleaseDecider releases = new VersionReleaseDecider(context, versions);
    recordLongAbsences(rule);
    boolean hasAdvanced = true;
    while (hasAdvanced) {
      hasAdvanced = releases.advance(planner);
    }
    RetainedVersions retained = RetainedVersions.withoutSettled(versions);
    List<Image> running =
        UnsettledVersions.of(versions)
            .newestFirst()
            .flatMap(version -> versions.images(version.id()))
            .filter(image -> image.isBeingCreated() && image.source().isPresent())
            .toList();
    boolean mustPoll = UnconfirmedImageName.isHeld(state(), versions.id());
    for (RegionId region : state().regions()) {
      mustPoll |=
          fillRegion(
              planner,
              retained.wantedIn(region),
              region,
              running.stream().filter(image -> image.region().equals(region)).toList());
    }
    Optional<Duration> retentionDelay = applyRetention(versions, rule, retained);
    return mustPoll
        ? Optional.of(POLL_INTERVAL)
        : Stream.concat(
                retentionDelay.stream(),
                new PilotDecider(context, versions, rule).nextCheck().stream())
            .min(Comparator.naturalOrder());
  }

  /**
   * Updates the journal's record of how long a region has been absent, as soon as that exceeds the
   * rule's maximum wait. A release can then go ahead without the region at once, instead of minutes
   * later at the next periodic update.
   */
  private void recordLongAbsences(ReplicationRule rule) {
    AwaitedRegions.of(state(), rule).stream()
        .flatMap(region -> RegionAbsence.onRouteTo(state(), region))
        .map(absence -> absence.notedAt(engineTime()))
        .filter(absence -> absence.notedSeconds() >= rule.maxWaitSeconds().orElse(Long.MAX_VALUE))
        .toList()
        .forEach(changes()::putIfChanged);
  }

  /**
   * Starts copying the next wanted version to the region, unless a copy of this name already runs
   * there. Returns whether the region still lacks a wanted version.
   */
  private boolean fillRegion(
      ReplicationPlanner planner,
      List<VersionId> wantedVersions,
      RegionId region,
      List<Image> running) {
    if (Restore.awaitsComparison(state(), region)) {
      return !wantedVersions.isEmpty();
    }
    boolean lacksVersion = false;
    Optional<VersionId> next = Optional.empty();
    for (VersionId version : wantedVersions) {
      ReplicaStatus status = planner.status(version, region);
      if (status instanceof Present) {
        recordCopy(version, region, Optional.empty());
        continue;
      }
      lacksVersion = true;
      if (status instanceof ReadyToStart || status instanceof Running) {
        next = Optional.of(version);
        break;
      }
    }
    boolean isBusy = false;
    for (Image image : running) {
      TargetCopy target = state().target(new TargetId(image.jobId(), region)).orElseThrow();
      // Keep copying a version that is no longer wanted if it is newer than the region's images: a
      // slow region can then use it as the base for the newest version.
      boolean isNeeded =
          wantedVersions.contains(image.version())
              || RetainedVersions.advancesRegion(planner.versions(), image)
              || !HoldValidator.holdsOn(state(), image).isEmpty();
      if (isRuleCopy(image) && (!isNeeded || isStuck(planner, image, target, next))) {
        recordCopy(image.version(), region, Optional.empty());
        lifecycle().cancel(target);
      } else {
        isBusy = true;
        improveSource(planner, image, target);
      }
    }
    if (!isBusy && hasAgent(region)) {
      next.ifPresent(version -> startCopy(planner, version, region));
    }
    return lacksVersion;
  }

  /**
   * Switches a rule's copy to another source if its source region is absent, if an earlier switch
   * has led to a closed link, or if an open region can replace a relayed one. The segments copied
   * so far are kept.
   */
  private void improveSource(ReplicationPlanner planner, Image image, TargetCopy target) {
    boolean isClosed =
        target.hubCopy().isPresent()
            && roster().isLinkDown(target.hop().orElseThrow().via(), image.region());
    boolean isGone = isClosed || hasAbsentSource(image, target);
    boolean isRelayed =
        target.needsLink()
            && roster().link(sourceOf(image, target), image.region()) == Reachability.RELAYED;
    Predicate<Reachability> isBetter =
        link -> isGone ? link != Reachability.CLOSED : link == Reachability.OPEN;
    if (isRuleCopy(image)
        && (isGone || isRelayed)
        && planner.sources(image.version(), image.region()).stream()
            .anyMatch(source ->
                isBetter.test(roster().link(source.region(), image.region()))
                    && !target.reporter().distrusts(state(), source))) {
      new SourceFailover(context).switchToBest(target);
    }
  }

  private boolean hasAbsentSource(Image image, TargetCopy target) {
    return RegionAbsence.of(state(), sourceOf(image, target)).isPresent();
  }

  private static RegionId sourceOf(Image image, TargetCopy target) {
    return target.hop().map(CopySourceOverride::via).orElse(image.source().orElseThrow().region());
  }

  private boolean isRuleCopy(Image image) {
    return Version.of(state(), image.version())
        .copyTo(image.region())
        .filter(copy -> copy.jobId().equals(image.jobId()))
        .isPresent();
  }

  /**
   * Whether a rule's copy should be cancelled and replaced: either it is blocked and another source
   * exists, or another version is next and the copy's region or source is absent. Always false if
   * the copy is paused or has stored data, so no work is lost.
   */
  private boolean isStuck(
      ReplicationPlanner planner, Image image, TargetCopy target, Optional<VersionId> next) {
    List<Image> sources = planner.sources(image.version(), image.region());
    boolean hasOtherSource =
        !sources.isEmpty()
            && sources.stream()
                .map(Image::region)
                .noneMatch(image.source().orElseThrow().region()::equals)
            && state().openWork().tasksOf(target.id()).stream().anyMatch(AgentTask::isBlocked);
    return state().segments().plainBytes(target.snapshots()) == 0
        && !(target.state() instanceof TargetState.Paused)
        && (hasOtherSource
            || (!next.equals(Optional.of(image.version()))
                && (!hasAgent(image.region()) || hasAbsentSource(image, target))));
  }

  private void startCopy(ReplicationPlanner planner, VersionId version, RegionId region) {
    if (planner.status(version, region) instanceof ReadyToStart start) {
      RequestToken token = new RequestToken(CopyJob.RULE_TOKEN_PREFIX + ids().next());
      CopyJob job = jobs().copy(version.nameId().account(), start.plan().withToken(token), token);
      recordCopy(
          version, region, Optional.of(new Version.Copy(region, job.jobId(), start.tries())));
    }
  }

  private void recordCopy(VersionId id, RegionId region, Optional<Version.Copy> copy) {
    Version version = Version.of(state(), id);
    if (!version.copyTo(region).equals(copy)) {
      changes().put(version.withCopy(region, copy));
    }
  }

  /**
   * Restarts a copy that a user has cancelled, if the replication rule still requires the copy.
   * Idempotent.
   *
   * @param onlyRegion if present, the copy is restarted only if its target is this region
   * @return the job that makes or has made the copy, or the cancelled job if the copy cannot start
   *     yet. Empty if no rule wants the copy
   */
  public Optional<CopyJobId> retry(CopyJob job, Optional<RegionId> onlyRegion) {
    RegionId region = job.targets().get(0);
    if (onlyRegion.filter(requested -> !requested.equals(region)).isPresent()
        || !ReplicationRetryPolicy.isRequiredByRule(state(), job)) {
      return Optional.empty();
    }
    VersionId version = job.imageVersion().orElseThrow();
    if (ReplicationRetryPolicy.awaitsManualRetry(state(), version, region)) {
      recordCopy(version, region, Optional.empty());
      var _ = reconcile(version.nameId());
    }
    return Optional.of(
        new ImageVersions(state(), version.nameId())
            .in(version, region)
            .filter(image -> !ImageVersions.isFailedOrLost(image))
            .map(Image::jobId)
            .filter(id -> state().job(id).isPresent())
            .orElse(job.jobId()));
  }

  /**
   * Deletes expired versions after their grace period, as measured by the engine's clock. A restore
   * may have lost pins, so each grace period starts again when the restore is confirmed.
   */
  private Optional<Duration> applyRetention(
      ImageVersions versions, ReplicationRule rule, RetainedVersions retained) {
    boolean isHeld = UnconfirmedImageName.isHeld(state(), versions.id());
    List<Duration> delays = new ArrayList<>();
    List<Image> due = new ArrayList<>();
    for (Version version : UnsettledVersions.of(versions).newestFirst().toList()) {
      Map<RegionId, Instant> expiredAt = new HashMap<>();
      for (Image image :
          versions
              .images(version.id())
              .filter(candidate -> !isHeld && retained.isExpired(candidate))
              .toList()) {
        Instant since =
            Optional.ofNullable(version.expiredAt().get(image.region()))
                .filter(engineTime()::isAfter)
                .orElse(engineTime());
        expiredAt.put(image.region(), since);
        Instant end = since.plusSeconds(rule.graceSeconds());
        if (end.isAfter(engineTime())) {
          delays.add(Duration.between(engineTime(), end));
        } else if (!RetainedVersions.isNewestOfRegion(versions, image)) {
          due.add(image);
        }
      }
      if (!expiredAt.equals(version.expiredAt())) {
        changes().put(version.withExpiredAt(expiredAt));
      }
    }
    due.stream()
        .filter(image -> RetainedVersions.protectionReason(versions, image).isEmpty())
        .filter(image -> !roster().awaitsWitness(otherSites(image.region()), engineTime()))
        .limit(DELETE_BATCH_SIZE)
        .toList()
        .forEach(new ImageRemover(context)::expire);
    return due.isEmpty()
        ? delays.stream().min(Comparator.naturalOrder())
        : Optional.of(POLL_INTERVAL);
  }

  private List<RegionId> otherSites(RegionId region) {
    return state().regions().stream()
        .filter(other -> !other.equals(region) && RegionStore.of(state(), other).isPresent())
        .toList();
  }
}
