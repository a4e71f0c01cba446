package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import java.util.List;

/**
 * The restrictions of an access key that has fewer rights than its account.
 *
 * @param regions the regions in which the key may read and import; empty for all regions
 * @param images the image names that the key may use: the account's own, such as {@code web}, or
 *     shared ones, such as {@code ACCOUNT/web}; empty for all names
 */
public record AccessScopeJson(
    OpenEnum<KeyPermission> allow, List<RegionId> regions, List<String> images) {}
