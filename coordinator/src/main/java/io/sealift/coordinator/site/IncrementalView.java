package io.sealift.coordinator.site;

import io.sealift.coordinator.site.SiteViewProjector.Latest;
import io.sealift.coordinator.site.UnsignedViewPage.VisibleImage;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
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
  private static final int INITIAL_BATCH_SIZE = 500;

  private static final int ASSIGNMENT_BATCH_SIZE = 10 * INITIAL_BATCH_SIZE;

  private final SiteViewProjector projector;
  private final RegionId region;
  private final Map<Integer, Set<ImageId>> imagesByPage = new HashMap<>();
  private final Map<KeyReference, BitSet> pagesByKey = new HashMap<>();
  private final Map<Integer, Map<String, List<UnsignedViewPage.VisibleVacantName>>>
      vacantNamesByPage = new HashMap<>();
  private final BitSet stalePages = new BitSet();

  /** What each name means to each reader. Names with one version are left out, to save memory. */
  private final Map<ImageNameId, Map<AccountId, Optional<Latest>>> latestByName = new HashMap<>();

  /** The images from before this object's creation that are not assigned to a page yet. */
  private final Queue<Image> unassignedImages = new ArrayDeque<>();

  private Map<Integer, UnsignedViewPage> rightsPages = Map.of();
  private List<Object> commonInputs = List.of();
  private boolean areRightsStale = true;
  private int nextPage;
  private long batchSize = INITIAL_BATCH_SIZE;

  IncrementalView(SiteViewProjector projector, ClusterState state, RegionId region) {
    this.projector = projector;
    this.region = region;
    state.images().unorderedIn(region).forEach(unassignedImages::add);
  }

  /** Whether the pages that {@link #nextBatch} has returned so far form the current view. */
  boolean isCurrent() {
    return !areRightsStale && stalePages.isEmpty();
  }

  void invalidateRights() {
    areRightsStale = true;
  }

  void invalidatePage(int pageNumber) {
    stalePages.set(pageNumber);
  }

  void invalidateKey(KeyId key) {
    stalePages.or(pagesByKey.getOrDefault(KeyReference.of(key), new BitSet()));
  }

  void invalidateImage(ImageId image) {
    int pageNumber = projector.pageOf(image.value());
    imagesByPage.computeIfAbsent(pageNumber, _ -> new TreeSet<>()).add(image);
    stalePages.set(pageNumber);
    // A name's revocations come with its first image, and go with its last one.
    areRightsStale = true;
  }

  /** Invalidates the name's previous and new latest image, if a reader would see a difference. */
  void checkLatest(ClusterState state, ImageNameId name) {
    checkVacancy(state, ImageNameRecord.of(state, name));
    if (state.names().versionCount(name) <= 1) {
      latestByName.remove(name);
    }
    if (!latestByName.containsKey(name)) {
      SiteViewProjector.imagesInView(state, name, region)
          .map(Image::imageId)
          .forEach(this::invalidateImage);
    }
    latestByReader(state, name)
        .replaceAll((reader, before) -> {
          Optional<Latest> after = findLatest(state, name, reader);
          if (!after.equals(before)) {
            Stream.concat(before.stream(), after.stream())
                .map(Latest::image)
                .forEach(this::invalidateImage);
          }
          return after;
        });
  }

  private void checkVacancy(ClusterState state, ImageNameRecord record) {
    String name = record.id().toString();
    var entries = new VacantNameProjector(state, record, region).entries();
    if (entries.isEmpty() && vacantNamesByPage.isEmpty()) {
      return;
    }
    int pageNumber = projector.pageOf(name);
    var names = vacantNamesByPage.computeIfAbsent(pageNumber, _ -> new TreeMap<>());
    if (!entries.equals(names.getOrDefault(name, List.of()))) {
      names.compute(name, (_, _) -> entries.isEmpty() ? null : entries);
      stalePages.set(pageNumber);
    }
  }

  private Map<AccountId, Optional<Latest>> latestByReader(ClusterState state, ImageNameId name) {
    return state.names().versionCount(name) > 1
        ? latestByName.computeIfAbsent(name, _ -> new HashMap<>())
        : new HashMap<>();
  }

  private Optional<Latest> findLatest(ClusterState state, ImageNameId name, AccountId reader) {
    return SiteViewProjector.latest(new ImageVersions(state, name, reader), region);
  }

  /**
   * Computes some of the stale pages, and returns them by number. Pages may be empty or unchanged.
   */
  Map<Integer, UnsignedViewPage> nextBatch(ClusterState state) {
    for (int i = 0; i < ASSIGNMENT_BATCH_SIZE && !unassignedImages.isEmpty(); i++) {
      invalidateImage(unassignedImages.remove().imageId());
    }
    Map<Integer, UnsignedViewPage> pages = new TreeMap<>();
    if (!unassignedImages.isEmpty()) {
      return pages;
    }
    if (areRightsStale) {
      refreshRights(state);
    }
    int imageCount = 0;
    while (imageCount < batchSize && !stalePages.isEmpty()) {
      if (stalePages.nextSetBit(nextPage) < 0) {
        // Pages have changed again since their batch. Larger batches catch up with any rate of
        // changes.
        nextPage = 0;
        batchSize *= 2;
      }
      int pageNumber = stalePages.nextSetBit(nextPage);
      UnsignedViewPage page = computePage(state, pageNumber);
      pages.put(pageNumber, page);
      stalePages.clear(pageNumber);
      nextPage = pageNumber + 1;
      imageCount += page.images().size();
    }
    if (stalePages.isEmpty()) {
      nextPage = 0;
      batchSize = INITIAL_BATCH_SIZE;
    }
    return pages;
  }

  private void refreshRights(ClusterState state) {
    List<Object> inputs = SiteViewProjector.commonInputs(state, region);
    if (!inputs.equals(commonInputs)) {
      commonInputs = inputs;
      latestByName.clear();
      state
          .all(ImageNameRecord.class, ImageNameRecord.KIND)
          .forEach(record -> checkVacancy(state, record));
      stalePages.set(0, ViewMessage.PAGE_COUNT);
    }
    Map<Integer, UnsignedViewPage> newRightsPages = projector.rightsPages(state, region);
    Stream.concat(rightsPages.keySet().stream(), newRightsPages.keySet().stream())
        .filter(pageNumber ->
            !Objects.equals(rightsPages.get(pageNumber), newRightsPages.get(pageNumber)))
        .forEach(stalePages::set);
    rightsPages = newRightsPages;
    areRightsStale = false;
  }

  private UnsignedViewPage computePage(ClusterState state, int pageNumber) {
    List<VisibleImage> entries = new ArrayList<>();
    for (Iterator<ImageId> ids = imagesByPage.getOrDefault(pageNumber, Set.of()).iterator();
        ids.hasNext(); ) {
      Optional<Image> image =
          state
              .image(ids.next())
              .filter(candidate -> candidate.isFinished() && candidate.region().equals(region));
      if (image.isEmpty()) {
        ids.remove();
        continue;
      }
      pagesByKey.computeIfAbsent(image.get().keyReference(), _ -> new BitSet()).set(pageNumber);
      ImageNameId name = image.get().version().nameId();
      Map<AccountId, Optional<Latest>> latestByReader = latestByReader(state, name);
      entries.addAll(
          projector.entries(
              state,
              image.get(),
              reader ->
                  latestByReader.computeIfAbsent(reader, _ -> findLatest(state, name, reader))));
    }
    return rightsPages
        .getOrDefault(pageNumber, UnsignedViewPage.EMPTY)
        .withEntries(
            entries,
            vacantNamesByPage.getOrDefault(pageNumber, Map.of()).values().stream()
                .flatMap(List::stream)
                .toList());
  }
}
