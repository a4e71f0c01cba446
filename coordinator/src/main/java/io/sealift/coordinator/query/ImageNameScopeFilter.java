package io.sealift.coordinator.query;

import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJsonVersionCopyBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Filters image names and their versions down to those that a scoped access key may see. A {@code
 * pull} key sees no copies outside its regions. A {@code push} key sees the states of those copies,
 * but not their ids, so that it can wait for a release.
 */
public record ImageNameScopeFilter(AccessScope scope) {
  /**
   * Whether the scoped access key may see this image name. A name of the key's own account is
   * visible as soon as its replication rule covers one of the key's regions, so that a new host can
   * wait for the first copy.
   */
  public boolean shows(ImageVersions versions) {
    Stream<RegionId> regionsWithImages =
        versions.newestFirst().flatMap(version -> versions.images(version.id())).map(Image::region);
    return scope.covers(versions.viewer(), versions.id())
        && (regionsWithImages.anyMatch(this::shows)
            || (versions.viewer().equals(versions.id().account())
                && versions
                    .rule()
                    .filter(rule -> scope.regions().stream().anyMatch(rule::covers))
                    .isPresent()));
  }

  private boolean shows(RegionId region) {
    return scope.allow() == KeyPermission.PUSH || scope.covers(region);
  }

  NameJson restrict(NameJson json) {
    List<VersionJson> versions =
        json.versions().stream()
            .map(this::restrict)
            .filter(version -> !version.regions().isEmpty())
            .toList();
    return new NameJson(
        json.name(),
        json.owner(),
        json.latest(),
        json.versionCount() - json.versions().size() + versions.size(),
        scope.allow() == KeyPermission.PUSH ? json.rule() : Optional.empty(),
        List.of(),
        versions,
        json.hosts()
            .map(allHosts -> allHosts.stream().filter(host -> scope.covers(host.region())).toList())
            .filter(hosts -> !hosts.isEmpty()),
        Optional.empty(),
        Optional.empty());
  }

  private VersionJson restrict(VersionJson json) {
    return json.withApproval(json.approval().map(this::restrict))
        .withWaitsFor(json.waitsFor().stream().filter(this::shows).toList())
        .withRollbackObstacles(json.rollbackObstacles().stream().filter(this::shows).toList())
        .withRegions(
            json.regions().stream()
                .filter(copy -> shows(copy.region()))
                .map(this::restrict)
                .toList());
  }

  private VersionJson.Approval restrict(VersionJson.Approval json) {
    return new VersionJson.Approval(
        json.since(),
        json.pilots().stream().filter(this::shows).toList(),
        json.releaseAt(),
        json.obstacles().stream()
            .filter(obstacle -> obstacle.region().map(scope::covers).orElse(true))
            .toList());
  }

  // Hides the ids, key and remedy of a copy outside the scope. Starts from an empty builder, so
  // that a new field does not leak to scoped access keys.
  private VersionCopy restrict(VersionCopy json) {
    return scope.covers(json.region())
        ? json
        : VersionJsonVersionCopyBuilder.builder()
            .region(json.region())
            .state(json.state())
            .progress(json.progress())
            .reason(json.reason())
            .paused(json.paused())
            .bytesTotal(json.bytesTotal())
            .bytesTransferred(json.bytesTransferred())
            .storedBytes(json.storedBytes())
            .addedBytes(json.addedBytes())
            .build();
  }
}
