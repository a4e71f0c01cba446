package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.message.TransferMode;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * An import that passed all checks.
 *
 * @param transfer the transfer mode for the upload; the user can override it in the client
 * @param bases the snapshots in the region from which to reuse data; empty unless the request names
 *     a base
 * @param version empty for an image without a name
 * @param seed present if the import adds an existing version to the region, instead of creating a
 *     new one
 */
@RecordBuilder
public record ImportPlan(
    RequestToken token,
    RegionId region,
    Image.Attributes attributes,
    Traits traits,
    KeyReference keyReference,
    List<ImportRequest.Disk> disks,
    TransferMode transfer,
    List<SnapshotId> bases,
    Optional<VersionId> version,
    Optional<String> label,
    Optional<ImportedFrom> importedFrom,
    Optional<SeedImport> seed) {
  public ImportPlan {
    bases = List.copyOf(bases);
    disks = List.copyOf(disks);
  }

  public CopyPlan.Target target() {
    return new CopyPlan.Target(
        region,
        keyReference,
        attributes,
        Optional.empty(),
        transfer,
        bases,
        version,
        Optional.empty());
  }
}
