package io.sealift.coordinator.policy.replication;

import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.PublisherSignatureValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.ReplicationRule.Target;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.api.VersionApi.RuleTarget;
import io.sealift.protocol.message.TransferMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Validates a request to set or change a replication rule. Has no side effects. */
public record ReplicationRuleValidator(
    ClusterState state, CatalogPolicy policy, AccountId account) {

  private static final int MAX_KEEP = 10_000;
  private static final Duration MAX_DURATION = Duration.ofDays(366);

  /**
   * Validates the request, and returns the image name's record with the updated replication rule.
   * Fields that the request leaves out keep their values.
   *
   * @throws RefusedException if the name, a region or a key is unknown or unusable, with {@code
   *     INVALID} for a bad value or a missing hub, or with {@code FORBIDDEN} for a transfer mode
   *     that the settings forbid
   */
  public ImageNameRecord check(RuleChange request) {
    ImageReference reference = ImageReference.requireOwn(state, account, request.name());
    if (reference.number().isPresent() && reference.image().isEmpty()) {
      throw RefusedException.invalid(
          "name",
          "a rule holds for all versions: give %s without a number"
              .formatted(reference.versions().id().name()));
    }
    ImageNameRecord nameRecord = ImageNameRecord.of(state, reference.versions().id());
    ReplicationRule oldRule = nameRecord.rule().orElse(ReplicationRule.DEFAULTS);
    ReplicationRule ruleWithNewRegions = applyRegionChanges(request, oldRule);
    if (ruleWithNewRegions.targets().isEmpty() && !ruleWithNewRegions.allRegions()) {
      if (request.remove().isPresent() && nameRecord.rule().isPresent()) {
        throw RefusedException.invalid("remove", "the rule would have no region left")
            .remedy("to end the rule", "image replicate", nameRecord.id().name(), "--stop");
      }
      throw RefusedException.invalid(
          "targets",
          "name the regions that must have %s%s"
              .formatted(
                  nameRecord.id().name(),
                  nameRecord.rule().isEmpty() ? "; it has no rule yet" : ""));
    }
    ruleWithNewRegions
        .regions(state.regions())
        .forEach(region ->
            requireHubCovered(reference.versions(), region, ruleWithNewRegions::covers, request));
    Optional<ReplicationRule.Pilots> pilots = resolvePilots(request, ruleWithNewRegions);
    ReplicationRule rule =
        ruleWithNewRegions
            .with()
            .keep(resolveKeep(request, oldRule))
            .keepIn(request.keepIn().map(this::parseKeepIn).orElse(oldRule.keepIn()))
            .maxWaitSeconds(resolveMaxWait(request, oldRule))
            .graceSeconds(
                requireValidSeconds(
                    "graceSeconds", request.graceSeconds().orElse(oldRule.graceSeconds())))
            .manual(pilots.isPresent() || request.manual().orElse(oldRule.manual()))
            .transfer(
                request
                    .transfer()
                    .map(RequestFieldValidator::transfer)
                    .or(oldRule::transfer)
                    .filter(mode -> mode != TransferMode.AUTO))
            .trust(
                request.trust().map(PublisherSignatureValidator::parseKeys).orElse(oldRule.trust()))
            .pilots(pilots)
            .build();
    requireTransferAllowed(reference.versions(), rule);
    return nameRecord.withRule(Optional.of(rule));
  }

  /**
   * Applies the request's region changes to the old replication rule: first a replacement of the
   * whole region list, then additions and removals.
   */
  private ReplicationRule applyRegionChanges(RuleChange request, ReplicationRule oldRule) {
    boolean replacesRegions = request.targets().isPresent() || request.allRegions().isPresent();
    boolean allRegions =
        replacesRegions ? request.allRegions().orElse(false) : oldRule.allRegions();
    Map<RegionId, Target> requestedTargets = parseTargets("targets", request.targets(), oldRule);
    requestedTargets.putAll(parseTargets("add", request.add(), oldRule));
    List<RegionId> optional = parseRegions("optional", request.optional());
    List<RegionId> removed = parseRegions("remove", request.remove());
    Map<RegionId, Target> targets = new TreeMap<>(requestedTargets);
    // Keep the old targets unless the request replaces them. If the rule now covers all regions,
    // still keep the targets that have a chosen encryption key.
    oldRule.targets().stream()
        .filter(oldTarget ->
            !replacesRegions
                || (allRegions && !oldTarget.keyReference().equals(KeyReference.DEFAULT)))
        .forEach(oldTarget -> targets.putIfAbsent(oldTarget.region(), oldTarget));
    if (!allRegions) {
      optional.forEach(
          region -> targets.putIfAbsent(region, new Target(region, oldRule.keyIn(region))));
    }
    Set<RegionId> excluded = new TreeSet<>(replacesRegions ? List.of() : oldRule.excluded());
    Predicate<RegionId> isRequested =
        region -> requestedTargets.containsKey(region) || optional.contains(region);
    excluded.removeIf(isRequested);
    for (RegionId region : removed) {
      if (isRequested.test(region)) {
        throw RefusedException.invalid("remove", region + " is also named as a region of the rule");
      }
      targets.remove(region);
      excluded.add(region);
    }
    ReplicationRule rule =
        oldRule
            .withAllRegions(allRegions)
            .withTargets(List.copyOf(targets.values()))
            .withExcluded(allRegions ? List.copyOf(excluded) : List.of());
    return rule.withOptional(
        request.optional().isPresent()
            ? optional
            : oldRule.optional().stream().filter(rule::covers).toList());
  }

  /** Returns the new pilots. {@code rule} has the new regions, but still the old pilots. */
  private Optional<ReplicationRule.Pilots> resolvePilots(RuleChange request, ReplicationRule rule) {
    List<RegionId> pilots =
        request.pilots().isPresent()
            ? parseRegions("pilots", request.pilots())
            : rule.pilotRegions();
    Optional<Long> releaseAfterSeconds =
        request.releaseAfterSeconds().map(time -> requireValidSeconds("releaseAfterSeconds", time));
    boolean releaseAfterNever = request.releaseAfterNever();
    if (releaseAfterSeconds.isPresent() && (releaseAfterNever || pilots.isEmpty())) {
      throw RefusedException.invalid(
          "releaseAfterSeconds",
          releaseAfterNever
              ? "must not be given with releaseAfterNever"
              : "needs pilot regions, whose hosts test each version");
    }
    if (pilots.isEmpty()) {
      return Optional.empty();
    }
    if (!request.manual().orElse(true)) {
      throw RefusedException.invalid("manual", "with pilots, each version needs an approval")
          .remedy(
              "to let their hosts give it",
              "image replicate",
              request.name(),
              "--release-after",
              "4h");
    }
    for (RegionId pilot : pilots) {
      if (!rule.covers(pilot) || rule.optional().contains(pilot)) {
        throw RefusedException.invalid(
            "pilots",
            "the pilot %s must be a region of the rule, and not optional; or change the pilots too"
                .formatted(pilot));
      }
    }
    // A user who asks for manual releases does not expect an earlier time to stay in force.
    boolean dropsOldTime = releaseAfterNever || request.manual().isPresent();
    return Optional.of(
        new ReplicationRule.Pilots(
            pilots,
            dropsOldTime
                ? releaseAfterSeconds
                : releaseAfterSeconds.or(rule::releaseAfterSeconds)));
  }

  private List<RegionId> parseRegions(String field, Optional<List<String>> names) {
    return names.orElse(List.of()).stream()
        .map(region -> RequestFieldValidator.region(field, region, state.regions()))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Rejects the replication rule if its transfer mode is forbidden on any link that its copies may
   * use.
   */
  private void requireTransferAllowed(ImageVersions versions, ReplicationRule rule) {
    List<RegionId> sources =
        versions
            .newestFirst()
            .limit(1)
            .flatMap(version -> versions.images(version.id()))
            .map(Image::region)
            .toList();
    for (RegionId to : rule.regions(state.regions())) {
      sources.stream()
          .filter(from -> !from.equals(to) && HubRouting.isDirect(state, from, to))
          .forEach(from -> policy.transfer(account, from, to, rule.transfer()));
    }
  }

  /**
   * Rejects the replication rule if the region's hub would not receive the versions. The hub must
   * be covered by the rule, or be the region into which the versions are imported.
   */
  private void requireHubCovered(
      ImageVersions versions, RegionId region, Predicate<RegionId> isCovered, RuleChange request) {
    Optional<RegionId> uncoveredHub =
        RegionSettings.of(state, region)
            .via()
            .filter(isCovered.negate())
            .filter(hub ->
                versions
                    .newestFirst()
                    .limit(1)
                    .flatMap(version -> versions.images(version.id()))
                    .noneMatch(image ->
                        image.source().isEmpty() && List.of(hub, region).contains(image.region())));
    if (uncoveredHub.isPresent()) {
      if (request.remove().orElse(List.of()).contains(uncoveredHub.get().value())) {
        throw RefusedException.invalid(
            "remove",
            "%s fetches from its hub %s; take out both, or neither"
                .formatted(region, uncoveredHub.get()));
      }
      throw RefusedException.invalid(
          request.add().isPresent() ? "add" : "targets",
          "%1$s fetches from its hub %2$s; add %2$s to the rule"
              .formatted(region, uncoveredHub.get()));
    }
  }

  private Map<RegionId, Target> parseTargets(
      String listField, Optional<List<RuleTarget>> ruleTargets, ReplicationRule oldRule) {
    List<RuleTarget> requestedTargets = ruleTargets.orElse(List.of());
    Map<RegionId, Target> targets = new TreeMap<>();
    for (int i = 0; i < requestedTargets.size(); i++) {
      String field = listField + "[" + i + "]";
      RegionId region =
          RequestFieldValidator.region(
              field + ".region", requestedTargets.get(i).region(), state.regions());
      KeyReference oldKey = oldRule.keyIn(region);
      // Validate only a changed encryption key, so that a rule with a disabled key stays editable.
      KeyReference key =
          requestedTargets
              .get(i)
              .keyId()
              .map(requestedKey ->
                  List.of(oldKey.value(), KeyDisplayNames.nameOf(state, oldKey))
                          .contains(requestedKey)
                      ? oldKey
                      : new AccountScopedLookup(state, account)
                          .requireKey(field + ".keyId", region, requestedKey))
              .orElse(oldKey);
      if (targets.put(region, new Target(region, key)) != null) {
        throw RefusedException.invalid(field + ".region", region + " is named twice");
      }
    }
    return targets;
  }

  private static Optional<Integer> resolveKeep(RuleChange request, ReplicationRule oldRule) {
    request.keep().ifPresent(keep -> requireCount("keep", keep));
    boolean keepsAll = request.keepAll();
    if (keepsAll && request.keep().isPresent()) {
      throw RefusedException.invalid("keep", "must not be given with keepAll");
    }
    return keepsAll ? Optional.empty() : request.keep().or(oldRule::keep);
  }

  private Map<RegionId, Integer> parseKeepIn(Map<String, Integer> requestedCounts) {
    Map<RegionId, Integer> keepByRegion = new TreeMap<>();
    requestedCounts.forEach((region, keep) -> {
      requireCount("keepIn", keep);
      keepByRegion.put(RequestFieldValidator.region("keepIn", region, state.regions()), keep);
    });
    return keepByRegion;
  }

  private static void requireCount(String field, int keep) {
    if (keep < 1 || keep > MAX_KEEP) {
      throw RefusedException.invalid(field, "must be 1 to %d, not %d".formatted(MAX_KEEP, keep));
    }
  }

  private static Optional<Long> resolveMaxWait(RuleChange request, ReplicationRule oldRule) {
    boolean forever = request.waitForever();
    if (forever && request.maxWaitSeconds().isPresent()) {
      throw RefusedException.invalid("maxWaitSeconds", "must not be given with waitForever");
    }
    return forever
        ? Optional.empty()
        : request
            .maxWaitSeconds()
            .map(wait -> requireValidSeconds("maxWaitSeconds", wait))
            .or(oldRule::maxWaitSeconds);
  }

  private static long requireValidSeconds(String field, long seconds) {
    if (seconds < 0 || seconds > MAX_DURATION.toSeconds()) {
      throw RefusedException.invalid(
          field, "must be 0 to %d days".formatted(MAX_DURATION.toDays()));
    }
    return seconds;
  }
}
