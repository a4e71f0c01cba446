package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The restrictions of an access key that has fewer rights than its account.
 *
 * @param regions the regions in which the key may work, for a copy both its source and its targets;
 *     empty for all regions
 * @param images the image names that the key may use: the account's own, such as {@code web}, or
 *     shared ones, such as {@code ACCOUNT/web}; empty for all names
 */
public record AccessScopeJson(KeyPermission allow, List<RegionId> regions, List<String> images) {
  /** Describes the scope in the words of all interfaces, such as {@code pull web, db in south}. */
  public String describe() {
    return allow.toString().toLowerCase(Locale.ROOT)
        + (images.isEmpty() ? "" : " " + String.join(", ", images))
        + (regions.isEmpty()
            ? ""
            : regions.stream().map(RegionId::value).collect(Collectors.joining(", ", " in ", "")));
  }
}
