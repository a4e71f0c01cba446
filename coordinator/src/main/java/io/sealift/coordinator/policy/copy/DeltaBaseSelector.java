package io.sealift.coordinator.policy.copy;

import io.sealift.blocks.patch.PageHasher;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.BaseJson;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the disk in a target region that probably shares the most data with a disk to copy or
 * import. A bad choice costs time, but the result is the same.
 *
 * <p>A patch leaks information about its base: the sender learns which pages the base contains, and
 * the source's importer can infer this from the traffic. So a disk of another image name is chosen
 * only if both the sender and the importer may read that disk. For an identical disk, only the
 * importer needs this right, because no pages are requested from the sender.
 */
public record DeltaBaseSelector(ClusterState state) {
  /** The maximum number of versions or snapshots to compare, to bound the time of one decision. */
  private static final int MAX_CANDIDATES = 200;

  /**
   * The minimum fraction of data that a base must share with the new disk. Below it, the savings do
   * not justify indexing the base.
   */
  private static final double MIN_SIMILARITY = 0.05;

  /**
   * The nearest version of the same image name is the preferred base. Another disk is chosen only
   * if its fraction of matching data is higher by this margin. The margin allows for the sampling
   * error of sketches.
   */
  private static final double SIMILARITY_MARGIN = 0.2;

  /**
   * A disk that a region will receive.
   *
   * @param versions the version that the copy will have, followed by the version that it is copied
   *     from; empty when copying a snapshot without its image
   * @param position the disk's position in the image
   * @param content any snapshot with the incoming data; its digest and sketch are compared with
   *     those of the candidate bases
   * @param senderMayRead whether the sender may learn the content of a candidate base
   */
  private record IncomingDisk(
      AccountId account,
      RegionId target,
      List<VersionId> versions,
      int position,
      Snapshot content,
      Predicate<Snapshot> senderMayRead) {}

  /**
   * Selects the base for one disk of a copy; {@code position} is the disk's index in the image.
   * Empty if no base fits, if the copy stays within one region, or if it must send all blocks.
   */
  public Optional<SnapshotId> selectForCopy(TargetCopy target, int position, Snapshot copy) {
    return copy.source()
        .map(SourceSnapshot::region)
        .filter(source -> !source.equals(target.region()) && target.transfer() != TransferMode.FULL)
        .map(source ->
            incomingDisk(target, position, copy, candidate -> maySearch(target, source, candidate)))
        .flatMap(this::selectForCopy)
        .map(Snapshot::snapshotId);
  }

  private Optional<Snapshot> selectForCopy(IncomingDisk disk) {
    return identicalDisks(disk)
        .filter(candidate ->
            disk.senderMayRead().test(candidate)
                || importerMayRead(disk.account(), disk.versions(), candidate).orElse(false))
        .findFirst()
        .or(() -> mostSimilar(disk));
  }

  /**
   * Whether the access key that imported the source version may read this disk in some region. The
   * source version is the last of {@code versions}. Empty if the journal does not say which access
   * key imported it.
   */
  private Optional<Boolean> importerMayRead(
      AccountId account, List<VersionId> versions, Snapshot disk) {
    return versions.stream()
        .reduce((copy, source) -> source)
        .flatMap(source -> Version.of(state, source).importer())
        .map(importer ->
            Stream.concat(Stream.of(disk), state.health().copiesOf(disk, Snapshot.Status.AVAILABLE))
                .flatMap(copy -> visibleImages(account, copy.snapshotId()))
                .anyMatch(image ->
                    state
                        .account(account)
                        .filter(owner -> owner.covers(importer.accessKeyId(), image))
                        .isPresent()));
  }

  /**
   * Selects the base for one disk of an import: the base that is already assigned, or else the most
   * similar readable disk. Empty if there is none, or if the import must send all blocks.
   *
   * @param isInScope tests whether an image is in the scope of the uploader's access key
   */
  public Optional<SnapshotId> selectForImport(
      TargetCopy target, int position, Snapshot imported, Predicate<Image> isInScope) {
    // Exclude other accounts' images: the upload's ticket could still work after the share ends.
    Predicate<Snapshot> mayRead =
        candidate ->
            candidate.account().equals(target.account())
                && state.imagesOf(candidate.snapshotId()).anyMatch(isInScope);
    IncomingDisk disk = incomingDisk(target, position, imported, mayRead);
    if (target.transfer() == TransferMode.FULL) {
      return Optional.empty();
    }
    return imported
        .base()
        .flatMap(state::snapshot)
        .filter(mayRead)
        .or(() -> identicalDisks(disk).filter(mayRead).findFirst())
        .or(() -> mostSimilar(disk).filter(mayRead))
        .map(Snapshot::snapshotId);
  }

  private IncomingDisk incomingDisk(
      TargetCopy target, int position, Snapshot disk, Predicate<Snapshot> senderMayRead) {
    return new IncomingDisk(
        target.account(), target.region(), versions(target), position, disk, senderMayRead);
  }

  private List<VersionId> versions(TargetCopy target) {
    Optional<Image> image = target.image(state);
    Optional<Image> source =
        image.flatMap(Image::source).flatMap(sourceImage -> state.image(sourceImage.imageId()));
    return Stream.concat(image.stream(), source.stream()).map(Image::version).distinct().toList();
  }

  /** Returns the older version that each disk of a planned copy would use. */
  public List<SnapshotId> plannedBases(AccountId account, CopyPlan plan, CopyPlan.Target target) {
    RegionId targetRegion = target.region();
    if (!target.bases().isEmpty()
        || target.transfer() == TransferMode.FULL
        || targetRegion.equals(plan.sourceRegion())) {
      return target.bases();
    }

    RegionId sender =
        HubRouting.hubBetween(state, plan.sourceRegion(), targetRegion).orElse(plan.sourceRegion());
    List<Snapshot> sources = plan.sourceSnapshots();
    List<VersionId> versions =
        Stream.concat(target.version().stream(), plan.sourceImage().map(Image::version).stream())
            .distinct()
            .toList();
    return IntStream.range(0, sources.size())
        .mapToObj(i ->
            new IncomingDisk(
                account,
                targetRegion,
                versions,
                i,
                sources.get(i),
                candidate -> maySearch(account, versions, sender, candidate)))
        .flatMap(disk -> selectForCopy(disk).stream())
        .map(Snapshot::snapshotId)
        .toList();
  }

  /**
   * Returns the snapshot against which the sending region computes the patch: its own copy of
   * {@code disk}, the older version that the target has. Empty if there is no such copy, or if
   * {@link #maySearch} forbids its use. Prefers the snapshot that was the base when the sender
   * received {@code source}, because a hub still has that patch in its cache.
   */
  public Optional<SnapshotId> baseAtSender(
      TargetCopy target, SourceSnapshot source, Snapshot disk) {
    Optional<SnapshotId> senderBase = state.snapshot(source.snapshotId()).flatMap(Snapshot::base);
    return maySearch(target, source.region(), disk)
        ? copiesIn(source.region(), disk)
            .map(Snapshot::snapshotId)
            .min(
                Comparator.<SnapshotId, Boolean>comparing(id -> !senderBase.equals(Optional.of(id)))
                    .thenComparing(Comparator.naturalOrder()))
        : Optional.empty();
  }

  /**
   * Whether the sender may search all of {@code disk} for data to reuse in a patch. This reveals
   * content of {@code disk} to the sending region, and through the patch's size to whoever imported
   * the copied version. So that region must already have the disk, and the importer, if known, must
   * be allowed to read it.
   */
  private boolean maySearch(TargetCopy target, RegionId sender, Snapshot disk) {
    return maySearch(target.account(), versions(target), sender, disk);
  }

  private boolean maySearch(
      AccountId account, List<VersionId> versions, RegionId sender, Snapshot disk) {
    return copiesIn(sender, disk).findAny().isPresent()
        && importerMayRead(account, versions, disk).orElse(true);
  }

  /**
   * Returns the region's usable copies of a disk. They must descend from the same import: an equal
   * digest is not enough, because a colluding region and importer can claim any digest.
   */
  private Stream<Snapshot> copiesIn(RegionId region, Snapshot disk) {
    return state
        .health()
        .copiesOf(disk, Snapshot.Status.AVAILABLE)
        .filter(copy -> copy.region().equals(region) && UnusableReason.of(state, copy).isEmpty());
  }

  /**
   * Returns the id and display name of a base snapshot's image, as the account sees it. Empty if
   * the base is deleted, or no longer shared with the account.
   */
  public Optional<BaseJson> describe(AccountId account, SnapshotId base) {
    return visibleImages(account, base)
        .findFirst()
        .map(image ->
            new BaseJson(
                image.imageId().value(),
                (image.account().equals(account) ? "" : image.account() + "/") + image.version()))
        .or(() ->
            state
                .snapshot(base)
                .filter(disk -> disk.account().equals(account))
                .map(disk -> new BaseJson(base.value(), base.value())));
  }

  /** Returns the account's own and shared images that contain this disk. */
  private Stream<Image> visibleImages(AccountId account, SnapshotId disk) {
    return state
        .imagesOf(disk)
        .filter(image -> state.images().relation(account, image).isPresent());
  }

  private Stream<Snapshot> identicalDisks(IncomingDisk disk) {
    return state
        .similarity()
        .equalIn(disk.account(), disk.target(), disk.content())
        .filter(candidate ->
            candidate.account().equals(disk.account())
                || visibleImages(disk.account(), candidate.snapshotId()).findAny().isPresent())
        .filter(candidate -> isUsable(candidate, disk));
  }

  /**
   * Returns the best base for the disk: the nearest version of the same image name, unless the
   * sketches show that another disk is clearly more similar.
   */
  private Optional<Snapshot> mostSimilar(IncomingDisk disk) {
    Optional<Snapshot> sameNameBase =
        (disk.versions().isEmpty()
                ? snapshotsWithSameName(disk)
                : disk.versions().stream()
                    .flatMap(version -> disksOfNearestVersions(disk, version)))
            .filter(candidate ->
                candidate.account().equals(disk.account()) && isUsable(candidate, disk))
            .findFirst();
    Optional<Snapshot> best = sameNameBase;
    double bestSimilarity =
        sameNameBase
            .map(candidate -> estimateSimilarity(disk, candidate).orElse(1.0) + SIMILARITY_MARGIN)
            .orElse(0.0);
    for (Snapshot candidate :
        state.similarity().similarIn(disk.account(), disk.target(), disk.content()).toList()) {
      double similarity = estimateSimilarity(disk, candidate).orElseThrow();
      if (similarity > Math.max(bestSimilarity, MIN_SIMILARITY)
          && isUsable(candidate, disk)
          && disk.senderMayRead().test(candidate)) {
        best = Optional.of(candidate);
        bestSimilarity = similarity;
      }
    }
    return best;
  }

  /**
   * Estimates which fraction (0 to 1) of {@code disk} is also in {@code candidate}, by comparing
   * their sketches. Empty if either has none. An importer can forge a sketch, so that of {@code
   * candidate} counts for no more pages than the snapshot really holds.
   */
  private Optional<Double> estimateSimilarity(IncomingDisk disk, Snapshot candidate) {
    long pages = state.segments().plainBytes(candidate.snapshotId()) / PageHasher.PAGE_BYTES + 1;
    return disk.content()
        .sketch()
        .flatMap(sketch ->
            candidate
                .sketch()
                .map(claimedSketch -> sketch.sharedFraction(claimedSketch.withMaxPages(pages))));
  }

  private Stream<Snapshot> snapshotsWithSameName(IncomingDisk disk) {
    String name = disk.content().name();
    return state.snapshots().newest(disk.account(), disk.target()).stream()
        .limit(MAX_CANDIDATES)
        .filter(candidate -> !name.isEmpty() && candidate.name().equals(name));
  }

  /**
   * Returns the corresponding disk of the name's versions in the target region, the nearest version
   * first, and on a tie the older one. For {@code web:7}, the order is 7, 6, 8, 5, 9.
   */
  private Stream<Snapshot> disksOfNearestVersions(IncomingDisk disk, VersionId version) {
    ImageVersions versions = new ImageVersions(state, version.nameId());
    return state
        .names()
        .numbers(version.nameId())
        .dropWhile(number -> number > version.number() + MAX_CANDIDATES / 2)
        .limit(MAX_CANDIDATES)
        .sorted(
            Comparator.<Integer, Integer>comparing(number -> Math.abs(number - version.number()))
                .thenComparing(Comparator.naturalOrder()))
        .flatMap(number -> versions.in(version.nameId().version(number), disk.target()).stream())
        .filter(image -> image.snapshots().size() > disk.position())
        .flatMap(image -> state.snapshot(image.snapshots().get(disk.position())).stream());
  }

  private boolean isUsable(Snapshot candidate, IncomingDisk disk) {
    return candidate.status() == Snapshot.Status.AVAILABLE
        && candidate.geometry().hasSameBlocksAs(disk.content().geometry())
        && UnusableReason.ofAccess(state, candidate).isEmpty();
  }
}
