package io.sealift.coordinator.rules;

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
  private static final Duration MAX_TIME = Duration.ofDays(366);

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
              .formatted(reference.named().id().name()));
    }
    ImageNameRecord named = ImageNameRecord.of(state, reference.named().id());
    ReplicationRule old = named.rule().orElse(ReplicationRule.DEFAULTS);
    ReplicationRule places = places(request, old);
    if (places.targets().isEmpty() && !places.allRegions()) {
      if (request.remove().isPresent() && named.rule().isPresent()) {
        throw RefusedException.invalid("remove", "the rule would have no region left")
            .remedy("to end the rule", "image replicate", named.id().name(), "--stop");
      }
      throw RefusedException.invalid(
          "targets",
          "name the regions that must have %s%s"
              .formatted(named.id().name(), named.rule().isEmpty() ? "; it has no rule yet" : ""));
    }
    places
        .regions(state.regions())
        .forEach(region -> requireHub(reference.named(), region, places::covers, request));
    Optional<ReplicationRule.Pilots> pilots = pilots(request, places);
    ReplicationRule rule =
        new ReplicationRule(
            places.allRegions(),
            places.targets(),
            places.optional(),
            keep(request, old),
            request.keepIn().map(this::keepIn).orElse(old.keepIn()),
            maxWait(request, old),
            seconds("graceSeconds", request.graceSeconds().orElse(old.graceSeconds())),
            pilots.isPresent() || request.manual().orElse(old.manual()),
            request
                .transfer()
                .map(RequestFieldValidator::transfer)
                .or(old::transfer)
                .filter(mode -> mode != TransferMode.AUTO),
            request.trust().map(PublisherSignatureValidator::keys).orElse(old.trust()),
            places.excluded(),
            pilots);
    requireTransfer(reference.named(), rule);
    return named.with(Optional.of(rule));
  }

  /**
   * Applies the request's region changes to the old replication rule: first a replacement of the
   * whole region list, then additions and removals.
   */
  private ReplicationRule places(RuleChange request, ReplicationRule old) {
    boolean replaces = request.targets().isPresent() || request.allRegions().isPresent();
    boolean all = replaces ? request.allRegions().orElse(false) : old.allRegions();
    Map<RegionId, Target> named = targets("targets", request.targets(), old);
    named.putAll(targets("add", request.add(), old));
    List<RegionId> optional = regions("optional", request.optional());
    List<RegionId> removed = regions("remove", request.remove());
    Map<RegionId, Target> targets = new TreeMap<>(named);
    // Keep the old targets unless the request replaces them. If the rule now covers all regions,
    // still keep the targets that have a chosen encryption key.
    old.targets().stream()
        .filter(kept -> !replaces || (all && !kept.keyReference().equals(KeyReference.DEFAULT)))
        .forEach(kept -> targets.putIfAbsent(kept.region(), kept));
    if (!all) {
      optional.forEach(
          region -> targets.putIfAbsent(region, new Target(region, old.keyIn(region))));
    }
    Set<RegionId> excluded = new TreeSet<>(replaces ? List.of() : old.excluded());
    Predicate<RegionId> isNamed = region -> named.containsKey(region) || optional.contains(region);
    excluded.removeIf(isNamed);
    for (RegionId region : removed) {
      if (isNamed.test(region)) {
        throw RefusedException.invalid("remove", region + " is also named as a region of the rule");
      }
      targets.remove(region);
      excluded.add(region);
    }
    ReplicationRule rule =
        old.withAllRegions(all)
            .withTargets(List.copyOf(targets.values()))
            .withExcluded(all ? List.copyOf(excluded) : List.of());
    return rule.withOptional(
        request.optional().isPresent()
            ? optional
            : old.optional().stream().filter(rule::covers).toList());
  }

  /** Returns the new pilots. {@code rule} has the new regions, but still the old pilots. */
  private Optional<ReplicationRule.Pilots> pilots(RuleChange request, ReplicationRule rule) {
    List<RegionId> pilots =
        request.pilots().isPresent() ? regions("pilots", request.pilots()) : rule.pilotRegions();
    Optional<Long> after =
        request.releaseAfterSeconds().map(time -> seconds("releaseAfterSeconds", time));
    boolean never = request.releaseAfterNever().orElse(false);
    if (after.isPresent() && (never || pilots.isEmpty())) {
      throw RefusedException.invalid(
          "releaseAfterSeconds",
          never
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
    boolean dropsOldTime = never || request.manual().isPresent();
    return Optional.of(
        new ReplicationRule.Pilots(
            pilots, dropsOldTime ? after : after.or(rule::releaseAfterSeconds)));
  }

  private List<RegionId> regions(String field, Optional<List<String>> names) {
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
  private void requireTransfer(ImageVersions named, ReplicationRule rule) {
    List<RegionId> sources =
        named
            .newestFirst()
            .limit(1)
            .flatMap(version -> named.images(version.id()))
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
  private void requireHub(
      ImageVersions named, RegionId region, Predicate<RegionId> isCovered, RuleChange request) {
    Optional<RegionId> lacking =
        RegionSettings.of(state, region)
            .via()
            .filter(isCovered.negate())
            .filter(
                hub ->
                    named
                        .newestFirst()
                        .limit(1)
                        .flatMap(version -> named.images(version.id()))
                        .noneMatch(
                            image ->
                                image.source().isEmpty()
                                    && List.of(hub, region).contains(image.region())));
    if (lacking.isPresent()) {
      if (request.remove().orElse(List.of()).contains(lacking.get().value())) {
        throw RefusedException.invalid(
            "remove",
            "%s fetches from its hub %s; take out both, or neither"
                .formatted(region, lacking.get()));
      }
      throw RefusedException.invalid(
          request.add().isPresent() ? "add" : "targets",
          "%1$s fetches from its hub %2$s; add %2$s to the rule".formatted(region, lacking.get()));
    }
  }

  private Map<RegionId, Target> targets(
      String list, Optional<List<RuleTarget>> given, ReplicationRule old) {
    List<RuleTarget> wanted = given.orElse(List.of());
    Map<RegionId, Target> targets = new TreeMap<>();
    for (int i = 0; i < wanted.size(); i++) {
      String field = list + "[" + i + "]";
      RegionId region =
          RequestFieldValidator.region(field + ".region", wanted.get(i).region(), state.regions());
      KeyReference before = old.keyIn(region);
      // Validate only a changed encryption key, so that a rule with a disabled key stays editable.
      KeyReference key =
          wanted
              .get(i)
              .keyId()
              .map(
                  named ->
                      List.of(before.value(), KeyDisplayNames.nameOf(state, before)).contains(named)
                          ? before
                          : new AccountScopedLookup(state, account)
                              .requireKey(field + ".keyId", region, named))
              .orElse(before);
      if (targets.put(region, new Target(region, key)) != null) {
        throw RefusedException.invalid(field + ".region", region + " is named twice");
      }
    }
    return targets;
  }

  private static Optional<Integer> keep(RuleChange request, ReplicationRule old) {
    request.keep().ifPresent(keep -> requireCount("keep", keep));
    boolean keepsAll = request.keepAll().orElse(false);
    if (keepsAll && request.keep().isPresent()) {
      throw RefusedException.invalid("keep", "must not be given with keepAll");
    }
    return keepsAll ? Optional.empty() : request.keep().or(old::keep);
  }

  private Map<RegionId, Integer> keepIn(Map<String, Integer> named) {
    Map<RegionId, Integer> numbers = new TreeMap<>();
    named.forEach(
        (region, keep) -> {
          requireCount("keepIn", keep);
          numbers.put(RequestFieldValidator.region("keepIn", region, state.regions()), keep);
        });
    return numbers;
  }

  private static void requireCount(String field, int keep) {
    if (keep < 1 || keep > MAX_KEEP) {
      throw RefusedException.invalid(field, "must be 1 to %d, not %d".formatted(MAX_KEEP, keep));
    }
  }

  private static Optional<Long> maxWait(RuleChange request, ReplicationRule old) {
    boolean forever = request.waitForever().orElse(false);
    if (forever && request.maxWaitSeconds().isPresent()) {
      throw RefusedException.invalid("maxWaitSeconds", "must not be given with waitForever");
    }
    return forever
        ? Optional.empty()
        : request
            .maxWaitSeconds()
            .map(wait -> seconds("maxWaitSeconds", wait))
            .or(old::maxWaitSeconds);
  }

  private static long seconds(String field, long seconds) {
    if (seconds < 0 || seconds > MAX_TIME.toSeconds()) {
      throw RefusedException.invalid(field, "must be 0 to %d days".formatted(MAX_TIME.toDays()));
    }
    return seconds;
  }
}
