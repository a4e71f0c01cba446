package io.sealift.coordinator.policy.replication;

import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.policy.routing.RuleSourceSelector;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Uplink;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TransferMode;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the copy that a replication rule needs to bring a version to a region, or explains why the
 * copy cannot start now. The engine executes these plans, and the APIs show the explanations.
 *
 * @param hasAgent whether a region has a running agent
 * @param links predicts the state of the link from a source to a target
 */
public record ReplicationPlanner(
    ImageVersions versions,
    ReplicationRule rule,
    CatalogPolicy policy,
    Predicate<RegionId> hasAgent,
    BiFunction<RegionId, RegionId, Reachability> links,
    Instant now) {

  /**
   * The backoff delays after successive failures of a copy. The last delay applies to all further
   * failures.
   */
  private static final List<Duration> RETRY_DELAYS =
      Stream.of(1, 5, 30, 60).map(Duration::ofMinutes).toList();

  /** The state of one version in one region. */
  public sealed interface ReplicaStatus {}

  /** The region has a usable image. */
  public record Present() implements ReplicaStatus {}

  /** A running job is creating the region's image. */
  public record Running() implements ReplicaStatus {}

  /**
   * The region lacks the version, and {@code plan} is a validated copy of it. The caller must still
   * check that the region has a running agent, and is not busy with another version.
   */
  public record ReadyToStart(CopyPlan plan, int tries) implements ReplicaStatus {}

  /**
   * No copy can start now.
   *
   * @param reason one line for users
   */
  public record Blocked(String reason, boolean needsUser, Optional<Remedy> remedy)
      implements ReplicaStatus {
    public Blocked(String reason, boolean needsUser) {
      this(reason, needsUser, Optional.empty());
    }

    Blocked(String reason, Remedy remedy) {
      this(reason, true, Optional.of(remedy));
    }
  }

  private ClusterState state() {
    return versions.state();
  }

  /**
   * Returns the regions that cannot get the version until a user acts, each with the reason, sorted
   * by region id.
   */
  public Map<RegionId, Blocked> stuckRegions(VersionId version, List<RegionId> regions) {
    Map<RegionId, Blocked> stuck = new TreeMap<>();
    for (RegionId region : regions) {
      if (status(version, region) instanceof Blocked blocked && blocked.needsUser()) {
        stuck.put(region, blocked);
      }
    }
    return stuck;
  }

  /**
   * Returns a message if a required region or its hub is offline or has never joined. The message
   * says whether releases wait for the region.
   */
  public Optional<Blocked> absenceBlocker(VersionId version, RegionId region) {
    Optional<RegionId> unjoined = AwaitedRegions.unjoinedOnRouteTo(state(), region);
    if (unjoined.isPresent()) {
      return Optional.of(
          new Blocked(unjoined.get() + " has not joined yet; releases leave it out", false));
    }
    return longestAbsence(region)
        .map(absence ->
            new Blocked(
                describeAbsence(absence, region) + describeEffectOnReleases(version, region),
                false));
  }

  private Optional<RegionAbsence> longestAbsence(RegionId region) {
    if (!rule.covers(region) || rule.optional().contains(region)) {
      return Optional.empty();
    }
    return RegionAbsence.onRouteTo(state(), region).min(Comparator.comparing(RegionAbsence::since));
  }

  private static String describeAbsence(RegionAbsence absence, RegionId region) {
    return (absence.region().equals(region) ? "the region" : "its hub " + absence.region())
        + " is offline";
  }

  private String describeEffectOnReleases(VersionId version, RegionId region) {
    boolean isReleased = versions.find(version.number()).filter(versions::isReleased).isPresent();
    return AwaitedRegions.leavesOut(state(), rule, region)
        ? "; releases leave it out"
        : (isReleased ? "; only later releases wait for it" : "; releases wait for it")
            + waitDeadline(region).map(end -> " until " + ReadableTime.utc(end)).orElse("");
  }

  /**
   * If the region or its hub is offline, returns the time after which versions are released without
   * waiting for the region.
   */
  public Optional<Instant> waitDeadline(RegionId region) {
    return longestAbsence(region)
        .map(absence -> ClockReading.timeOfDay(state(), absence.since()))
        .flatMap(since -> rule.maxWaitSeconds().map(since::plusSeconds));
  }

  /**
   * Returns a blocking reason if the region's bandwidth calendar, or the send limit of its copy's
   * source, is permanently off.
   */
  public Optional<Blocked> bandwidthBlocker(VersionId version, RegionId region) {
    BandwidthCalendar calendar = RegionSettings.of(state(), region).calendar();
    Optional<String> sendOffReason =
        versions
            .in(version, region)
            .flatMap(image -> Uplink.of(state(), new TargetId(image.jobId(), region)))
            .flatMap(uplink ->
                uplink.whyOff(now).filter(reason -> uplink.calendar().nextChange(now).isEmpty()));
    var receiveOffReason =
        calendar.receiveOffReason(region, now).filter(reason -> calendar.nextChange(now).isEmpty());
    return receiveOffReason.or(() -> sendOffReason).map(reason -> new Blocked(reason, false));
  }

  /**
   * Returns the problem that delays a version's release in this region, such as an outage or a
   * failed copy. Empty if the copy is proceeding normally.
   */
  public Optional<Blocked> releaseBlocker(VersionId version, RegionId region) {
    Optional<Version.Copy> lastCopy = Version.of(state(), version).copyTo(region);
    return longestAbsence(region)
        .map(absence -> new Blocked(describeAbsence(absence, region), false))
        .or(() -> bandwidthBlocker(version, region))
        .or(() ->
            lastCopy.isPresent() && status(version, region) instanceof Blocked failed
                ? Optional.of(failed)
                : lastCopy
                    .filter(copy -> copy.tries() > 1)
                    .map(copy -> new Blocked("its copy has failed, and runs again", false)));
  }

  public ReplicaStatus status(VersionId version, RegionId region) {
    if (Restore.awaitsComparison(state(), region)) {
      return new Blocked(Restore.AWAITING_COMPARISON_MESSAGE, false);
    }
    Optional<Image> existingImage =
        versions.in(version, region).filter(image -> !ImageVersions.isFailedOrLost(image));
    if (existingImage.isPresent() && existingImage.get().isBeingCreated()) {
      return new Running();
    }
    Optional<UnusableReason> unusable =
        existingImage
            .flatMap(image -> UnusableReason.of(state(), image))
            .or(() -> UnusableReason.ofRegion(state(), region));
    if (unusable.isPresent()) {
      // DAMAGED and UNREACHABLE need no user action: damage is repaired automatically, and a store
      // becomes reachable again when its agent is back.
      ImageStatus status = unusable.get().status();
      return new Blocked(
          unusable.get().reason(),
          status != ImageStatus.DAMAGED && status != ImageStatus.UNREACHABLE,
          status == ImageStatus.KEY_DISABLED
              ? existingImage.map(this::keyRemedy)
              : Optional.empty());
    }
    if (existingImage.isPresent()) {
      return new Present();
    }
    if (PreexistingSnapshotsMarker.isIn(state(), region)) {
      return new Blocked(
          "the region's store may have it already",
          Remedy.of("to read its store again", "rebuild", "--region", region));
    }
    return planNextAttempt(Version.of(state(), version), region);
  }

  private Remedy keyRemedy(Image image) {
    KeyReference key = image.keyReference();
    List<String> keyArguments =
        KeyDisplayNames.arguments(state(), new KeyId(key.value()), image.region());
    return state().unusableKeyState(key).equals(Optional.of(KeyState.DISABLED))
        ? new Remedy("to enable it", "key enable", keyArguments)
        : new Remedy("to keep the key and its images", "key cancel-deletion", keyArguments);
  }

  private ReplicaStatus planNextAttempt(Version version, RegionId region) {
    Optional<Version.Copy> lastCopy = version.copyTo(region);
    Optional<TargetState> lastState =
        lastCopy
            .flatMap(copy -> state().target(new TargetId(copy.jobId(), region)))
            .map(TargetCopy::state);
    if (ReplicationRetryPolicy.awaitsManualRetry(state(), version.id(), region)) {
      return new Blocked(
          "its copy was cancelled",
          Remedy.of("to start it again", "job retry", lastCopy.orElseThrow().jobId()));
    }
    int tries = lastCopy.map(Version.Copy::tries).orElse(0);
    ReplicaStatus planned = planCopy(version.id(), region, tries);
    if (planned instanceof ReadyToStart
        && lastState.orElse(null) instanceof TargetState.CreateFailed failed) {
      // Use the absolute time since the failure, so that setting the clock back cannot extend the
      // backoff.
      Duration remainingDelay =
          RETRY_DELAYS
              .get(Math.min(tries, RETRY_DELAYS.size()) - 1)
              .minus(Duration.between(failed.since(), now).abs());
      if (remainingDelay.compareTo(Duration.ZERO) > 0) {
        return new Blocked(
            "%s; next try in %d min"
                .formatted(failed.reason(), remainingDelay.minusNanos(1).toMinutes() + 1),
            false);
      }
    }
    return planned;
  }

  /**
   * Returns the version's images that can currently serve as the source of a copy, oldest first.
   */
  public List<Image> sources(VersionId version) {
    return usableImages(version)
        .filter(image -> hasAgent.test(image.region()))
        .sorted(Comparator.comparing(Image::createdAt).thenComparing(Image::imageId))
        .toList();
  }

  /** Returns the images that the region may copy now; see {@link RuleSourceSelector#bestOf}. */
  public List<Image> sources(VersionId version, RegionId region) {
    return selector(version, region).bestOf(sources(version));
  }

  private RuleSourceSelector selector(VersionId version, RegionId region) {
    return new RuleSourceSelector(versions, version, region, source -> links.apply(source, region));
  }

  private ReplicaStatus blockedByHub(RegionId hub, VersionId version) {
    ReplicaStatus hubStatus = status(version, hub);
    if (hubStatus instanceof Blocked blocked) {
      return new Blocked(
          "waits for hub %s: %s".formatted(hub, blocked.reason()),
          blocked.needsUser(),
          blocked.remedy());
    }
    return hubStatus instanceof ReadyToStart
            && !rule.covers(hub)
            && !versions.needsRefill(version, hub)
        ? new Blocked(
            "its hub %1$s does not have it; add %1$s to the rule".formatted(hub),
            Remedy.of("to add it", "image replicate", versions.id().name(), "--add", hub))
        : new Blocked("waits for hub " + hub, false);
  }

  private Stream<Image> usableImages(VersionId version) {
    return versions
        .images(version)
        .filter(image ->
            versions.isUsable(image)
                && ImageStatusResolver.of(state(), image) == ImageStatus.AVAILABLE);
  }

  /**
   * Plans a copy to the region. Each try uses the next source, so that one bad source cannot block
   * the copy.
   */
  private ReplicaStatus planCopy(VersionId version, RegionId region, int tries) {
    List<Image> sources = sources(version, region);
    Optional<RegionId> hub = RegionSettings.of(state(), region).via();
    if (sources.isEmpty() && !sources(version).isEmpty()) {
      return hub.isPresent()
          ? blockedByHub(hub.get(), version)
          : waitsForOpenSource(version, region);
    }
    if (sources.isEmpty()) {
      boolean mayReturn =
          usableImages(version).findAny().isPresent()
              || versions
                  .images(version)
                  .anyMatch(image ->
                      Restore.awaitsComparison(state(), image.region())
                          || ImageStatusResolver.of(state(), image) == ImageStatus.UNREACHABLE);
      return new Blocked(
          mayReturn ? "no region that has it can be reached" : "no region has a usable copy of it",
          !mayReturn);
    }
    Image source = sources.get(tries % sources.size());
    // Choose an encryption key only when replacing a lost image in a region outside the replication
    // rule: reuse that image's key. Elsewhere the rule's key applies by default.
    Optional<KeyReference> key =
        versions
            .in(version, region)
            .map(Image::keyReference)
            .filter(
                lostImageKey -> !rule.covers(region) && !lostImageKey.equals(KeyReference.DEFAULT));
    CopyTargetRequest target =
        CopyTargetRequest.to(region)
            .withEncrypt(key.isPresent() ? Optional.of(true) : Optional.empty())
            .withKeyId(key.filter(KeyReference::isCustomerKey).map(KeyReference::value));
    CopyRequest request =
        CopyRequest.of("rule", source.region().value(), List.of(target))
            .imageId(Optional.of(source.imageId().value()))
            .transfer(rule.transfer().map(TransferMode::lowerCaseName))
            .build();
    try {
      return new ReadyToStart(
          new CopyRequestValidator(state(), policy, 1, versions.id().account())
              .check(request, Set.of(CopyOption.DEFAULT_KEY)),
          tries + 1);
    } catch (RefusedException e) {
      if (e.refusal().reason() == RefusalReason.NO_SUCH_KEY && rule.covers(region)) {
        return new Blocked(
            "the rule's key no longer exists",
            Remedy.of(
                "create a key, and give it to the rule",
                "image replicate",
                versions.id().name(),
                "--add",
                region + "=KEY"));
      }
      boolean isKeyDisabled =
          e.refusal().reason() == RefusalReason.KEY_NOT_ENABLED
              && e.refusal().details().contains(KeyState.DISABLED.description());
      return isKeyDisabled
          ? new Blocked(
              e.refusal().text(),
              Remedy.of(
                  "give the rule another key, or enable this one",
                  "key enable",
                  e.refusal().details().get(0),
                  "--region",
                  region))
          : new Blocked(e.refusal().text(), true, e.refusal().remedy());
    }
  }

  private Blocked waitsForOpenSource(VersionId version, RegionId region) {
    String source =
        selector(version, region).awaitedRegion().map(RegionId::value).orElse("an open region");
    return new Blocked(
        "waits for %s, to spare the uplinks of the sites that have it".formatted(source), false);
  }
}
