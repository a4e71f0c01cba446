package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An image as users see it. Every image is encrypted; the region's default key has no id here. Only
 * the owner sees the key, shares, holds, tags, resource group, source, origin, imported file and
 * job.
 *
 * @param name as in {@code web:7}. An image that an ECS client created without a name has its id
 *     here
 * @param ecsName its {@code ImageName} for ECS clients; absent unless that differs from the name
 * @param digest the hash of the disks' plain bytes; absent if the image has failed. During an
 *     import, the value comes from the client and is not verified yet
 * @param keyName {@code default}, {@code service}, the name of a key, or its id
 * @param hasOwnersKey true if a shared image has another key than the default one, and absent
 *     otherwise
 * @param statusReason why a finished image cannot be used
 * @param withdrawn true if its version is withdrawn, and absent otherwise
 * @param progress 0 to 100 percent
 * @param jobId the job that created the image, or the first of its snapshots
 * @param holds absent if there are none
 * @param signatures the signatures of the image's version, oldest first; absent if there are none
 * @param tagsRevision of its tags, for the header {@code If-Match}; only for the owner, in the
 *     answer for one image
 */
@RecordBuilder
public record ImageJson(
    ImageId imageId,
    RegionId region,
    AccountId owner,
    List<AccountId> sharedWith,
    String name,
    Optional<String> ecsName,
    int version,
    Optional<ImageDigest> digest,
    Optional<String> label,
    Optional<ImportedFrom> importedFrom,
    Optional<String> bootMode,
    Optional<String> architecture,
    Optional<String> platform,
    Optional<String> description,
    ImageStatus status,
    Optional<String> statusReason,
    @JsonFlag boolean withdrawn,
    int progress,
    Optional<String> keyName,
    Optional<KeyReference> keyId,
    @JsonFlag boolean hasOwnersKey,
    List<ImageDisk> disks,
    Map<String, String> tags,
    Optional<String> resourceGroup,
    Instant createdAt,
    Optional<RegionId> sourceRegion,
    Optional<ImageId> sourceImageId,
    Optional<Origin> origin,
    Optional<CopyJobId> jobId,
    Optional<List<ImageHold>> holds,
    Optional<List<SignatureJson>> signatures,
    Optional<String> tagsRevision)
    implements ImageJsonBuilder.With {

  /** Returns the image's digest with its boot facts. Empty if the image has failed. */
  public Optional<Build> build() {
    return digest.map(imageDigest -> new Build(imageDigest, bootMode, architecture, platform));
  }

  /** Keeps the image from deletion, because the linked disk at this host and path reads it. */
  public record ImageHold(
      String holdId, String diskId, String host, String path, Instant createdAt) {}

  /** The source of the image's data. */
  public enum Origin {
    COPY,
    IMPORT,
    SNAPSHOTS
  }

  /**
   * One disk. The system disk is first in the list. {@code storedBytes} is the size of its files,
   * which are compressed. {@code addedBytes} is the space that storing the finished disk took,
   * which is less if it shares files with an older version.
   */
  public record ImageDisk(
      SnapshotId snapshotId,
      long sizeBytes,
      long storedBytes,
      Optional<Long> addedBytes,
      DiskDigest digest) {
    /** Sums the disks' added bytes. Empty unless all disks have them. */
    public static Optional<Long> totalAddedBytes(List<ImageDisk> disks) {
      return disks.stream()
          .map(ImageDisk::addedBytes)
          .reduce((sum, next) -> sum.flatMap(bytes -> next.map(more -> bytes + more)))
          .flatMap(sum -> sum);
    }
  }
}
