package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.ImageRemover;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.decision.lifecycle.ShareDecider;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.PublisherSignatureValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.policy.replication.ReplicationRuleValidator;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.policy.retention.HoldValidator;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.VersionApi.RuleChange;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides users' commands about versions and replication rules. */
public record VersionDecider(
    DecisionContext context, AccountId account, Optional<String> accessKeyId) implements Decider {
  private static final String FIELD = "imageId";

  /**
   * Carries out the command, and returns its outcome.
   *
   * @throws RefusedException if the command breaks a rule, for example with {@code NO_SUCH_IMAGE},
   *     with {@code NOT_PERMITTED} for another account's image, or with {@code CONFLICT} if the
   *     version's status, a pin or a replication rule forbids it
   */
  public String decide(ImageVersionCommand command) {
    return switch (command) {
      case ImageVersionCommand.Replicate replicate -> replicate(replicate.change());
      case ImageVersionCommand.StopReplication stop ->
          stopReplication(requireOwn(stop.name()).versions());
      case ImageVersionCommand.ChangeVersion change -> change(change);
      case ImageVersionCommand.SignVersion sign -> sign(sign);
      case ImageVersionCommand.ChangeShares shares ->
          new ShareDecider(context).change(account, shares);
      case ImageVersionCommand.DropShare drop ->
          new ShareDecider(context).drop(account, drop.image());
      case ImageVersionCommand.HostsHeard _ ->
          "hosts"; // EngineDecider keeps these times in memory.
      case ImageVersionCommand.DeleteVersions delete -> delete(delete);
      case ImageVersionCommand.ReportHost _, ImageVersionCommand.RemoveHost _ ->
          throw new IllegalArgumentException("HostReportDecider decides on the reports of hosts");
    };
  }

  private ImageReference requireOwn(String text) {
    return ImageReference.requireOwn(state(), account, text);
  }

  private VersionReleaseDecider releases(ImageVersions versions) {
    return new VersionReleaseDecider(context, versions);
  }

  private String replicate(RuleChange request) {
    ImageNameRecord nameRecord =
        new ReplicationRuleValidator(state(), policy().catalog(), account).check(request);
    ImageVersions versions = new ImageVersions(state(), nameRecord.id());
    if (!nameRecord.rule().equals(versions.rule())) {
      if (UnconfirmedImageName.isHeld(state(), versions.id())
          && !versions.pilots().containsAll(nameRecord.rule().orElseThrow().pilotRegions())) {
        // The new pilot must get no version before the confirmation, which makes it ready again.
        versions
            .newestFirst()
            .filter(version -> version.has(Status.READY))
            .toList()
            .forEach(version -> versionLifecycle().changeStatus(version, Status.WAITING));
      }
      versionLifecycle().changeRule(nameRecord);
      if (!versions.pilots().isEmpty()) {
        // At once, so that no view offers the pilots a version that is unsigned or replaced.
        releases(versions).syncSignatureStatus();
        new PilotDecider(context, versions, nameRecord.rule().orElseThrow()).skipReplaced();
      }
      for (Version version : versions.newestFirst().toList()) {
        // Make a version that is still being imported wait for its release, so that it does not
        // become the latest before the rule's regions have it.
        Version updated =
            version.has(Status.RELEASED) && !versions.isFinished(version)
                ? version.withStatus(Status.WAITING)
                : version;
        // Forget failed copies, so that they are retried at once: the changed rule may have fixed
        // their problem.
        for (Version.Copy copy : version.copies()) {
          updated = hasFailed(copy) ? updated.withCopy(copy.region(), Optional.empty()) : updated;
        }
        if (!updated.equals(version)) {
          changes().put(updated);
        }
      }
    }
    return nameRecord.id().name();
  }

  private boolean hasFailed(Version.Copy copy) {
    return state().job(copy.jobId()).filter(job -> job.state() == JobState.FAILED).isPresent();
  }

  /**
   * Removes the name's replication rule. Unreleased versions stay so, and running copies go on as
   * ordinary jobs.
   */
  private String stopReplication(ImageVersions versions) {
    if (versions.rule().isEmpty()) {
      return versions.id().name();
    }
    releases(versions).syncSignatureStatus();
    if (!versions.pilots().isEmpty() && versions.ready().isPresent()) {
      VersionId tested = versions.ready().get().id();
      throw RefusedException.conflict("name", "the pilots use the unapproved " + tested)
          .remedy("release it first, or run", "image rollback", tested);
    }
    changes().put(ImageNameRecord.of(state(), versions.id()).withRule(Optional.empty()));
    for (Version version : versions.newestFirst().toList()) {
      Version cleared = version.withExpiredAt(Map.of()).withCopies(List.of());
      // A later rule must check again whether its regions have the version.
      Version waiting = cleared.status().isOpen() ? cleared.withStatus(Status.WAITING) : cleared;
      if (!waiting.equals(version)) {
        changes().put(waiting);
      }
    }
    return versions.id().name();
  }

  private String sign(ImageVersionCommand.SignVersion sign) {
    ImageReference reference = requireOwn(sign.image());
    VersionId id = reference.version().id();
    Build build =
        reference
            .versions()
            .claimedBuilds(id)
            .findFirst()
            .orElseThrow(() ->
                RefusedException.conflict(FIELD, "the import of %s has failed".formatted(id)));
    versionLifecycle()
        .sign(
            id,
            new PublisherSignatureValidator(reference.versions())
                .check(id.statement(build), sign.signature(), accessKeyId));
    return id.nameId().name();
  }

  /**
   * Resolves a reference by number ({@code web:7}) or digest to a version of this account that was
   * withdrawn and has no images left. Returns empty for any other version.
   */
  private Optional<VersionId> deletedWithdrawn(ImageName name) {
    ImageNameId id = new ImageNameId(account, name.name());
    return ImageNameRecord.of(state(), id).withdrawn().stream()
        .filter(entry ->
            name.version().equals(Optional.of(Integer.toString(entry.number())))
                || name.digest().equals(Optional.of(entry.build().digest().value())))
        .map(entry -> id.version(entry.number()))
        .max(Comparator.comparingInt(VersionId::number))
        .filter(version -> name.account().isEmpty() && state().names().images(version).isEmpty());
  }

  private String change(ImageVersionCommand.ChangeVersion change) {
    Optional<ImageName> name = ImageName.parse(change.image());
    Optional<VersionId> deleted = name.flatMap(this::deletedWithdrawn);
    if (deleted.isPresent() && change.action() == ImageVersionCommand.VersionAction.RELEASE) {
      // The version was deleted, so only end its withdrawal. That allows importing the same build
      // again.
      releases(new ImageVersions(state(), deleted.get().nameId()))
          .endWithdrawal(deleted.get().number());
      return deleted.get().toString();
    }
    ImageReference reference = requireOwn(change.image());
    if (reference.number().isEmpty()
        && change.action() != ImageVersionCommand.VersionAction.ROLLBACK) {
      throw RefusedException.invalid(FIELD, "name the version: " + reference.describeVersions());
    }
    if (reference.number().isEmpty()) {
      requireNoPilotVersion(reference.versions());
    }
    if (change.action() == ImageVersionCommand.VersionAction.WITHDRAW
        && change.force()
        && reference.number().equals(Optional.of(0))
        && name.flatMap(ImageName::digest).isPresent()) {
      ImageDigest digest = new ImageDigest(name.get().digest().orElseThrow());
      return deleted.orElseGet(() -> withdrawUnknown(reference.versions(), digest)).toString();
    }
    Version version = reference.version();
    VersionReleaseDecider releases = releases(reference.versions());
    switch (change.action()) {
      case ROLLBACK -> releases.rollBack(version, change.force());
      case WITHDRAW -> releases.withdraw(version, change.force());
      case RELEASE -> {
        if (version.isHeld()) {
          changes().put(version.withHeld(false));
        }
        releases.release(Version.of(state(), version.id()), change.force());
        // A manual release marks the version as trusted, even if the access key that imported it
        // was revoked.
        Version released = Version.of(state(), version.id());
        released.importer().ifPresent(key -> changes().putIfChanged(released.withTrust(true)));
      }
      case PIN -> changes().putIfChanged(version.withPin(true));
      case UNPIN -> changes().putIfChanged(version.withPin(false));
    }
    return version.id().toString();
  }

  /** A user who means the pilots' version must not withdraw the good one of all other regions. */
  private static void requireNoPilotVersion(ImageVersions versions) {
    Optional<VersionId> ready = versions.ready().map(Version::id);
    if (!versions.pilots().isEmpty() && ready.isPresent()) {
      throw RefusedException.conflict(
              FIELD, "name the version, because the pilots use " + ready.get())
          .remedy("to take the pilots back", "image rollback", ready.get());
    }
  }

  /**
   * Withdraws a digest that no existing version has, as is needed when a restore has lost both a
   * version and its withdrawal. Uses up the next version number as a deleted, withdrawn version.
   * Withdrawals apply to builds, so the digest is paired with all boot facts used under this name.
   */
  private VersionId withdrawUnknown(ImageVersions versions, ImageDigest digest) {
    VersionId id = VersionNumbering.next(state(), versions.id());
    ImageNameRecord record = ImageNameRecord.of(state(), versions.id());
    Stream<Build> builds =
        versions
            .newestFirst()
            .flatMap(version -> versions.claimedBuilds(version.id()))
            .map(other ->
                new Build(digest, other.bootMode(), other.architecture(), other.platform()));
    Build buildWithoutBootFacts =
        new Build(digest, Optional.empty(), Optional.empty(), Optional.empty());
    changes()
        .put(
            record
                .withDeletedUpTo(id.number())
                .withWithdrawn(
                    id.number(), Stream.concat(Stream.of(buildWithoutBootFacts), builds)));
    new RevocationLog(context).recordVersion(id, true);
    return id;
  }

  private String delete(ImageVersionCommand.DeleteVersions delete) {
    ImageReference reference = requireOwn(delete.image());
    ImageVersions imageVersions = reference.versions();
    Optional<RegionId> region =
        delete
            .region()
            .map(name -> RequestFieldValidator.region("region", name, state().regions()));
    ImageName.parse(delete.image())
        .flatMap(ImageName::digest)
        .ifPresent(digest -> requireSingle(imageVersions, new ImageDigest(digest)));
    List<Version> versions = selectVersions(reference, delete.allVersions());
    if (region.isEmpty()) {
      versions.stream()
          .filter(Version::pinned)
          .findFirst()
          .ifPresent(pinned -> {
            throw RefusedException.conflict(
                FIELD, "%s is pinned; unpin it first".formatted(pinned.id()));
          });
      if (!delete.allVersions()) {
        DeletionValidator.requireRuleStays(imageVersions);
        releases(imageVersions).stepBackIfLatest(versions.get(0), false);
      }
      versions.forEach(this::cancelCopies);
    }
    List<Image> images =
        versions.stream()
            .flatMap(version -> imageVersions.images(version.id()))
            .filter(image -> region.isEmpty() || region.get().equals(image.region()))
            .toList();
    if (images.isEmpty() && region.isPresent()) {
      throw RefusedException.notFound(
          "region", "region %s does not have %s".formatted(region.get(), delete.image()));
    }
    for (Image image : images) {
      DeletionValidator.requireUnused(state(), image);
      if (!delete.force()) {
        HoldValidator.requireNoHolds(state(), image);
      }
      if (region.isPresent()) {
        DeletionValidator.requireNotRetained(state(), image);
      }
      new ImageRemover(context).delete(image, delete.snapshots());
    }
    return Integer.toString(images.size());
  }

  /**
   * Returns the versions to delete. Unless {@code allVersions} is set, a name without a version
   * number is accepted only if it has exactly one version. Otherwise retrying the command would
   * delete a second version.
   */
  private static List<Version> selectVersions(ImageReference reference, boolean allVersions) {
    if (reference.number().isPresent()) {
      if (allVersions) {
        throw RefusedException.invalid("allVersions", "needs a name without a version");
      }
      return List.of(reference.version());
    }
    // The oldest are deleted first, so that the latest never moves to a version that is about to be
    // deleted.
    List<Version> versions =
        reference
            .versions()
            .newestFirst()
            .sorted(Comparator.comparingInt(Version::number))
            .toList();
    if (versions.size() > 1 && !allVersions) {
      throw RefusedException.invalid(
          FIELD,
          "%s has %d versions: name one (%s), or add --all-versions"
              .formatted(
                  reference.versions().id().name(), versions.size(), reference.describeVersions()));
    }
    return versions;
  }

  /**
   * Refuses to delete by digest if several versions have that digest. Otherwise retrying the
   * command would delete a second version.
   */
  private static void requireSingle(ImageVersions imageVersions, ImageDigest digest) {
    List<String> versions =
        imageVersions.withDigest(digest).map(version -> version.id().toString()).toList();
    if (versions.size() > 1) {
      throw RefusedException.invalid(
          FIELD,
          "several versions have this digest: name one (%s)"
              .formatted(String.join(", ", versions)));
    }
  }

  private void cancelCopies(Version version) {
    version.copies().stream()
        .flatMap(copy -> state().target(new TargetId(copy.jobId(), copy.region())).stream())
        .filter(target -> !target.state().isTerminal())
        .toList()
        .forEach(lifecycle()::cancel);
  }
}
