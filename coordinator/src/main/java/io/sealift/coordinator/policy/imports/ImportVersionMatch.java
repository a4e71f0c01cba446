package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.VersionId;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How an import relates to the versions that exist.
 *
 * @param image the image that the import continues or repeats, or the source of the copy
 * @param seed present if the import adds an existing version to a region
 * @param competingImports the unfinished imports of the same disks that this one cannot continue
 * @param notices messages that the client shows to the user
 */
public record ImportVersionMatch(
    Outcome outcome,
    Optional<Image> image,
    Optional<SeedImport> seed,
    List<Image> competingImports,
    List<String> notices) {

  public ImportVersionMatch {
    competingImports = List.copyOf(competingImports);
    notices = List.copyOf(notices);
  }

  public static ImportVersionMatch of(Outcome outcome) {
    return new ImportVersionMatch(
        outcome, Optional.empty(), Optional.empty(), List.of(), List.of());
  }

  static ImportVersionMatch of(Outcome outcome, Image image) {
    return new ImportVersionMatch(
        outcome, Optional.of(image), Optional.empty(), List.of(), List.of());
  }

  static ImportVersionMatch ofSeed(SeedImport seed) {
    return new ImportVersionMatch(
        Outcome.FILLS, Optional.empty(), Optional.of(seed), List.of(), List.of());
  }

  /** Returns the existing version with the same content as the imported disks, if any. */
  public Optional<VersionId> version() {
    return image.or(() -> seed.map(SeedImport::original)).map(Image::version);
  }

  ImportVersionMatch withCompetingImports(List<Image> imports) {
    return new ImportVersionMatch(outcome, image, seed, imports, notices);
  }

  public ImportVersionMatch withNotice(Optional<String> notice) {
    return new ImportVersionMatch(
        outcome,
        image,
        seed,
        competingImports,
        Stream.concat(notices.stream(), notice.stream()).toList());
  }
}
