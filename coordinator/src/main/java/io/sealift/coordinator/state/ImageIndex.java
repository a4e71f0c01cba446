package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the images that each account sees in a region, in list order, and the images by
 * name and by snapshot. With it, a query or decision does not visit all images.
 */
public final class ImageIndex {
  /** The order of lists: newest first, then by id. */
  public static final Comparator<Image> NEWEST_FIRST =
      Comparator.comparing(Image::createdAt).reversed().thenComparing(Image::imageId);

  // New images go to the end of an array list. A deletion moves the references to newer images.
  private static final Comparator<Image> OLDEST_FIRST = NEWEST_FIRST.reversed();

  /** Why an account sees an image. */
  public enum Relation {
    @JsonProperty("self")
    OWN,
    @JsonProperty("others")
    SHARED
  }

  /**
   * Status of an image as lists show it: its own status combined with deprecation and the region's
   * store.
   */
  public enum Stage {
    WAITING,
    CREATING,
    AVAILABLE,
    DEPRECATED,
    /** Complete, but the region's agents cannot find their store. */
    UNREACHABLE,
    CREATE_FAILED,
    LOST;

    public static Stage of(ClusterState state, Image image) {
      return state.images().stage(image, ImageProfile.of(state, image.imageId()));
    }
  }

  // Does not depend on the region's store, so that its loss does not move all images.
  private record Shelf(AccountId viewer, RegionId region, Relation relation, Stage stage) {}

  /** The stages of the images that cannot be reached without the region's store. */
  private static final Set<Stage> UNREACHABLE = EnumSet.of(Stage.AVAILABLE, Stage.DEPRECATED);

  private record Named(AccountId account, RegionId region, String name) {
    static Named of(Image image) {
      return new Named(image.account(), image.region(), image.attributes().name());
    }
  }

  private final ClusterState state;
  private final Map<Shelf, List<Image>> shelves = new HashMap<>();
  private final Map<Named, Set<ImageId>> named = new HashMap<>();

  // Almost all snapshots have one image, and a tree for it needs five times the memory. Only the
  // others have a tree.
  private final Map<SnapshotId, Set<ImageId>> users = new HashMap<>();

  private final Set<RegionId> withoutStore = new HashSet<>();
  private final Set<RegionId> regions = new TreeSet<>();

  ImageIndex(ClusterState state) {
    this.state = state;
  }

  private Stage stage(Image image, ImageProfile profile) {
    return image.status() == Image.Status.AVAILABLE && withoutStore.contains(image.region())
        ? Stage.UNREACHABLE
        : ownStage(image, profile);
  }

  /** Returns the stage without regard to the region's store. */
  private static Stage ownStage(Image image, ImageProfile profile) {
    return switch (image.status()) {
      case WAITING -> Stage.WAITING;
      case CREATING -> Stage.CREATING;
      case AVAILABLE ->
          profile.standing() == ImageProfile.Standing.DEPRECATED
              ? Stage.DEPRECATED
              : Stage.AVAILABLE;
      case CREATE_FAILED -> Stage.CREATE_FAILED;
      case LOST -> Stage.LOST;
    };
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof RegionStore store) {
      withoutStore.remove(store.region());
    }
    if (after instanceof RegionStore store && store.isMissing()) {
      withoutStore.add(store.region());
    }
    if (before instanceof Image image) {
      remove(image, ImageProfile.of(state, image.imageId()));
    } else if (before instanceof ImageProfile profile) {
      imageOf(profile).ifPresent(image -> remove(image, profile));
    } else if (after instanceof ImageProfile profile) {
      imageOf(profile).ifPresent(image -> remove(image, ImageProfile.of(profile.imageId())));
    }
    if (after instanceof Image image) {
      add(image, ImageProfile.of(state, image.imageId()));
    } else if (after instanceof ImageProfile profile) {
      imageOf(profile).ifPresent(image -> add(image, profile));
    } else if (before instanceof ImageProfile profile) {
      imageOf(profile).ifPresent(image -> add(image, ImageProfile.of(profile.imageId())));
    }
  }

  private Optional<Image> imageOf(ImageProfile profile) {
    return state.image(profile.imageId());
  }

  private void add(Image image, ImageProfile profile) {
    shelves(image, profile)
        .map(shelf -> shelves.computeIfAbsent(shelf, key -> new ArrayList<>()))
        .forEach(images -> Groups.insert(images, image, OLDEST_FIRST));
    regions.add(image.region());
    named.computeIfAbsent(Named.of(image), key -> new TreeSet<>()).add(image.imageId());
    for (SnapshotId snapshot : image.snapshots()) {
      users.merge(snapshot, Set.of(image.imageId()), ImageIndex::union);
    }
  }

  private static Set<ImageId> union(Set<ImageId> known, Set<ImageId> added) {
    Set<ImageId> all = known.size() == 1 ? new TreeSet<>(known) : known;
    all.addAll(added);
    return all;
  }

  /** Returns null for an empty set. */
  private static @Nullable Set<ImageId> without(Set<ImageId> known, ImageId removed) {
    if (known.size() == 1) {
      return known.contains(removed) ? null : known;
    }
    known.remove(removed);
    return known;
  }

  private void remove(Image image, ImageProfile profile) {
    shelves(image, profile)
        .forEach(
            shelf ->
                shelves.computeIfPresent(
                    shelf,
                    (key, images) -> {
                      images.remove(Collections.binarySearch(images, image, OLDEST_FIRST));
                      return images.isEmpty() ? null : images;
                    }));
    Groups.remove(named, Named.of(image), image.imageId());
    for (SnapshotId snapshot : image.snapshots()) {
      users.computeIfPresent(snapshot, (same, known) -> without(known, image.imageId()));
    }
  }

  private Stream<Shelf> shelves(Image image, ImageProfile profile) {
    Stage stage = ownStage(image, profile);
    Shelf own = new Shelf(image.account(), image.region(), Relation.OWN, stage);
    return Stream.concat(
        Stream.of(own),
        profile.shares().stream()
            .map(ImageProfile.Share::account)
            .filter(account -> !account.equals(image.account()))
            .distinct()
            .map(account -> new Shelf(account, image.region(), Relation.SHARED, stage)));
  }

  /**
   * Returns the images of a region that the account sees, filtered by relation and stage, newest
   * first. The result is a live view of this index: do not keep it after the read.
   */
  public List<Image> seenBy(
      AccountId viewer, RegionId region, Collection<Relation> relations, Collection<Stage> stages) {
    List<List<Image>> found = new ArrayList<>();
    for (Relation relation : relations) {
      for (Stage stage : stored(region, stages)) {
        @Nullable List<Image> images = shelves.get(new Shelf(viewer, region, relation, stage));
        if (images != null) {
          found.add(new ReversedList<>(images, image -> image.seenBy(viewer)));
        }
      }
    }
    return found.size() == 1 ? found.get(0) : new MergedList<>(found, NEWEST_FIRST);
  }

  /** Returns the regions that have, or had, images. */
  public Set<RegionId> regions() {
    return Collections.unmodifiableSet(regions);
  }

  /** Returns the stages of the shelves that hold the images of these stages. */
  private Collection<Stage> stored(RegionId region, Collection<Stage> stages) {
    EnumSet<Stage> stored = EnumSet.noneOf(Stage.class);
    stored.addAll(stages);
    boolean isWanted = stored.remove(Stage.UNREACHABLE);
    if (withoutStore.contains(region)) {
      stored.removeAll(UNREACHABLE);
      stored.addAll(isWanted ? UNREACHABLE : Set.of());
    }
    return stored;
  }

  /** Returns why the account sees an image, or empty if it does not. */
  public Optional<Relation> relation(AccountId viewer, Image image) {
    if (image.account().equals(viewer)) {
      return Optional.of(Relation.OWN);
    }
    return ImageProfile.of(state, image.imageId()).isSharedWith(viewer)
        ? Optional.of(Relation.SHARED)
        : Optional.empty();
  }

  public int count(AccountId account, RegionId region) {
    int count = 0;
    for (Stage stage : Stage.values()) {
      count +=
          shelves.getOrDefault(new Shelf(account, region, Relation.OWN, stage), List.of()).size();
    }
    return count;
  }

  public Set<ImageId> named(AccountId account, RegionId region, String name) {
    return Collections.unmodifiableSet(
        named.getOrDefault(new Named(account, region, name), Set.of()));
  }

  /** Returns the images that use a snapshot, ordered by id. */
  public Set<ImageId> madeOf(SnapshotId snapshotId) {
    return Collections.unmodifiableSet(users.getOrDefault(snapshotId, Set.of()));
  }
}
