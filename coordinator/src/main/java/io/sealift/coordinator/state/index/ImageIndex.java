package io.sealift.coordinator.state.index;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.KeyState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the images that each account sees in a region, in list order, and the images by
 * name and by snapshot. With it, a query or decision does not visit all images.
 */
public final class ImageIndex {
  public static final Comparator<Image> NEWEST_FIRST =
      Comparator.comparing(Image::createdAt).reversed().thenComparing(Image::imageId);

  private static final Comparator<Image> OLDEST_FIRST = NEWEST_FIRST.reversed();

  /** Whether an account owns an image, or another account shares the image with it. */
  public enum Relation {
    @JsonProperty("self")
    OWN,
    @JsonProperty("others")
    SHARED
  }

  // Identifies an index bucket. The status ignores outages of the region's store or key ring, so
  // that an outage does not require re-indexing all of the region's images.
  private record BucketKey(AccountId viewer, Relation relation, ImageStatus status) {}

  /**
   * The statuses of images with complete, undamaged data. While the region's store or key ring is
   * missing, such images show the status of that outage instead.
   */
  private static final Set<ImageStatus> INTACT_STATUSES =
      EnumSet.of(
          ImageStatus.AVAILABLE,
          ImageStatus.DEPRECATED,
          ImageStatus.KEY_DISABLED,
          ImageStatus.KEY_MISSING);

  private record NameKey(AccountId account, RegionId region, String name)
      implements Comparable<NameKey> {
    private static final Comparator<NameKey> ORDER =
        Comparator.comparing(NameKey::name)
            .thenComparing(NameKey::account)
            .thenComparing(NameKey::region);

    static NameKey of(Image image) {
      return new NameKey(image.account(), image.region(), image.attributes().name());
    }

    @Override
    public int compareTo(NameKey other) {
      return ORDER.compare(this, other);
    }
  }

  private final EntityLookup state;
  private final ImageNameIndex nameIndex;
  private final ShareIndex shareIndex;
  private final Map<RegionId, Map<BucketKey, ChunkedSortedSet<Image>>> bucketsByRegion =
      new TreeMap<>();
  private final Map<NameKey, Set<ImageId>> imagesByName = new HashMap<>();
  private final Map<SnapshotId, Set<ImageId>> imagesBySnapshot = new HashMap<>();
  private final Map<KeyReference, Set<ImageId>> imagesByKey = new HashMap<>();

  /**
   * The status under which an image is indexed, if an unusable key or a withdrawn version overrides
   * its stored status.
   */
  private final Map<ImageId, ImageStatus> statusOverrides = new HashMap<>();

  ImageIndex(EntityLookup state, ShareIndex shareIndex, ImageNameIndex nameIndex) {
    this.state = state;
    this.shareIndex = shareIndex;
    this.nameIndex = nameIndex;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof RegionKey || after instanceof RegionKey) {
      keyChanged((RegionKey) before, (RegionKey) after);
    } else if (before instanceof Share || after instanceof Share) {
      shareChanged((Share) before, (Share) after);
    } else if (after instanceof Snapshot snapshot && UnusableReason.lacksKey(state, snapshot)) {
      // Re-index the snapshot's images: a journal replay may have read them before this snapshot,
      // and its missing key changes their status.
      reindex(usingSnapshot(snapshot.snapshotId()));
    } else if (isWithdrawn(before) != isWithdrawn(after)) {
      VersionId id = ((Version) Objects.requireNonNullElse(after, before)).id();
      reindex(nameIndex.images(id).stream().map(Image::imageId).toList());
    }
    if (before instanceof Image image) {
      remove(image, ExtendedImageAttributes.of(state, image.imageId()));
    } else if (before instanceof ExtendedImageAttributes attributes) {
      imageOf(attributes).ifPresent(image -> remove(image, attributes));
    } else if (after instanceof ExtendedImageAttributes firstAttributes) {
      imageOf(firstAttributes)
          .ifPresent(image -> remove(image, ExtendedImageAttributes.of(firstAttributes.imageId())));
    }
    if (after instanceof Image image) {
      add(image, ExtendedImageAttributes.of(state, image.imageId()));
    } else if (after instanceof ExtendedImageAttributes newAttributes) {
      imageOf(newAttributes).ifPresent(image -> add(image, newAttributes));
    } else if (before instanceof ExtendedImageAttributes removedAttributes) {
      imageOf(removedAttributes)
          .ifPresent(image -> add(image, ExtendedImageAttributes.of(removedAttributes.imageId())));
    }
  }

  private static boolean isWithdrawn(@Nullable Entity entity) {
    return entity instanceof Version version && version.has(Version.Status.WITHDRAWN);
  }

  private void shareChanged(@Nullable Share before, @Nullable Share after) {
    Share share = after == null ? Objects.requireNonNull(before) : after;
    List<Image> covered =
        nameIndex.coveredBy(share.subject()).flatMap(id -> state.image(id).stream()).toList();
    covered.forEach(image -> remove(image, ExtendedImageAttributes.of(state, image.imageId())));
    shareIndex.onChange(before, after);
    covered.forEach(image -> add(image, ExtendedImageAttributes.of(state, image.imageId())));
  }

  /** Returns the shares that give access to the image. An unfinished image has none. */
  private List<Share> sharesInEffect(Image image) {
    return image.isFinished() ? shareIndex.of(image) : List.of();
  }

  private void keyChanged(@Nullable RegionKey before, @Nullable RegionKey after) {
    if (changesStatus(before, after)) {
      RegionKey key = after == null ? Objects.requireNonNull(before) : after;
      reindex(imagesByKey.getOrDefault(KeyReference.of(key.description().keyId()), Set.of()));
    }
  }

  /** The parts of an encryption key that the status of its images depends on. */
  private record KeyStatus(KeyState state, List<Integer> missingVersions, boolean isDestroyed) {
    /** An unknown key counts as enabled. */
    static KeyStatus of(@Nullable Entity entity) {
      return entity instanceof RegionKey key
          ? new KeyStatus(key.description().state(), key.missingVersions(), key.isDestroyed())
          : new KeyStatus(KeyState.ENABLED, List.of(), false);
    }
  }

  /** Whether this is a change of a key that can alter the status of its images. */
  static boolean changesStatus(@Nullable Entity before, @Nullable Entity after) {
    return !KeyStatus.of(before).equals(KeyStatus.of(after));
  }

  private void reindex(Collection<ImageId> ids) {
    for (ImageId id : List.copyOf(ids)) {
      state
          .image(id)
          .ifPresent(image -> {
            remove(image, ExtendedImageAttributes.of(state, id));
            add(image, ExtendedImageAttributes.of(state, id));
          });
    }
  }

  private Optional<Image> imageOf(ExtendedImageAttributes attributes) {
    return state.image(attributes.imageId());
  }

  private void add(Image image, ExtendedImageAttributes attributes) {
    if (image.status() == ImageStatus.AVAILABLE
        && isWithdrawn(Version.of(state, image.version()))) {
      statusOverrides.put(image.imageId(), ImageStatus.DEPRECATED);
    }
    if (image.status() == ImageStatus.AVAILABLE && image.keyReference().isCustomerKey()) {
      imagesByKey
          .computeIfAbsent(image.keyReference(), key -> new HashSet<>())
          .add(image.imageId());
      UnusableReason.ofKey(state, image)
          .ifPresent(cause -> statusOverrides.put(image.imageId(), cause.status()));
    }
    Map<BucketKey, ChunkedSortedSet<Image>> buckets =
        bucketsByRegion.computeIfAbsent(image.region(), region -> new HashMap<>());
    for (BucketKey bucketKey : bucketKeys(image, attributes)) {
      buckets.computeIfAbsent(bucketKey, key -> new ChunkedSortedSet<>(OLDEST_FIRST)).add(image);
    }
    SetMultimaps.add(imagesByName, NameKey.of(image), image.imageId());
    image
        .snapshots()
        .forEach(snapshot -> SetMultimaps.add(imagesBySnapshot, snapshot, image.imageId()));
  }

  private void remove(Image image, ExtendedImageAttributes attributes) {
    bucketKeys(image, attributes)
        .forEach(bucketKey -> SetMultimaps.remove(bucketsIn(image.region()), bucketKey, image));
    SetMultimaps.remove(imagesByKey, image.keyReference(), image.imageId());
    statusOverrides.remove(image.imageId());
    SetMultimaps.removeAdded(imagesByName, NameKey.of(image), image.imageId());
    image
        .snapshots()
        .forEach(snapshot -> SetMultimaps.removeAdded(imagesBySnapshot, snapshot, image.imageId()));
  }

  /**
   * Returns the keys of the index buckets that contain the image: one for its owner, and one for
   * each account that it is shared with.
   */
  private List<BucketKey> bucketKeys(Image image, ExtendedImageAttributes attributes) {
    ImageStatus status =
        statusOverrides.getOrDefault(
            image.imageId(), ImageStatusResolver.intrinsicStatus(image, attributes));
    List<BucketKey> bucketKeys = new ArrayList<>();
    bucketKeys.add(new BucketKey(image.account(), Relation.OWN, status));
    for (Share share : sharesInEffect(image)) {
      if (!share.account().equals(image.account())) {
        bucketKeys.add(new BucketKey(share.account(), Relation.SHARED, status));
      }
    }
    return bucketKeys;
  }

  /**
   * Returns the images of a region that the account sees, filtered by relation and status, newest
   * first. The list is a view of this index, valid only until the state changes.
   */
  public List<Image> seenBy(
      AccountId viewer,
      RegionId region,
      Collection<Relation> relations,
      Collection<ImageStatus> statuses) {
    List<List<Image>> bucketViews = new ArrayList<>();
    for (Relation relation : relations) {
      for (ImageStatus status : indexedStatuses(region, statuses)) {
        @Nullable ChunkedSortedSet<Image> images =
            bucketsIn(region).get(new BucketKey(viewer, relation, status));
        if (images != null) {
          bucketViews.add(images.reversed(image -> image.seenBy(viewer)));
        }
      }
    }
    return bucketViews.size() == 1
        ? bucketViews.get(0)
        : new MergedList<>(bucketViews, NEWEST_FIRST);
  }

  /** Returns the regions that have, or had, images. */
  public Set<RegionId> regions() {
    return Collections.unmodifiableSet(bucketsByRegion.keySet());
  }

  /** Returns all images of a region, ordered by id. */
  public List<Image> in(RegionId region) {
    return unorderedIn(region).sorted(Comparator.comparing(Image::imageId)).toList();
  }

  /** Returns all images of a region, without the cost of sorting them. */
  public Stream<Image> unorderedIn(RegionId region) {
    return bucketsIn(region).entrySet().stream()
        .filter(bucket -> bucket.getKey().relation() == Relation.OWN)
        .flatMap(bucket -> bucket.getValue().stream());
  }

  private Map<BucketKey, ChunkedSortedSet<Image>> bucketsIn(RegionId region) {
    return bucketsByRegion.getOrDefault(region, Map.of());
  }

  /**
   * Translates the requested statuses to those under which the images are indexed. They differ
   * while the region's store or key ring is missing, because such an outage does not re-index
   * images.
   */
  private Collection<ImageStatus> indexedStatuses(
      RegionId region, Collection<ImageStatus> statuses) {
    EnumSet<ImageStatus> indexed = EnumSet.noneOf(ImageStatus.class);
    indexed.addAll(statuses);
    UnusableReason.ofRegion(state, region)
        .ifPresent(cause -> {
          indexed.removeAll(INTACT_STATUSES);
          indexed.addAll(statuses.contains(cause.status()) ? INTACT_STATUSES : Set.of());
        });
    return indexed;
  }

  public Optional<Relation> relation(AccountId viewer, Image image) {
    if (image.account().equals(viewer)) {
      return Optional.of(Relation.OWN);
    }
    return sharesInEffect(image).stream().anyMatch(share -> share.account().equals(viewer))
        ? Optional.of(Relation.SHARED)
        : Optional.empty();
  }

  public int count(AccountId account, RegionId region) {
    int count = 0;
    for (ImageStatus status : ImageStatus.values()) {
      @Nullable ChunkedSortedSet<Image> images =
          bucketsIn(region).get(new BucketKey(account, Relation.OWN, status));
      count += images == null ? 0 : images.size();
    }
    return count;
  }

  /**
   * Returns the images in a region that these accounts own, of one status, oldest first. The list
   * is valid only until the state changes.
   */
  public List<Image> ownedBy(Predicate<AccountId> owners, RegionId region, ImageStatus status) {
    return new MergedList<>(
        bucketsIn(region).entrySet().stream()
            .filter(bucket ->
                bucket.getKey().status() == status
                    && bucket.getKey().relation() == Relation.OWN
                    && owners.test(bucket.getKey().viewer()))
            .map(Map.Entry::getValue)
            .toList(),
        OLDEST_FIRST);
  }

  public Set<ImageId> withName(AccountId account, RegionId region, String name) {
    return SetMultimaps.of(imagesByName, new NameKey(account, region, name));
  }

  /** Returns the images that use a snapshot, ordered by id. */
  public Set<ImageId> usingSnapshot(SnapshotId snapshotId) {
    return SetMultimaps.of(imagesBySnapshot, snapshotId);
  }
}
