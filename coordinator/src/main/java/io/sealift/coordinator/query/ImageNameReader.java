package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.Revisions;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.replication.ReplicationPlanner.Blocked;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJson.VersionState;
import io.sealift.protocol.api.VersionJsonBuilder;
import io.sealift.protocol.api.VersionJsonVersionCopyBuilder;
import io.sealift.protocol.message.CommittedSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads image names and their versions as JSON. Thread-safe while the state is locked. */
public record ImageNameReader(CatalogReader catalog, JobReader jobs, CatalogPolicy policy) {

  /** The result of evaluating a replication rule: the copies to start and the versions to keep. */
  private record RuleEvaluation(ReplicationPlanner planner, RetainedVersions retained) {}

  public PageRequest.Slice<NameJson> names(
      StateReader reader,
      AccountId account,
      Optional<AccessScope> scope,
      ImageNameQuery query,
      Instant now) {
    Optional<ImageNameScopeFilter> scopeFilter = scope.map(ImageNameScopeFilter::new);
    return query
        .page()
        .read(
            reader,
            state -> query.select(state, account, scopeFilter),
            (state, id) -> {
              ImageVersions versions = new ImageVersions(state, id, query.viewer(account, id));
              Optional<ReplicationRule> rule =
                  id.account().equals(versions.viewer()) ? versions.rule() : Optional.empty();
              NameJson nameJson =
                  query.version().isPresent()
                      ? describe(
                          versions,
                          rule,
                          ShownVersions.only(versions, query.version().get()),
                          List.of(),
                          now)
                      : json(versions, rule, query.versions().orElse(Integer.MAX_VALUE), now);
              return Optional.of(nameJson)
                  .filter(unfiltered -> unfiltered.versionCount() > 0)
                  .map(unfiltered ->
                      scopeFilter.map(filter -> filter.restrict(unfiltered)).orElse(unfiltered));
            },
            name ->
                name.versionCount()
                    + name.versions().stream()
                        .mapToInt(versionJson -> versionJson.regions().size())
                        .sum());
  }

  /**
   * Describes an image name as if it had the given replication rule, as a dry run needs.
   *
   * @param newestCount how many of the newest versions are shown, besides the candidate and the
   *     latest of each region
   */
  public NameJson json(
      ImageVersions versions, Optional<ReplicationRule> rule, int newestCount, Instant now) {
    return describe(
        versions, rule, ShownVersions.newest(versions, newestCount), hosts(versions), now);
  }

  private NameJson describe(
      ImageVersions versions,
      Optional<ReplicationRule> rule,
      Stream<Version> shownVersions,
      List<HostReportApi.FollowerJson> hosts,
      Instant now) {
    Optional<RuleEvaluation> evaluation =
        rule.map(replicationRule ->
            new RuleEvaluation(
                planner(versions, replicationRule, policy, catalog.agents(), now),
                RetainedVersions.of(versions, replicationRule)));
    Optional<Version> latest = versions.latest();
    Optional<Revisions> revisions =
        versions.viewer().equals(versions.id().account())
            ? Optional.of(new Revisions(versions.state()))
            : Optional.empty();
    return new NameJson(
        versions.id().name(),
        versions.id().account(),
        latest.map(Version::number),
        (int) versions.newestFirst().count(),
        rule.map(
            replicationRule -> ReplicationRuleJsonMapper.json(versions, replicationRule, policy)),
        CatalogJsonMapper.shares(versions),
        shownVersions
            .distinct()
            .sorted(Comparator.comparingInt(Version::number).reversed())
            .map(version ->
                json(versions, evaluation, version, latest.equals(Optional.of(version)), now))
            .toList(),
        hosts.isEmpty() ? Optional.empty() : Optional.of(hosts),
        revisions.map(own -> own.ofRule(versions.id())),
        revisions.map(own -> own.ofShares(versions.id())));
  }

  private List<HostReportApi.FollowerJson> hosts(ImageVersions versions) {
    ClusterState state = versions.state();
    return FollowingHost.of(state, versions.viewer(), versions.id()).stream()
        .map(host ->
            new HostReportApi.FollowerJson(
                host.report().region(),
                host.report().host(),
                host.report().entry(),
                HostVersionStatusResolver.of(state, host),
                host.report().version(),
                host.report().quotedError(),
                catalog.agents().hosts().reportedAt(state, host),
                host.report().program().map(ProgramJson::of)))
        .toList();
  }

  /** Creates a planner for a replication rule's copies, using the live state of agents. */
  public static ReplicationPlanner planner(
      ImageVersions versions,
      ReplicationRule rule,
      CatalogPolicy policy,
      LiveAgents agents,
      Instant now) {
    return new ReplicationPlanner(
        versions,
        rule,
        policy,
        region -> agents.isAlive(region, now),
        (source, target) -> agents.links().expected(source, target, now),
        now);
  }

  private VersionJson json(
      ImageVersions versions,
      Optional<RuleEvaluation> evaluation,
      Version version,
      boolean isLatest,
      Instant now) {
    VersionId id = version.id();
    List<Image> images = versions.images(id).toList();
    List<RegionId> wantingRegions =
        evaluation.map(evaluated -> evaluated.retained().regions(id)).orElse(List.of());
    List<RegionId> awaited =
        evaluation.map(evaluated -> evaluated.retained().awaitedRegions(id)).orElse(List.of());
    Instant expiredAt =
        version.expiredAt().values().stream()
            .max(Comparator.naturalOrder())
            .map(at -> ClockReading.timeOfDay(versions.state(), at))
            .orElse(now);
    Optional<Instant> deleteAt =
        evaluation
            .filter(evaluated ->
                evaluated.retained().isExpired(id)
                    && !UnconfirmedImageName.isHeld(versions.state(), versions.id()))
            .map(evaluated -> expiredAt.plusSeconds(evaluated.planner().rule().graceSeconds()));
    Set<RegionId> regions = new TreeSet<>(wantingRegions);
    images.forEach(image -> regions.add(image.region()));
    List<VersionCopy> copies = new ArrayList<>();
    for (RegionId region : regions) {
      Optional<Image> image = versions.in(id, region);
      Optional<Blocked> reason =
          evaluation.flatMap(evaluated ->
              wantingRegions.contains(region)
                  ? waitingReason(evaluated.planner(), id, region, now)
                  : image
                      .filter(regionImage -> !regionImage.isBeingCreated())
                      .flatMap(regionImage -> retentionNote(evaluated.retained(), regionImage))
                      .map(text -> new Blocked(text, false)));
      copies.add(
          image
              .map(regionImage -> copy(versions, regionImage, reason, now))
              .orElseGet(() -> missing(version, region, reason)));
    }
    return VersionJsonBuilder.builder()
        .version(version.number())
        .digest(versions.digest(version.id()))
        .label(version.label())
        .importedFrom(
            versions.viewer().equals(versions.id().account())
                ? version.importedFrom()
                : Optional.empty())
        .state(state(version, images))
        .latest(isLatest)
        .pinned(version.pinned() && versions.viewer().equals(versions.id().account()))
        .createdAt(versions.createdAt(version.id()))
        .sizeBytes(sizeBytes(versions.state(), images))
        .deleteAt(deleteAt)
        .waitsFor(versions.regionsSeemingToLack(id, awaited))
        .needsUser(
            evaluation
                .filter(evaluated -> !evaluated.planner().stuckRegions(id, awaited).isEmpty())
                .isPresent())
        .rollbackObstacles(
            versions.rollbackObstacles(
                version.id(),
                evaluation
                    .map(evaluated ->
                        AwaitedRegions.of(versions.state(), evaluated.planner().rule()))
                    .orElse(List.of())))
        .regions(copies)
        .signatures(
            CatalogJsonMapper.signatures(
                versions.signatures(version),
                evaluation.map(evaluated -> evaluated.planner().rule())))
        .approval(
            evaluation.flatMap(evaluated ->
                ReplicationRuleJsonMapper.approval(
                    versions, evaluated.planner().rule(), version, now)))
        .build();
  }

  /** Returns a note for users: why an old image is kept, or that only this copy has expired. */
  private static Optional<String> retentionNote(RetainedVersions retained, Image image) {
    ImageVersions versions = retained.versions();
    if (retained.in(image.region()).spared().contains(image.version())) {
      return Optional.of("not deleted: a disabled access key imported the newer versions");
    }
    if (!retained.isExpired(image)
        || UnconfirmedImageName.isHeld(versions.state(), versions.id())) {
      return Optional.empty();
    }
    return RetainedVersions.protectionReason(versions, image)
        .map(text -> "not deleted: " + text)
        .or(() ->
            retained.isExpired(image.version())
                ? Optional.empty()
                : Optional.of("expired there, and is deleted after the grace period"));
  }

  private static VersionCopy missing(Version version, RegionId region, Optional<Blocked> reason) {
    return VersionJsonVersionCopyBuilder.builder()
        .region(region)
        .state(ImageStatus.MISSING)
        .jobId(version.copyTo(region).map(Version.Copy::jobId))
        .reason(reason.map(Blocked::reason))
        .remedy(reason.flatMap(Blocked::remedy))
        .build();
  }

  private static long sizeBytes(ClusterState state, List<Image> images) {
    return images.stream()
        .mapToLong(image -> image.disks(state).mapToLong(disk -> disk.geometry().sizeBytes()).sum())
        .max()
        .orElse(0);
  }

  private static VersionState state(Version version, List<Image> images) {
    if (images.stream().anyMatch(Image::isFinished) || version.has(Version.Status.WITHDRAWN)) {
      return VersionState.valueOf(version.status().name());
    }
    return images.stream().anyMatch(Image::isBeingCreated)
        ? VersionState.CREATING
        : VersionState.FAILED;
  }

  /** Returns why the rule has not started a copy. */
  private Optional<Blocked> waitingReason(
      ReplicationPlanner planner, VersionId version, RegionId region, Instant now) {
    ReplicationPlanner.ReplicaStatus status = planner.status(version, region);
    Optional<Blocked> absence = planner.absenceBlocker(version, region);
    if (absence.isPresent()
        && catalog.agents().contacts().of(region, now) == SiteContact.UNKNOWN
        && RegionSettings.of(planner.versions().state(), region).via().isEmpty()) {
      // The sites fell silent together, so this one may well be online.
      absence =
          Optional.of(new Blocked(WaitingReasons.noAgent(catalog.agents(), region, now), false));
    }
    if (status instanceof Blocked blocked) {
      return absence.isPresent()
              && !blocked.needsUser()
              && planner.versions().in(version, region).isEmpty()
          ? absence
          : Optional.of(blocked);
    }
    if (absence.isPresent() && !(status instanceof ReplicationPlanner.Present)) {
      return absence;
    }
    return status instanceof ReplicationPlanner.ReadyToStart
        ? Optional.of(
            planner.hasAgent().test(region)
                ? blockedByPausedCopy(planner.versions(), region)
                    .orElse(new Blocked("waits for its turn", false))
                : new Blocked("the region is not connected", false))
        : Optional.empty();
  }

  /** Returns "waits for a paused copy" if one blocks the region: rules copy one at a time. */
  private static Optional<Blocked> blockedByPausedCopy(ImageVersions versions, RegionId region) {
    return versions
        .newestFirst()
        .flatMap(version -> version.copyTo(region).stream())
        .flatMap(copy -> versions.state().target(new TargetId(copy.jobId(), region)).stream())
        .filter(target -> target.state() instanceof TargetState.Paused)
        .map(target -> new Blocked("waits for a paused copy", false, Optional.of(resume(target))))
        .findFirst();
  }

  private static Remedy resume(TargetCopy paused) {
    return Remedy.of("to continue", "job resume", paused.jobId());
  }

  private VersionCopy copy(
      ImageVersions versions, Image image, Optional<Blocked> blocked, Instant now) {
    Optional<String> ruleReason = blocked.map(Blocked::reason);
    ClusterState state = versions.state();
    ImageJson imageJson =
        catalog.image(state, versions.viewer(), image.imageId(), now).orElseThrow();
    Optional<TargetId> targetId = imageJson.jobId().map(job -> new TargetId(job, image.region()));
    Optional<String> reason =
        image.status() == ImageStatus.AVAILABLE
            ? imageJson.statusReason().or(() -> ruleReason)
            : ruleReason.or(imageJson::statusReason);
    if (reason.isEmpty() && !image.isFinished()) {
      reason = targetId.flatMap(id -> jobs.problem(state, id, now));
    }
    List<Snapshot> disks = image.disks(state).toList();
    long plainBytes =
        disks.stream()
            .flatMap(disk -> disk.committed().stream())
            .mapToLong(CommittedSnapshot::plainBytes)
            .sum();
    Optional<Long> total = image.isFinished() ? Optional.of(plainBytes) : Optional.empty();
    long transferredBytes = disks.stream().mapToLong(Snapshot::transferredBytes).sum();
    // A count of 0 can mean "unknown": an image that a rebuild found has no job and no count.
    boolean isKnown =
        transferredBytes > 0
            || disks.stream().anyMatch(disk -> disk.base().isPresent())
            || state.job(image.jobId()).isPresent();
    Optional<TargetCopy> paused =
        targetId.flatMap(state::target).filter(copy -> copy.state() instanceof TargetState.Paused);
    return VersionJsonVersionCopyBuilder.builder()
        .region(image.region())
        .state(imageJson.status())
        .imageId(Optional.of(image.imageId()))
        .jobId(imageJson.jobId())
        .progress(imageJson.progress())
        .keyName(imageJson.keyName())
        .reason(reason)
        .remedy(paused.map(ImageNameReader::resume).or(() -> blocked.flatMap(Blocked::remedy)))
        .paused(paused.isPresent())
        .bytesTotal(total)
        .bytesTransferred(
            total.isPresent() && isKnown ? Optional.of(transferredBytes) : Optional.empty())
        .addedBytes(total.flatMap(any -> ImageJson.ImageDisk.totalAddedBytes(imageJson.disks())))
        .storedBytes(
            total.map(any ->
                imageJson.disks().stream().mapToLong(ImageJson.ImageDisk::storedBytes).sum()))
        .build();
  }
}
