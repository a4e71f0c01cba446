package io.sealift.coordinator.query;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.coordinator.state.index.ImageIndex.Relation;
import io.sealift.coordinator.state.index.MergedList;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageStatus;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The filters, sort order and paging for a list of images.
 *
 * @param name the exact name
 * @param search a part of the name, the id or a tag's {@code key=value}, or the beginning of the
 *     digest
 * @param owner the account's own images (default), or images that are shared with it
 * @param sourceImageId selects copies of this image
 * @param keyId selects images with exactly this key; the default key selects none
 * @param order by default, the newest image is first
 */
public record ImageQuery(
    Optional<RegionId> region,
    Optional<String> name,
    Optional<String> resourceGroup,
    Optional<TextSearch> search,
    Optional<Relation> owner,
    Optional<ImageId> sourceImageId,
    Optional<KeyReference> keyId,
    Optional<ImageOrder> order,
    @JsonUnwrapped PageRequest page) {
  /**
   * Returns the matching images. Without filters and in the default order, the list is read lazily
   * from the index; otherwise all images of the account are scanned.
   */
  List<Image> select(ClusterState state, AccountId account) {
    ImageIndex index = state.images();
    Set<Relation> relation = Set.of(owner.orElse(Relation.OWN));
    List<List<Image>> imagesByRegion =
        region.map(Set::of).orElse(index.regions()).stream()
            .map(id -> index.seenBy(account, id, relation, EnumSet.allOf(ImageStatus.class)))
            .toList();
    ImageOrder sortOrder = order.orElse(ImageOrder.NEWEST);
    boolean isUnfiltered =
        Stream.of(name, resourceGroup, search, sourceImageId, keyId).allMatch(Optional::isEmpty);
    return isUnfiltered && sortOrder == ImageOrder.NEWEST
        ? new MergedList<>(imagesByRegion, ImageIndex.NEWEST_FIRST)
        : imagesByRegion.stream()
            .flatMap(List::stream)
            .filter(image -> matches(state, image))
            .sorted(sortOrder.comparator())
            .toList();
  }

  private boolean matches(ClusterState state, Image image) {
    return (name.isEmpty()
            || name.get().equals(image.attributes().name())
            || name.get().equals(image.version().nameId().name()))
        && (resourceGroup.isEmpty() || resourceGroup.equals(image.attributes().resourceGroup()))
        && (sourceImageId.isEmpty()
            || sourceImageId.equals(image.source().map(Image.Source::imageId)))
        && (keyId.isEmpty() || (image.isEncrypted() && keyId.get().equals(image.keyReference())))
        && (search.isEmpty() || matchesSearch(state, image, search.get()));
  }

  static boolean matchesSearch(ClusterState state, Image image, TextSearch search) {
    return search.matches(image.attributes().name())
        || search.matches(image.version().nameId().name())
        || (search.part().contains(":") && search.matches(image.version().toString()))
        || search.matches(image.imageId().value())
        || search.matchesDigest(() -> image.digest(state).map(ImageDigest::value))
        || image.attributes().tags().entrySet().stream()
            .anyMatch(tag -> search.matches(tag.getKey() + "=" + tag.getValue()));
  }
}
