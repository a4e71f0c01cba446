package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.ImageRemoval;
import io.sealift.coordinator.decision.lifecycle.TargetSources;
import io.sealift.coordinator.rules.AwaitedRegions;
import io.sealift.coordinator.rules.HoldRules;
import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.rules.RuleCopies;
import io.sealift.coordinator.rules.RuleCopies.Present;
import io.sealift.coordinator.rules.RuleCopies.Running;
import io.sealift.coordinator.rules.RuleCopies.Start;
import io.sealift.coordinator.rules.RuleCopies.Step;
import io.sealift.coordinator.rules.RuleRetry;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopyTask;
import io.sealift.coordinator.state.HeldName;
import io.sealift.coordinator.state.Hop;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.NameId;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.NamedVersions;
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

/**
 * Compares the versions that a replication rule wants with the images that exist, and then
 * releases, copies and deletes. Like a Kubernetes controller it is level-triggered: it reads only
 * the state, so it cannot miss an event, and it changes nothing once the state matches the rule.
 */
public record Replicator(DecisionContext context) implements Decider {
  /**
   * The pause while a name waits for something outside of it: an agent, a key, a share or the time.
   */
  public static final Duration PAUSE = Duration.ofSeconds(3);

  private static final int DELETED_AT_ONCE = 50;

  /**
   * Applies the name's replication rule once. Returns the delay until the next run, or empty if
   * none is needed until the name changes.
   */
  public Optional<Duration> advance(NameId id) {
    NamedVersions named = new NamedVersions(state(), id);
    if (named.rule().isEmpty()) {
      return Optional.empty();
    }
    ReplicationRule rule = named.rule().get();
    RuleCopies copies =
        new RuleCopies(named, rule, policy().catalog(), this::hasAgent, roster()::isClosed, now());
    Releases releases = new Releases(context, named);
    noteLongAbsences(rule);
    boolean moves = true;
    while (moves) {
      moves = releases.advance(copies);
    }
    KeptVersions kept = KeptVersions.of(named, rule);
    List<Image> running =
        named
            .newestFirst()
            .flatMap(version -> named.images(version.id()))
            .filter(image -> image.isBeingMade() && image.source().isPresent())
            .toList();
    boolean waits = HeldName.isHeld(state(), named.id());
    for (RegionId region : state().regions()) {
      waits |=
          fill(
              copies,
              kept.wanted().stream().filter(version -> kept.wants(version, region)).toList(),
              region,
              running.stream().filter(image -> image.region().equals(region)).toList());
    }
    Optional<Duration> retention = retain(named, rule, kept);
    return waits ? Optional.of(PAUSE) : retention;
  }

  /**
   * Journals each absence that has reached the rule's maximum wait. Otherwise a release would be
   * late, because the journal's last clock reading can be minutes old.
   */
  private void noteLongAbsences(ReplicationRule rule) {
    AwaitedRegions.of(state(), rule).stream()
        .flatMap(region -> RegionAbsence.onRouteTo(state(), region))
        .map(absence -> absence.notedAt(engineTime()))
        .filter(absence -> absence.notedSeconds() >= rule.maxWaitSeconds().orElse(Long.MAX_VALUE))
        .toList()
        .forEach(changes()::ensure);
  }

  /**
   * Starts the region's next copy. A region has one at a time. Returns whether it lacks a version.
   */
  private boolean fill(
      RuleCopies copies, List<VersionId> wanted, RegionId region, List<Image> running) {
    if (Restore.holds(state(), region)) {
      return !wanted.isEmpty();
    }
    boolean lacks = false;
    Optional<VersionId> next = Optional.empty();
    for (VersionId version : wanted) {
      Step step = copies.step(version, region);
      if (step instanceof Present) {
        record(version, region, Optional.empty());
        continue;
      }
      lacks = true;
      if (step instanceof Start || step instanceof Running) {
        next = Optional.of(version);
        break;
      }
    }
    boolean isBusy = false;
    for (Image image : running) {
      TargetCopy target = state().target(new TargetId(image.jobId(), region)).orElseThrow();
      // A slow region finishes an expired version, and then needs only the changes to the newest.
      boolean isNeeded =
          wanted.contains(image.version())
              || KeptVersions.advancesRegion(copies.named(), image)
              || !HoldRules.needing(state(), image).isEmpty();
      if (isOfRule(image) && (!isNeeded || isStuck(copies, image, target, next))) {
        record(image.version(), region, Optional.empty());
        lifecycle().cancel(target);
      } else {
        isBusy = true;
        leaveAbsentSource(copies, image, target);
      }
    }
    if (!isBusy && hasAgent(region)) {
      next.ifPresent(version -> start(copies, version, region));
    }
    return lacks;
  }

  /** Continues a copy from another region, with the segments that it has. */
  private void leaveAbsentSource(RuleCopies copies, Image image, TargetCopy target) {
    if (isOfRule(image)
        && hasAbsentSource(image, target)
        && copies.sources(image.version(), image.region()).stream()
            .anyMatch(
                source ->
                    !roster().isClosed(source.region(), image.region())
                        && !target.reporter().distrusts(state(), source))) {
      new TargetSources(context).takeAnother(target);
    }
  }

  private boolean hasAbsentSource(Image image, TargetCopy target) {
    RegionId source = target.hop().map(Hop::via).orElse(image.source().orElseThrow().region());
    return RegionAbsence.of(state(), source).isPresent();
  }

  private boolean isOfRule(Image image) {
    return Version.of(state(), image.version())
        .copyTo(image.region())
        .filter(copy -> copy.jobId().equals(image.jobId()))
        .isPresent();
  }

  /**
   * Whether a copy should be cancelled in favour of another version or source. Only a copy that has
   * stored nothing is, so no work is lost.
   */
  private boolean isStuck(
      RuleCopies copies, Image image, TargetCopy target, Optional<VersionId> next) {
    List<Image> sources = copies.sources(image.version(), image.region());
    boolean hasOtherSource =
        !sources.isEmpty()
            && sources.stream()
                .map(Image::region)
                .noneMatch(image.source().orElseThrow().region()::equals)
            && state().work().tasksOf(target.id()).stream().anyMatch(CopyTask::isBlocked);
    return state().segments().plainBytes(target.snapshots()) == 0
        && !(target.state() instanceof TargetState.Paused)
        && (hasOtherSource
            || (!next.equals(Optional.of(image.version()))
                && (!hasAgent(image.region()) || hasAbsentSource(image, target))));
  }

  private void start(RuleCopies copies, VersionId version, RegionId region) {
    if (copies.step(version, region) instanceof Start start) {
      RequestToken token = new RequestToken("rule-" + ids().next());
      CopyJob job = jobs().copy(version.nameId().account(), start.plan().withToken(token), token);
      record(version, region, Optional.of(new Version.Copy(region, job.jobId(), start.tries())));
    }
  }

  private void record(VersionId id, RegionId region, Optional<Version.Copy> copy) {
    Version version = Version.of(state(), id);
    if (!version.copyTo(region).equals(copy)) {
      changes().put(version.withCopy(region, copy));
    }
  }

  /**
   * Starts a copy again that a user has cancelled, if the rule still wants it. Can be repeated.
   *
   * @param only the region that the user has named
   * @return the job that makes or has made the copy, or the old one if the copy must wait. Empty if
   *     no rule wants the copy
   */
  public Optional<CopyJobId> retry(CopyJob job, Optional<RegionId> only) {
    RegionId region = job.targets().get(0);
    if (only.filter(named -> !named.equals(region)).isPresent()
        || !RuleRetry.isWanted(state(), job)) {
      return Optional.empty();
    }
    VersionId version = job.imageVersion().orElseThrow();
    if (RuleRetry.isAwaited(state(), version, region)) {
      record(version, region, Optional.empty());
      Optional<Duration> unused = advance(version.nameId());
    }
    return Optional.of(
        new NamedVersions(state(), version.nameId())
            .in(version, region)
            .filter(image -> !NamedVersions.isVacant(image))
            .map(Image::jobId)
            .filter(id -> state().job(id).isPresent())
            .orElse(job.jobId()));
  }

  /**
   * Deletes expired versions after their grace period, which counts in the engine's time. A restore
   * may have lost pins, so each grace period starts again with its confirmation.
   */
  private Optional<Duration> retain(NamedVersions named, ReplicationRule rule, KeptVersions kept) {
    boolean isHeld = HeldName.isHeld(state(), named.id());
    List<Duration> pauses = new ArrayList<>();
    List<Image> due = new ArrayList<>();
    for (Version version : named.newestFirst().toList()) {
      Map<RegionId, Instant> expiredAt = new HashMap<>();
      for (Image image :
          named.images(version.id()).filter(each -> !isHeld && kept.isExpired(each)).toList()) {
        Instant since =
            Optional.ofNullable(version.expiredAt().get(image.region()))
                .filter(engineTime()::isAfter)
                .orElse(engineTime());
        expiredAt.put(image.region(), since);
        Instant end = since.plusSeconds(rule.graceSeconds());
        if (end.isAfter(engineTime())) {
          pauses.add(Duration.between(engineTime(), end));
        } else if (!KeptVersions.isNewestOfRegion(named, image)) {
          due.add(image);
        }
      }
      if (!expiredAt.equals(version.expiredAt())) {
        changes().put(version.withExpiredAt(expiredAt));
      }
    }
    due.stream()
        .filter(image -> KeptVersions.protection(named, image).isEmpty())
        .limit(DELETED_AT_ONCE)
        .toList()
        .forEach(image -> new ImageRemoval(context).delete(image, CatalogCommand.Retention.DELETE));
    return due.isEmpty() ? pauses.stream().min(Comparator.naturalOrder()) : Optional.of(PAUSE);
  }
}
