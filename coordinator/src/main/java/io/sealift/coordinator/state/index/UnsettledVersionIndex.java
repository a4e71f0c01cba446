package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyRingCondition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the versions for which a replication rule may have work, with the regions concerned. All
 * other versions are <em>settled</em>. The engine and the periodic checks skip them, so their cost
 * does not grow with a name's history. A version is examined again at the first read after a
 * change.
 */
public final class UnsettledVersionIndex {
  private record Cached(NavigableMap<Integer, Set<RegionId>> unsettled, Set<Integer> changed) {}

  private final EntityLookup state;
  private final ImageNameIndex names;
  private final Map<ImageNameId, Cached> cache = new HashMap<>();

  UnsettledVersionIndex(EntityLookup state, ImageNameIndex names) {
    this.state = state;
    this.names = names;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (cache.isEmpty()) {
      return;
    }
    if (affectsAllNames(before, after)) {
      cache.clear();
    }
    invalidate(before, after);
    invalidate(after, before);
  }

  /** Whether the change can alter which regions exist, or which images are usable. */
  private boolean affectsAllNames(@Nullable Entity before, @Nullable Entity after) {
    return ImageIndex.changesStatus(before, after)
        || ((concernsAllNames(before) || concernsAllNames(after))
            && !Objects.equals(before, after));
  }

  private boolean concernsAllNames(@Nullable Entity entity) {
    return entity instanceof Region
        || entity instanceof Restore
        || (entity instanceof RegionStore store && store.missing().isPresent())
        || (entity instanceof KeyRingRecord ring && ring.condition() == KeyRingCondition.MISSING)
        || (entity instanceof Snapshot disk && UnusableReason.lacksKey(state, disk));
  }

  private void invalidate(@Nullable Entity entity, @Nullable Entity other) {
    switch (entity) {
      case Version version -> invalidate(version.id());
      case Image image -> {
        invalidate(image.version());
        // A lost import makes the rule copy later versions to that region, too.
        if (Stream.concat(Stream.of(image), names.images(image.version()).stream())
            .anyMatch(candidate -> candidate.status() == ImageStatus.LOST)) {
          cache.remove(image.version().nameId());
        }
      }
      case ImageNameRecord nameRecord
          when !(other instanceof ImageNameRecord otherRecord
              && otherRecord.rule().equals(nameRecord.rule())) ->
          cache.remove(nameRecord.id());
      case null, default -> {}
    }
  }

  private void invalidate(VersionId version) {
    Optional.ofNullable(cache.get(version.nameId()))
        .ifPresent(cached -> cached.changed().add(version.number()));
  }

  /**
   * Returns a copy of the name's unsettled version numbers with their regions, the highest first.
   *
   * @param examine returns the regions in which a version is unsettled. It must be the same
   *     function in all calls
   */
  public NavigableMap<Integer, Set<RegionId>> of(
      ImageNameId name, IntFunction<Set<RegionId>> examine) {
    Cached cached =
        cache.computeIfAbsent(
            name,
            id ->
                new Cached(
                    new TreeMap<>(Comparator.reverseOrder()),
                    new TreeSet<>(names.numbers(id).toList())));
    cached.changed().forEach(number -> cached.unsettled().put(number, examine.apply(number)));
    cached.changed().clear();
    cached.unsettled().values().removeIf(Set::isEmpty);
    return new TreeMap<>(cached.unsettled());
  }

  /** Estimates the cost of checking the name's rule now, as a number of versions; at least 1. */
  public int cost(ImageNameId name) {
    @Nullable Cached cached = cache.get(name);
    return 1
        + (cached == null
            ? names.versionCount(name)
            : cached.unsettled().size() + cached.changed().size());
  }
}
