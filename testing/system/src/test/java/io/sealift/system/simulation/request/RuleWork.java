package io.sealift.system.simulation.request;

import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** Says what a replication rule may do by itself, as the guide to versions promises it. */
final class RuleWork {
  /** What a version needs for its release. A later constant asks for more. */
  private enum Approval {
    NONE,
    PILOT_TEST,
    USER
  }

  private final Sites sites;

  /** The most that any rule has asked of an unreleased version. No change of a rule lowers it. */
  private final Map<VersionId, Approval> needed = new HashMap<>();

  private Map<VersionId, Approval> neededInBackup = Map.of();

  RuleWork(Sites sites) {
    this.sites = sites;
  }

  void remember(Observation now) {
    needed.keySet().removeIf(id -> !now.images().containsKey(id) || now.isReleased(id));
    for (VersionId id : now.images().keySet()) {
      if (!now.isReleased(id) && !now.version(id).has(Status.WITHDRAWN)) {
        now.rule(id.nameId())
            .map(RuleWork::approvalOf)
            .ifPresent(approval ->
                needed.merge(id, approval, BinaryOperator.maxBy(Comparator.naturalOrder())));
      }
    }
  }

  private static Approval approvalOf(ReplicationRule rule) {
    if (!rule.manual()) {
      return Approval.NONE;
    }
    return rule.releaseAfterSeconds().isPresent() ? Approval.PILOT_TEST : Approval.USER;
  }

  void backUp() {
    neededInBackup = Map.copyOf(needed);
  }

  void restore() {
    needed.clear();
    needed.putAll(neededInBackup);
  }

  /** A user has asked for the version's release, or has ended its withdrawal. */
  void approve(VersionId id) {
    needed.remove(id);
  }

  boolean needsApproval(VersionId id) {
    return needed.getOrDefault(id, Approval.NONE) != Approval.NONE;
  }

  /** Returns why the version must not be released without a user, or empty if it may be. */
  Optional<String> objectionToRelease(VersionId id, Observation before, Observation after) {
    if (after.rule(id.nameId()).isEmpty()) {
      return Optional.of("it waited under a rule that has ended")
          .filter(_ -> needed.containsKey(id));
    }
    ReplicationRule rule = after.rule(id.nameId()).orElseThrow();
    Approval approval =
        Collections.max(List.of(approvalOf(rule), needed.getOrDefault(id, Approval.NONE)));
    if (approval == Approval.USER
        || (approval == Approval.PILOT_TEST && !hasPassed(id, rule, after))) {
      return Optional.of("it needs the approval " + approval);
    }
    if (after.all(Restore.class).anyMatch(restore -> !restore.confirmed())) {
      return Optional.of("the restore is not confirmed");
    }
    if (!isSigned(after.version(id), rule)) {
      return Optional.of("it is not signed");
    }
    if (after.version(id).importer().filter(key -> !counts(key.accessKeyId(), after)).isPresent()) {
      return Optional.of("the access key of its import has ended");
    }
    if (after.usableCopies(id).findAny().isEmpty()) {
      return Optional.of("it has no usable copy");
    }
    return after.regions().stream()
        .filter(region -> rule.covers(region) && !rule.optional().contains(region))
        .filter(region -> after.usableCopies(id).noneMatch(copy -> copy.region().equals(region)))
        .filter(region -> !isLeftOut(region, rule, before))
        .findFirst()
        .map(region -> "it is not in " + region);
  }

  private static boolean isSigned(Version version, ReplicationRule rule) {
    return rule.trust().isEmpty()
        || version.signatures().stream()
            .anyMatch(signature ->
                rule.trust().stream()
                    .anyMatch(key -> key.fingerprint().equals(signature.signer())));
  }

  /** A restore's suspension does not end an access key. */
  private static boolean counts(String accessKey, Observation now) {
    return now.rights().stream().anyMatch(right -> right.subject().equals(accessKey))
        || now.records().containsKey(SuspendedRight.AccessKey.key(accessKey));
  }

  private static boolean hasPassed(VersionId id, ReplicationRule rule, Observation now) {
    return rule.releaseAfterSeconds().isPresent()
        && rule.pilotRegions().stream().allMatch(pilot -> hasPassedIn(pilot, id, now));
  }

  private static boolean hasPassedIn(RegionId pilot, VersionId id, Observation now) {
    List<HostReportApi.HostReport> reports =
        now.all(FollowingHost.class)
            .filter(host -> host.nameId().equals(id.nameId()))
            .filter(host -> host.account().equals(id.nameId().account()))
            .filter(host -> host.accessKeyId().map(key -> counts(key, now)).orElse(true))
            .map(FollowingHost::report)
            .filter(report -> report.region().equals(pilot))
            .toList();
    return !reports.isEmpty()
        && reports.stream()
            .allMatch(report ->
                report.error().isEmpty() && report.version().equals(Optional.of(id.number())));
  }

  /** Whether the region or a hub of it has never joined, or is silent beyond the rule's wait. */
  private boolean isLeftOut(RegionId region, ReplicationRule rule, Observation now) {
    return rule.maxWaitSeconds().filter(seconds -> sites.isSilentFor(region, seconds)).isPresent()
        || (now.records().get(Region.KIND + region) instanceof Region added
            && added.status() == Region.Status.ADDED
            && added.replacedAt().isEmpty()
            && !now.records().containsKey(RegionStore.KIND + region))
        || (now.records().get(RegionSettings.KIND + region) instanceof RegionSettings settings
            && settings.via().filter(hub -> isLeftOut(hub, rule, now)).isPresent());
  }

  /** Whether the rule's retention may delete this copy. */
  static boolean mayDelete(Image copy, Observation before, Observation after) {
    VersionId id = copy.version();
    long newer =
        after
            .versions(id.nameId())
            .filter(other -> other.number() > id.number() && after.isReleased(other))
            .count();
    return !before.version(id).pinned()
        && newer > 0
        && before
            .rule(id.nameId())
            .flatMap(rule -> rule.keep(copy.region()))
            .filter(keep -> newer >= keep || !before.isReleased(id))
            .isPresent();
  }
}
