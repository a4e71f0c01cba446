package io.sealift.coordinator.problem;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.Plurals;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Finds problems of images, such as damaged or lost ones. Each problem belongs to the images'
 * owner, and is hidden from other ordinary accounts.
 *
 * @param isLinkClosed tests whether the link from a source region to a target region is closed
 * @param isCopyPlanned tests whether a rule will copy a lost image's version to its region again
 */
record ImageChecks(
    ClusterState state,
    BiPredicate<RegionId, RegionId> isLinkClosed,
    BiPredicate<ImageVersions, Image> isCopyPlanned) {
  private static final int MAX_LISTED = 10;

  void checkRegion(RegionJson regionJson, List<ProblemFinding> findings) {
    RegionId region = regionJson.region();
    state.health().damaged(region).stream()
        .flatMap(id -> state.snapshot(id).stream())
        .collect(groupingBy(Snapshot::account, TreeMap::new, toList()))
        .forEach((owner, disks) -> findings.add(damagedFinding(region, owner, disks)));
    state.images().ownedBy(owner -> true, region, ImageStatus.LOST).stream()
        .filter(this::isStillNeeded)
        .collect(groupingBy(Image::account, TreeMap::new, toList()))
        .forEach((owner, images) -> findings.add(lostFinding(region, owner, images)));
    if (regionJson.keyProtection().filter(keys -> keys.unprotectedSnapshots() > 0).isPresent()) {
      for (Account account : state.all(Account.class, Account.KIND)) {
        unprotectedFinding(region, account.accountId()).ifPresent(findings::add);
      }
    }
  }

  private ProblemFinding damagedFinding(RegionId region, AccountId owner, List<Snapshot> disks) {
    List<Image> images = state.images().ownedBy(owner::equals, region, ImageStatus.DAMAGED);
    String description = Plurals.of(disks.size(), "damaged disk");
    ProblemFinding finding =
        ownerFinding(ProblemCode.DISKS_DAMAGED, region, owner, description, images);
    disks.forEach(disk -> disk.damage().ifPresent(damage -> finding.since(damage.since())));
    if (!images.isEmpty()) {
      finding.remedy(repairRemedy("to repair an image, or to see why that fails", images.get(0)));
    }
    boolean isBeingRepaired =
        disks.stream().allMatch(disk -> Repair.runningTarget(state, disk).isPresent());
    return isBeingRepaired ? finding.warning() : finding;
  }

  /**
   * Reports regions from which readers got bytes that do not match the digest, with one problem per
   * region and image owner.
   */
  void checkFaultySources(List<ProblemFinding> findings) {
    Map<String, List<DigestMismatch>> groups = new TreeMap<>();
    for (DigestMismatch report : state.all(DigestMismatch.class, DigestMismatch.KIND)) {
      state
          .snapshot(report.snapshotId())
          .map(disk -> disk.account() + "/" + disk.region())
          .ifPresent(group -> groups.computeIfAbsent(group, key -> new ArrayList<>()).add(report));
    }
    groups.values().forEach(reports -> findings.add(faultySourceFinding(reports)));
  }

  private ProblemFinding faultySourceFinding(List<DigestMismatch> reports) {
    List<Snapshot> disks =
        reports.stream()
            .map(DigestMismatch::snapshotId)
            .distinct()
            .flatMap(id -> state.snapshot(id).stream())
            .toList();
    AccountId owner = disks.get(0).account();
    RegionId region = disks.get(0).region();
    List<Image> images =
        disks.stream()
            .flatMap(disk -> state.images().usingSnapshot(disk.snapshotId()).stream())
            .distinct()
            .flatMap(id -> state.image(id).stream())
            .toList();
    // If a reporter belongs to another account, show only that account, to hide the reporter's
    // access key from the image's owner.
    List<String> reporters =
        reports.stream()
            .map(DigestMismatch::reporter)
            .map(reporter ->
                reporter.account().equals(owner)
                    ? reporter.name()
                    : "account " + reporter.account())
            .distinct()
            .toList();
    String description =
        "%s from which %s got wrong bytes"
            .formatted(Plurals.of(disks.size(), "disk"), joinLimited(reporters.stream()));
    ProblemFinding finding =
        ownerFinding(ProblemCode.SOURCE_FAULTY, region, owner, description, images);
    reports.forEach(report -> finding.since(report.since()));
    if (!images.isEmpty()) {
      finding.remedy(
          Remedy.of(
              "remove the region if you do not trust it; otherwise check each image and use it"
                  + " again",
              "image verify",
              images.get(0).version(),
              "--region",
              region));
    }
    // Raise an alarm only if the owner's account reported the mismatch; other accounts can cause
    // only a warning. Disks already marked as damaged are reported separately.
    boolean needsPerson =
        disks.stream().anyMatch(disk -> disk.status() == Snapshot.Status.AVAILABLE)
            && reports.stream().anyMatch(report -> report.reporter().account().equals(owner));
    return needsPerson ? finding : finding.warning();
  }

  static String joinLimited(Stream<String> names) {
    List<String> listed = names.limit(MAX_LISTED + 1).toList();
    return listed.size() > MAX_LISTED
        ? String.join(", ", listed.subList(0, MAX_LISTED)) + " and more"
        : String.join(", ", listed);
  }

  /**
   * Whether a lost image is still needed. False for an expired or withdrawn version, and for a
   * version that has since been copied to the region again.
   */
  private boolean isStillNeeded(Image lost) {
    Version version = Version.of(state, lost.version());
    return !version.has(Version.Status.WITHDRAWN)
        && !version.expiredAt().containsKey(lost.region())
        && new ImageVersions(state, version.id().nameId())
            .images(version.id())
            .noneMatch(other ->
                other.region().equals(lost.region()) && other.status() == ImageStatus.AVAILABLE);
  }

  private ProblemFinding lostFinding(RegionId region, AccountId owner, List<Image> images) {
    String description = Plurals.of(images.size(), "lost image");
    Optional<Image> needingPerson =
        images.stream().filter(image -> !isReturning(image)).findFirst();
    if (needingPerson.isEmpty()) {
      return ownerFinding(
              ProblemCode.IMAGES_LOST,
              region,
              owner,
              description + ", which a copy is bringing back",
              images)
          .warning();
    }
    Image first = needingPerson.get();
    ProblemFinding finding =
        ownerFinding(ProblemCode.IMAGES_LOST, region, owner, description, images)
            .remedy(remedyFor(first));
    // A version that all regions have lost is one problem, of the first region.
    images.stream()
        .map(image -> regionsIfLostEverywhere(image).stream().findFirst())
        .distinct()
        .forEach(firstRegion ->
            finding.causedBy(
                firstRegion
                    .map(regionId ->
                        RootCauseAnalysis.in(regionId, ProblemCode.IMAGES_LOST)
                            .and(cause -> cause.isOwnedBy(owner)))
                    .orElse(RootCauseAnalysis.NONE)));
    return finding;
  }

  /**
   * Whether a copy of the lost image's version to its region runs, or a rule is about to start one.
   */
  private boolean isReturning(Image lost) {
    ImageVersions versions = new ImageVersions(state, lost.version().nameId());
    return versions
            .images(lost.version())
            .anyMatch(image -> image.region().equals(lost.region()) && image.isBeingCreated())
        || isCopyPlanned.test(versions, lost);
  }

  /**
   * Returns the regions that have lost this image's version, or none if one can still supply it.
   */
  private List<RegionId> regionsIfLostEverywhere(Image lost) {
    ImageVersions versions = new ImageVersions(state, lost.version().nameId());
    return versions.images(lost.version()).anyMatch(versions::seemsUsable)
        ? List.of()
        : versions
            .images(lost.version())
            .filter(image -> image.status() == ImageStatus.LOST)
            .map(Image::region)
            .distinct()
            .sorted()
            .toList();
  }

  private Remedy remedyFor(Image lost) {
    ImageVersions versions = new ImageVersions(state, lost.version().nameId());
    List<Image> sources = versions.images(lost.version()).filter(versions::isUsable).toList();
    if (sources.isEmpty()) {
      return giveUpRemedy(versions, lost);
    }
    return sources.stream().allMatch(source -> isLinkClosed.test(source.region(), lost.region()))
        ? Remedy.of(
            "it cannot reach a region with a copy, so export that there, and import the file",
            "image import",
            "FILE",
            "--name",
            lost.version(),
            "--region",
            lost.region())
        : repairRemedy("repair each from another region, or else delete it", lost);
  }

  /** Chooses a command that is not refused: a pin or a rule protects a version's last image. */
  private Remedy giveUpRemedy(ImageVersions versions, Image lost) {
    VersionId version = lost.version();
    String purpose = "no region has a usable copy; import its file as %s, or ".formatted(version);
    boolean isLostEverywhere =
        versions.images(version).allMatch(image -> image.status() == ImageStatus.LOST);
    if (isLostEverywhere && Version.of(state, version).pinned()) {
      return Remedy.of(purpose + "unpin it, and then give it up", "image unpin", version);
    }
    boolean needsWholeVersion = versions.rule().isPresent() || versions.images(version).count() > 1;
    return Remedy.of(
        purpose + "give it up",
        "image delete",
        isLostEverywhere && needsWholeVersion ? version : lost.imageId());
  }

  private static Remedy repairRemedy(String purpose, Image image) {
    return Remedy.of(purpose, "image repair", image.version(), "--region", image.region());
  }

  private Optional<ProblemFinding> unprotectedFinding(RegionId region, AccountId owner) {
    long disks = state.protection().unprotectedSnapshots(region, owner::equals);
    if (disks == 0) {
      return Optional.empty();
    }
    String description =
        "%s (%s) that Vault does not protect yet"
            .formatted(
                Plurals.of(
                    state.protection().unprotectedImages(region, owner::equals), "older image"),
                Plurals.of(disks, "disk"));
    List<Image> examples =
        state.protection().unprotectedExamples(region, owner::equals, MAX_LISTED + 1);
    return Optional.of(
        ownerFinding(ProblemCode.IMAGES_UNPROTECTED, region, owner, description, examples)
            .warning()
            .remedy(
                Remedy.of(
                    "copy each (with its own key, if it has one), then delete the original",
                    "image copy",
                    "IMAGE",
                    "--to",
                    region + "=service",
                    "--name",
                    "NEW_NAME")));
  }

  /**
   * Creates a finding for the images' owner. Access keys with a scope do not see it, because the
   * images might be outside that scope.
   *
   * @param description completes the sentence "In region R, account A has"
   */
  private static ProblemFinding ownerFinding(
      ProblemCode code, RegionId region, AccountId owner, String description, List<Image> images) {
    String names =
        joinLimited(
            images.stream().map(image -> "%s (%s)".formatted(image.version(), image.imageId())));
    String message =
        "In region %s, account %s has %s%s."
            .formatted(region, owner, description, images.isEmpty() ? "" : ": " + names);
    String headline =
        switch (code) {
          case DISKS_DAMAGED -> " has damaged disks";
          case SOURCE_FAULTY -> " is a faulty source";
          case IMAGES_LOST -> " has lost images";
          default -> " has images outside Vault";
        };
    return new ProblemFinding(code, owner + "/" + region, region + headline)
        .detail(message)
        .in(region)
        .ownedBy(owner, Optional.empty())
        .shownTo(caller -> caller.account().equals(owner) && caller.scope().isEmpty());
  }
}
