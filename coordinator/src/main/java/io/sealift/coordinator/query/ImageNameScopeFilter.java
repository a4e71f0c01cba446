package io.sealift.coordinator.query;

import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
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
  public boolean shows(ImageVersions named) {
    Stream<RegionId> present =
        named.newestFirst().flatMap(version -> named.images(version.id())).map(Image::region);
    return scope.covers(named.viewer(), named.id())
        && (present.anyMatch(this::shows)
            || (named.viewer().equals(named.id().account())
                && named
                    .rule()
                    .filter(rule -> scope.regions().stream().anyMatch(rule::covers))
                    .isPresent()));
  }

  private boolean shows(RegionId region) {
    return scope.allow() == KeyPermission.PUSH || scope.covers(region);
  }

  NameJson part(NameJson whole) {
    List<VersionJson> versions =
        whole.versions().stream()
            .map(this::part)
            .filter(version -> !version.regions().isEmpty())
            .toList();
    return new NameJson(
        whole.name(),
        whole.owner(),
        whole.latest(),
        whole.versionCount() - whole.versions().size() + versions.size(),
        scope.allow() == KeyPermission.PUSH ? whole.rule() : Optional.empty(),
        List.of(),
        versions,
        whole
            .hosts()
            .map(all -> all.stream().filter(host -> scope.covers(host.region())).toList())
            .filter(hosts -> !hosts.isEmpty()));
  }

  private VersionJson part(VersionJson whole) {
    return whole
        .withApproval(whole.approval().map(this::part))
        .withWaitsFor(whole.waitsFor().stream().filter(this::shows).toList())
        .withRollbackObstacles(whole.rollbackObstacles().stream().filter(this::shows).toList())
        .withRegions(
            whole.regions().stream().filter(copy -> shows(copy.region())).map(this::part).toList());
  }

  private VersionJson.Approval part(VersionJson.Approval whole) {
    return new VersionJson.Approval(
        whole.since(),
        whole.pilots().stream().filter(this::shows).toList(),
        whole.releaseAt(),
        whole.obstacles().stream()
            .filter(one -> one.region().map(scope::covers).orElse(true))
            .toList());
  }

  // Hides the ids, key and remedy of a copy outside the scope. Uses the full constructor, so that a
  // new field breaks the build here instead of leaking to scoped access keys.
  private VersionCopy part(VersionCopy whole) {
    return scope.covers(whole.region())
        ? whole
        : new VersionCopy(
            whole.region(),
            whole.state(),
            Optional.empty(),
            Optional.empty(),
            whole.progress(),
            Optional.empty(),
            whole.reason(),
            Optional.empty(),
            whole.paused(),
            whole.bytesTotal(),
            whole.bytesTransferred(),
            whole.storedBytes());
  }
}
