package io.sealift.coordinator.problem;

import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * Finds the names whose hosts get no version, or an older one, until a person acts. Withdrawals,
 * restores, changed rules and disabled access keys cause this, also for a name without a
 * replication rule.
 */
record UnreleasedNameChecks(ClusterState state) {
  void check(List<ProblemFinding> findings) {
    state.all(Version.class, Version.KIND).stream()
        .filter(version ->
            version.has(Status.WITHDRAWN)
                || version.needsApproval()
                || (version.recovery().isPresent() && !version.has(Status.RELEASED)))
        .map(version -> version.id().nameId())
        .distinct()
        .flatMap(name -> check(new ImageVersions(state, name)).stream())
        .forEach(findings::add);
  }

  private Optional<ProblemFinding> check(ImageVersions versions) {
    List<Version> unreleased =
        versions
            .newestFirst()
            .takeWhile(version -> !versions.isReleased(version))
            .filter(versions::isFinished)
            .toList();
    Optional<Version> waiting =
        unreleased.stream().filter(version -> version.status().isOpen()).findFirst();
    boolean hasLatest = versions.latest().isPresent();
    // A rule's own problems explain why a version does not get its release.
    boolean isUpToRule =
        waiting.isPresent()
            && versions
                .rule()
                .filter(rule ->
                    (rule.manual() && waiting.get().isTrusted() && !waiting.get().isHeld())
                        || !waiting.get().needsApproval())
                .isPresent();
    if (unreleased.isEmpty() || (hasLatest && (waiting.isEmpty() || isUpToRule))) {
      return Optional.empty();
    }
    ProblemFinding finding =
        hasLatest
            ? heldFinding(waiting.orElseThrow())
            : unusableFinding(versions.id(), waiting.orElse(unreleased.get(0)));
    ImageNameId id = versions.id();
    return Optional.of(
        finding
            .causedBy(
                isUpToRule
                    ? RootCauseAnalysis.any(ProblemCode.RESTORE_UNCONFIRMED)
                    : RootCauseAnalysis.NONE)
            .ownedBy(id.account(), Optional.of(id.name()))
            .shownTo(caller -> caller.account().equals(id.account()) && caller.covers(id)));
  }

  private static ProblemFinding heldFinding(Version version) {
    String message = " came back unreleased";
    String detail =
        "A restore has found it, but no site shows that it was released. It may have failed its"
            + " test.";
    if (!version.isTrusted()) {
      message = " was imported with an access key that no longer works";
      detail = "The key was disabled or has expired, so the rule does not release its versions.";
    } else if (version.isHeld()) {
      message = " waits for your release";
      detail =
          "It was unapproved or incomplete when its rule, or what the rule waited for, changed.";
    }
    return new ProblemFinding(
            ProblemCode.RELEASE_HELD, version.id().nameId(), version.id() + message)
        .detail(detail)
        .remedy(Remedy.of("if you have tested it yourself", "image release", version.id()))
        .warning();
  }

  private static ProblemFinding unusableFinding(ImageNameId name, Version newest) {
    String reason = newest.has(Status.WITHDRAWN) ? "is withdrawn" : "is not released";
    return new ProblemFinding(
            ProblemCode.NO_USABLE_VERSION, name, name.name() + " has no usable version")
        .detail(
            "Hosts get nothing under this name: %s %s, and no other version is released."
                .formatted(newest.id(), reason))
        .remedy(
            Remedy.of(
                "import a new version, or if this one is good", "image release", newest.id()));
  }
}
