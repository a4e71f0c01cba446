package io.sealift.coordinator.query;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Selects the versions that an answer about an image name contains. A version may occur twice. */
final class ShownVersions {
  private ShownVersions() {}

  static Stream<Version> newest(ImageVersions imageVersions, int count) {
    List<Version> newestFirst = imageVersions.newestFirst().toList();
    return Stream.of(
            newestFirst.stream().limit(count),
            imageVersions.latest().stream(),
            imageVersions.ready().stream(),
            candidate(imageVersions),
            newestOfRegions(imageVersions, newestFirst))
        .flatMap(versions -> versions);
  }

  private static Stream<Version> candidate(ImageVersions versions) {
    return versions.newestFirst().filter(version -> version.has(Version.Status.CANDIDATE));
  }

  /** Returns one version, and the candidate if that version waits for it. */
  static Stream<Version> only(ImageVersions versions, int number) {
    return versions
        .newestFirst()
        .filter(version -> version.number() == number)
        .limit(1)
        .flatMap(version ->
            Stream.concat(
                Stream.of(version),
                version.has(Version.Status.WAITING) ? candidate(versions) : Stream.empty()));
  }

  /** Returns each region's newest released version, which the bare name resolves to there. */
  private static Stream<Version> newestOfRegions(
      ImageVersions versions, List<Version> newestFirst) {
    Map<RegionId, Version> newestByRegion = new HashMap<>();
    newestFirst.stream()
        .takeWhile(version -> newestByRegion.size() < versions.state().images().regions().size())
        .filter(versions::isReleased)
        .forEach(version ->
            versions
                .images(version.id())
                .filter(Image::isFinished)
                .forEach(image -> newestByRegion.putIfAbsent(image.region(), version)));
    return newestByRegion.values().stream();
  }
}
