package io.sealift.coordinator.site;

import io.sealift.coordinator.site.SiteViewProjector.Latest;
import io.sealift.coordinator.site.UnsignedViewPage.VisibleImage;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.ViewMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which pages of one region's view are stale, and computes them in small batches. It keeps
 * only the ids of each page's images, because the entries would need as much memory as the cluster
 * state. Confined to one thread.
 */
final class IncrementalView {
  /**
   * A batch ends with the page that reaches this number of images, because the engine waits
   * meanwhile.
   */
  private static final int IMAGES_AT_ONCE = 500;

  private static final int PLACED_AT_ONCE = 10 * IMAGES_AT_ONCE;

  private final SiteViewProjector projector;
  private final RegionId region;
  private final Map<Integer, Set<ImageId>> images = new HashMap<>();
  private final Map<KeyReference, BitSet> pagesOfKeys = new HashMap<>();
  private final BitSet stale = new BitSet();

  /** What each name means to each reader. Names with one version are left out, to save memory. */
  private final Map<ImageNameId, Map<AccountId, Optional<Latest>>> latest = new HashMap<>();

  /** The images from before this object's creation that are not assigned to a page yet. */
  private final Queue<Image> unplaced = new ArrayDeque<>();

  private Map<Integer, UnsignedViewPage> rights = Map.of();
  private List<Object> commonInputs = List.of();
  private boolean areRightsStale = true;
  private int nextPage;
  private long batchSize = IMAGES_AT_ONCE;

  IncrementalView(SiteViewProjector projector, ClusterState state, RegionId region) {
    this.projector = projector;
    this.region = region;
    state.images().unorderedIn(region).forEach(unplaced::add);
  }

  /** Whether the pages that {@link #nextBatch} has returned so far form the current view. */
  boolean isCurrent() {
    return !areRightsStale && stale.isEmpty();
  }

  void invalidateRights() {
    areRightsStale = true;
  }

  void invalidatePage(int number) {
    stale.set(number);
  }

  void invalidateKey(KeyId key) {
    stale.or(pagesOfKeys.getOrDefault(KeyReference.of(key), new BitSet()));
  }

  void invalidateImage(ImageId image) {
    int number = projector.pageOf(image.value());
    images.computeIfAbsent(number, any -> new TreeSet<>()).add(image);
    stale.set(number);
    // A name's revocations come with its first image, and go with its last one.
    areRightsStale = true;
  }

  /** Invalidates the name's previous and new latest image, if a reader would see a difference. */
  void checkLatest(ClusterState state, ImageNameId name) {
    if (state.names().versionCount(name) <= 1) {
      latest.remove(name);
    }
    if (!latest.containsKey(name)) {
      SiteViewProjector.listed(state, name, region)
          .map(Image::imageId)
          .forEach(this::invalidateImage);
    }
    latestByReader(state, name)
        .replaceAll(
            (reader, before) -> {
              Optional<Latest> now = findLatest(state, name, reader);
              if (!now.equals(before)) {
                Stream.concat(before.stream(), now.stream())
                    .map(Latest::image)
                    .forEach(this::invalidateImage);
              }
              return now;
            });
  }

  private Map<AccountId, Optional<Latest>> latestByReader(ClusterState state, ImageNameId name) {
    return state.names().versionCount(name) > 1
        ? latest.computeIfAbsent(name, any -> new HashMap<>())
        : new HashMap<>();
  }

  private Optional<Latest> findLatest(ClusterState state, ImageNameId name, AccountId reader) {
    return SiteViewProjector.latest(new ImageVersions(state, name, reader), region);
  }

  /**
   * Computes some of the stale pages, and returns them by number. Pages may be empty or unchanged.
   */
  Map<Integer, UnsignedViewPage> nextBatch(ClusterState state) {
    for (int i = 0; i < PLACED_AT_ONCE && !unplaced.isEmpty(); i++) {
      invalidateImage(unplaced.remove().imageId());
    }
    Map<Integer, UnsignedViewPage> pages = new TreeMap<>();
    if (!unplaced.isEmpty()) {
      return pages;
    }
    if (areRightsStale) {
      refreshRights(state);
    }
    int done = 0;
    while (done < batchSize && !stale.isEmpty()) {
      if (stale.nextSetBit(nextPage) < 0) {
        // Pages have changed again since their batch. Larger batches catch up with any rate of
        // changes.
        nextPage = 0;
        batchSize *= 2;
      }
      int number = stale.nextSetBit(nextPage);
      UnsignedViewPage page = page(state, number);
      pages.put(number, page);
      stale.clear(number);
      nextPage = number + 1;
      done += page.images().size();
    }
    if (stale.isEmpty()) {
      nextPage = 0;
      batchSize = IMAGES_AT_ONCE;
    }
    return pages;
  }

  private void refreshRights(ClusterState state) {
    List<Object> inputs = SiteViewProjector.commonInputs(state, region);
    if (!inputs.equals(commonInputs)) {
      commonInputs = inputs;
      latest.clear();
      stale.set(0, ViewMessage.PAGES);
    }
    Map<Integer, UnsignedViewPage> now = projector.rights(state, region);
    Stream.concat(rights.keySet().stream(), now.keySet().stream())
        .filter(number -> !Objects.equals(rights.get(number), now.get(number)))
        .forEach(stale::set);
    rights = now;
    areRightsStale = false;
  }

  private UnsignedViewPage page(ClusterState state, int number) {
    List<VisibleImage> entries = new ArrayList<>();
    for (Iterator<ImageId> ids = images.getOrDefault(number, Set.of()).iterator();
        ids.hasNext(); ) {
      Optional<Image> image =
          state
              .image(ids.next())
              .filter(found -> found.isFinished() && found.region().equals(region));
      if (image.isEmpty()) {
        ids.remove();
        continue;
      }
      pagesOfKeys.computeIfAbsent(image.get().keyReference(), any -> new BitSet()).set(number);
      ImageNameId name = image.get().version().nameId();
      Map<AccountId, Optional<Latest>> known = latestByReader(state, name);
      entries.addAll(
          projector.entries(
              state,
              image.get(),
              reader -> known.computeIfAbsent(reader, any -> findLatest(state, name, reader))));
    }
    return rights.getOrDefault(number, UnsignedViewPage.EMPTY).with(entries);
  }
}
