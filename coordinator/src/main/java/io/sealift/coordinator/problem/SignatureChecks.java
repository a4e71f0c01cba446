package io.sealift.coordinator.problem;

import io.sealift.coordinator.policy.retention.UnsettledVersions;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds versions that lack the signature which their rule requires. */
final class SignatureChecks {
  private SignatureChecks() {}

  /**
   * Returns the most urgent signature problem among the versions of an image name. The name must
   * have a replication rule.
   */
  static Optional<ProblemFinding> of(ImageVersions versions) {
    ImageNameId id = versions.id();
    return checkUnreleased(versions)
        .or(() -> checkLatest(versions))
        .map(finding ->
            finding
                .ownedBy(id.account(), Optional.of(id.name()))
                .shownTo(caller ->
                    caller.account().equals(id.account())
                        && caller.covers(id)
                        && caller.mayChange()));
  }

  /**
   * Reports imported versions that are not released because they lack a required signature. The
   * cause can be a CI job without its signing key, or a thief with the job's access key. A later
   * signed version does not rule out theft, so it does not end the problem. Disabling that access
   * key does.
   */
  private static Optional<ProblemFinding> checkUnreleased(ImageVersions versions) {
    List<Version> unsigned =
        UnsettledVersions.of(versions)
            .newestFirst()
            .filter(version -> version.has(Version.Status.UNSIGNED) && versions.isFinished(version))
            .filter(Version::isTrusted)
            .toList();
    if (unsigned.isEmpty()) {
      return Optional.empty();
    }
    Version newest = unsigned.get(0);
    // Detect a re-import of an older version's content. It may be a downgrade attack, so the owner
    // must not be advised to sign it.
    Optional<Version> sameBuild =
        versions.withSameBuild(newest).stream()
            .filter(
                other -> other.number() < newest.number() && !other.has(Version.Status.UNSIGNED))
            .findFirst();
    String importers =
        unsigned.stream()
            .flatMap(version -> version.importer().stream())
            .map(Version.Importer::accessKeyId)
            .distinct()
            .collect(Collectors.joining(", "));
    String message =
        "%s%s is not released, because no key of its rule has signed it.%s%s"
            .formatted(
                newest.id(),
                unsigned.size() > 1 ? " (and %d more)".formatted(unsigned.size() - 1) : "",
                sameBuild.map(old -> " It repeats the build of %s.".formatted(old.id())).orElse(""),
                importers.isEmpty()
                    ? ""
                    : " If you have not imported it, disable the access key %s."
                        .formatted(importers));
    Remedy remedy;
    if (sameBuild.isPresent()
        || newest.number() < versions.latest().map(Version::number).orElse(0)) {
      remedy = Remedy.of("to remove it", "image delete", newest.id());
    } else if (versions.rule().orElseThrow().trust().isEmpty()) {
      remedy =
          Remedy.of(
              "the rule has no keys now; if the version is yours", "image release", newest.id());
    } else {
      remedy = signRemedy("delete it; or, if it is yours", newest);
    }
    return Optional.of(
        new ProblemFinding(
                ProblemCode.VERSION_UNSIGNED, versions.id(), newest.id() + " is unsigned")
            .detail(message)
            .remedy(remedy));
  }

  /**
   * Reports an unsigned latest version. This happens if the version was released before its
   * replication rule got its current trusted keys.
   */
  private static Optional<ProblemFinding> checkLatest(ImageVersions versions) {
    return versions
        .latest()
        .filter(versions::lacksSignature)
        .map(version ->
            new ProblemFinding(
                    ProblemCode.VERSION_UNSIGNED, versions.id(), version.id() + " is unsigned")
                .detail(
                    "%s is the latest version, but no key of its rule has signed it. Hosts that trust only these keys refuse it."
                        .formatted(version.id()))
                .warning()
                .remedy(signRemedy("to sign it", version)));
  }

  private static Remedy signRemedy(String purpose, Version version) {
    return Remedy.of(purpose, "image sign", version.id(), "FILE", "--sign", "KEY");
  }
}
