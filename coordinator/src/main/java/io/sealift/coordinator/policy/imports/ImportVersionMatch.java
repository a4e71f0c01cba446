package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.VersionId;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How an import relates to the versions that exist.
 *
 * @param image the image that the import continues or repeats, the source of the copy, or the
 *     name's current image if a URL has an older version
 * @param seed present if the import adds an existing version to a region
 * @param competingImports the unfinished imports of the same disks that this one cannot continue
 * @param notices messages that the client shows to the user
 * @param olderVersion the older version, possibly deleted, that has the same build
 */
@RecordBuilder
public record ImportVersionMatch(
    Outcome outcome,
    Optional<Image> image,
    Optional<SeedImport> seed,
    List<Image> competingImports,
    List<String> notices,
    Optional<VersionId> olderVersion)
    implements ImportVersionMatchBuilder.With {

  public ImportVersionMatch {
    competingImports = List.copyOf(competingImports);
    notices = List.copyOf(notices);
  }

  public static ImportVersionMatch of(Outcome outcome) {
    return new ImportVersionMatch(
        outcome, Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty());
  }

  static ImportVersionMatch of(Outcome outcome, Image image) {
    return new ImportVersionMatch(
        outcome, Optional.of(image), Optional.empty(), List.of(), List.of(), Optional.empty());
  }

  static ImportVersionMatch ofSeed(SeedImport seed) {
    return new ImportVersionMatch(
        Outcome.FILLS, Optional.empty(), Optional.of(seed), List.of(), List.of(), Optional.empty());
  }

  /** Returns the existing version with the same content as the imported disks, if any. */
  public Optional<VersionId> version() {
    return image.or(() -> seed.map(SeedImport::original)).map(Image::version);
  }

  ImportVersionMatch withOlderVersion(VersionId older, String notice) {
    return withOlderVersion(Optional.of(older)).withNotice(Optional.of(notice));
  }

  public ImportVersionMatch withNotice(Optional<String> notice) {
    return withNotices(Stream.concat(notices.stream(), notice.stream()).toList());
  }
}
