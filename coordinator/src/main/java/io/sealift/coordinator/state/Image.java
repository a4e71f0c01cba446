package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An image in one region: one snapshot for each disk, the system disk first.
 *
 * @param status the status of the image's own data; {@link ImageStatusResolver} adds the effects of
 *     its region and key
 * @param jobId the job that created the image
 */
@RecordBuilder
public record Image(
    ImageId imageId,
    RegionId region,
    AccountId account,
    Attributes attributes,
    ImageStatus status,
    KeyReference keyReference,
    List<SnapshotId> snapshots,
    CopyJobId jobId,
    Optional<Source> source,
    Instant createdAt,
    // Renamed in JSON, because the field "version" of every record is the version of its format.
    @JsonProperty("imageVersion") VersionId version)
    implements Entity, ImageBuilder.With {
  public static final String KIND = "image/";

  public Image {
    if (!ImageStatusResolver.RECORDED_STATUSES.contains(status)) {
      throw new IllegalArgumentException("the journal does not record the status " + status);
    }
    snapshots = List.copyOf(snapshots);
  }

  @Override
  public String key() {
    return KIND + imageId;
  }

  @Override
  public Set<AccessRight> rights() {
    return Set.of(AccessRight.image(imageId));
  }

  /**
   * What the ECS interface reports as {@code Encrypted}: whether a key other than the region's
   * default key encrypts the image. The data is encrypted in both cases.
   */
  public boolean isEncrypted() {
    return !keyReference.equals(KeyReference.DEFAULT);
  }

  /** Whether the image was created successfully, even if it has been damaged or lost since. */
  public boolean isFinished() {
    return status == ImageStatus.AVAILABLE
        || status == ImageStatus.DAMAGED
        || status == ImageStatus.LOST;
  }

  /** Returns {@code image ID (VERSION) of account ACCOUNT}, for reports to administrators. */
  public String describe() {
    return "image %s (%s) of account %s".formatted(imageId, version, account);
  }

  /**
   * Returns the image as an account sees it. Only the owner sees tags, resource group and source,
   * and only the owner can search by them.
   */
  public Image seenBy(AccountId viewer) {
    if (viewer.equals(account)) {
      return this;
    }
    return withAttributes(attributes.withResourceGroup(Optional.empty()).withTags(Map.of()))
        .withSource(Optional.empty());
  }

  /** Whether the job that creates this image is still in progress. */
  public boolean isBeingCreated() {
    return status == ImageStatus.WAITING || status == ImageStatus.CREATING;
  }

  /** Attributes that users choose. */
  @RecordBuilder
  public record Attributes(
      String name,
      Optional<String> description,
      Optional<String> resourceGroup,
      Map<String, String> tags)
      implements ImageAttributesBuilder.With {
    public Attributes {
      tags = Map.copyOf(tags);
    }
  }

  /** The image that this image was copied from. */
  public record Source(RegionId region, ImageId imageId) {}

  /** Returns the image's snapshots in the order of its disks, without those that are gone. */
  public Stream<Snapshot> disks(EntityLookup state) {
    return snapshots.stream().flatMap(id -> state.snapshot(id).stream());
  }

  /**
   * Returns the image's digest, or empty if the image has failed. The digest of an unfinished
   * import is not verified yet.
   */
  public Optional<ImageDigest> digest(EntityLookup state) {
    List<DiskDigest> diskDigests = disks(state).map(Snapshot::digest).toList();
    return diskDigests.size() == snapshots.size()
        ? Optional.of(ImageDigest.of(diskDigests))
        : Optional.empty();
  }

  /**
   * Whether the image is an unfinished import, so that its digest is only the client's unverified
   * claim. An unfinished copy has a verified digest from its source.
   */
  public boolean onlyClaimsDigest() {
    return !isFinished() && source.isEmpty();
  }

  /** Returns the image's build: its digest with its boot mode, architecture and platform. */
  public Optional<Build> build(EntityLookup state) {
    return digest(state).map(ExtendedImageAttributes.of(state, imageId).traits()::buildOf);
  }
}
