package io.sealift.coordinator.problem;

import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.replication.ReplicationPlanner.Blocked;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.ImageNameReader;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.Remedy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the problems of an account's replication rules and releases. Other accounts do not see
 * them.
 */
record ReplicationRuleChecks(
    ClusterState state, LiveAgents agents, CatalogPolicy policy, Instant now) {
  private static final int MAX_REASONS = 3;

  /**
   * Returns the problems of one replication rule, or empty if it has none: the newest version that
   * cannot be copied without manual action, a blocked or held release, and a missing signature.
   */
  Optional<List<ProblemFinding>> check(ImageVersions versions, RetainedVersions retained) {
    ReplicationPlanner planner =
        ImageNameReader.planner(versions, versions.rule().orElseThrow(), policy, agents, now);
    List<ProblemFinding> findings = new ArrayList<>();
    for (VersionId version :
        retained.wanted().stream().sorted(Comparator.reverseOrder()).toList()) {
      var stuck = planner.stuckRegions(version, retained.awaitedRegions(version));
      if (!stuck.isEmpty()) {
        findings.add(stuckRule(version, stuck, versions));
        break;
      }
    }
    retained.wanted().stream()
        .filter(version -> Version.of(state, version).has(Version.Status.CANDIDATE))
        .findFirst()
        .flatMap(candidate -> blockedRelease(candidate, planner))
        .ifPresent(findings::add);
    PilotVersion.of(versions, planner.rule())
        .flatMap(pilot -> PilotChecks.of(pilot, now))
        .ifPresent(findings::add);
    SignatureChecks.of(versions).ifPresent(findings::add);
    return findings.isEmpty() ? Optional.empty() : Optional.of(findings);
  }

  /** Whether the name's rule can copy a lost image's version to its region again, and wants to. */
  boolean willReplace(ImageVersions versions, Image lost) {
    return versions
        .rule()
        .filter(rule -> rule.covers(lost.region()))
        .filter(rule -> RetainedVersions.of(versions, rule).wanted().contains(lost.version()))
        .map(rule -> ImageNameReader.planner(versions, rule, policy, agents, now))
        .filter(planner ->
            planner.status(lost.version(), lost.region())
                instanceof ReplicationPlanner.ReadyToStart)
        .isPresent();
  }

  private Optional<ProblemFinding> blockedRelease(VersionId version, ReplicationPlanner planner) {
    List<RegionId> lacking =
        planner.versions().regionsLacking(version, AwaitedRegions.of(state, planner.rule()));
    Map<RegionId, Blocked> blockedRegions = new TreeMap<>();
    List<RegionId> sources = regionsWithVersion(version, planner.versions());
    boolean areAllOffline =
        !sources.isEmpty()
            && sources.stream().allMatch(source -> RegionAbsence.of(state, source).isPresent());
    Optional<Blocked> noSource =
        areAllOffline
            ? Optional.of(new Blocked("each region that has it is offline", false))
            : Optional.empty();
    for (RegionId region : lacking) {
      planner
          .releaseBlocker(version, region)
          .or(() -> noSource)
          .ifPresent(blocker -> blockedRegions.put(region, blocker));
    }
    blockedRegions
        .keySet()
        .removeAll(planner.stuckRegions(version, List.copyOf(blockedRegions.keySet())).keySet());
    if (blockedRegions.isEmpty()) {
      return Optional.empty();
    }
    List<Instant> waitEnds =
        blockedRegions.keySet().stream()
            .flatMap(region -> planner.waitDeadline(region).stream())
            .toList();
    ProblemFinding finding =
        ruleFinding(ProblemCode.RELEASE_BLOCKED, "waits for", version, blockedRegions)
            .until(
                waitEnds.size() == blockedRegions.size()
                    ? waitEnds.stream().max(Comparator.naturalOrder())
                    : Optional.empty())
            .textUnderCause(cause ->
                switch (cause.code) {
                  case NO_AGENT, PROGRAM_TOO_OLD, PROGRAM_TOO_NEW ->
                      Optional.of(version + " waits for it");
                  case HEAD_OFFICE_CUT_OFF -> Optional.of(version + " waits for them");
                  default -> Optional.empty();
                })
            .remedy(Remedy.of("to release it now", "image release", version, "--force"));
    blockedRegions
        .keySet()
        .forEach(region -> finding.causedBy(lateCauses(version, region, planner)));
    return Optional.of(finding);
  }

  private Predicate<ProblemFinding> lateCauses(
      VersionId version, RegionId region, ReplicationPlanner planner) {
    if (planner.absenceBlocker(version, region).isPresent()) {
      return anyOf(route(region).map(hop -> RootCauseAnalysis.in(hop, ProblemCode.NO_AGENT)));
    }
    if (planner.bandwidthBlocker(version, region).isPresent()) {
      return RootCauseAnalysis.NONE;
    }
    List<RegionId> sources = regionsWithVersion(version, planner.versions());
    boolean hasNoOtherSource = sources.size() == 1 || planner.sources(version).isEmpty();
    return anyOf(
            route(region)
                .map(hop ->
                    RootCauseAnalysis.outageOf(hop)
                        .or(
                            RootCauseAnalysis.in(
                                hop, ProblemCode.SITE_CANNOT_WRITE, ProblemCode.LINK_CLOSED))))
        .or(
            hasNoOtherSource
                ? anyOf(sources.stream().map(RootCauseAnalysis::outageOf))
                : RootCauseAnalysis.NONE)
        .or(
            Restore.awaitsComparison(state, region)
                ? RootCauseAnalysis.any(ProblemCode.RESTORE_COMPARING)
                : RootCauseAnalysis.NONE);
  }

  /**
   * Creates the problem for a replication rule that is stuck until a user acts. It is never
   * attributed to an offline site, because the rule stays stuck when the site returns.
   */
  private ProblemFinding stuckRule(
      VersionId version, Map<RegionId, Blocked> stuck, ImageVersions versions) {
    Remedy seeAll = Remedy.of("to see all regions", "image list", version.nameId().name());
    ProblemFinding finding =
        ruleFinding(ProblemCode.RULE_STUCK, "cannot reach", version, stuck)
            .remedy(stuck.values().iterator().next().remedy().orElse(seeAll));
    for (RegionId region : stuck.keySet()) {
      Optional<Image> regionImage =
          versions.in(version, region).filter(image -> !ImageVersions.isFailedOrLost(image));
      boolean lacksKey =
          regionImage.stream()
              .flatMap(image -> image.disks(state))
              .anyMatch(disk -> UnusableReason.lacksKey(state, disk));
      finding.causedBy(
          regionImage.isEmpty()
              ? anyOf(
                  route(region)
                      .map(hop ->
                          RootCauseAnalysis.in(
                              hop, ProblemCode.KEY_RING_MISSING, ProblemCode.STORE_UNKNOWN)))
              : RootCauseAnalysis.in(region, ProblemCode.KEY_RING_MISSING)
                  .or(
                      lacksKey
                          ? RootCauseAnalysis.in(region, ProblemCode.KEY_RING_OUTDATED)
                          : RootCauseAnalysis.NONE));
    }
    return finding;
  }

  private static List<RegionId> regionsWithVersion(VersionId version, ImageVersions versions) {
    return versions
        .images(version)
        .filter(image -> image.status() == ImageStatus.AVAILABLE)
        .map(Image::region)
        .distinct()
        .toList();
  }

  /** Returns the region and its hubs. */
  private Stream<RegionId> route(RegionId region) {
    return Stream.concat(
        Stream.of(region), RegionSettings.of(state, region).via().stream().flatMap(this::route));
  }

  private static Predicate<ProblemFinding> anyOf(Stream<Predicate<ProblemFinding>> causes) {
    return causes.reduce(RootCauseAnalysis.NONE, Predicate::or);
  }

  private ProblemFinding ruleFinding(
      ProblemCode code, String verb, VersionId version, Map<RegionId, Blocked> stuck) {
    ImageNameId nameId = version.nameId();
    String regionText =
        stuck.size() > 1 ? stuck.size() + " regions" : stuck.keySet().iterator().next().value();
    // List the reasons of offline sites last, because their outages are reported separately.
    String reasons =
        stuck.entrySet().stream()
            .sorted(
                Comparator.comparing(
                    entry -> RegionAbsence.onRouteTo(state, entry.getKey()).findAny().isPresent()))
            .limit(MAX_REASONS)
            .map(entry -> "In %s: %s.".formatted(entry.getKey(), entry.getValue().reason()))
            .collect(Collectors.joining(" "));
    return new ProblemFinding(code, nameId, "%s %s %s".formatted(version, verb, regionText))
        .detail(reasons)
        .ownedBy(nameId.account(), Optional.of(nameId.name()))
        // Callers who may push see this problem for any region, because they wait for the release.
        // Read-only callers see it only if their scope covers the affected regions.
        .shownTo(caller ->
            caller.account().equals(nameId.account())
                && caller.covers(nameId)
                && (caller.mayChange() || stuck.keySet().stream().allMatch(caller::covers)));
  }
}
