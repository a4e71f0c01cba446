package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.DiskLayout;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportAnswer.UnfinishedImport;
import io.sealift.protocol.api.ImportAnswerBuilder;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether an import is a new version, repeats an existing one, or resumes an upload, as
 * {@code docs/guides/files.md} specifies. Has no side effects, so dry runs use it too.
 */
public final class ImportVersionMatcher {
  /** How many versions are searched for unfinished imports, to keep the response small. */
  private static final int MAX_SEARCHED_VERSIONS = 20;

  private final ClusterState state;
  private final ImportRequestValidator validator;
  private final ImportRequest request;
  private final Predicate<Image> isInScope;
  private final Predicate<CopyJobId> controls;
  private final RegionId region;
  private final ImageVersions versions;

  /**
   * Creates a matcher, and refuses malformed request fields. This needs no disk digests, so a
   * client can validate its request before it reads its disk files.
   *
   * @param isInScope whether the scope of the importing access key covers an image
   */
  public ImportVersionMatcher(
      ClusterState state, AccountId account, ImportRequest request, Predicate<Image> isInScope) {
    this(state, account, request, isInScope, _ -> true);
  }

  /**
   * Creates a matcher for an access key that may continue only some imports.
   *
   * @param controls whether the key may continue and cancel a job
   */
  public ImportVersionMatcher(
      ClusterState state,
      AccountId account,
      ImportRequest request,
      Predicate<Image> isInScope,
      Predicate<CopyJobId> controls) {
    this.controls = controls;
    this.state = state;
    this.validator = new ImportRequestValidator(state, account);
    this.request = request;
    this.isInScope = isInScope;
    this.region = validator.requireWellFormed(request);
    this.versions = new ImageVersions(state, new ImageNameId(account, request.name()));
  }

  /**
   * Decides how the import relates to the existing versions.
   *
   * @throws RefusedException with {@code CONFLICT} for a withdrawn build, disks that are not the
   *     version that the request demands, and boot facts that contradict the files.
   */
  public ImportVersionMatch match() {
    if (request.disks().isEmpty()) {
      return matchWithoutDisks();
    }
    Build build = request.build();
    ImportRequestValidator.requireNotWithdrawn(state, versions.id(), "name", build);
    Optional<VersionId> matchingVersion =
        requestedVersion(build).or(() -> findVersionWithBuild(build));
    Optional<ImportVersionMatch> outdated = matchOutdatedUrl(build, matchingVersion);
    if (outdated.isPresent()) {
      return outdated.get();
    }
    Optional<SeedImport> seed =
        matchingVersion.flatMap(version -> SeedImport.of(versions, version, region, isInScope));
    List<Image> running = runningImports(build, seed);
    ImportVersionMatch match =
        running.stream()
            .filter(image -> canContinue(image, seed))
            .findFirst()
            .map(image -> ImportVersionMatch.of(Outcome.CONTINUES, image))
            .orElseGet(() -> matchFinished(matchingVersion, seed).withCompetingImports(running));
    requireRequestedVersion(match);
    return checkBootFacts(
        match.outcome() == Outcome.NEW_VERSION ? withOlderVersion(match, build) : match);
  }

  private ImportVersionMatch withOlderVersion(ImportVersionMatch match, Build build) {
    return olderBuilds()
        .flatMap(builds -> builds.find(build).map(older -> builds.revert(match, older)))
        .orElse(match);
  }

  /**
   * Ends an import from a URL that has an older version. Another region can still get the latest
   * version while a newer one is unreleased.
   */
  private Optional<ImportVersionMatch> matchOutdatedUrl(
      Build build, Optional<VersionId> matchingVersion) {
    int latest = versions.latest().map(Version::number).orElse(0);
    if (!isFromUrl()
        || request.version().isPresent()
        || matchingVersion.filter(version -> version.number() >= latest).isPresent()) {
      return Optional.empty();
    }
    return olderBuilds()
        .flatMap(builds ->
            builds
                .find(build)
                .map(older ->
                    builds.skip(
                        older,
                        version ->
                            matchExistingVersion(version).flatMap(ImportVersionMatch::image))));
  }

  private boolean isFromUrl() {
    return request.importedFrom().flatMap(ImportedFrom::address).isPresent();
  }

  private Optional<OlderBuilds> olderBuilds() {
    return newestFinished().map(newest -> new OlderBuilds(versions, newest));
  }

  private ImportVersionMatch matchFinished(
      Optional<VersionId> matchingVersion, Optional<SeedImport> seed) {
    if (matchingVersion.isEmpty()) {
      return ImportVersionMatch.of(Outcome.NEW_VERSION);
    }
    return seed.map(ImportVersionMatch::ofSeed)
        .or(() -> matchExistingVersion(matchingVersion.get()))
        .map(match -> match.withNotice(olderVersionNotice(matchingVersion.get())))
        .orElseGet(() ->
            ImportVersionMatch.of(Outcome.NEW_VERSION)
                .withNotice(
                    Optional.of(
                        "this build equals %s, but this access key cannot copy it, so a new version is imported"
                            .formatted(matchingVersion.get()))));
  }

  /**
   * Decides an import from the file's checksum or digest alone, so that the client need not
   * download a known file. If that is not enough, asks the client for the disks' digests.
   */
  private ImportVersionMatch matchWithoutDisks() {
    if (request.version().isPresent()) {
      // A request with a version number is a seed import, which must upload the local file.
      return ImportVersionMatch.of(Outcome.DISKS_NEEDED);
    }
    Optional<Build> build = request.digest().or(this::digestOfSameFile).map(request::build);
    build.ifPresent(requestedBuild ->
        ImportRequestValidator.requireNotWithdrawn(state, versions.id(), "name", requestedBuild));
    Optional<VersionId> matchingVersion = build.flatMap(this::findVersionWithBuild);
    Optional<ImportVersionMatch> outdated =
        build.flatMap(known -> matchOutdatedUrl(known, matchingVersion));
    if (outdated.isPresent()) {
      return outdated.get();
    }
    return matchingVersion
        .filter(version ->
            versions.in(version, region).filter(ImportVersionMatcher::isRunningImport).isEmpty())
        .flatMap(this::matchExistingVersion)
        .orElse(ImportVersionMatch.of(Outcome.DISKS_NEEDED));
  }

  /**
   * Returns the digest of a version that was imported from a file with the same checksum. Only the
   * newest version and withdrawn versions are searched, and for a URL the released ones.
   */
  private Optional<ImageDigest> digestOfSameFile() {
    Stream<Version> withdrawn =
        ImageNameRecord.of(state, versions.id()).withdrawn().stream()
            .flatMap(entry -> versions.find(entry.number()).stream());
    Stream<Version> released =
        isFromUrl() ? versions.newestFirst().filter(versions::isReleased) : Stream.empty();
    return Stream.concat(newestFinished().stream(), Stream.concat(withdrawn, released))
        .filter(version -> version.importedFrom().filter(this::isSameFile).isPresent())
        .flatMap(version -> readableImages(version.id()))
        .flatMap(image -> image.digest(state).stream())
        .findFirst();
  }

  private boolean isSameFile(ImportedFrom previousFile) {
    return previousFile.checksum().isPresent()
        && request
            .importedFrom()
            .filter(file ->
                file.checksum().equals(previousFile.checksum())
                    && file.readAs().equals(previousFile.readAs()))
            .isPresent();
  }

  /**
   * Returns the version that the request selects by number, if it has the wanted build, even if all
   * its images are lost. Ignores a duplicate of an earlier version, because the duplicate's digest
   * may be forged.
   */
  private Optional<VersionId> requestedVersion(Build requestedBuild) {
    return request
        .version()
        .flatMap(versions::find)
        .map(Version::id)
        .filter(version -> !versions.duplicates().containsKey(version))
        .filter(version ->
            SeedImport.originals(versions, version)
                .filter(image -> !DigestMismatch.isReportedByOwner(state, image))
                .anyMatch(image -> isBuildOf(image, requestedBuild)));
  }

  /**
   * Returns an existing version that has the same build and a usable image. Ignores images with a
   * reported digest mismatch, so that an import can replace a forged image.
   *
   * <p>In the region where the newest version was imported, only the newest version can match.
   * Importing an old build from a file there creates a new version, which lets a CI job revert a
   * change. In other regions any version can match, because shipping a disk to a site may take
   * days.
   */
  private Optional<VersionId> findVersionWithBuild(Build requestedBuild) {
    boolean isOriginRegion =
        newestFinished()
            .filter(newest -> versions.originRegion(newest.id()).equals(region))
            .isPresent();
    int minVersionNumber = isOriginRegion ? newestFinished().map(Version::number).orElse(0) : 0;
    return versions
        .newestFirst()
        .takeWhile(version -> version.number() >= minVersionNumber)
        .filter(versions::isFinished)
        .map(Version::id)
        .filter(version ->
            versions
                .images(version)
                .filter(versions::isUsable)
                .filter(image -> !DigestMismatch.isReportedByOwner(state, image))
                .anyMatch(image -> isBuildOf(image, requestedBuild)))
        // Prefer a version that the region has, then the oldest. A newer one might only claim this
        // digest. If we seeded it, a repair would send the real data to the forger's region.
        .min(
            Comparator.<VersionId, Boolean>comparing(
                    version -> versions.in(version, region).filter(Image::isFinished).isEmpty())
                .thenComparingInt(VersionId::number));
  }

  /**
   * Returns the running imports of the same build, which the request may resume. Ignores an import
   * of a new version if a newer version has finished since, because the resumed import could no
   * longer become the latest version.
   */
  private List<Image> runningImports(Build build, Optional<SeedImport> seed) {
    Stream<Image> newVersionImages =
        versions
            .newestFirst()
            .takeWhile(version -> !versions.isFinished(version))
            .flatMap(version -> versions.images(version.id()));
    return Stream.concat(newVersionImages, seed.flatMap(SeedImport::replaced).stream())
        .filter(image -> isRunningImport(image) && isInScope.test(image))
        .filter(image -> isBuildOf(image, build))
        .toList();
  }

  /**
   * Whether the image has the wanted build. For an unsigned version, all boot facts are compared,
   * even those that the request omits. Otherwise an attacker with a stolen access key could plant
   * boot facts that a publisher later signs unknowingly.
   */
  private boolean isBuildOf(Image image, Build requestedBuild) {
    return image
        .build(state)
        .filter(requestedBuild::matches)
        .filter(build ->
            !Version.of(state, image.version()).has(Version.Status.UNSIGNED)
                || build.isSameAs(validator.newTraits(request).buildOf(requestedBuild.digest())))
        .isPresent();
  }

  private static boolean isRunningImport(Image image) {
    return image.isBeingCreated() && image.onlyClaimsDigest();
  }

  /** Whether region, key, label and file match this upload. A seed needs only the first two. */
  private boolean canContinue(Image image, Optional<SeedImport> seed) {
    Version version = Version.of(state, image.version());
    boolean isSeedTarget = seed.flatMap(SeedImport::replaced).equals(Optional.of(image));
    return image.region().equals(region)
        && controls.test(image.jobId())
        && hasRequestedKey(image)
        && (isSeedTarget
            || (version.label().equals(request.label())
                && version.importedFrom().equals(request.importedFrom())));
  }

  /** Whether the image uses the requested encryption key. True if the request names none. */
  private boolean hasRequestedKey(Image image) {
    return validator.requestedKey(request, region).map(image.keyReference()::equals).orElse(true);
  }

  /**
   * Returns the verdict for an import that matches an existing version: either the region is up to
   * date, or the version must be copied there. {@link CopyRequestValidator} refuses that copy if
   * the region's image uses another key, or cannot be used.
   *
   * @return empty if the access key may read no image of the version
   */
  private Optional<ImportVersionMatch> matchExistingVersion(VersionId version) {
    return readableImages(version)
        .min(
            Comparator.<Image, Boolean>comparing(image -> !image.region().equals(region))
                .thenComparing(image -> !versions.isUsable(image))
                .thenComparing(image -> RegionAbsence.of(state, image.region()).isPresent()))
        .map(image ->
            ImportVersionMatch.of(
                image.region().equals(region) && hasRequestedKey(image)
                    ? Outcome.UP_TO_DATE
                    : Outcome.COPIES,
                image));
  }

  /** Returns the version's complete images in the access key's scope. Includes offline regions. */
  private Stream<Image> readableImages(VersionId version) {
    Set<ImageStatus> completeStatuses = Set.of(ImageStatus.AVAILABLE, ImageStatus.UNREACHABLE);
    return versions
        .images(version)
        .filter(isInScope)
        .filter(image -> completeStatuses.contains(ImageStatusResolver.of(state, image)));
  }

  /**
   * Checks the import's boot facts. If they conflict with those of a finished version with the same
   * content, the verdict gets a warning and the import is not refused.
   */
  private ImportVersionMatch checkBootFacts(ImportVersionMatch match) {
    BootFactsResolver bootFacts = new BootFactsResolver(request);
    Optional<Image> matchingImage = match.image().or(() -> match.seed().map(SeedImport::original));
    bootFacts.requireCompatibleBootMode(
        matchingImage
            .map(image -> BootFacts.of(state, image))
            .or(() -> BootFacts.ofNewest(versions)));
    if (matchingImage.isEmpty()) {
      return match
          .withNotice(new NextVersionValidator(versions, request).requireCompatible())
          .withNotice(bootFacts.resolve(BootFacts.ofNewest(versions)).notice());
    }
    BootFacts facts = BootFacts.of(state, matchingImage.get());
    return match.withNotice(
        versions.isFinished(Version.of(state, facts.version()))
            ? bootFacts.findConflict(facts)
            : bootFacts.checkResumedImport(facts));
  }

  private Optional<String> olderVersionNotice(VersionId matchingVersion) {
    return newestFinished()
        .map(Version::id)
        .filter(newest -> newest.number() > matchingVersion.number())
        .map(newest ->
            "this build equals an older version, %s; to make it the newest one, import it where %s was imported"
                .formatted(matchingVersion, newest));
  }

  /**
   * Returns the newest finished version, skipping unsigned ones. An unsigned version may come from
   * a stolen access key. If it counted, re-importing an unchanged build would create a new version,
   * and retention would delete older ones.
   */
  private Optional<Version> newestFinished() {
    return versions
        .newestFirst()
        .filter(version -> versions.isFinished(version) && !version.has(Version.Status.UNSIGNED))
        .findFirst();
  }

  private void requireRequestedVersion(ImportVersionMatch match) {
    Optional<Integer> matchedNumber = match.version().map(VersionId::number);
    if (request.version().isPresent() && !request.version().equals(matchedNumber)) {
      String description =
          matchedNumber
              .map("is version %d"::formatted)
              .orElse(
                  "equals no version that this access key can fill"
                      + " here (without the number, it becomes a new version)");
      throw RefusedException.conflict("name", "the file " + description)
          .remedy(
              "compare its digest and copies with",
              "image show",
              request.name() + ":" + request.version().get());
    }
  }

  /**
   * Returns what a publisher must sign for this import. Empty while its disks are not known, and if
   * it creates nothing because it is outdated.
   */
  public Optional<PublisherStatement> statement(ImportVersionMatch match) {
    if (match.outcome() == Outcome.OLDER_VERSION) {
      return Optional.empty();
    }
    if (match.outcome() == Outcome.NEW_VERSION) {
      return Optional.of(
          VersionNumbering.next(state, versions.id())
              .statement(validator.newTraits(request).buildOf(request.build().digest())));
    }
    return match
        .image()
        .or(() -> match.seed().map(SeedImport::original))
        .flatMap(image -> image.build(state).map(image.version()::statement));
  }

  /** Returns the response to a dry run of the import, including the statement to sign. */
  public ImportAnswer dryRun() {
    ImportVersionMatch match = match();
    return toResponse(match).withToSign(statement(match).map(this::toSign));
  }

  /** Returns the defects that the next version may have, because its predecessor has them. */
  public List<DiskLayout.DiskDefect> allowedDefects() {
    return new NextVersionValidator(versions, request).allowedDefects();
  }

  private ImportAnswer.ToSign toSign(PublisherStatement statement) {
    Version version = Version.of(state, versions.id().version(statement.version()));
    return new ImportAnswer.ToSign(
        statement.owner(),
        statement.version(),
        statement.build(),
        versions.signatures(version).map(PublisherSignature::signer).toList());
  }

  /** Converts the match to the API's response. The caller adds the job, if it starts one. */
  public ImportAnswer toResponse(ImportVersionMatch match) {
    return ImportAnswerBuilder.builder()
        .outcome(match.outcome())
        .name(request.name())
        .version(match.version().map(VersionId::number))
        .notices(match.notices())
        .olderVersion(match.olderVersion().map(VersionId::number))
        .unfinished(unfinishedImports(match.version()))
        .build();
  }

  /**
   * Returns the unfinished imports of this image name in the region, except the import of version
   * {@code excludedVersion}.
   */
  public List<UnfinishedImport> unfinishedImports(Optional<VersionId> excludedVersion) {
    return versions
        .newestFirst()
        .limit(MAX_SEARCHED_VERSIONS)
        .filter(version -> !excludedVersion.equals(Optional.of(version.id())))
        .flatMap(version -> versions.in(version.id(), region).stream())
        .filter(image ->
            isRunningImport(image) && isInScope.test(image) && controls.test(image.jobId()))
        .map(image -> new UnfinishedImport(image.version().number(), image.jobId()))
        .toList();
  }
}
