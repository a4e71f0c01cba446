package io.sealift.coordinator.site;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.copy.ReadSourceSelector;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.CatalogJsonMapper;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.site.UnsignedViewPage.VisibleImage;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.VersionJson.VersionState;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import io.sealift.protocol.view.ViewMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the entries of a site's view from the journal. The view contains precomputed results,
 * such as who may read each image, so agents and hosts need none of the coordinator's logic.
 * Confined to one thread.
 *
 * <p>If an image's entry reads a further kind of record, {@link ViewInvalidator} must know it.
 */
final class SiteViewProjector {
  // Uses empty progress and agent data, so that an image's description depends only on the journal.
  private final CatalogReader catalog =
      new CatalogReader(new ProgressAggregator(), new LiveAgents());
  private final CatalogPolicy policy;
  private final SecretSealer sealer;
  private final String salt;

  /** Caches each access key's public key by its sealed secret, because deriving it is slow. */
  private final Cache<String, Optional<String>> publicKeys =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(100_000).build();

  SiteViewProjector(CatalogPolicy policy, SecretSealer sealer) {
    this.policy = policy;
    this.sealer = sealer;
    this.salt = sealer.signer().sign("sealift/1/view-pages", "");
  }

  /**
   * Returns why the site must keep its current view, or empty if a new view may be sent. Views are
   * withheld while the journal may be incomplete, so that restoring the head office does not remove
   * images and access keys from working sites.
   */
  static Optional<String> whyWithheld(ClusterState state, RegionId region) {
    if (Restore.isUnconfirmed(state)) {
      return Optional.of("the restore is not confirmed");
    }
    if (SuspendedRight.SuspendedRegion.isSet(state, region)) {
      return Optional.of("a restore has suspended the region");
    }
    if (Restore.awaitsComparison(state, region)) {
      return Optional.of(Restore.AWAITING_COMPARISON_MESSAGE);
    }
    return PreexistingSnapshotsMarker.isIn(state, region)
        ? Optional.of("its store waits for a rebuild")
        : Optional.empty();
  }

  /**
   * Whether the region gets a view. False if the site must keep its last view, as during a restore.
   * Also false until the site has first reported its key ring, because until then its store may
   * have images that the journal does not know.
   */
  static boolean hasView(ClusterState state, RegionId region) {
    return state.regions().contains(region)
        && whyWithheld(state, region).isEmpty()
        && KeyRingRecord.of(state, region).ringId().isPresent();
  }

  /**
   * Returns the number of the page for an object. The salt is a secret of all coordinators. Without
   * it, an account could fill one page until it is too large to send, and so block all updates of
   * the view.
   */
  int pageOf(String id) {
    return Math.floorMod(
        Hashes.sha256Hex((salt + id).getBytes(StandardCharsets.UTF_8)).hashCode(),
        ViewMessage.PAGE_COUNT);
  }

  /** Returns the region's access keys, keys and revocations, as pages without images, by number. */
  Map<Integer, UnsignedViewPage> rightsPages(ClusterState state, RegionId region) {
    Map<Integer, UnsignedViewPage> pages = new HashMap<>();
    Function<String, UnsignedViewPage> pageFor =
        id ->
            pages.computeIfAbsent(
                pageOf(id),
                number ->
                    new UnsignedViewPage(
                        new ArrayList<>(),
                        new ArrayList<>(),
                        List.of(),
                        new ArrayList<>(),
                        List.of()));
    for (Account account : state.all(Account.class, Account.KIND)) {
      account.accessKeys().stream()
          .filter(key -> key.readsIn(region))
          .flatMap(key -> hostKey(account.accountId(), key, region).stream())
          .forEach(key -> pageFor.apply(key.accessKeyId()).accessKeys().add(key));
    }
    state.references().keysIn(region).stream()
        .filter(key -> !key.isDestroyed())
        .map(key -> CatalogJsonMapper.key(state, key))
        .sorted(Comparator.comparing(KeyJson::keyId))
        .forEach(key -> pageFor.apply(key.keyId().value()).keys().add(key));
    revocationsFor(state, region)
        .forEach(
            revocations -> pageFor.apply(revocations.key()).revocations().add(revocations.text()));
    return pages;
  }

  /**
   * Returns the revocation lists that a region keeps: that of the access keys, and those of its
   * images.
   */
  static Stream<Revocations> revocationsFor(ClusterState state, RegionId region) {
    Stream<Revocations> nameRevocations =
        Revocations.all(state).stream()
            .filter(
                revocations -> revocations.name().isPresent() && !revocations.entries().isEmpty())
            .filter(revocations ->
                imagesInView(state, revocations.name().orElseThrow(), region)
                    .findAny()
                    .isPresent());
    // Include the list of revoked access keys even if it is empty, so that after a restore the site
    // can prove that none was revoked.
    return Stream.concat(Stream.of(Revocations.of(state, Optional.empty())), nameRevocations);
  }

  /** Returns the name's images that the region's view contains, the newest first. */
  static Stream<Image> imagesInView(ClusterState state, ImageNameId name, RegionId region) {
    ImageVersions versions = new ImageVersions(state, name);
    return state
        .names()
        .numbers(name)
        .flatMap(
            number -> versions.in(name.version(number), region).filter(Image::isFinished).stream());
  }

  /** Returns the values that the entry of any image in the region may depend on. */
  static List<Object> commonInputs(ClusterState state, RegionId region) {
    return List.of(
        JournalRevision.journalEpoch(state),
        UnusableReason.ofRegion(state, region),
        UnreadableSnapshotsMarker.of(state, region).keys(),
        state.references().keysIn(region).stream()
            .filter(key -> !key.missingVersions().isEmpty())
            .toList());
  }

  private Optional<HostAccessKey> hostKey(AccountId account, StoredAccessKey key, RegionId region) {
    return publicKeys
        .get(
            key.sealedSecret(),
            secret -> sealer.unseal(key.id(), secret).map(HostAccessKeyProof::publicKeyOf))
        .map(publicKey ->
            new HostAccessKey(
                key.id(),
                account,
                publicKey,
                key.scope().map(AccessScope::images).orElse(List.of()),
                key.expiresAt(),
                policy.transfer(account, region, region).lowerCaseName()));
  }

  /**
   * The image that a name without a version number, such as {@code web}, resolves to for one
   * account in a region.
   */
  record Latest(
      ImageId image,
      Optional<String> notice,
      List<Integer> releasedLater,
      VersionWithdrawalHistory history) {}

  /**
   * Returns a finished image's entries for its owner and for the accounts that it is shared with.
   * Those accounts are grouped into one entry if they see the same metadata.
   */
  List<VisibleImage> entries(
      ClusterState state, Image image, Function<AccountId, Optional<Latest>> latestFor) {
    ImageVersions versions = new ImageVersions(state, image.version().nameId());
    if (!versions.in(image.version(), image.region()).equals(Optional.of(image))) {
      return List.of();
    }
    Function<AccountId, Optional<Latest>> asLatest =
        reader -> latestFor.apply(reader).filter(latest -> latest.image().equals(image.imageId()));
    AccountId owner = image.account();
    List<VisibleImage> entries = new ArrayList<>();
    entries.add(
        new VisibleImage(
            siteImageFor(owner, versions, image, asLatest.apply(owner)), List.of(owner)));
    state.shares().of(image).stream()
        .map(Share::account)
        .filter(reader -> !reader.equals(owner))
        .collect(Collectors.groupingBy(asLatest, LinkedHashMap::new, Collectors.toList()))
        .forEach((latest, readers) ->
            entries.add(
                new VisibleImage(siteImageFor(readers.get(0), versions, image, latest), readers)));
    return List.copyOf(entries);
  }

  static Optional<Latest> latest(ImageVersions versions, RegionId region) {
    ImageReference reference = new ImageReference(versions, Optional.empty(), Optional.empty());
    return versions
        .latestIn(region)
        .map(image ->
            new Latest(
                image.imageId(),
                reference.notice(image),
                versions.offeredAfter(image.version(), region),
                history(versions.state(), image.version(), region)));
  }

  /**
   * Returns the withdrawals and rollbacks of an image name, for hosts that follow it. It considers
   * all of the owner's versions, shared or not, because a version that is shared later would
   * otherwise look deleted.
   */
  private static VersionWithdrawalHistory history(
      ClusterState state, VersionId latest, RegionId region) {
    ImageVersions versions = new ImageVersions(state, latest.nameId());
    ImageNameRecord record = ImageNameRecord.of(state, latest.nameId());
    ImageNameRecord.DecisionCounter decisions =
        record.decided().orElse(ImageNameRecord.DecisionCounter.NOTHING);
    return new VersionWithdrawalHistory(
        new DecisionSequenceNumber(JournalRevision.journalEpoch(state), decisions.sequence()),
        record.withdrawn().stream().map(ImageNameRecord.WithdrawnBuild::number).distinct().toList(),
        decisions.takenBackUpTo(),
        versions
            .newestFirst()
            .takeWhile(version -> version.number() > latest.number())
            .filter(version -> version.number() <= decisions.takenBackUpTo())
            .filter(version -> version.has(Version.Status.RELEASED) || version.status().isOpen())
            .filter(versions::isFinished)
            // The hosts of a former pilot must go back, although the version is still ready.
            .filter(version ->
                !version.has(Version.Status.READY) || versions.isOfferedIn(version, region))
            .map(Version::number)
            .toList());
  }

  private SiteImage siteImageFor(
      AccountId reader, ImageVersions versions, Image image, Optional<Latest> asLatest) {
    ClusterState state = versions.state();
    ImageJson json = catalog.image(state, reader, image.imageId(), Instant.EPOCH).orElseThrow();
    return new SiteImage(
        // Omit the holds, because hosts could add enough of them to make the view too large to
        // send. Sort the tags, so that all coordinators produce the same JSON.
        json.with().holds(Optional.empty()).tags(new TreeMap<>(json.tags())).build(),
        image.disks(state).map(Snapshot::geometry).toList(),
        VersionState.valueOf(Version.of(state, image.version()).status().name()),
        asLatest.isPresent(),
        asLatest.flatMap(Latest::notice),
        asLatest.map(Latest::releasedLater).orElse(List.of()),
        asLatest.map(Latest::history),
        versions
            .images(image.version())
            .filter(other -> versions.replacement(other).equals(Optional.of(image)))
            .map(Image::imageId)
            .sorted()
            .toList(),
        ReadSourceSelector.refusalAtSite(state, image));
  }
}
