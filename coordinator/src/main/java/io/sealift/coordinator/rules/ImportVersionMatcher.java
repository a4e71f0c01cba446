package io.sealift.coordinator.rules;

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
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportAnswer.UnfinishedImport;
import io.sealift.protocol.api.ImportAnswerBuilder;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.publisher.PublisherSignature;
import io.sealift.security.publisher.PublisherStatement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether an import is a new version, repeats an existing one, or resumes an upload, as
 * {@code docs/reference/versions.md} specifies. Has no side effects, so dry runs use it too.
 */
public final class ImportVersionMatcher {
  /** How many versions are searched for unfinished imports, to keep the response small. */
  private static final int LISTED_VERSIONS = 20;

  private final ClusterState state;
  private final ImportRequestValidator rules;
  private final ImportRequest request;
  private final Predicate<Image> isInScope;
  private final RegionId region;
  private final ImageVersions named;

  /**
   * Creates a matcher, and refuses malformed request fields. This needs no disk digests, so a
   * client can validate its request before it reads its disk files.
   *
   * @param isInScope whether the scope of the importing access key covers an image
   */
  public ImportVersionMatcher(
      ClusterState state, AccountId account, ImportRequest request, Predicate<Image> isInScope) {
    this.state = state;
    this.rules = new ImportRequestValidator(state, account);
    this.request = request;
    this.isInScope = isInScope;
    this.region = rules.requireWellFormed(request);
    this.named = new ImageVersions(state, new ImageNameId(account, request.name()));
  }

  /**
   * Decides how the import relates to the existing versions.
   *
   * @throws RefusedException with {@code CONFLICT} for a withdrawn build, disks that are not the
   *     version that the request demands, and boot facts that contradict the files.
   */
  public ImportVersionMatch verdict() {
    if (request.disks().isEmpty()) {
      return ofUnreadFile();
    }
    Build build = request.build();
    ImportRequestValidator.requireNotWithdrawn(state, named.id(), "name", build);
    Optional<VersionId> equal = demandedVersion(build).or(() -> equalVersion(build));
    Optional<SeedImport> seed =
        equal.flatMap(version -> SeedImport.of(named, version, region, isInScope));
    List<Image> running = runningImports(build, seed);
    ImportVersionMatch verdict =
        running.stream()
            .filter(image -> canContinue(image, seed))
            .findFirst()
            .map(image -> ImportVersionMatch.of(Outcome.CONTINUES, image))
            .orElseGet(() -> ofFinished(equal, seed).withRivals(running));
    requireDemandedVersion(verdict);
    return withBootFacts(verdict);
  }

  private ImportVersionMatch ofFinished(Optional<VersionId> equal, Optional<SeedImport> seed) {
    if (equal.isEmpty()) {
      return ImportVersionMatch.of(Outcome.NEW_VERSION);
    }
    return seed.map(ImportVersionMatch::filling)
        .or(() -> unchanged(equal.get()))
        .map(verdict -> verdict.withNotice(olderThanNewest(equal.get())))
        .orElseGet(
            () ->
                ImportVersionMatch.of(Outcome.NEW_VERSION)
                    .withNotice(
                        Optional.of(
                            "this build equals %s, but this access key cannot copy it, so a new version is imported"
                                .formatted(equal.get()))));
  }

  /**
   * Decides an import from the file's checksum or digest alone, so that the client need not
   * download a known file. If that is not enough, asks the client for the disks' digests.
   */
  private ImportVersionMatch ofUnreadFile() {
    if (request.version().isPresent()) {
      // A request with a version number is a seed import, which must upload the local file.
      return ImportVersionMatch.of(Outcome.DISKS_NEEDED);
    }
    Optional<Build> build = request.digest().or(this::digestOfSameFile).map(request::build);
    build.ifPresent(
        known -> ImportRequestValidator.requireNotWithdrawn(state, named.id(), "name", known));
    return build
        .flatMap(this::equalVersion)
        .filter(
            version ->
                named.in(version, region).filter(ImportVersionMatcher::isRunningImport).isEmpty())
        .flatMap(this::unchanged)
        .orElse(ImportVersionMatch.of(Outcome.DISKS_NEEDED));
  }

  /**
   * Returns the digest of a version that was imported from a file with the same checksum. Only the
   * newest version and withdrawn versions are searched.
   */
  private Optional<ImageDigest> digestOfSameFile() {
    Stream<Version> withdrawn =
        ImageNameRecord.of(state, named.id()).withdrawn().stream()
            .flatMap(entry -> named.find(entry.number()).stream());
    return Stream.concat(newestFinished().stream(), withdrawn)
        .filter(version -> version.importedFrom().filter(this::isSameFile).isPresent())
        .flatMap(version -> readableImages(version.id()))
        .flatMap(image -> image.digest(state).stream())
        .findFirst();
  }

  private boolean isSameFile(ImportedFrom known) {
    return known.checksum().isPresent()
        && request
            .importedFrom()
            .filter(
                file ->
                    file.checksum().equals(known.checksum())
                        && file.readAs().equals(known.readAs()))
            .isPresent();
  }

  /**
   * Returns the version that the request selects by number, if it has the wanted build, even if all
   * its images are lost. Ignores a duplicate of an earlier version, because the duplicate's digest
   * may be forged.
   */
  private Optional<VersionId> demandedVersion(Build wanted) {
    return request
        .version()
        .flatMap(named::find)
        .map(Version::id)
        .filter(version -> !named.duplicates().containsKey(version))
        .filter(
            version ->
                SeedImport.originals(named, version)
                    .filter(image -> !DigestMismatch.isReportedByOwner(state, image))
                    .anyMatch(image -> isBuildOf(image, wanted)));
  }

  /**
   * Returns an existing version that has the same build and a usable image. Ignores images with a
   * reported digest mismatch, so that an import can replace a forged image.
   *
   * <p>In the region where the newest version was imported, only the newest version can match.
   * Importing an old build there creates a new version, which lets a CI job revert a change. In
   * other regions any version can match, because shipping a disk to a site may take days.
   */
  private Optional<VersionId> equalVersion(Build wanted) {
    boolean isHome =
        newestFinished()
            .filter(newest -> named.originRegion(newest.id()).equals(region))
            .isPresent();
    int oldest = isHome ? newestFinished().map(Version::number).orElse(0) : 0;
    return named
        .newestFirst()
        .takeWhile(version -> version.number() >= oldest)
        .filter(named::isFinished)
        .map(Version::id)
        .filter(
            version ->
                named
                    .images(version)
                    .filter(named::isUsable)
                    .filter(image -> !DigestMismatch.isReportedByOwner(state, image))
                    .anyMatch(image -> isBuildOf(image, wanted)))
        // Prefer a version that the region has, then the oldest. A newer one might only claim this
        // digest. If we seeded it, a repair would send the real data to the forger's region.
        .min(
            Comparator.<VersionId, Boolean>comparing(
                    version -> named.in(version, region).filter(Image::isFinished).isEmpty())
                .thenComparing(VersionId::number));
  }

  /**
   * Returns the running imports of the same build, which the request may resume. Ignores an import
   * of a new version if a newer version has finished since, because the resumed import could no
   * longer become the latest version.
   */
  private List<Image> runningImports(Build build, Optional<SeedImport> seed) {
    Stream<Image> ofNewVersions =
        named
            .newestFirst()
            .takeWhile(version -> !named.isFinished(version))
            .flatMap(version -> named.images(version.id()));
    return Stream.concat(ofNewVersions, seed.flatMap(SeedImport::replaced).stream())
        .filter(image -> isRunningImport(image) && isInScope.test(image))
        .filter(image -> isBuildOf(image, build))
        .toList();
  }

  /**
   * Whether the image has the wanted build. For an unsigned version, all boot facts are compared,
   * even those that the request omits. Otherwise an attacker with a stolen access key could plant
   * boot facts that a publisher later signs unknowingly.
   */
  private boolean isBuildOf(Image image, Build wanted) {
    return image
        .build(state)
        .filter(wanted::matches)
        .filter(
            build ->
                !Version.of(state, image.version()).has(Version.Status.UNSIGNED)
                    || build.isSameAs(rules.newTraits(request).buildOf(wanted.digest())))
        .isPresent();
  }

  private static boolean isRunningImport(Image image) {
    return image.isBeingCreated() && image.onlyClaimsDigest();
  }

  /** Whether region, key, label and file match this upload. A seed needs only the first two. */
  private boolean canContinue(Image image, Optional<SeedImport> seed) {
    Version version = Version.of(state, image.version());
    boolean fills = seed.flatMap(SeedImport::replaced).equals(Optional.of(image));
    return image.region().equals(region)
        && hasWantedKey(image)
        && (fills
            || (version.label().equals(request.label())
                && version.importedFrom().equals(request.importedFrom())));
  }

  /** Whether the image uses the requested encryption key. True if the request names none. */
  private boolean hasWantedKey(Image image) {
    return rules.chosenKey(request, region).map(image.keyReference()::equals).orElse(true);
  }

  /**
   * Returns the verdict for an import that matches an existing version: either the region is up to
   * date, or the version must be copied there. {@link CopyRequestValidator} refuses that copy if
   * the region's image uses another key, or cannot be used.
   *
   * @return empty if the access key may read no image of the version
   */
  private Optional<ImportVersionMatch> unchanged(VersionId version) {
    return readableImages(version)
        .min(
            Comparator.<Image, Boolean>comparing(image -> !image.region().equals(region))
                .thenComparing(image -> !named.isUsable(image))
                .thenComparing(image -> RegionAbsence.of(state, image.region()).isPresent()))
        .map(
            image ->
                ImportVersionMatch.of(
                    image.region().equals(region) && hasWantedKey(image)
                        ? Outcome.UP_TO_DATE
                        : Outcome.COPIES,
                    image));
  }

  /** Returns the version's complete images in the access key's scope. Includes offline regions. */
  private Stream<Image> readableImages(VersionId version) {
    Set<ImageStatus> complete = Set.of(ImageStatus.AVAILABLE, ImageStatus.UNREACHABLE);
    return named
        .images(version)
        .filter(isInScope)
        .filter(image -> complete.contains(ImageStatusResolver.of(state, image)));
  }

  /**
   * Checks the import's boot facts. If they conflict with those of a finished version with the same
   * content, the verdict gets a warning and the import is not refused.
   */
  private ImportVersionMatch withBootFacts(ImportVersionMatch verdict) {
    BootFactsResolver machine = new BootFactsResolver(request);
    machine.requireTypedModeFits();
    Optional<Image> same = verdict.image().or(() -> verdict.seed().map(SeedImport::original));
    if (same.isEmpty()) {
      new NextVersionValidator(named, request).requireFit();
      return verdict.withNotice(machine.after(BootFacts.ofNewest(named)).notice());
    }
    BootFacts facts = BootFacts.of(state, same.get());
    return verdict.withNotice(
        named.isFinished(Version.of(state, facts.version()))
            ? machine.objection(facts)
            : machine.continuing(facts));
  }

  private Optional<String> olderThanNewest(VersionId equal) {
    return newestFinished()
        .map(Version::id)
        .filter(newest -> newest.number() > equal.number())
        .map(
            newest ->
                "this build equals an older version, %s; to make it the newest one, import it where %s was imported"
                    .formatted(equal, newest));
  }

  /**
   * Returns the newest finished version, skipping unsigned ones. An unsigned version may come from
   * a stolen access key. If it counted, re-importing an unchanged build would create a new version,
   * and retention would delete older ones.
   */
  private Optional<Version> newestFinished() {
    return named
        .newestFirst()
        .filter(version -> named.isFinished(version) && !version.has(Version.Status.UNSIGNED))
        .findFirst();
  }

  private void requireDemandedVersion(ImportVersionMatch verdict) {
    Optional<Integer> equal = verdict.version().map(VersionId::number);
    if (request.version().isPresent() && !request.version().equals(equal)) {
      String found =
          equal
              .map("is version %d"::formatted)
              .orElse(
                  "equals no version that this access key can fill"
                      + " here (without the number, it becomes a new version)");
      throw RefusedException.conflict("name", "the file " + found)
          .remedy(
              "compare its digest and copies with",
              "image show",
              request.name() + ":" + request.version().get());
    }
  }

  /** Returns what a publisher must sign for this import. Empty while its disks are not known. */
  public Optional<PublisherStatement> statement(ImportVersionMatch verdict) {
    if (verdict.outcome() == Outcome.NEW_VERSION) {
      return Optional.of(
          VersionNumbering.next(state, named.id())
              .statement(rules.newTraits(request).buildOf(request.build().digest())));
    }
    return verdict
        .image()
        .or(() -> verdict.seed().map(SeedImport::original))
        .flatMap(image -> image.build(state).map(image.version()::statement));
  }

  /** Returns the response to a dry run of the import, including the statement to sign. */
  public ImportAnswer check() {
    ImportVersionMatch verdict = verdict();
    return answer(verdict).withToSign(statement(verdict).map(this::toSign));
  }

  private ImportAnswer.ToSign toSign(PublisherStatement statement) {
    Version version = Version.of(state, named.id().version(statement.version()));
    return new ImportAnswer.ToSign(
        statement.owner(),
        statement.version(),
        statement.build(),
        named.signatures(version).map(PublisherSignature::signer).toList());
  }

  /** Converts the match to the API's response. The caller adds the job, if it starts one. */
  public ImportAnswer answer(ImportVersionMatch verdict) {
    return ImportAnswerBuilder.builder()
        .outcome(OpenEnum.of(verdict.outcome()))
        .name(request.name())
        .version(verdict.version().map(VersionId::number))
        .notices(verdict.notices())
        .unfinished(unfinished(verdict.version()))
        .build();
  }

  /**
   * Returns the unfinished imports of this image name in the region, except the import of version
   * {@code own}.
   */
  public List<UnfinishedImport> unfinished(Optional<VersionId> own) {
    return named
        .newestFirst()
        .limit(LISTED_VERSIONS)
        .filter(version -> !own.equals(Optional.of(version.id())))
        .flatMap(version -> named.in(version.id(), region).stream())
        .filter(image -> isRunningImport(image) && isInScope.test(image))
        .map(image -> new UnfinishedImport(image.version().number(), image.jobId()))
        .toList();
  }
}
