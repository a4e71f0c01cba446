package io.sealift.protocol.api;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The REST routes for images and their snapshots. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class ImageApi {
  public static final ApiRoute<ListFilter, ImagesJson> LIST_IMAGES =
      ApiRoute.get("/v1/images", ImagesJson.class);
  public static final ApiRoute<NewImage, ImageCreated> CREATE_IMAGE =
      ApiRoute.post("/v1/images", ImageCreated.class);
  public static final ApiRoute<Empty, ImageJson> GET_IMAGE =
      ApiRoute.get("/v1/images/:imageId", ImageJson.class);
  public static final ApiRoute<ImageDeletion, Empty> DELETE_IMAGE =
      ApiRoute.delete("/v1/images/:imageId", Empty.class);
  public static final ApiRoute<ImageTags, Empty> TAG_IMAGE =
      ApiRoute.post("/v1/images/:imageId/tags", Empty.class);
  public static final ApiRoute<Empty, OperationAccepted> VERIFY_IMAGE =
      ApiRoute.postOnce("/v1/images/:imageId/verify", OperationAccepted.class);
  public static final ApiRoute<ImageRepair, RepairAccepted> REPAIR_IMAGE =
      ApiRoute.postOnce("/v1/images/:imageId/repair", RepairAccepted.class);
  public static final ApiRoute<ListFilter, SnapshotsJson> LIST_SNAPSHOTS =
      ApiRoute.get("/v1/snapshots", SnapshotsJson.class);
  public static final ApiRoute<Empty, SnapshotJson> GET_SNAPSHOT =
      ApiRoute.get("/v1/snapshots/:snapshotId", SnapshotJson.class);
  public static final ApiRoute<Empty, Empty> DELETE_SNAPSHOT =
      ApiRoute.delete("/v1/snapshots/:snapshotId", Empty.class);
  public static final ApiRoute<SnapshotRetention, Empty> RETAIN_SNAPSHOT =
      ApiRoute.post("/v1/snapshots/:snapshotId/retention", Empty.class);

  public record ImagesJson(List<ImageJson> images, int total) {}

  /**
   * @param requestToken 1 to 64 visible ASCII characters; repeating a token returns the same image
   * @param snapshotIds 1 to 17 snapshots with the same key; the system disk is first
   */
  public record NewImage(
      String requestToken,
      String region,
      List<String> snapshotIds,
      String name,
      Optional<String> description,
      Optional<String> resourceGroup,
      Optional<Map<String, String>> tags) {}

  public record ImageCreated(ImageId imageId) {}

  /**
   * @param force true to delete the image even if linked disks of VMs still depend on it; these
   *     disks then stop working
   */
  public record ImageDeletion(@JsonFlag boolean keepSnapshots, @JsonFlag boolean force) {}

  public record ImageTags(Map<String, String> tags) {}

  public record SnapshotsJson(List<SnapshotJson> snapshots, int total) {}

  /**
   * @param retentionDays 1 to 65536 days for which the snapshot should be kept; forever by default
   */
  public record SnapshotRetention(Optional<Integer> retentionDays) {}

  /**
   * @param from the region of the healthy copy; if absent, the hub, or else any region
   */
  public record ImageRepair(Optional<String> from) {}

  /**
   * @param jobIds one job for each damaged or lost disk
   */
  public record RepairAccepted(List<CopyJobId> jobIds) {}

  private ImageApi() {}
}
