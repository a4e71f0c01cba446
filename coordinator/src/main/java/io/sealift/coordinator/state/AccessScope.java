package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.OpenEnum;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Restricts an access key to a part of its account's rights.
 *
 * @param regions the regions in which the key may read and import; empty for all regions
 * @param images names of the account, as {@code web}, or shared ones, as {@code ACCOUNT/web}; empty
 *     for all names
 */
public record AccessScope(KeyPermission allow, List<RegionId> regions, List<String> images) {

  public AccessScope {
    regions = List.copyOf(regions);
    images = List.copyOf(images);
  }

  public boolean covers(RegionId region) {
    return regions.isEmpty() || regions.contains(region);
  }

  public boolean covers(AccountId holder, ImageNameId nameId) {
    return ImageName.isInScope(images, holder, nameId.account(), nameId.name());
  }

  /**
   * Whether the scope allows listing and reading the image. The account's own access to the image
   * must be checked separately. Always false for an upload-only ({@code seed}) key, so that code
   * which does not handle such keys denies them access.
   *
   * @param holder the account that owns the access key
   */
  public boolean covers(AccountId holder, Image image) {
    return readsIn(image.region()) && covers(holder, image.version().nameId());
  }

  public boolean readsIn(RegionId region) {
    return !onlySeeds() && covers(region);
  }

  /**
   * Whether this is the scope of a seed key, which may upload existing versions but not create new
   * ones.
   */
  public boolean onlySeeds() {
    return allow == KeyPermission.SEED;
  }

  public List<Image> select(AccountId holder, List<Image> all) {
    return all.stream().filter(image -> covers(holder, image)).toList();
  }

  /** Describes the scope for users, such as {@code pull web, db in south}. */
  public String describe() {
    return allow.name().toLowerCase(Locale.ROOT)
        + (images.isEmpty() ? "" : " " + String.join(", ", images))
        + (regions.isEmpty()
            ? ""
            : regions.stream().map(RegionId::value).collect(Collectors.joining(", ", " in ", "")));
  }

  public AccessScopeJson json() {
    return new AccessScopeJson(OpenEnum.of(allow), regions, images);
  }
}
