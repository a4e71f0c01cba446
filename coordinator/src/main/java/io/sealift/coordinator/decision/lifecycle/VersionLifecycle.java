package io.sealift.coordinator.decision.lifecycle;

import static io.sealift.coordinator.state.Webhook.EventType.VERSION_READY;
import static io.sealift.coordinator.state.Webhook.EventType.VERSION_RELEASED;
import static io.sealift.coordinator.state.Webhook.EventType.VERSION_WITHDRAWN;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.PublisherSignatureValidator;
import io.sealift.coordinator.policy.account.CopyKeyRestrictions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.publisher.PublisherSignature;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Keeps the records of versions in step with their images, and emits events when a version's status
 * changes.
 */
public record VersionLifecycle(DecisionContext context) implements Decider {
  /**
   * Creates the record of the image's version, if the version is new. Must be called after the
   * image was added to the state. Under a replication rule, a new version waits for its release.
   */
  public void imageAdded(Image image) {
    imageAdded(image, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * Creates the record of the image's version, if the version is new, with its label, the imported
   * file and the importing access key. The image must already be in the cluster state.
   */
  public void imageAdded(
      Image image,
      Optional<String> label,
      Optional<ImportedFrom> importedFrom,
      Optional<Version.Importer> importer) {
    create(
        image,
        version ->
            version.with().label(label).importedFrom(importedFrom).importer(importer).build());
  }

  /**
   * Like {@link #imageAdded}, for an image that a rebuild has found. If its version was unreleased
   * when the manifest was written, it stays so until a site proves its release, also without a
   * rule.
   */
  public void imageFound(Image image, CatalogEntry.ImageDetails details) {
    var recovery =
        new Version.Recovery(
            Optional.of(JournalRevision.journalEpoch(state())), Version.Proof.NONE, true);
    create(
        image,
        version ->
            version
                .with()
                .status(
                    version.has(Status.RELEASED) && details.unreleased()
                        ? Status.WAITING
                        : version.status())
                .label(details.label())
                .importedFrom(details.importedFrom())
                .importer(details.importer().map(this::withCurrentTrust))
                .recovery(Optional.of(recovery))
                .build());
  }

  /**
   * A manifest shows the trust at the time of the import. The access key may have ended since, and
   * this journal may know it only from a site's list of revocations.
   */
  private Version.Importer withCurrentTrust(Version.Importer importer) {
    String id = importer.accessKeyId();
    boolean hasEnded =
        state().accessKeys().find(id).isPresent()
            ? !state().accessKeys().isValid(id)
            : Revocations.of(state(), Optional.empty())
                .find(Revocations.Kind.ACCESS_KEY, id)
                .filter(Revocations.Entry::revoked)
                .isPresent();
    return new Version.Importer(id, importer.trusted() && !hasEnded);
  }

  private void create(Image image, UnaryOperator<Version> details) {
    VersionId id = image.version();
    if (state().names().images(id).size() == 1) {
      ImageNameRecord nameRecord = ImageNameRecord.of(state(), id.nameId());

      // A withdrawn version stays withdrawn if it was deleted and a rebuild finds it again.
      Status status =
          nameRecord.hasWithdrawn(id.number()) ? Status.WITHDRAWN : nameRecord.firstStatus();
      Version version = details.apply(Version.withoutRecord(id).withStatus(status));
      if (!version.equals(Version.of(state(), id))) {
        changes().put(version);
      }
      if (image.isFinished()) {
        stampRelease(id);
      }
    }
  }

  /**
   * Creates the version record of a copied image, if the version is new. The checksum of the
   * imported file is inherited only within one account: another account could forge it, and so make
   * a later import skip its download.
   */
  void copyAdded(Image image, Image source, Optional<String> accessKeyId) {
    Version sourceVersion = Version.of(state(), source.version());
    boolean isOwn = source.account().equals(image.account());
    // A version that a copy key has put under another name is that key's record, like an import.
    Optional<String> copyKey =
        accessKeyId.filter(key -> CopyKeyRestrictions.of(state(), key).isPresent());
    imageAdded(
        image,
        sourceVersion.label(),
        isOwn ? sourceVersion.importedFrom() : Optional.empty(),
        copyKey
            .map(key -> new Version.Importer(key, sourceVersion.isTrusted()))
            .or(() -> sourceVersion.importer().filter(importer -> isOwn)));
  }

  /**
   * Adds a verified publisher's signature to the version, unless the version has the maximum number
   * of signatures.
   */
  public void sign(VersionId id, PublisherSignature signature) {
    Version version = Version.of(state(), id);
    new PublisherSignatureValidator(new ImageVersions(state(), id.nameId()))
        .addSignature(version, signature)
        .filter(signed -> !signed.equals(version))
        .ifPresent(changes()::put);
  }

  /**
   * Updates the version after one of its images is finished. Without a replication rule, a version
   * is released when its first image becomes available.
   */
  public void imageFinished(Image image) {
    VersionId id = image.version();
    if (new ImageVersions(state(), id.nameId()).images(id).filter(Image::isFinished).count() != 1) {
      return;
    }
    withdrawIfBuildWithdrawn(id);
    Version version = Version.of(state(), id);
    if (version.has(Status.WITHDRAWN)) {
      updateWithdrawnBuilds(id);
    } else if (version.has(Status.RELEASED)) {
      stampRelease(id);
      announce(version);
    }
  }

  /**
   * Withdraws a new version if it has the same build (digest and boot facts) as a withdrawn
   * version. Imports and copies of such a build are refused, but a rebuild, an image from snapshots
   * or a renaming can still create the version.
   */
  public void withdrawIfBuildWithdrawn(VersionId id) {
    ImageNameRecord record = ImageNameRecord.of(state(), id.nameId());
    if (new ImageVersions(state(), id.nameId())
        .builds(id)
        .flatMap(record::withdrawnAs)
        .findAny()
        .isPresent()) {
      changeStatus(Version.of(state(), id), Status.WITHDRAWN);
    }
  }

  /** Updates a version after an image was removed from it. A version ends with its last image. */
  public void imageRemoved(Image image) {
    VersionId id = image.version();
    stampDeletion(image);
    if (!state().names().images(id).isEmpty()) {
      preserveCreationTime(id, image.createdAt());
      if (image.isFinished()) {
        // A rule must not bring back an image that was deleted on purpose.
        Version version = Version.of(state(), id);
        version
            .recovery()
            .ifPresent(recovery ->
                changes()
                    .putIfChanged(version.withRecovery(Optional.of(recovery.withRefills(false)))));
      }
      return;
    }
    Version version = Version.of(state(), id);
    changes().remove(version.key());
    new ShareDecider(context).endUnused(id.nameId());
    ImageVersions versions = new ImageVersions(state(), id.nameId());
    if (!id.equals(VersionId.unnamed(image.account(), image.imageId()))) {
      boolean isEmpty = state().names().numbers(id.nameId()).findAny().isEmpty();
      ImageNameRecord record = ImageNameRecord.of(state(), id.nameId());
      // Remove the replication rule with the name's last image, because no user could see or stop
      // it afterwards. Keep a rule that requires signatures if that image is unfinished: otherwise
      // a push-only access key could lift the requirement by cancelling the first import.
      ImageNameRecord updatedRecord =
          new ImageNameRecord(
              id.nameId(),
              versions.highestNumber() < id.number() ? id.number() : record.deletedUpTo(),
              record
                  .rule()
                  .filter(rule -> !isEmpty || (!image.isFinished() && !rule.trust().isEmpty())),
              record.withdrawn(),
              record.decided(),
              record.deletions());
      if (!updatedRecord.equals(record)) {
        changes().put(updatedRecord);
      }
    } else {
      changes().remove(ImageNameRecord.KIND + id.nameId());
    }
    if (!image.isBeingCreated()) {
      emitVersionEvent("deleted", version, Optional.of(image));
    }
  }

  /**
   * Preserves a version's creation time, which is normally that of its oldest image. Stores {@code
   * time} (or an earlier stored time) in the version's record only if all its images are younger,
   * as after the oldest one was deleted.
   */
  public void preserveCreationTime(VersionId id, Instant time) {
    Version version = Version.of(state(), id);
    Instant earliest = version.createdAt().filter(time::isAfter).orElse(time);
    boolean isOlder =
        new ImageVersions(state(), id.nameId())
            .images(id)
            .map(Image::createdAt)
            .allMatch(earliest::isBefore);
    Optional<Instant> storedTime = isOlder ? Optional.of(earliest) : Optional.empty();
    if (!storedTime.equals(version.createdAt())) {
      changes().put(version.withCreatedAt(storedTime));
    }
  }

  /** Changes a version's status. Emits an event when a version is ready, released or withdrawn. */
  public void changeStatus(Version version, Status newStatus) {
    if (version.has(newStatus)) {
      return;
    }
    ImageVersions versions = new ImageVersions(state(), version.id().nameId());
    boolean isManual = versions.rule().filter(ReplicationRule::manual).isPresent();
    boolean needsApproval = newStatus == Status.READY && (version.isHeld() || isManual);
    // The rule may be gone when the withdrawal ends, so the version records that it was unapproved.
    boolean isHeld =
        version.isHeld()
            || (isManual && newStatus == Status.WITHDRAWN && !version.has(Status.RELEASED));
    Version updated =
        version
            .withStatus(newStatus)
            .withReadyAt(needsApproval ? Optional.of(now()) : Optional.empty())
            .withPilotSince(Optional.empty())
            .withHeld(isHeld && newStatus != Status.RELEASED)
            // No old entry of a view can call this release into question.
            .withRecovery(
                version
                    .recovery()
                    .map(recovery ->
                        newStatus == Status.RELEASED
                            ? recovery.withProof(Version.Proof.RELEASED)
                            : recovery));
    changes().put(updated);
    if (newStatus == Status.WITHDRAWN || version.has(Status.WITHDRAWN)) {
      updateWithdrawnBuilds(version.id());
    }
    boolean hasPilots = !versions.pilots().isEmpty();
    boolean isReleased = versions.isReleased(updated);
    if (isReleased) {
      stampRelease(version.id());
    } else if (versions.isReleased(version) || (hasPilots && version.has(Status.READY))) {
      stampDecision(versions.id(), isAfterLatest(version.id()) ? version.number() : 0);
    } else if (hasPilots && newStatus == Status.READY) {
      stampDecision(versions.id(), 0);
    }
    if (newStatus == Status.READY || isReleased || newStatus == Status.WITHDRAWN) {
      announce(updated);
    }
  }

  /** Makes a version wait for a user's release, unless it has ended or is withdrawn. */
  public void hold(VersionId id) {
    new ImageVersions(state(), id.nameId())
        .find(id.number())
        .filter(version -> !version.has(Status.WITHDRAWN) && !version.has(Status.RELEASED))
        .ifPresent(version -> changes().putIfChanged(version.withHeld(true)));
  }

  /** A key that stays suspended after a restore may be stolen, so no rule releases its imports. */
  public void holdImportsOfSuspendedKeys() {
    state().names().withRules().stream()
        .flatMap(name -> new ImageVersions(state(), name).unreleased())
        .filter(version ->
            version
                .importer()
                .map(Version.Importer::accessKeyId)
                .map(SuspendedRight.AccessKey::key)
                .flatMap(state()::find)
                .isPresent())
        .map(Version::id)
        .toList()
        .forEach(this::hold);
  }

  /**
   * Saves a name's changed rule. A change of the pilots counts like a release or a rollback,
   * because hosts would otherwise refuse to go back, or accept a replayed view.
   */
  public void changeRule(ImageNameRecord nameRecord) {
    ImageVersions versions = new ImageVersions(state(), nameRecord.id());
    List<RegionId> before = versions.pilots();
    changes().put(nameRecord);
    List<RegionId> after = versions.pilots();
    if (!before.equals(after)) {
      versions
          .ready()
          .ifPresent(ready ->
              stampDecision(versions.id(), after.containsAll(before) ? 0 : ready.number()));
    }
    if (!before.containsAll(after)) {
      restartPilotTest(versions);
    }
  }

  /** Forgets how long the pilots have used their version. The rule then starts the time again. */
  public void restartPilotTest(ImageVersions versions) {
    versions
        .ready()
        .ifPresent(ready -> changes().putIfChanged(ready.withPilotSince(Optional.empty())));
  }

  /**
   * Updates the list of withdrawn builds in the {@link ImageNameRecord}: adds this version's builds
   * if the version is withdrawn, and removes them otherwise.
   */
  public void updateWithdrawnBuilds(VersionId id) {
    ImageNameRecord record = ImageNameRecord.of(state(), id.nameId());
    boolean isWithdrawn = Version.of(state(), id).has(Status.WITHDRAWN);
    ImageNameRecord updatedRecord =
        record.withWithdrawn(
            id.number(),
            isWithdrawn
                ? new ImageVersions(state(), id.nameId()).claimedBuilds(id)
                : Stream.empty());
    if (!updatedRecord.equals(record)) {
      changes().put(updatedRecord.afterDecision(now(), 0));
    }
  }

  /**
   * Advances the timestamp in {@link ImageNameRecord#decided} after an image's boot facts have
   * changed. Hosts reject older timestamps, so no site can replay the old boot facts.
   */
  public void onBuildChanged(Image image) {
    stampDecision(image.version().nameId(), 0);
  }

  /**
   * If the version is released, advances the timestamp {@link ImageNameRecord#decided}. Hosts
   * reject older timestamps, so a site cannot replay an earlier release. The first release of
   * version 1 has no predecessor to replay, and is skipped to save a journal record.
   */
  private void stampRelease(VersionId id) {
    if (Version.of(state(), id).has(Status.RELEASED)
        && (id.number() > 1 || ImageNameRecord.of(state(), id.nameId()).decided().isPresent())) {
      stampDecision(id.nameId(), 0);
    }
  }

  /**
   * Advances {@link ImageNameRecord#decided}, the timestamp by which hosts detect replays, if this
   * deletion can move hosts to an older version. Other deletions are skipped, because they are
   * frequent and each new timestamp is sent to every site that has the name.
   */
  private void stampDeletion(Image image) {
    Version version = Version.of(state(), image.version());
    if (image.isFinished()
        && !version.has(Status.WITHDRAWN)
        && !new ImageVersions(state(), version.id().nameId()).isFinished(version)
        && isAfterLatest(version.id())) {
      stampDecision(version.id().nameId(), version.number());
    }
  }

  private boolean isAfterLatest(VersionId id) {
    return new ImageVersions(state(), id.nameId()).latest().map(Version::number).orElse(0)
        < id.number();
  }

  private void stampDecision(ImageNameId id, int rolledBackNumber) {
    changes().put(ImageNameRecord.of(state(), id).afterDecision(now(), rolledBackNumber));
  }

  /**
   * Publishes the version's status as an event. Webhooks get a ready version only if it needs an
   * approval.
   */
  private void announce(Version version) {
    if (!version.has(Status.READY) || version.readyAt().isPresent()) {
      var type =
          switch (version.status()) {
            case READY -> VERSION_READY;
            case RELEASED -> VERSION_RELEASED;
            default -> VERSION_WITHDRAWN;
          };
      var name = Optional.of(version.id().nameId() + ":" + version.number());
      var event = new Webhook.Event(type, now(), Optional.empty(), name);
      Webhook.all(state())
          .forEach(webhook -> changes().put(webhook.updateQueue(List.of(event), List.of())));
    }
    emitVersionEvent(version.status().name().toLowerCase(Locale.ROOT), version, Optional.empty());
  }

  private void emitVersionEvent(String change, Version version, Optional<Image> lastImage) {
    ImageVersions versions = new ImageVersions(state(), version.id().nameId());
    changes().emit(events().version(change, versions, version, lastImage));
  }
}
