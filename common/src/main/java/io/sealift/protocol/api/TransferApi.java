package io.sealift.protocol.api;

import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Optional;

/** The REST routes for imports, and the tickets for uploads and downloads. */
public final class TransferApi {
  public static final ApiRoute<ImportRequest, ImportAnswer> CREATE_IMPORT =
      ApiRoute.post("/v1/imports", ImportAnswer.class);
  public static final ApiRoute<ImportRequest, ImportAnswer> CHECK_IMPORT =
      ApiRoute.post("/v1/imports/check", ImportAnswer.class);
  public static final ApiRoute<Empty, UploadJson> UPLOAD_IMPORT =
      ApiRoute.post("/v1/imports/:jobId/upload", UploadJson.class);
  public static final ApiRoute<UploadComplete, Empty> COMPLETE_IMPORT =
      ApiRoute.post("/v1/imports/:jobId/complete", Empty.class);
  public static final ApiRoute<Empty, DownloadJson> DOWNLOAD_IMAGE =
      ApiRoute.post("/v1/images/:imageId/download", DownloadJson.class);

  public static final ApiRoute<Empty, DownloadJson> READ_IMAGE =
      ApiRoute.post("/v1/images/:imageId/read", DownloadJson.class);
  public static final ApiRoute<MismatchReport, Empty> REPORT_MISMATCH =
      ApiRoute.post("/v1/images/:imageId/mismatch", Empty.class);

  public record UploadComplete(List<UploadedDisk> disks) {}

  /**
   * A client's report that it downloaded bytes that do not match the disk's digest. The region then
   * checks that disk for damage.
   *
   * @param snapshotId the affected disk's id, from the download response
   */
  public record MismatchReport(SnapshotId snapshotId) {}

  /** The segments of an uploaded disk that contain data. */
  public record UploadedDisk(SnapshotId snapshotId, List<Integer> dataSegments) {
    public UploadedDisk {
      dataSegments = List.copyOf(dataSegments);
    }
  }

  /**
   * The agent to which a client uploads an import, with a ticket for each disk.
   *
   * @param others the agent's alternative addresses
   * @param tunnel true if a tunnel through the API's port also leads to this agent
   * @param tunnelAgent the agent to name when opening that tunnel
   */
  public record UploadJson(
      Endpoint endpoint,
      String certificateSha256,
      List<UploadDiskJson> disks,
      Optional<OtherAddresses> others,
      @JsonFlag boolean tunnel,
      Optional<QualifiedAgentId> tunnelAgent) {}

  public record UploadDiskJson(
      SnapshotId snapshotId,
      SnapshotGeometry geometry,
      String ticket,
      Optional<SnapshotId> baseSnapshotId,
      List<SegmentFileName> sealedSegments) {}

  /**
   * The agent from which a client downloads an image, with a ticket for each disk.
   *
   * @param region the region that serves the data; for an unfinished copy, the source region
   * @param transfer the transfer mode that the cluster's settings select: {@code auto}, {@code
   *     plain}, {@code compact} or {@code full}
   * @param notice says that the data comes from another copy, and why
   * @param others the agent's alternative addresses
   * @param tunnel true if a tunnel through the API's port also leads to this agent
   * @param tunnelAgent the agent to name when opening that tunnel
   */
  public record DownloadJson(
      Endpoint endpoint,
      String certificateSha256,
      RegionId region,
      String transfer,
      List<DownloadDiskJson> disks,
      Optional<String> notice,
      Optional<OtherAddresses> others,
      @JsonFlag boolean tunnel,
      Optional<QualifiedAgentId> tunnelAgent) {}

  /**
   * A disk to download.
   *
   * @param digest the disk's digest. Clients verify the agent's list of segment hashes against it,
   *     and each block against that list
   */
  public record DownloadDiskJson(
      SnapshotId snapshotId, SnapshotGeometry geometry, DiskDigest digest, String ticket) {}

  private TransferApi() {}
}
