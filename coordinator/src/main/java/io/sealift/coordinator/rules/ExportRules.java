package io.sealift.coordinator.rules;

import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.command.FileCommand.ExportImageRequest;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.copy.AccountId;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.ExportPlan;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The rules for writing images to files. */
public final class ExportRules {
  private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9]{1,30}");

  /** Imports from files accept the same formats. */
  public static final List<String> FORMATS = List.of("raw", "qcow2", "vmdk", "vhd");

  private static final int MAX_DISKS = 5;
  private static final long MAX_DISK_BYTES = 500L << 30;

  private ExportRules() {}

  public static Operation.Export check(
      ClusterState state, AccountId account, ExportImageRequest request) {
    String region = FieldRules.region("region", request.region(), state.regions()).value();
    if (request.prefix().isPresent() && !PREFIX.matcher(request.prefix().get()).matches()) {
      throw new RefusedException(Reason.MALFORMED_PREFIX, "prefix");
    }
    if (!BucketFile.BUCKET.matcher(request.bucket()).matches()) {
      throw new RefusedException(Reason.MALFORMED_BUCKET, "bucket");
    }
    FieldRules.oneOf(Reason.MALFORMED_FORMAT, "format", Optional.of(request.format()), FORMATS);
    Image image =
        new AccountResources(state, account).requireImage(Optional.of(region), request.imageId());
    requireExportable(state, image);
    String stem = request.prefix().map(prefix -> prefix + "_").orElse("") + image.imageId().value();
    return new Operation.Export(
        image.imageId(),
        new ExportPlan(account, request.bucket(), stem, request.format(), image.snapshots()));
  }

  private static void requireExportable(ClusterState state, Image image) {
    UsableImages.require(state, image);
    if (image.isEncrypted()) {
      throw new RefusedException(Reason.IMAGE_HAS_OWN_KEY, "imageId");
    }
    List<Snapshot> disks = image.disks(state).toList();
    boolean tooLarge =
        disks.stream().anyMatch(disk -> disk.geometry().sizeBytes() > MAX_DISK_BYTES);
    if (disks.size() != image.snapshots().size() || disks.size() > MAX_DISKS || tooLarge) {
      throw new RefusedException(Reason.NOT_EXPORTABLE, "imageId");
    }
    if (state.references().isExported(image.imageId())) {
      throw new RefusedException(Reason.IMAGE_BEING_EXPORTED, "imageId", image.imageId());
    }
  }
}
