package io.sealift.coordinator.decision.consequence;

import io.sealift.coordinator.decision.consequence.NameOutlook.VersionFacts;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.Consequence.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares one name before and after a request.
 *
 * @param versions reads the state after the request
 * @param prefix the owner and a slash if the name is of another account than the caller's
 */
record NameConsequences(
    ImageVersions versions, String prefix, NameOutlook before, NameOutlook after) {

  List<Consequence> list() {
    List<Consequence> list = new ArrayList<>();
    latestChange().ifPresent(list::add);
    list.addAll(pilotChanges());
    for (VersionFacts old : before.versions().values()) {
      list.addAll(losses(old, Optional.ofNullable(after.versions().get(old.number()))));
    }
    for (VersionFacts facts : after.versions().values()) {
      Optional<VersionFacts> old = Optional.ofNullable(before.versions().get(facts.number()));
      if (facts.isComing()
          && old.filter(VersionFacts::isComing).isEmpty()
          && facts.number() > after.latestNumber()) {
        list.addAll(arrival(facts.version()));
      }
      old.flatMap(earlier -> statusChange(earlier.version(), facts.version())).ifPresent(list::add);
      old.ifPresent(earlier -> list.addAll(changesBehindLatest(earlier.version(), facts)));
    }
    after.expired().forEach((number, regions) -> expiry(number, regions).ifPresent(list::add));
    if (before.rule().isPresent() && after.rule().isEmpty() && !after.hasVersions()) {
      list.add(
          Consequence.of(
              Kind.RULE_ENDS, name(), "the replication rule of %s ends".formatted(name())));
    }
    return list;
  }

  private String name() {
    return prefix + versions.id().name();
  }

  private String version(int number) {
    return name() + ":" + number;
  }

  /** The first version of a name replaces nothing, so it is no more than the request's purpose. */
  private Optional<Consequence> latestChange() {
    if (before.latestNumber() == after.latestNumber() || !before.hasVersions()) {
      return Optional.empty();
    }
    if (after.latest().isEmpty()) {
      return Optional.of(
          Consequence.of(
              Kind.LATEST_CHANGES,
              name(),
              "%s has no latest version, so hosts stop offering it".formatted(name())));
    }
    VersionFacts latest = after.latest().get();
    List<RegionId> lacking =
        Stream.concat(
                before.latest().stream().flatMap(old -> old.stored().stream()),
                after.rule().stream()
                    .flatMap(rule -> rule.required(versions.state().regions()).stream()))
            .filter(region ->
                versions.state().regions().contains(region) && !latest.usable().contains(region))
            .distinct()
            .sorted()
            .toList();
    Consequence change =
        Consequence.of(
            Kind.LATEST_CHANGES,
            name(),
            becomesLatest(latest.version(), "")
                + (lacking.isEmpty() ? "" : "; it is not in " + ShortList.of(lacking)));
    return Optional.of(
        lacking.isEmpty() || after.rule().isPresent()
            ? change
            : change.remedy(
                "to copy it",
                "image copy",
                name(),
                "--to",
                lacking.stream().map(RegionId::value).collect(Collectors.joining(","))));
  }

  private String becomesLatest(Version version, String when) {
    // The answer to an import says this itself, and also knows deleted versions.
    boolean isNew =
        after.versions().containsKey(version.number())
            && !before.versions().containsKey(version.number())
            && versions.builds(version.id()).findAny().isPresent();
    Optional<Version> equal =
        isNew
            ? versions.withSameBuild(version).reversed().stream()
                .filter(other -> other.number() < version.number() && versions.isFinished(other))
                .findFirst()
            : Optional.empty();
    return version(version.number())
        + " becomes the latest version"
        + before.latest().map(old -> " in place of " + version(old.number())).orElse("")
        + when
        + equal.map(other -> "; it equals " + version(other.number())).orElse("");
  }

  private List<Consequence> pilotChanges() {
    Map<Integer, List<RegionId>> regionsByVersion = new TreeMap<>();
    Set<RegionId> pilots = new TreeSet<>(before.pilots());
    pilots.addAll(after.pilots());
    pilots.retainAll(versions.state().regions());
    for (RegionId region : pilots) {
      boolean isTesting =
          before.offeredIn(region) != before.latestNumber()
              || after.offeredIn(region) != after.latestNumber();
      if (isTesting && before.offeredIn(region) != after.offeredIn(region)) {
        regionsByVersion
            .computeIfAbsent(after.offeredIn(region), _ -> new ArrayList<>())
            .add(region);
      }
    }
    return regionsByVersion.entrySet().stream()
        .map(entry ->
            Consequence.of(
                Kind.PILOT_VERSION_CHANGES,
                name(),
                "hosts in %s %s"
                    .formatted(
                        ShortList.of(entry.getValue()),
                        entry.getKey() == 0
                            ? withoutPilotVersion()
                            : "change to " + version(entry.getKey()))))
        .toList();
  }

  /** Hosts remove a name only for a withdrawal or a deletion. */
  private String withoutPilotVersion() {
    int tested = before.pilotVersion().orElse(0);
    return versions.find(tested).filter(version -> !version.has(Status.WITHDRAWN)).isPresent()
        ? "keep %s until you withdraw it, because there is no released version"
            .formatted(version(tested))
        : "stop offering " + name();
  }

  /** A region that lacks the latest version follows the release or withdrawal of an older one. */
  private List<Consequence> changesBehindLatest(Version old, VersionFacts facts) {
    boolean isReleased = facts.version().has(Status.RELEASED);
    if (isReleased == old.has(Status.RELEASED)
        || facts.number() >= (isReleased ? after : before).latestNumber()) {
      return List.of();
    }
    Map<String, List<RegionId>> regionsByChange = new TreeMap<>();
    for (RegionId region : facts.stored()) {
      int offered = versions.latestIn(region).map(image -> image.version().number()).orElse(0);
      if (offered <= facts.number()) {
        regionsByChange
            .computeIfAbsent(
                isReleased ? "change to " + version(offered) : fallback(region),
                _ -> new ArrayList<>())
            .add(region);
      }
    }
    return regionsByChange.entrySet().stream()
        .map(entry ->
            Consequence.of(
                Kind.REGION_VERSION_CHANGES,
                name(),
                "hosts in %s %s".formatted(ShortList.of(entry.getValue()), entry.getKey())))
        .toList();
  }

  private List<Consequence> losses(VersionFacts old, Optional<VersionFacts> remaining) {
    String version = version(old.number());
    List<RegionId> stored = remaining.map(VersionFacts::stored).orElse(List.of());
    List<RegionId> emptied =
        old.stored().stream().filter(region -> !stored.contains(region)).toList();
    if (emptied.isEmpty()) {
      return List.of();
    }
    List<RegionId> surviving = remaining.map(VersionFacts::surviving).orElse(List.of());
    if (stored.isEmpty() || (!old.surviving().isEmpty() && surviving.isEmpty())) {
      return List.of(
          Consequence.of(Kind.LAST_COPY_GOES, version, lastCopyText(old, emptied, stored)));
    }
    return emptied.stream()
        .filter(region ->
            old.version().pinned()
                || before.offeredIn(region) == old.number()
                || wasUsedIn(region, old))
        .map(region ->
            Consequence.of(
                Kind.COPY_GOES,
                version,
                "%s loses its copy of %s%s, which stays in %s%s"
                    .formatted(
                        region,
                        old.version().pinned() ? "the pinned " : "",
                        version,
                        ShortList.of(surviving.isEmpty() ? stored : surviving),
                        // Hosts go back only if the whole version is withdrawn or deleted.
                        wasUsedIn(region, old)
                            ? "; hosts there keep it, but new ones get " + offerIn(region)
                            : "")))
        .toList();
  }

  private String lastCopyText(VersionFacts old, List<RegionId> emptied, List<RegionId> stored) {
    Optional<VersionId> renamed =
        old.images().stream()
            .flatMap(id -> versions.state().image(id).stream())
            .map(Image::version)
            .filter(id -> !id.equals(old.version().id()))
            .findFirst();
    String loss =
        "%s loses its last %s, in %s"
            .formatted(
                version(old.number()),
                (stored.isEmpty() ? "" : "lasting ") + (emptied.size() == 1 ? "copy" : "copies"),
                ShortList.of(emptied));
    return loss
        + renamed.map(id -> ", which becomes " + prefix + id).orElse("")
        + (stored.isEmpty()
            ? ""
            : "; what remains in %s is damaged, or its key will be deleted"
                .formatted(ShortList.of(stored)));
  }

  private boolean wasUsedIn(RegionId region, VersionFacts old) {
    return versions.state().regions().contains(region)
        && versions.isOfferedIn(old.version(), region)
        && versions
            .latestIn(region)
            .filter(image ->
                image.version().number() > old.number()
                    || (image.version().number() == old.number()
                        && !ImageVersions.isFailedOrLost(image)))
            .isEmpty();
  }

  private Optional<String> offeredVersion(RegionId region) {
    return versions
        .latestIn(region)
        .filter(image -> !ImageVersions.isFailedOrLost(image))
        .map(image -> version(image.version().number()));
  }

  private String offerIn(RegionId region) {
    return offeredVersion(region).orElse("no version");
  }

  private String fallback(RegionId region) {
    return offeredVersion(region)
        .map(version -> "go back to " + version)
        .orElse("stop offering " + name());
  }

  /** Lists what follows from a version that the request puts on its way to a release. */
  private List<Consequence> arrival(Version version) {
    List<Consequence> list = new ArrayList<>();
    boolean isUnsigned = versions.lacksSignature(version);
    if (before.hasVersions()) {
      String when;
      if (isUnsigned) {
        when = " once it is signed";
      } else if (version.needsApproval()
          || after.rule().filter(ReplicationRule::manual).isPresent()) {
        when = " once it is approved";
      } else {
        when =
            after.rule().isPresent()
                ? " once the regions of its rule have it"
                : " once it is complete";
      }
      list.add(Consequence.of(Kind.LATEST_CHANGES, name(), becomesLatest(version, when)));
    }
    List<RegionId> further =
        after.rule().stream()
            .flatMap(rule -> rule.regions(versions.state().regions()).stream())
            .filter(region -> versions.in(version.id(), region).isEmpty())
            .toList();
    if (!further.isEmpty()) {
      list.add(
          Consequence.of(
              Kind.COPIES_START,
              version(version.number()),
              "the rule of %s copies %s to %s%s"
                  .formatted(
                      name(),
                      version(version.number()),
                      ShortList.of(further),
                      isUnsigned ? " once it is signed" : "")));
    }
    return list;
  }

  private Optional<Consequence> statusChange(Version old, Version version) {
    String subject = version(version.number());
    if (version.isHeld()
        && !old.isHeld()
        && version.status().isOpen()
        && version.number() > after.latestNumber()) {
      return Optional.of(
          Consequence.of(Kind.RELEASE_HELD, subject, subject + " stays unreleased")
              .remedy("to release it", "image release", subject));
    }
    if (version.has(Status.SKIPPED) && old.has(Status.RELEASED)) {
      return Optional.of(
          Consequence.of(
                  Kind.VERSION_SET_ASIDE,
                  subject,
                  subject + " is skipped, because it is not complete")
              .remedy("to use it later", "image release", subject));
    }
    List<String> others =
        isNewlyWithdrawn(version.number())
            ? after.versions().keySet().stream()
                .filter(number -> number < version.number() && isNewlyWithdrawn(number))
                .map(this::version)
                .toList()
            : List.of();
    return others.stream()
        .findFirst()
        .map(other ->
            Consequence.of(
                Kind.VERSION_SET_ASIDE,
                subject,
                "%s and %s are the same build, so both are withdrawn".formatted(other, subject)));
  }

  private boolean isNewlyWithdrawn(int number) {
    Predicate<NameOutlook> isWithdrawn =
        outlook ->
            Optional.ofNullable(outlook.versions().get(number))
                .filter(facts -> facts.version().has(Status.WITHDRAWN))
                .isPresent();
    return isWithdrawn.test(after) && !isWithdrawn.test(before);
  }

  /** A shorter grace period also counts, because it brings a deletion forward. */
  private Optional<Consequence> expiry(int number, List<RegionId> regions) {
    long grace = after.rule().orElseThrow().graceSeconds();
    if (before.expired().getOrDefault(number, List.of()).containsAll(regions)
        && before.rule().orElseThrow().graceSeconds() <= grace) {
      return Optional.empty();
    }
    return Optional.of(
        Consequence.of(
            Kind.VERSION_EXPIRES,
            version(number),
            "the rule deletes %s in %s%s"
                .formatted(
                    version(number),
                    ShortList.of(regions),
                    grace == 0 ? "" : " after its grace period")));
  }
}
