package io.sealift.coordinator.alibaba.ecs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Converts an image to the response fields of the ECS API. */
record ImageResponseMapper(
    ClusterState state, ProgressAggregator progress, AccountId viewer, Instant now) {
  private static final long ACCOUNT_NUMBER_BOUND = 10_000_000_000_000_000L;
  private static final long GIB = 1L << 30;
  static final Set<ImageStatus> USABLE_STATUSES =
      EnumSet.of(ImageStatus.AVAILABLE, ImageStatus.DEPRECATED);

  static String status(ImageStatus status) {
    return switch (status) {
      case WAITING -> "Waiting";
      case CREATING -> "Creating";
      case AVAILABLE -> "Available";
      case DEPRECATED -> "Deprecated";
      case MISSING, UNREACHABLE, KEY_DISABLED, KEY_MISSING, DAMAGED, LOST -> "UnAvailable";
      case CREATE_FAILED -> "CreateFailed";
    };
  }

  static long gibibytes(long bytes) {
    return Math.ceilDiv(bytes, GIB);
  }

  ResponseFields of(Image storedImage) {
    Image image = storedImage.seenBy(viewer);
    ExtendedImageAttributes attributes = ExtendedImageAttributes.of(state, image.imageId());
    Traits traits = attributes.traits();
    Optional<TargetProgress> creationProgress = creationProgress(image);
    int percent = percent(image, creationProgress);
    boolean isOwner = image.account().equals(viewer);
    String platform = traits.platform().orElse(Build.DEFAULT_PLATFORM);
    return new ResponseFields()
        .put("ImageId", image.imageId().value())
        .put("ImageName", image.attributes().name())
        .put("Description", image.attributes().description().orElse(""))
        .put("ImageFamily", traits.family().orElse(""))
        .put("ImageVersion", traits.version().orElse(""))
        .put("ImageOwnerAlias", isOwner ? "self" : "others")
        .put("ImageOwnerId", accountNumber(image.account()))
        .put("ResourceGroupId", image.attributes().resourceGroup().orElse(""))
        .put("Platform", platform)
        .put("OSName", platform)
        .put("OSNameEn", platform)
        .put("OSType", traits.osType().orElse("linux"))
        .put("Architecture", traits.architecture().orElse(Build.DEFAULT_ARCHITECTURE))
        .put("BootMode", traits.bootMode().orElse(Build.DEFAULT_BOOT_MODE))
        .put("LicenseType", traits.licenseType())
        .put(
            "SecureBootOptions", new ResponseFields().put("SecureBootSupport", traits.secureBoot()))
        .put("ProductCode", "")
        .put("Usage", "none")
        .put("CreationTime", image.createdAt())
        .put("Status", status(ImageStatusResolver.ecsStatus(state, image)))
        .put("Progress", percent + "%")
        .put("Size", systemDiskGibibytes(image))
        .put("IsSelfShared", isOwner && !state.shares().of(image).isEmpty() ? "True" : "False")
        .put("IsCopied", image.source().isPresent())
        .put("IsPublic", false)
        .put("IsSubscribed", false)
        .put("IsSupportCloudinit", false)
        .put("IsSupportIoOptimized", true)
        .put("LoginAsNonRootSupported", false)
        .put("Usable", USABLE_STATUSES.contains(ImageStatusResolver.of(state, image)))
        .list("DiskDeviceMappings", "DiskDeviceMapping", disks(image, percent, creationProgress))
        .tags(image.attributes().tags())
        .put(
            "Features",
            new ResponseFields()
                .put("NvmeSupport", traits.nvmeSupport().orElse("unsupported"))
                .put("ImdsSupport", traits.imdsSupport().orElse("v1")));
  }

  private Optional<TargetProgress> creationProgress(Image image) {
    return image.status() == ImageStatus.AVAILABLE
        ? Optional.empty()
        : state
            .target(new TargetId(image.jobId(), image.region()))
            .map(target -> progress.of(state, target, now));
  }

  // At most 99, because only a usable image may show 100 percent.
  private static int percent(Image image, Optional<TargetProgress> creationProgress) {
    return image.status() == ImageStatus.AVAILABLE
        ? 100
        : Math.min(99, creationProgress.map(TargetProgress::percent).orElse(0));
  }

  private long systemDiskGibibytes(Image image) {
    return image.snapshots().stream()
        .findFirst()
        .flatMap(state::snapshot)
        .map(snapshot -> gibibytes(snapshot.geometry().sizeBytes()))
        .orElse(0L);
  }

  private Stream<ResponseFields> disks(
      Image image, int percent, Optional<TargetProgress> creationProgress) {
    long remainingSeconds = creationProgress.flatMap(TargetProgress::etaSeconds).orElse(0L);
    return IntStream.range(0, image.snapshots().size())
        .mapToObj(index -> disk(image, index, percent, remainingSeconds));
  }

  private ResponseFields disk(Image image, int index, int percent, long remainingSeconds) {
    SnapshotId id = image.snapshots().get(index);
    Optional<Snapshot> snapshot = state.snapshot(id);
    long bytes = snapshot.map(diskSnapshot -> diskSnapshot.geometry().sizeBytes()).orElse(0L);
    return new ResponseFields()
        .put("Device", "/dev/xvd" + (char) ('a' + index))
        .put("SnapshotId", id.value())
        .put("Size", Long.toString(gibibytes(bytes)))
        .put("Type", index == 0 ? "system" : "data")
        .put("Format", "RAW")
        .put("Progress", percent + "%")
        .put("RemainTime", remainingSeconds)
        .put("Encrypted", snapshot.map(SnapshotActions::isEncrypted).orElse(false));
  }

  /**
   * Converts an account to a number, because the ECS API's owner id is numeric, and its clients
   * cannot parse an account name. An account always gets the same number.
   */
  static long accountNumber(AccountId account) {
    UUID hash = UUID.nameUUIDFromBytes(account.value().getBytes(UTF_8));

    return Math.floorMod(hash.getMostSignificantBits(), ACCOUNT_NUMBER_BOUND);
  }
}
