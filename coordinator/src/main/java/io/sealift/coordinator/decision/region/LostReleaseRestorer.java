package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Proof;
import io.sealift.coordinator.state.Version.Recovery;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.VersionJson.VersionState;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteImage;
import java.util.Optional;

/**
 * Takes the release status of versions from the signed entries of a site's view, which the site
 * sends during a rebuild. A manifest cannot know that status, because it never changes.
 *
 * <p>A site can show an old entry, but cannot invent one. So a proof of the release overrides all
 * other entries, and no entry ends a withdrawal.
 */
public record LostReleaseRestorer(DecisionContext context, RegionId region) implements Decider {
  public void restoreFrom(SignedImage signed) {
    if (RebuildScheduler.isAdding(state(), region) && signed.isSignedBy(context.verifier())) {
      SiteImage.parse(signed.text()).ifPresent(this::merge);
    }
  }

  private void merge(SiteImage siteImage) {
    ImageJson image = siteImage.image();
    ImageVersions versions =
        new ImageVersions(state(), new ImageNameId(image.owner(), image.name()));
    // The number may have been used again, so the content must match too.
    Optional<Version> matched =
        versions
            .find(image.version())
            .filter(version ->
                image.digest().isPresent() && versions.digest(version.id()).equals(image.digest()));
    if (matched.isEmpty() || matched.get().has(Status.WITHDRAWN)) {
      return;
    }
    if (siteImage.state() == VersionState.RELEASED) {
      mergeReleased(versions, matched.get());
    } else if (recoveryOf(matched.get()).proof() != Proof.RELEASED) {
      mergeUnreleased(
          matched.get(),
          siteImage.state() != VersionState.WAITING && siteImage.state() != VersionState.CANDIDATE);
    }
  }

  private void mergeReleased(ImageVersions versions, Version version) {
    Recovery recovery = recoveryOf(version);
    if (version.has(Status.RELEASED) && version.recovery().isEmpty()) {
      return;
    }
    Version proved = version.withRecovery(Optional.of(recovery.withProof(Proof.RELEASED)));
    changes().putIfChanged(proved);
    // A version that the journal itself has skipped may have been passed by a rollback.
    boolean isReleaseLost =
        version.status().isOpen()
            || (version.has(Status.SKIPPED) && recovery.foundIn().isPresent());
    if (isReleaseLost && (versions.rule().isEmpty() || isOvertaken(versions, version))) {
      versionLifecycle().changeStatus(proved, Status.RELEASED);
    } else if (isReleaseLost && version.has(Status.SKIPPED)) {
      versionLifecycle().changeStatus(proved, Status.WAITING);
    }
  }

  /**
   * Whether a newer version has been released. If not, only the rule may release this one, because
   * its regions must have a version before it becomes the latest.
   */
  private static boolean isOvertaken(ImageVersions versions, Version version) {
    return versions
        .newestFirst()
        .takeWhile(other -> other.number() > version.number())
        .anyMatch(versions::isReleased);
  }

  private void mergeUnreleased(Version version, boolean needsApproval) {
    Recovery recovery = recoveryOf(version);
    // The journal has made this release itself, so the entry is only old.
    if (version.has(Status.RELEASED)
        && !(recovery.foundIn().isPresent()
            && UnconfirmedImageName.isHeld(state(), version.id().nameId()))) {
      return;
    }
    Version updated =
        needsApproval
            ? version.withRecovery(Optional.of(recovery.withProof(Proof.UNAPPROVED)))
            : version;
    changes().putIfChanged(updated);
    if (version.has(Status.RELEASED)) {
      // Its manifest is from before release 0.3.0, and did not say that the version was waiting.
      versionLifecycle().changeStatus(updated, Status.WAITING);
    }
  }

  private static Recovery recoveryOf(Version version) {
    return version.recovery().orElse(Recovery.NONE);
  }
}
