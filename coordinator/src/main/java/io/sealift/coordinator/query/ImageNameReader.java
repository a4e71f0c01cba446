package io.sealift.coordinator.query;

import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.rules.AwaitedRegions;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.rules.ReplicationPlanner;
import io.sealift.coordinator.rules.ReplicationPlanner.Blocked;
import io.sealift.coordinator.rules.RetainedVersions;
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
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJson.VersionState;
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
  private record RuleEvaluation(ReplicationPlanner copies, RetainedVersions kept) {}

  public PageRequest.Slice<NameJson> names(
      StateReader reader,
      AccountId account,
      Optional<AccessScope> scope,
      ImageNameQuery query,
      Instant now) {
    Optional<ImageNameScopeFilter> scoped = scope.map(ImageNameScopeFilter::new);
    return query
        .page()
        .read(
            reader,
            state -> query.select(state, account, scoped),
            (state, id) -> {
              ImageVersions named = new ImageVersions(state, id, query.viewer(account, id));
              Optional<ReplicationRule> rule =
                  id.account().equals(named.viewer()) ? named.rule() : Optional.empty();
              NameJson described =
                  query.version().isPresent()
                      ? describe(
                          named,
                          rule,
                          ShownVersions.only(named, query.version().get()),
                          List.of(),
                          now)
                      : json(named, rule, query.versions().orElse(Integer.MAX_VALUE), now);
              return Optional.of(described)
                  .filter(whole -> whole.versionCount() > 0)
                  .map(whole -> scoped.map(limit -> limit.part(whole)).orElse(whole));
            },
            name ->
                name.versionCount()
                    + name.versions().stream().mapToInt(each -> each.regions().size()).sum());
  }

  /**
   * Describes an image name as if it had the given replication rule, as a dry run needs.
   *
   * @param newest how many of the newest versions are shown, besides the candidate and the latest
   *     of each region
   */
  public NameJson json(
      ImageVersions named, Optional<ReplicationRule> rule, int newest, Instant now) {
    return describe(named, rule, ShownVersions.newest(named, newest), hosts(named), now);
  }

  private NameJson describe(
      ImageVersions named,
      Optional<ReplicationRule> rule,
      Stream<Version> shown,
      List<HostReportApi.FollowerJson> hosts,
      Instant now) {
    Optional<RuleEvaluation> ruled =
        rule.map(
            found ->
                new RuleEvaluation(
                    copies(named, found, policy, catalog.agents(), now),
                    RetainedVersions.of(named, found)));
    Optional<Version> latest = named.latest();
    return new NameJson(
        named.id().name(),
        named.id().account(),
        latest.map(Version::number),
        (int) named.newestFirst().count(),
        rule.map(found -> ReplicationRuleJsonMapper.json(named, found, policy)),
        CatalogJsonMapper.shares(named),
        shown
            .distinct()
            .sorted(Comparator.comparing(Version::number).reversed())
            .map(version -> json(named, ruled, version, latest.equals(Optional.of(version)), now))
            .toList(),
        hosts.isEmpty() ? Optional.empty() : Optional.of(hosts));
  }

  private List<HostReportApi.FollowerJson> hosts(ImageVersions named) {
    ClusterState state = named.state();
    return FollowingHost.of(state, named.viewer(), named.id()).stream()
        .map(
            host ->
                new HostReportApi.FollowerJson(
                    host.report().region(),
                    host.report().host(),
                    host.report().entry(),
                    OpenEnum.of(HostVersionStatusResolver.of(state, host)),
                    host.report().version(),
                    host.report().quotedError(),
                    catalog.agents().hosts().reportedAt(state, host),
                    host.report().program().map(ProgramJson::of)))
        .toList();
  }

  /** Creates a planner for a replication rule's copies, using the live state of agents. */
  public static ReplicationPlanner copies(
      ImageVersions named,
      ReplicationRule rule,
      CatalogPolicy policy,
      LiveAgents agents,
      Instant now) {
    return new ReplicationPlanner(
        named,
        rule,
        policy,
        region -> agents.isAlive(region, now),
        (source, target) -> agents.links().expected(source, target, now),
        now);
  }

  private VersionJson json(
      ImageVersions named,
      Optional<RuleEvaluation> ruled,
      Version version,
      boolean isLatest,
      Instant now) {
    VersionId id = version.id();
    List<Image> images = named.images(id).toList();
    List<RegionId> wanting = ruled.map(rule -> rule.kept().regions(id)).orElse(List.of());
    List<RegionId> awaited = ruled.map(rule -> rule.kept().awaited(id)).orElse(List.of());
    Instant expiredAt =
        version.expiredAt().values().stream()
            .max(Comparator.naturalOrder())
            .map(at -> ClockReading.timeOfDay(named.state(), at))
            .orElse(now);
    Optional<Instant> deleteAt =
        ruled
            .filter(
                rule ->
                    rule.kept().isExpired(id)
                        && !UnconfirmedImageName.isHeld(named.state(), named.id()))
            .map(rule -> expiredAt.plusSeconds(rule.copies().rule().graceSeconds()));
    Set<RegionId> regions = new TreeSet<>(wanting);
    images.forEach(image -> regions.add(image.region()));
    List<VersionCopy> shown = new ArrayList<>();
    for (RegionId region : regions) {
      Optional<Image> image = named.in(id, region);
      Optional<Blocked> reason =
          ruled.flatMap(
              rule ->
                  wanting.contains(region)
                      ? waiting(rule.copies(), id, region, now)
                      : image
                          .filter(found -> !found.isBeingCreated())
                          .flatMap(found -> retention(rule.kept(), found))
                          .map(why -> new Blocked(why, false)));
      shown.add(
          image
              .map(found -> copy(named, found, reason, now))
              .orElseGet(() -> missing(version, region, reason)));
    }
    return new VersionJson(
        version.number(),
        named.digest(version.id()),
        version.label(),
        named.viewer().equals(named.id().account()) ? version.importedFrom() : Optional.empty(),
        OpenEnum.of(state(version, images)),
        isLatest,
        version.pinned() && named.viewer().equals(named.id().account()),
        named.createdAt(version.id()),
        sizeBytes(named.state(), images),
        deleteAt,
        named.seenLacking(id, awaited),
        ruled.filter(rule -> !rule.copies().stuckRegions(id, awaited).isEmpty()).isPresent(),
        named.rollbackObstacles(
            version.id(),
            ruled
                .map(rule -> AwaitedRegions.of(named.state(), rule.copies().rule()))
                .orElse(List.of())),
        shown,
        CatalogJsonMapper.signatures(
            named.signatures(version), ruled.map(rule -> rule.copies().rule())),
        ruled.flatMap(
            rule -> ReplicationRuleJsonMapper.approval(named, rule.copies().rule(), version, now)));
  }

  /** Returns a note for users: why an old image is kept, or that only this copy has expired. */
  private static Optional<String> retention(RetainedVersions kept, Image image) {
    ImageVersions named = kept.named();
    if (kept.in(image.region()).spared().contains(image.version())) {
      return Optional.of("not deleted: a disabled access key imported the newer versions");
    }
    if (!kept.isExpired(image) || UnconfirmedImageName.isHeld(named.state(), named.id())) {
      return Optional.empty();
    }
    return RetainedVersions.protection(named, image)
        .map(why -> "not deleted: " + why)
        .or(
            () ->
                kept.isExpired(image.version())
                    ? Optional.empty()
                    : Optional.of("expired there, and is deleted after the grace period"));
  }

  private static VersionCopy missing(Version version, RegionId region, Optional<Blocked> reason) {
    return VersionJsonVersionCopyBuilder.builder()
        .region(region)
        .state(OpenEnum.of(ImageStatus.MISSING))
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
  private Optional<Blocked> waiting(
      ReplicationPlanner copies, VersionId version, RegionId region, Instant now) {
    ReplicationPlanner.ReplicaStatus step = copies.status(version, region);
    Optional<Blocked> absence = copies.absence(version, region);
    if (absence.isPresent()
        && catalog.agents().contacts().of(region, now) == SiteContact.UNKNOWN
        && RegionSettings.of(copies.named().state(), region).via().isEmpty()) {
      // The sites fell silent together, so this one may well be online.
      absence =
          Optional.of(new Blocked(WaitingReasons.noAgent(catalog.agents(), region, now), false));
    }
    if (step instanceof Blocked blocked) {
      return absence.isPresent()
              && !blocked.needsUser()
              && copies.named().in(version, region).isEmpty()
          ? absence
          : Optional.of(blocked);
    }
    if (absence.isPresent() && !(step instanceof ReplicationPlanner.Present)) {
      return absence;
    }
    return step instanceof ReplicationPlanner.ReadyToStart
        ? Optional.of(
            copies.hasAgent().test(region)
                ? behindPaused(copies.named(), region)
                    .orElse(new Blocked("waits for its turn", false))
                : new Blocked("the region is not connected", false))
        : Optional.empty();
  }

  /** Returns "waits for a paused copy" if one blocks the region: rules copy one at a time. */
  private static Optional<Blocked> behindPaused(ImageVersions named, RegionId region) {
    return named
        .newestFirst()
        .flatMap(version -> version.copyTo(region).stream())
        .flatMap(copy -> named.state().target(new TargetId(copy.jobId(), region)).stream())
        .filter(target -> target.state() instanceof TargetState.Paused)
        .map(target -> new Blocked("waits for a paused copy", false, Optional.of(resume(target))))
        .findFirst();
  }

  private static Remedy resume(TargetCopy paused) {
    return Remedy.of("to continue", "job resume", paused.jobId());
  }

  private VersionCopy copy(
      ImageVersions named, Image image, Optional<Blocked> blocked, Instant now) {
    Optional<String> ofRule = blocked.map(Blocked::reason);
    ClusterState state = named.state();
    ImageJson shown = catalog.image(state, named.viewer(), image.imageId(), now).orElseThrow();
    Optional<TargetId> targetId = shown.jobId().map(job -> new TargetId(job, image.region()));
    Optional<String> reason =
        image.status() == ImageStatus.AVAILABLE
            ? shown.statusReason().or(() -> ofRule)
            : ofRule.or(shown::statusReason);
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
    long sent = disks.stream().mapToLong(Snapshot::transferredBytes).sum();
    // A count of 0 can mean "unknown": an image that a rebuild found has no job and no count.
    boolean isKnown =
        sent > 0
            || disks.stream().anyMatch(disk -> disk.base().isPresent())
            || state.job(image.jobId()).isPresent();
    Optional<TargetCopy> paused =
        targetId.flatMap(state::target).filter(copy -> copy.state() instanceof TargetState.Paused);
    return new VersionCopy(
        image.region(),
        shown.status(),
        Optional.of(image.imageId()),
        shown.jobId(),
        shown.progress(),
        shown.keyName(),
        reason,
        paused.map(ImageNameReader::resume).or(() -> blocked.flatMap(Blocked::remedy)),
        paused.map(target -> true),
        total,
        total.isPresent() && isKnown ? Optional.of(sent) : Optional.empty(),
        total.map(any -> shown.disks().stream().mapToLong(ImageJson.ImageDisk::storedBytes).sum()));
  }
}
