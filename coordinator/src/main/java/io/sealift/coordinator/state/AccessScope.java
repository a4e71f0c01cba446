package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.KeyPermission;
import java.util.List;

/**
 * Restricts an access key to a part of its account's rights.
 *
 * @param regions the regions in which the key may work; empty for all regions
 * @param images names of the account, as {@code web}, or shared ones, as {@code ACCOUNT/web}; empty
 *     for all names
 */
public record AccessScope(KeyPermission allow, List<RegionId> regions, List<String> images) {

  /** The scope of a key that may copy all images of its account between all regions. */
  public static final AccessScope ALL_COPIES =
      new AccessScope(KeyPermission.COPY, List.of(), List.of());

  public AccessScope {
    regions = List.copyOf(regions);
    images = List.copyOf(images);
  }

  public boolean covers(RegionId region) {
    return regions.isEmpty() || regions.contains(region);
  }

  /** Whether the scope includes a region as a request names it, which may be no valid id. */
  public boolean covers(String region) {
    return regions.isEmpty() || regions.stream().map(RegionId::value).anyMatch(region::equals);
  }

  public boolean covers(AccountId holder, ImageNameId nameId) {
    return ImageName.isInScope(images, holder, nameId.account(), nameId.name());
  }

  /**
   * Whether the scope allows listing the image; {@link #readsIn} decides about its bytes. The
   * account's own access to the image must be checked separately. Always false for an upload-only
   * ({@code seed}) key, so that code which does not handle such keys denies them access.
   *
   * @param holder the account that owns the access key
   */
  public boolean covers(AccountId holder, Image image) {
    return !onlySeeds() && covers(image.region()) && covers(holder, image.version().nameId());
  }

  /** Whether the scope allows reading the bytes of images in the region. */
  public boolean readsIn(RegionId region) {
    return switch (allow) {
      case PULL, PUSH -> covers(region);
      case SEED, COPY -> false;
    };
  }

  /** Whether this is the scope of a copy key, which neither sends nor receives an image's bytes. */
  public boolean onlyCopies() {
    return allow == KeyPermission.COPY;
  }

  /** Whether the scope names regions or images. */
  public boolean isLimited() {
    return !regions.isEmpty() || !images.isEmpty();
  }

  /**
   * Whether this is the scope of a seed key, which may upload existing versions but not create new
   * ones.
   */
  public boolean onlySeeds() {
    return allow == KeyPermission.SEED;
  }

  public List<Image> select(AccountId holder, List<Image> candidates) {
    return candidates.stream().filter(image -> covers(holder, image)).toList();
  }

  /** Describes the scope for users, such as {@code pull web, db in south}. */
  public String describe() {
    return json().describe();
  }

  public AccessScopeJson json() {
    return new AccessScopeJson(allow, regions, images);
  }
}
