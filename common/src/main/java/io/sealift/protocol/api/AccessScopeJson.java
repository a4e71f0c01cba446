package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import java.util.List;

/**
 * What an access key may do, if that is less than its account may.
 *
 * @param regions where it reads and imports; empty for all regions
 * @param images names of the account, as {@code web}, or shared ones, as {@code ACCOUNT/web}; empty
 *     for all names
 */
public record AccessScopeJson(
    OpenEnum<KeyPermission> allow, List<RegionId> regions, List<String> images) {}
