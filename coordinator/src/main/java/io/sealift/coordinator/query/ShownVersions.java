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

  static Stream<Version> newest(ImageVersions named, int count) {
    List<Version> all = named.newestFirst().toList();
    return Stream.of(
            all.stream().limit(count),
            named.latest().stream(),
            named.ready().stream(),
            candidate(named),
            newestOfRegions(named, all))
        .flatMap(versions -> versions);
  }

  private static Stream<Version> candidate(ImageVersions named) {
    return named.newestFirst().filter(each -> each.has(Version.Status.CANDIDATE));
  }

  /** Returns one version, and the candidate if that version waits for it. */
  static Stream<Version> only(ImageVersions named, int number) {
    return named
        .newestFirst()
        .filter(each -> each.number() == number)
        .limit(1)
        .flatMap(
            one ->
                Stream.concat(
                    Stream.of(one),
                    one.has(Version.Status.WAITING) ? candidate(named) : Stream.empty()));
  }

  /** Returns each region's newest released version, which the bare name resolves to there. */
  private static Stream<Version> newestOfRegions(ImageVersions named, List<Version> newestFirst) {
    Map<RegionId, Version> found = new HashMap<>();
    newestFirst.stream()
        .takeWhile(any -> found.size() < named.state().images().regions().size())
        .filter(named::isReleased)
        .forEach(
            version ->
                named
                    .images(version.id())
                    .filter(Image::isFinished)
                    .forEach(image -> found.putIfAbsent(image.region(), version)));
    return found.values().stream();
  }
}
