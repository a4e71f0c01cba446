package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes image names by account, and versions and images by name. Also tracks changes to names
 * that have a replication rule.
 */
public final class ImageNameIndex {

  private final Map<VersionId, List<Image>> images = new HashMap<>();
  private final Map<ImageNameId, Set<Integer>> numbers = new HashMap<>();
  private final Map<AccountId, ChunkedSortedSet<ImageNameId>> names = new HashMap<>();
  private final NavigableSet<ImageNameId> withRules = new TreeSet<>();
  private Set<ImageNameId> changed = new LinkedHashSet<>();

  ImageNameIndex() {}

  void changed(@Nullable Entity before, @Nullable Entity after) {
    boolean stays =
        before instanceof Image old
            && after instanceof Image image
            && old.version().equals(image.version());
    if (before instanceof Image image && !stays) {
      remove(image);
    }
    if (after instanceof Image image) {
      put(image);
      if (!stays) {
        add(image);
      }
    }
    @Nullable Entity entity = after == null ? before : after;
    if (entity instanceof ImageNameRecord named) {
      if (after != null && named.rule().isPresent()) {
        withRules.add(named.id());
        mark(named.id());
      } else {
        withRules.remove(named.id());
        changed.remove(named.id());
      }
    } else if (entity instanceof Image image) {
      mark(image.version().nameId());
    } else if (entity instanceof Version version) {
      mark(version.id().nameId());
    }
  }

  private void put(Image image) {
    List<Image> all = othersOfVersion(image);
    all.add(image);
    all.sort(Comparator.comparing(Image::imageId));
    images.put(image.version(), List.copyOf(all));
  }

  private List<Image> othersOfVersion(Image image) {
    List<Image> others = new ArrayList<>(images(image.version()));
    others.removeIf(other -> other.imageId().equals(image.imageId()));
    return others;
  }

  private void add(Image image) {
    ImageNameId nameId = image.version().nameId();

    SetMultimaps.add(numbers, nameId, image.version().number());
    names
        .computeIfAbsent(
            nameId.account(),
            account -> new ChunkedSortedSet<ImageNameId>(Comparator.reverseOrder()))
        .add(nameId);
  }

  private void remove(Image image) {
    ImageNameId nameId = image.version().nameId();
    images.put(image.version(), List.copyOf(othersOfVersion(image)));
    if (images.remove(image.version(), List.of())) {
      SetMultimaps.removeAdded(numbers, nameId, image.version().number());
    }
    if (numbers.get(nameId) == null) {
      SetMultimaps.remove(names, nameId.account(), nameId);
    }
    mark(nameId);
  }

  private void mark(ImageNameId nameId) {
    if (withRules.contains(nameId)) {
      changed.add(nameId);
    }
  }

  /** Returns a version's images, ordered by id. */
  public List<Image> images(VersionId version) {
    return images.getOrDefault(version, List.of());
  }

  /** Counts the name's versions that have at least one image. */
  public int versionCount(ImageNameId nameId) {
    return SetMultimaps.of(numbers, nameId).size();
  }

  /** Returns the name's version numbers that have at least one image, highest first. */
  public Stream<Integer> numbers(ImageNameId nameId) {
    return SetMultimaps.descending(numbers, nameId);
  }

  /**
   * Returns an account's names that have an image, in alphabetical order. The list is valid only
   * until the state changes.
   */
  public List<ImageNameId> of(AccountId account) {
    @Nullable ChunkedSortedSet<ImageNameId> own = names.get(account);
    return own == null ? List.of() : own.reversed(same -> same);
  }

  /** Returns the names with a rule, in order. The set is a live view. */
  public NavigableSet<ImageNameId> withRules() {
    return Collections.unmodifiableNavigableSet(withRules);
  }

  /**
   * Returns and clears the set of changed image names. Only names that have a replication rule are
   * tracked. Only the engine may call this method.
   */
  public Set<ImageNameId> takeChanged() {
    Set<ImageNameId> taken = changed;
    changed = new LinkedHashSet<>();
    return taken;
  }

  /**
   * Returns the existing images of the shared name or version in all regions, or the single shared
   * image.
   */
  public Stream<ImageId> coveredBy(Share.Subject subject) {
    if (subject.nameId().isEmpty()) {
      return subject.imageId().stream();
    }
    return subject
        .number()
        .map(Stream::of)
        .orElseGet(() -> numbers(subject.nameId().get()))
        .flatMap(each -> images(subject.nameId().get().version(each)).stream())
        .map(Image::imageId);
  }
}
