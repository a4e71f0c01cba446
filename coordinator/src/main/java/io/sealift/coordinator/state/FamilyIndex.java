package io.sealift.coordinator.state;

import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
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
 * Derived index: the families of each account, their versions and images, and the families with a
 * rule that have changed.
 */
public final class FamilyIndex {

  private final Map<VersionId, Set<ImageId>> images = new HashMap<>();
  private final Map<FamilyId, Set<Integer>> numbers = new HashMap<>();
  private final Map<AccountId, SortedChunks<FamilyId>> families = new HashMap<>();
  private final NavigableSet<FamilyId> withRules = new TreeSet<>();
  private Set<FamilyId> changed = new LinkedHashSet<>();

  FamilyIndex() {}

  void changed(@Nullable Entity before, @Nullable Entity after) {
    boolean stays =
        before instanceof Image old
            && after instanceof Image image
            && old.version().equals(image.version());
    if (before instanceof Image image && !stays) {
      remove(image);
    }
    if (after instanceof Image image && !stays) {
      add(image);
    }
    @Nullable Entity entity = after == null ? before : after;
    if (entity instanceof Family family) {
      if (after != null && family.rule().isPresent()) {
        withRules.add(family.id());
        mark(family.id());
      } else {
        withRules.remove(family.id());
        changed.remove(family.id());
      }
    } else if (entity instanceof Image image) {
      mark(image.version().family());
    } else if (entity instanceof Version version) {
      mark(version.id().family());
    }
  }

  private void add(Image image) {
    FamilyId family = image.version().family();
    Groups.add(images, image.version(), image.imageId());
    Groups.add(numbers, family, image.version().number());
    families
        .computeIfAbsent(
            family.account(), account -> new SortedChunks<FamilyId>(Comparator.reverseOrder()))
        .add(family);
  }

  private void remove(Image image) {
    FamilyId family = image.version().family();
    Groups.removeAdded(images, image.version(), image.imageId());
    if (images.get(image.version()) == null) {
      Groups.removeAdded(numbers, family, image.version().number());
    }
    if (numbers.get(family) == null) {
      Groups.remove(families, family.account(), family);
    }
    mark(family);
  }

  private void mark(FamilyId family) {
    if (withRules.contains(family)) {
      changed.add(family);
    }
  }

  /** Returns a version's images, ordered by id. */
  public Set<ImageId> images(VersionId version) {
    return Groups.of(images, version);
  }

  /** Returns the numbers that have an image, the highest first. */
  public Stream<Integer> numbers(FamilyId family) {
    return Groups.descending(numbers, family);
  }

  /**
   * Returns an account's families that have an image, ordered by name. Do not keep the list after
   * the read.
   */
  public List<FamilyId> of(AccountId account) {
    @Nullable SortedChunks<FamilyId> own = families.get(account);
    return own == null ? List.of() : own.reversed(same -> same);
  }

  /** Returns the families with a rule, in order. The set is a live view. */
  public NavigableSet<FamilyId> withRules() {
    return Collections.unmodifiableNavigableSet(withRules);
  }

  /**
   * Returns the families with a rule that have changed, and forgets them. Only the engine may call
   * it.
   */
  public Set<FamilyId> takeChanged() {
    Set<FamilyId> taken = changed;
    changed = new LinkedHashSet<>();
    return taken;
  }
}
