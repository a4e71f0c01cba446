package io.sealift.coordinator.policy.retention;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The versions for which a name's replication rule may have something to release, copy or delete.
 *
 * @param regions the regions concerned, by version number, the highest first
 */
public record UnsettledVersions(
    ImageVersions versions, NavigableMap<Integer, Set<RegionId>> regions) {

  /**
   * Finds them for a name that has a rule. {@code versions} must be the owner's view of the name.
   */
  public static UnsettledVersions of(ImageVersions versions) {
    return new UnsettledVersions(
        versions,
        versions
            .state()
            .unsettled()
            .of(
                versions.id(),
                number ->
                    versions
                        .find(number)
                        .map(version -> unsettledRegions(versions, version))
                        .orElse(Set.of())));
  }

  // The result is cached, so UnsettledVersionIndex must notice a change of anything that is read
  // here.
  private static Set<RegionId> unsettledRegions(ImageVersions versions, Version version) {
    ReplicationRule rule = versions.rule().orElseThrow();
    VersionId id = version.id();
    if (version.status().isOpen()
        || version.has(Version.Status.UNSIGNED)
        || !version.expiredAt().isEmpty()) {
      return versions.state().regions();
    }
    Stream<RegionId> runningOrExpiring =
        versions
            .images(id)
            .filter(image -> image.isBeingCreated() || rule.keep(image.region()).isPresent())
            .map(Image::region);
    Stream<RegionId> lackingRegions =
        versions.state().regions().stream()
            .filter(region ->
                version.has(Version.Status.RELEASED)
                    && (version.pinned() || rule.keep(region).isEmpty()))
            .filter(region -> rule.covers(region) || versions.needsRefill(id, region))
            .filter(region ->
                version.copyTo(region).isPresent()
                    || versions.in(id, region).filter(versions::isUsable).isEmpty());
    return Stream.concat(runningOrExpiring, lackingRegions).collect(Collectors.toUnmodifiableSet());
  }

  public Stream<Version> newestFirst() {
    return regions.keySet().stream().flatMap(number -> versions.find(number).stream());
  }

  boolean contains(VersionId version, RegionId region) {
    return regions.getOrDefault(version.number(), Set.of()).contains(region);
  }
}
