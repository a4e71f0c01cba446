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

  private final Map<VersionId, List<Image>> imagesByVersion = new HashMap<>();
  private final Map<ImageNameId, Set<Integer>> numbersByName = new HashMap<>();
  private final Map<AccountId, ChunkedSortedSet<ImageNameId>> namesByAccount = new HashMap<>();
  private final NavigableSet<ImageNameId> namesWithRules = new TreeSet<>();
  private Set<ImageNameId> changedNames = new LinkedHashSet<>();

  ImageNameIndex() {}

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    boolean keepsVersion =
        before instanceof Image old
            && after instanceof Image image
            && old.version().equals(image.version());
    if (before instanceof Image image && !keepsVersion) {
      remove(image);
    }
    if (after instanceof Image image) {
      putImage(image);
      if (!keepsVersion) {
        addVersion(image);
      }
    }
    @Nullable Entity entity = after == null ? before : after;
    switch (entity) {
      case ImageNameRecord nameRecord -> {
        if (after != null && nameRecord.rule().isPresent()) {
          namesWithRules.add(nameRecord.id());
          markChanged(nameRecord.id());
        } else {
          namesWithRules.remove(nameRecord.id());
          changedNames.remove(nameRecord.id());
        }
      }
      case Image image -> markChanged(image.version().nameId());
      case Version version -> markChanged(version.id().nameId());
      case null, default -> {}
    }
  }

  private void putImage(Image image) {
    List<Image> versionImages = othersOfVersion(image);
    versionImages.add(image);
    versionImages.sort(Comparator.comparing(Image::imageId));
    imagesByVersion.put(image.version(), List.copyOf(versionImages));
  }

  private List<Image> othersOfVersion(Image image) {
    List<Image> others = new ArrayList<>(images(image.version()));
    others.removeIf(other -> other.imageId().equals(image.imageId()));
    return others;
  }

  private void addVersion(Image image) {
    ImageNameId nameId = image.version().nameId();

    SetMultimaps.add(numbersByName, nameId, image.version().number());
    namesByAccount
        .computeIfAbsent(
            nameId.account(),
            account -> new ChunkedSortedSet<ImageNameId>(Comparator.reverseOrder()))
        .add(nameId);
  }

  private void remove(Image image) {
    ImageNameId nameId = image.version().nameId();
    imagesByVersion.put(image.version(), List.copyOf(othersOfVersion(image)));
    if (imagesByVersion.remove(image.version(), List.of())) {
      SetMultimaps.removeAdded(numbersByName, nameId, image.version().number());
    }
    if (numbersByName.get(nameId) == null) {
      SetMultimaps.remove(namesByAccount, nameId.account(), nameId);
    }
    markChanged(nameId);
  }

  private void markChanged(ImageNameId nameId) {
    if (namesWithRules.contains(nameId)) {
      changedNames.add(nameId);
    }
  }

  /** Returns a version's images, ordered by id. */
  public List<Image> images(VersionId version) {
    return imagesByVersion.getOrDefault(version, List.of());
  }

  /** Counts the name's versions that have at least one image. */
  public int versionCount(ImageNameId nameId) {
    return SetMultimaps.of(numbersByName, nameId).size();
  }

  /** Returns the name's version numbers that have at least one image, highest first. */
  public Stream<Integer> numbers(ImageNameId nameId) {
    return SetMultimaps.descending(numbersByName, nameId);
  }

  /**
   * Returns an account's names that have an image, in alphabetical order. The list is valid only
   * until the state changes.
   */
  public List<ImageNameId> of(AccountId account) {
    @Nullable ChunkedSortedSet<ImageNameId> accountNames = namesByAccount.get(account);
    return accountNames == null ? List.of() : accountNames.reversed(nameId -> nameId);
  }

  /** Returns the names with a rule, in order. The set is a live view. */
  public NavigableSet<ImageNameId> withRules() {
    return Collections.unmodifiableNavigableSet(namesWithRules);
  }

  /**
   * Returns and clears the set of changed image names. Only names that have a replication rule are
   * tracked. Only the engine may call this method.
   */
  public Set<ImageNameId> takeChanged() {
    Set<ImageNameId> result = changedNames;
    changedNames = new LinkedHashSet<>();
    return result;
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
        .flatMap(number -> images(subject.nameId().get().version(number)).stream())
        .map(Image::imageId);
  }
}
