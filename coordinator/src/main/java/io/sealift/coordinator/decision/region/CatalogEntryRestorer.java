package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adds a snapshot that a rebuild found in the store to the catalogue, with its image and its owner.
 * The image's other disks count as lost until they are found, too.
 *
 * <p>An agent wrote the report, so {@link CatalogEntryVerifier} must accept the entry first. Even
 * then, nothing here changes an object of another region or account.
 *
 * @param notes receives a report line for each added image, snapshot without an image, and account
 */
record CatalogEntryRestorer(
    DecisionContext context, RegionId region, CatalogEntryVerifier verifier, Consumer<String> notes)
    implements Decider {
  /** Adds the snapshot, or returns why it must not be added. */
  Optional<String> add(DiscoveredSnapshot discovered) {
    CatalogEntry entry;
    try {
      entry = CatalogEntry.parse(discovered.catalog());
    } catch (MessageFormatException e) {
      Optional<NewerReleaseException> newer = NewerReleaseException.findIn(e);
      if (newer.isPresent()
          && CatalogEntry.isSigned(discovered.catalog(), context.verifier(), region)) {
        return Optional.of("its catalogue entry " + newer.get().getMessage());
      }
      return Optional.of(
          "its catalogue entry cannot be read: "
              + UntrustedText.value(String.valueOf(e.getMessage())));
    }
    if (isPendingDeletion(discovered.snapshotId())) {
      return Optional.of("it is being deleted");
    }
    if (discovered.keyOwner().filter(owner -> !owner.equals(entry.owner())).isPresent()) {
      return Optional.of("its key belongs to another account than its manifest names");
    }
    SnapshotPlan plan = entry.plan();
    if (!plan.snapshotId().equals(discovered.snapshotId())
        || !plan.digest().equals(discovered.digest())
        || !plan.geometry().equals(discovered.geometry())
        || !entry.key().equals(discovered.key())) {
      return Optional.of("its catalogue entry describes another snapshot than its manifest");
    }
    if (state()
        .snapshot(discovered.snapshotId())
        .filter(existing -> !matchesEntry(existing, entry, plan.digest()))
        .isPresent()) {
      return Optional.of("its manifest does not fit the catalogue");
    }
    Optional<String> refusal = verifier.verify(discovered.catalog(), entry);
    if (refusal.isPresent()) {
      return refusal;
    }
    ensureAccount(entry.owner());
    Snapshot snapshot = toSnapshot(discovered, entry);
    health().markIntact(snapshot);
    entry
        .profile()
        .map(attributes -> attributes.withSnapshotId(discovered.snapshotId()))
        .ifPresent(attributes -> {
          ensureResourceGroup(entry.owner(), attributes.resourceGroup());
          changes().put(attributes);
        });
    entry.image().ifPresent(image -> attachToImage(snapshot, entry, image));
    if (state().images().usingSnapshot(snapshot.snapshotId()).isEmpty()) {
      notes.accept(
          "snapshot %s of account %s was added".formatted(snapshot.snapshotId(), entry.owner()));
    }
    return Optional.empty();
  }

  /** Creates a missing account. It is unusable until an administrator gives it an access key. */
  void ensureAccount(AccountId id) {
    if (state().account(id).isEmpty()) {
      changes().put(new Account(id, AccountRole.OPERATOR, List.of(), now()));
      notes.accept(
          "account %s was added; give it a key with: sealift account key-create %s"
              .formatted(id, id));
    }
  }

  private void ensureResourceGroup(AccountId owner, Optional<String> group) {
    group
        .filter(id -> !new AccountScopedLookup(state(), owner).hasGroup(id))
        .ifPresent(id -> changes().put(new ResourceGroup(owner, id, id, now())));
  }

  private Snapshot toSnapshot(DiscoveredSnapshot discovered, CatalogEntry entry) {
    return new Snapshot(
        discovered.snapshotId(),
        region,
        entry.owner(),
        entry.name(),
        entry.plan().geometry(),
        entry.key(),
        Snapshot.Status.AVAILABLE,
        entry.jobId(),
        entry.plan().source(),
        Optional.of(discovered.prepared()),
        Optional.empty(),
        0,
        Optional.of(discovered.committed()),
        entry.createdAt(),
        entry.origin(),
        entry.plan().digest(),
        entry.sketch(),
        entry.plan().compressed(),
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Adds the snapshot to the image that its catalogue entry describes. It stays without an image if
   * that is impossible, as when the image belongs to another account or region.
   */
  private void attachToImage(
      Snapshot snapshot, CatalogEntry entry, CatalogEntry.ImageDetails details) {
    int position = details.snapshots().indexOf(snapshot.snapshotId());
    Optional<Image> existingImage = state().image(details.imageId());
    if (position < 0
        || !details.version().nameId().account().equals(entry.owner())
        || existingImage
            .filter(
                image -> !image.region().equals(region) || !image.account().equals(entry.owner()))
            .isPresent()) {
      return;
    }
    if (!tryEndOpenTarget(details.imageId())) {
      return;
    }
    Optional<Image> finished = state().image(details.imageId()).filter(Image::isFinished);
    if (finished.isPresent()) {
      finished.get().snapshots().stream()
          .skip(position)
          .findFirst()
          .flatMap(state()::snapshot)
          .filter(current -> current.digest().equals(snapshot.digest()))
          .ifPresent(current -> keepNewer(details.imageId(), current, snapshot));
    } else if (details.disks().stream().allMatch(disk -> isUsableDisk(disk, entry))) {
      addImage(snapshot, details);
    }
  }

  /**
   * Keeps the newer of two snapshots that claim to be the same disk of an image. This happens if
   * one is the result of repairing the other.
   */
  private void keepNewer(ImageId image, Snapshot current, Snapshot candidate) {
    if (current.isLost() || current.createdAt().isBefore(candidate.createdAt())) {
      health().replace(current.snapshotId(), candidate.snapshotId());
      if (current.committed().isPresent()) {
        notes.accept(state().image(image).orElseThrow().describe() + " has a repaired disk");
      }
    }
    if (current.isLost()) {
      lifecycle().discard(region, current.snapshotId());
    }
  }

  /**
   * Fails the image's unfinished target if it stems from a restored backup: a retry or repair has
   * since given the image other disks. Returns false if an ordinary target still runs.
   */
  private boolean tryEndOpenTarget(ImageId id) {
    Optional<TargetCopy> openTarget =
        state()
            .image(id)
            .flatMap(image -> state().target(new TargetId(image.jobId(), region)))
            .filter(target -> !target.state().isTerminal());
    if (openTarget.isPresent() && !Restore.awaitsComparison(state(), region)) {
      return false;
    }
    openTarget.ifPresent(target ->
        new InterruptedTargetCleanup(context)
            .end(
                target,
                Optional.empty(),
                FailureCode.STORE_FAILED,
                "a retry or a repair after the backup has made the image"));
    return true;
  }

  private void addImage(Snapshot snapshot, CatalogEntry.ImageDetails details) {
    for (CatalogEntry.Disk disk : details.disks()) {
      if (state().snapshot(disk.snapshotId()).isEmpty()) {
        changes().put(lostSnapshot(disk, snapshot));
      }
    }
    ensureResourceGroup(snapshot.account(), details.attributes().resourceGroup());
    Optional<Image> unfinished = state().image(details.imageId());
    VersionId version = unfinished.map(Image::version).orElseGet(() -> freeVersion(details));
    boolean isNewVersion = state().names().images(version).isEmpty();

    // A version that was deleted comes back only as withdrawn. Otherwise a region could keep its
    // validly signed catalogue entry, and use it to make that version the latest again.
    boolean wasDeleted =
        isNewVersion
            && version.number() <= ImageNameRecord.of(state(), version.nameId()).deletedUpTo();
    Image image =
        new Image(
            details.imageId(),
            region,
            snapshot.account(),
            details.attributes(),
            ImageStatus.LOST,
            snapshot.keyReference(),
            details.snapshots(),
            details.jobId(),
            details.source(),
            details.createdAt(),
            version);
    health().updateImageStatus(image);
    if (unfinished.isEmpty()) {
      versionLifecycle().imageFound(image, details);
    }
    versionLifecycle()
        .preserveCreationTime(version, details.versionCreatedAt().orElse(details.createdAt()));
    restoreSignatures(version, details, isNewVersion);
    boolean isRenumbered = unfinished.isEmpty() && !version.equals(details.version());
    if (isRenumbered) {
      notes.accept(
          "%s is another image now; the older one is %s%s"
              .formatted(details.version(), version, isNewVersion ? ", and withdrawn" : ""));
    }

    if (!details.traits().equals(ExtendedImageAttributes.Traits.NONE)) {
      changes()
          .put(
              new ExtendedImageAttributes(
                  image.imageId(), ExtendedImageAttributes.Status.CURRENT, details.traits()));
    }
    if (wasDeleted || (isNewVersion && isRenumbered)) {
      // Withdraw a deleted or renumbered version, so that it cannot become the latest. The sites
      // keep that withdrawal like a user's, so that another restore does not forget it.
      versionLifecycle().changeStatus(Version.of(state(), version), Version.Status.WITHDRAWN);
      new RevocationLog(context).recordVersion(version, true);
    } else if (isNewVersion) {
      // Withdraw the version if its build was withdrawn under another version number.
      versionLifecycle().withdrawIfBuildWithdrawn(version);
    }
    notes.accept(
        image.describe()
            + " was added"
            + (wasDeleted ? "; it had been deleted, so it is withdrawn" : ""));
  }

  /**
   * Returns the version that the manifest names, or another if different content has taken that
   * number. That happens if the region was unreachable while the journal was lost.
   */
  private VersionId freeVersion(CatalogEntry.ImageDetails details) {
    ImageVersions versions = new ImageVersions(state(), details.version().nameId());
    List<DiskDigest> digests = details.disks().stream().map(CatalogEntry.Disk::digest).toList();
    boolean isTaken =
        versions
                .images(details.version())
                .anyMatch(image -> image.status() != ImageStatus.CREATE_FAILED)
            && !versions.hasDiskDigests(details.version(), digests);
    Build build = details.traits().buildOf(ImageDigest.of(digests));
    return !isTaken
        ? details.version()
        : versions
            .newestFirst()
            .map(Version::id)
            .filter(id -> versions.builds(id).anyMatch(build::isSameAs))
            .findFirst()
            .orElseGet(() -> VersionNumbering.next(state(), versions.id()));
  }

  /**
   * Restores the publishers' signatures, and verifies each again: an unsigned entry may be forged,
   * and a signature is valid for only one version number. Also restores the status "unsigned", so
   * that a version which its rule had refused is not released.
   */
  private void restoreSignatures(
      VersionId id, CatalogEntry.ImageDetails details, boolean isNewVersion) {
    PublisherStatement statement =
        id.statement(
            details
                .traits()
                .buildOf(
                    ImageDigest.of(
                        details.disks().stream().map(CatalogEntry.Disk::digest).toList())));
    details.signatures().orElse(List.of()).stream()
        .flatMap(value -> PublisherSignature.tryVerify(statement, value).stream())
        .forEach(signature -> versionLifecycle().sign(id, signature));
    Version version = Version.of(state(), id);
    ImageNameRecord nameRecord = ImageNameRecord.of(state(), id.nameId());
    boolean wasUnsigned = details.unsigned();
    if (wasUnsigned && isNewVersion && !version.has(Version.Status.WITHDRAWN)) {
      changes().put(version.withStatus(Version.Status.UNSIGNED));
    } else if (!wasUnsigned
        && details.signatures().isPresent()
        && version.has(Version.Status.UNSIGNED)) {
      // Clear the status "unsigned": this manifest was written after the version was signed.
      changes().put(version.withStatus(nameRecord.firstStatus()));
    }
  }

  private Snapshot lostSnapshot(CatalogEntry.Disk disk, Snapshot sibling) {
    return new Snapshot(
        disk.snapshotId(),
        region,
        sibling.account(),
        sibling.name(),
        disk.geometry(),
        sibling.keyReference(),
        Snapshot.Status.LOST,
        sibling.jobId(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        sibling.createdAt(),
        disk.origin(),
        disk.digest(),
        Optional.empty(),
        sibling.compressed(),
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Whether the image may use a disk: its snapshot id is unused, or belongs to a snapshot with the
   * same region, owner and digest.
   */
  private boolean isUsableDisk(CatalogEntry.Disk disk, CatalogEntry entry) {
    return !isPendingDeletion(disk.snapshotId())
        && state()
            .snapshot(disk.snapshotId())
            .filter(existing -> !matchesEntry(existing, entry, disk.digest()))
            .isEmpty();
  }

  private boolean matchesEntry(Snapshot existing, CatalogEntry entry, DiskDigest digest) {
    return existing.region().equals(region)
        && existing.account().equals(entry.owner())
        && existing.digest().equals(digest)
        && existing.status() != Snapshot.Status.CREATING;
  }

  private boolean isPendingDeletion(SnapshotId id) {
    return state().find(PendingSnapshotDeletion.key(id)).isPresent();
  }
}
