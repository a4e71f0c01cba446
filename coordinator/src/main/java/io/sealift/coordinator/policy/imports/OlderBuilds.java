package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.state.DeletedBuilds;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.RefusedException;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Recognizes an import that repeats an older version of its name. A file is the user's choice, and
 * may revert a change. The content of a URL is the server's choice, and a mirror that lags must not
 * bring back an old build.
 *
 * @param newest the name's newest finished version
 */
record OlderBuilds(ImageVersions versions, Version newest) {
  /**
   * Returns the highest older version with this build, which may be deleted. Empty if the newest
   * version has it too.
   */
  Optional<VersionId> find(Build build) {
    if (hasBuild(newest, build)) {
      return Optional.empty();
    }
    Stream<Integer> existing =
        versions.newestFirst().filter(version -> hasBuild(version, build)).map(Version::number);
    Stream<Integer> deleted =
        DeletedBuilds.of(versions.state(), versions.id()).versions().stream()
            .filter(version -> build.matches(version.build()))
            .map(DeletedBuilds.DeletedVersion::number);
    return Stream.concat(existing, deleted)
        .filter(number -> number < newest.number())
        .max(Comparator.naturalOrder())
        .map(versions.id()::version);
  }

  private boolean hasBuild(Version version, Build build) {
    return versions
        .images(version.id())
        .filter(image ->
            image.isFinished() && !DigestMismatch.isReportedByOwner(versions.state(), image))
        .flatMap(image -> image.build(versions.state()).stream())
        .anyMatch(build::matches);
  }

  /**
   * Answers an import from a URL that equals {@code older}. The answer names the current version,
   * as the previous run of the same command did, so that a script does not go on with the old
   * build.
   *
   * @param imageOf returns the image of a version that the caller may use
   * @throws RefusedException with {@code CONFLICT} if the caller may use no version
   */
  ImportVersionMatch skip(VersionId older, Function<VersionId, Optional<Image>> imageOf) {
    String notice =
        "the URL has the older version %s%s, so nothing is imported; only an import from a file makes a new version of it"
            .formatted(older, versions.find(older.number()).isEmpty() ? ", which was deleted" : "");
    Image current =
        versions
            .newestFirst()
            .filter(version -> version.has(Status.RELEASED) || version.status().isOpen())
            .flatMap(version -> imageOf.apply(version.id()).stream())
            .findFirst()
            .orElseThrow(() -> RefusedException.conflict("importedFrom", notice));
    return ImportVersionMatch.of(Outcome.OLDER_VERSION, current).withOlderVersion(older, notice);
  }

  /**
   * Adds to the import of a new version that it equals {@code older}, and what becomes the latest.
   */
  ImportVersionMatch revert(ImportVersionMatch match, VersionId older) {
    return match.withOlderVersion(
        older,
        "this build equals the older version %s; it is imported as %s, which becomes the latest version%s"
            .formatted(
                older,
                VersionNumbering.next(versions.state(), versions.id()),
                versions.rule().isPresent() ? " when it is released" : ""));
  }
}
