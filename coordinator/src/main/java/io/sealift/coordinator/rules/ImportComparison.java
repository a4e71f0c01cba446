package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageStatuses;
import io.sealift.coordinator.state.NameRecord;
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
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.publisher.ImageStatement;
import io.sealift.security.publisher.PublisherSignature;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares an import with the versions of its name. This is the code of the tables in {@code
 * docs/reference/versions.md}. It changes nothing, so the engine and the check of an import share
 * it.
 */
public final class ImportComparison {
  /** The most unfinished imports in an answer, which must be small to fit in the journal. */
  private static final int LISTED_VERSIONS = 20;

  private final ClusterState state;
  private final ImportRules rules;
  private final ImportRequest request;
  private final Predicate<Image> isInScope;
  private final RegionId region;
  private final ImageVersions named;

  /**
   * Refuses a request with malformed fields, so a client can check them before it reads its disks.
   *
   * @param isInScope whether the scope of the importing access key covers an image
   */
  public ImportComparison(
      ClusterState state, AccountId account, ImportRequest request, Predicate<Image> isInScope) {
    this.state = state;
    this.rules = new ImportRules(state, account);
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
  public ImportVerdict verdict() {
    if (request.disks().isEmpty()) {
      return ofUnreadFile();
    }
    Build build = request.build();
    ImportRules.requireNotWithdrawn(state, named.id(), "name", build);
    Optional<VersionId> equal = demandedVersion(build).or(() -> equalVersion(build));
    Optional<SeedImport> seed =
        equal.flatMap(version -> SeedImport.of(named, version, region, isInScope));
    List<Image> running = runningImports(build, seed);
    ImportVerdict verdict =
        running.stream()
            .filter(image -> canContinue(image, seed))
            .findFirst()
            .map(image -> ImportVerdict.of(Outcome.CONTINUES, image))
            .orElseGet(() -> ofFinished(equal, seed).withRivals(running));
    requireDemandedVersion(verdict);
    return withBootFacts(verdict);
  }

  private ImportVerdict ofFinished(Optional<VersionId> equal, Optional<SeedImport> seed) {
    if (equal.isEmpty()) {
      return ImportVerdict.of(Outcome.NEW_VERSION);
    }
    return seed.map(ImportVerdict::filling)
        .or(() -> unchanged(equal.get()))
        .map(verdict -> verdict.withNotice(olderThanNewest(equal.get())))
        .orElseGet(
            () ->
                ImportVerdict.of(Outcome.NEW_VERSION)
                    .withNotice(
                        Optional.of(
                            "this build equals %s, but this access key cannot copy it, so a new version is imported"
                                .formatted(equal.get()))));
  }

  /**
   * Decides a request without disks, so that the client need not download a known file. In doubt,
   * it asks the client to read the file and send the disks' digests.
   */
  private ImportVerdict ofUnreadFile() {
    if (request.version().isPresent()) {
      // The user wants to fill the region from the file, so that nothing crosses its link.
      return ImportVerdict.of(Outcome.DISKS_NEEDED);
    }
    Optional<Build> build = request.digest().or(this::digestOfSameFile).map(request::build);
    build.ifPresent(known -> ImportRules.requireNotWithdrawn(state, named.id(), "name", known));
    return build
        .flatMap(this::equalVersion)
        .filter(
            version ->
                named.in(version, region).filter(ImportComparison::isRunningImport).isEmpty())
        .flatMap(this::unchanged)
        .orElse(ImportVerdict.of(Outcome.DISKS_NEEDED));
  }

  /** Finds the file by its checksum, if the newest version or a withdrawn one came from it. */
  private Optional<ImageDigest> digestOfSameFile() {
    Stream<Version> withdrawn =
        NameRecord.of(state, named.id()).withdrawn().stream()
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
   * Returns the version that the request names, if it has this build, even if it is lost
   * everywhere. One that repeats an earlier version is left to {@link #equalVersion}, because it
   * may only claim its digest.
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
   * Returns the finished version that the import would only repeat, if a copy of it is usable. A
   * reported copy does not count, so that an import can replace a forged one.
   *
   * <p>In the region where the newest version was imported, only that version counts: an old build
   * is a new version there, because that is how a CI job reverts a change. In other regions, all
   * versions count, because a disk may travel to a site for days.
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
        // A later version may only claim the digest of an earlier one. If an import filled it, a
        // repair would give its region the real bytes.
        .min(
            Comparator.<VersionId, Boolean>comparing(
                    version -> named.in(version, region).filter(Image::isFinished).isEmpty())
                .thenComparing(VersionId::number));
  }

  /**
   * Returns the unfinished imports of this build: those of new versions, and the one that fills the
   * seed's version. One that a newer version has overtaken does not count, because it can no longer
   * become the latest version, as the user now expects.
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
   * Whether the image has this build. An unsigned version may come from a stolen key, so it must
   * not supply the boot facts that the import leaves out and a publisher would then sign.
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

  /** Whether the request can resume this running import. A seed's label and file may differ. */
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
   * Returns the verdict for an existing version: up to date, or a copy. {@link CopyRules} refuses
   * that copy if the region's image uses another key, or cannot be used.
   *
   * @return empty if the access key may read no image of the version
   */
  private Optional<ImportVerdict> unchanged(VersionId version) {
    return readableImages(version)
        .min(
            Comparator.<Image, Boolean>comparing(image -> !image.region().equals(region))
                .thenComparing(image -> !named.isUsable(image))
                .thenComparing(image -> RegionAbsence.of(state, image.region()).isPresent()))
        .map(
            image ->
                ImportVerdict.of(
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
        .filter(image -> complete.contains(ImageStatuses.of(state, image)));
  }

  /** Checks the boot facts. For a finished version, a contradiction is only a notice. */
  private ImportVerdict withBootFacts(ImportVerdict verdict) {
    BootFactsResolver machine = new BootFactsResolver(request);
    machine.requireTypedModeFits();
    Optional<Image> same = verdict.image().or(() -> verdict.seed().map(SeedImport::original));
    if (same.isEmpty()) {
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
   * Returns the newest finished version that is not unsigned. Otherwise a stolen key could turn
   * each unchanged build into a new version, and so make older ones expire.
   */
  private Optional<Version> newestFinished() {
    return named
        .newestFirst()
        .filter(version -> named.isFinished(version) && !version.has(Version.Status.UNSIGNED))
        .findFirst();
  }

  private void requireDemandedVersion(ImportVerdict verdict) {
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
  public Optional<ImageStatement> statement(ImportVerdict verdict) {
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

  /** Returns the answer of a check, which starts nothing. */
  public ImportAnswer check() {
    ImportVerdict verdict = verdict();
    return answer(verdict).withToSign(statement(verdict).map(this::toSign));
  }

  private ImportAnswer.ToSign toSign(ImageStatement statement) {
    Version version = Version.of(state, named.id().version(statement.version()));
    return new ImportAnswer.ToSign(
        statement.owner(),
        statement.version(),
        statement.build(),
        named.signatures(version).map(PublisherSignature::signer).toList());
  }

  /** Returns the answer for an import without a job. */
  public ImportAnswer answer(ImportVerdict verdict) {
    return new ImportAnswer(
        OpenEnum.of(verdict.outcome()),
        request.name(),
        verdict.version().map(VersionId::number),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        verdict.notices(),
        unfinished(verdict.version()),
        Optional.empty());
  }

  /** Returns the region's unfinished imports of the name, apart from this version's. */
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
