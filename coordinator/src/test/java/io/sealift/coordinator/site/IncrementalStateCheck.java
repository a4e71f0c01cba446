package io.sealift.coordinator.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.policy.retention.UnsettledVersions;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Compares the incremental views and the unsettled versions of a state with a computation from
 * scratch.
 */
public final class IncrementalStateCheck {
  public static final SecretSealer SEALER = sealer();

  private final SiteViewProjector projector = new SiteViewProjector(CatalogPolicy.DEFAULTS, SEALER);
  private final Map<RegionId, IncrementalView> views = new HashMap<>();
  private final Map<RegionId, Map<Integer, UnsignedViewPage>> pages = new HashMap<>();
  private final ViewInvalidator invalidator = new ViewInvalidator(views);
  private final ClusterState state;

  public IncrementalStateCheck(ClusterState state) {
    this.state = state;
    state.setObserver(invalidator::onChange);
  }

  private static SecretSealer sealer() {
    try {
      return SecretSealer.of(
          Path.of("key"), List.of(Base64.getEncoder().encodeToString(new byte[32])));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Fails if a change since the last call has left a stale page, or has hidden work from a rule.
   */
  public void run() {
    invalidator.invalidate(state);
    for (RegionId region : state.regions()) {
      IncrementalView view =
          views.computeIfAbsent(region, any -> new IncrementalView(projector, state, region));
      assertThat(updated(view, pages.computeIfAbsent(region, any -> new HashMap<>())))
          .as("the view of %s", region)
          .isEqualTo(updated(new IncrementalView(projector, state, region), new HashMap<>()));
    }
    for (ImageNameId name : state.names().withRules()) {
      ImageVersions versions = new ImageVersions(state, name);
      assertThat(
              work(
                  RetainedVersions.withoutSettled(versions),
                  UnsettledVersions.of(versions).newestFirst()))
          .as("the work for %s", name)
          .isEqualTo(
              work(
                  RetainedVersions.of(versions, versions.rule().orElseThrow()),
                  versions.newestFirst()));
    }
  }

  private Map<Integer, UnsignedViewPage> updated(
      IncrementalView view, Map<Integer, UnsignedViewPage> known) {
    while (!view.isCurrent()) {
      known.putAll(view.nextBatch(state));
    }
    return known;
  }

  private List<Object> work(RetainedVersions retained, Stream<Version> versions) {
    ImageVersions imageVersions = retained.versions();
    List<Object> work = new ArrayList<>();
    for (RegionId region : state.regions()) {
      work.add(
          retained.wanted().stream()
              .filter(id -> retained.wants(id, region))
              .filter(id ->
                  !imageVersions.regionsLacking(id, List.of(region)).isEmpty()
                      || Version.of(state, id).copyTo(region).isPresent())
              .toList());
    }
    versions
        .flatMap(version -> imageVersions.images(version.id()))
        .filter(image -> image.isBeingCreated() || retained.isExpired(image))
        .forEach(work::add);
    return work;
  }
}
