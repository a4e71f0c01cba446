package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.ImageRemover;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.decision.lifecycle.ShareDecider;
import io.sealift.coordinator.rules.DeletionValidator;
import io.sealift.coordinator.rules.HoldValidator;
import io.sealift.coordinator.rules.ImageReference;
import io.sealift.coordinator.rules.PublisherSignatureValidator;
import io.sealift.coordinator.rules.ReplicationRuleValidator;
import io.sealift.coordinator.rules.RequestFieldValidator;
import io.sealift.coordinator.rules.VersionNumbering;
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
public record VersionDecider(DecisionContext context, AccountId account) implements Decider {
  private static final String FIELD = "imageId";

  /**
   * Carries out the command, and returns its outcome.
   *
   * @throws RefusedException if the command breaks a rule, for example with {@code NO_SUCH_IMAGE},
   *     with {@code NOT_PERMITTED} for another account's image, or with {@code CONFLICT} if the
   *     version's status, a pin or a replication rule forbids it
   */
  public String decide(ImageVersionCommand command) {
    if (command instanceof ImageVersionCommand.Replicate replicate) {
      return replicate(replicate.change());
    } else if (command instanceof ImageVersionCommand.StopReplication stop) {
      return stop(own(stop.name()).named());
    } else if (command instanceof ImageVersionCommand.ChangeVersion change) {
      return change(change);
    } else if (command instanceof ImageVersionCommand.SignVersion sign) {
      return sign(sign);
    } else if (command instanceof ImageVersionCommand.ChangeShares shares) {
      return new ShareDecider(context).change(account, shares);
    } else if (command instanceof ImageVersionCommand.DropShare drop) {
      return new ShareDecider(context).drop(account, drop.image());
    } else if (command instanceof ImageVersionCommand.HostsHeard) {
      return "hosts"; // EngineDecider keeps these times in memory.
    }
    return delete((ImageVersionCommand.DeleteVersions) command);
  }

  private ImageReference own(String text) {
    return ImageReference.requireOwn(state(), account, text);
  }

  private VersionReleaseDecider releases(ImageVersions named) {
    return new VersionReleaseDecider(context, named);
  }

  private String replicate(RuleChange request) {
    ImageNameRecord wanted =
        new ReplicationRuleValidator(state(), policy().catalog(), account).check(request);
    ImageVersions named = new ImageVersions(state(), wanted.id());
    if (!wanted.rule().equals(named.rule())) {
      if (UnconfirmedImageName.isHeld(state(), named.id())
          && !named.pilots().containsAll(wanted.rule().orElseThrow().pilotRegions())) {
        // The new pilot must get no version before the confirmation, which makes it ready again.
        named
            .newestFirst()
            .filter(version -> version.has(Status.READY))
            .toList()
            .forEach(version -> ledger().changeStatus(version, Status.WAITING));
      }
      ledger().changeRule(wanted);
      if (!named.pilots().isEmpty()) {
        // At once, so that no view offers the pilots a version that the new keys have not signed.
        releases(named).followSignatures();
      }
      for (Version version : named.newestFirst().toList()) {
        // Make a version that is still being imported wait for its release, so that it does not
        // become the latest before the rule's regions have it.
        Version next =
            version.has(Status.RELEASED) && !named.isFinished(version)
                ? version.withStatus(Status.WAITING)
                : version;
        // Forget failed copies, so that they are retried at once: the changed rule may have fixed
        // their problem.
        for (Version.Copy copy : version.copies()) {
          next = hasFailed(copy) ? next.withCopy(copy.region(), Optional.empty()) : next;
        }
        if (!next.equals(version)) {
          changes().put(next);
        }
      }
    }
    return wanted.id().name();
  }

  private boolean hasFailed(Version.Copy copy) {
    return state().job(copy.jobId()).filter(job -> job.state() == JobState.FAILED).isPresent();
  }

  /**
   * Removes the name's replication rule. Afterwards no version waits for other regions, but an
   * unsigned version must still be released manually. Running copies go on as ordinary jobs.
   */
  private String stop(ImageVersions named) {
    if (named.rule().isEmpty()) {
      return named.id().name();
    }
    releases(named).followSignatures();
    Optional<Version> untested =
        named
            .newestFirst()
            .takeWhile(version -> !named.isReleased(version))
            .filter(version -> version.status().isOpen() && named.isFinished(version))
            .findFirst();
    if (untested
        .filter(version -> !named.pilots().isEmpty() || version.needsApproval())
        .isPresent()) {
      throw RefusedException.conflict(
              "name",
              "without the rule, all regions would use the unapproved " + untested.get().id())
          .remedy("release it first, or run", "image rollback", untested.get().id());
    }
    changes().put(ImageNameRecord.of(state(), named.id()).with(Optional.empty()));
    for (Version version :
        named.newestFirst().sorted(Comparator.comparing(Version::number)).toList()) {
      Version plain = version.withExpiredAt(Map.of()).withCopies(List.of());
      boolean isOpen = plain.status().isOpen();
      if (isOpen && named.isFinished(plain)) {
        releases(named).requireConfirmed();
        ledger().changeStatus(plain, Status.RELEASED);
      } else if (isOpen || !plain.equals(version)) {
        changes().put(isOpen ? plain.withStatus(Status.RELEASED) : plain);
      }
    }
    return named.id().name();
  }

  private String sign(ImageVersionCommand.SignVersion sign) {
    ImageReference reference = own(sign.image());
    VersionId id = reference.version().id();
    Build build =
        reference
            .named()
            .claimedBuilds(id)
            .findFirst()
            .orElseThrow(
                () ->
                    RefusedException.conflict(FIELD, "the import of %s has failed".formatted(id)));
    ledger()
        .sign(
            id,
            new PublisherSignatureValidator(reference.named())
                .check(id.statement(build), sign.signature()));
    return id.nameId().name();
  }

  /**
   * Resolves a reference by number ({@code web:7}) or digest to a version of this account that was
   * withdrawn and has no images left. Returns empty for any other version.
   */
  private Optional<VersionId> deletedWithdrawn(ImageName name) {
    ImageNameId id = new ImageNameId(account, name.name());
    return ImageNameRecord.of(state(), id).withdrawn().stream()
        .filter(
            entry ->
                name.version().equals(Optional.of(Integer.toString(entry.number())))
                    || name.digest().equals(Optional.of(entry.build().digest().value())))
        .map(entry -> id.version(entry.number()))
        .max(Comparator.comparing(VersionId::number))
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
    ImageReference reference = own(change.image());
    if (reference.number().isEmpty()
        && change.action() != ImageVersionCommand.VersionAction.ROLLBACK) {
      throw RefusedException.invalid(FIELD, "name the version: " + reference.numbers());
    }
    if (reference.number().isEmpty()) {
      requireNoPilotVersion(reference.named());
    }
    if (change.action() == ImageVersionCommand.VersionAction.WITHDRAW
        && change.force()
        && reference.number().equals(Optional.of(0))
        && name.flatMap(ImageName::digest).isPresent()) {
      ImageDigest digest = new ImageDigest(name.get().digest().orElseThrow());
      return deleted.orElseGet(() -> withdrawUnknown(reference.named(), digest)).toString();
    }
    Version version = reference.version();
    VersionReleaseDecider releases = releases(reference.named());
    switch (change.action()) {
      case ROLLBACK -> releases.rollBack(version, change.force());
      case WITHDRAW -> releases.withdraw(version, change.force());
      case RELEASE -> {
        releases.release(version, change.force());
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
  private static void requireNoPilotVersion(ImageVersions named) {
    Optional<VersionId> ready = named.ready().map(Version::id);
    if (!named.pilots().isEmpty() && ready.isPresent()) {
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
  private VersionId withdrawUnknown(ImageVersions named, ImageDigest digest) {
    VersionId id = VersionNumbering.next(state(), named.id());
    ImageNameRecord record = ImageNameRecord.of(state(), named.id());
    Stream<Build> builds =
        named
            .newestFirst()
            .flatMap(version -> named.claimedBuilds(version.id()))
            .map(
                other ->
                    new Build(digest, other.bootMode(), other.architecture(), other.platform()));
    Build plain = new Build(digest, Optional.empty(), Optional.empty(), Optional.empty());
    changes()
        .put(
            new ImageNameRecord(
                    named.id(), id.number(), record.rule(), record.withdrawn(), record.decided())
                .withWithdrawn(id.number(), Stream.concat(Stream.of(plain), builds)));
    new RevocationLog(context).version(id, true);
    return id;
  }

  private String delete(ImageVersionCommand.DeleteVersions delete) {
    ImageReference reference = own(delete.image());
    ImageVersions named = reference.named();
    Optional<RegionId> region =
        delete
            .region()
            .map(given -> RequestFieldValidator.region("region", given, state().regions()));
    ImageName.parse(delete.image())
        .flatMap(ImageName::digest)
        .ifPresent(digest -> requireSingle(named, new ImageDigest(digest)));
    List<Version> versions = chosen(reference, delete.allVersions());
    if (region.isEmpty()) {
      versions.stream()
          .filter(Version::pinned)
          .findFirst()
          .ifPresent(
              pinned -> {
                throw RefusedException.conflict(
                    FIELD, "%s is pinned; unpin it first".formatted(pinned.id()));
              });
      if (!delete.allVersions()) {
        DeletionValidator.requireRuleStays(named);
        releases(named).leave(versions.get(0), false);
      }
      versions.forEach(this::cancelCopies);
    }
    List<Image> images =
        versions.stream()
            .flatMap(version -> named.images(version.id()))
            .filter(image -> region.isEmpty() || region.get().equals(image.region()))
            .toList();
    if (images.isEmpty() && region.isPresent()) {
      throw RefusedException.notFound(
          "region", "region %s does not have %s".formatted(region.get(), delete.image()));
    }
    for (Image image : images) {
      DeletionValidator.requireUnused(state(), image);
      if (!delete.force().orElse(false)) {
        HoldValidator.requireNone(state(), image);
      }
      if (region.isPresent()) {
        DeletionValidator.requireNotKept(state(), image);
      }
      new ImageRemover(context).delete(image, delete.snapshots());
    }
    return Integer.toString(images.size());
  }

  /**
   * Returns the versions to delete. Unless {@code all} is set, a name without a version number is
   * accepted only if it has exactly one version. Otherwise retrying the command would delete a
   * second version.
   */
  private static List<Version> chosen(ImageReference reference, boolean all) {
    if (reference.number().isPresent()) {
      if (all) {
        throw RefusedException.invalid("allVersions", "needs a name without a version");
      }
      return List.of(reference.version());
    }
    // The oldest are deleted first, so that the latest never moves to a version that is about to be
    // deleted.
    List<Version> versions =
        reference.named().newestFirst().sorted(Comparator.comparing(Version::number)).toList();
    if (versions.size() > 1 && !all) {
      throw RefusedException.invalid(
          FIELD,
          "%s has %d versions: name one (%s), or add --all-versions"
              .formatted(reference.named().id().name(), versions.size(), reference.numbers()));
    }
    return versions;
  }

  /**
   * Refuses to delete by digest if several versions have that digest. Otherwise retrying the
   * command would delete a second version.
   */
  private static void requireSingle(ImageVersions named, ImageDigest digest) {
    List<String> versions =
        named.withDigest(digest).map(version -> version.id().toString()).toList();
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
        .filter(target -> !target.state().isEnd())
        .toList()
        .forEach(lifecycle()::cancel);
  }
}
