package io.sealift.cli.terminal;

import io.sealift.client.report.QuantityFormat;
import io.sealift.model.KeyReference;
import io.sealift.model.ReadableTime;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.BaseJson;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJson.ImageDisk;
import io.sealift.protocol.api.ImageJson.ImageHold;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.SignatureJson;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TargetJson.FailureJson;
import io.sealift.protocol.api.TargetJson.TargetDisk;
import io.sealift.protocol.api.TargetStateName;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.message.UntrustedText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Formats an image, snapshot, key or job as labelled lines for the {@code show} commands: the name
 * first, sizes with units, times as ages.
 */
public final class ResourceDetailFormatter {

  /** The details of one target take half a screen. */
  private static final int MAX_DETAILED_TARGETS = 2;

  private final Map<String, Object> values = new LinkedHashMap<>();
  private final Map<String, List<ResourceDetailFormatter>> lists = new LinkedHashMap<>();

  private ResourceDetailFormatter() {}

  public static ResourceDetailFormatter of(ImageFound lookupResult) {
    ImageJson image = lookupResult.image();
    List<ImageHold> holds = image.holds().orElse(List.of());
    return new ResourceDetailFormatter()
        .add("Name", image.name())
        .add("Image id", image.imageId())
        .add("Region", image.region())
        .add("Owner", image.owner())
        .add("Shared with", DisplayText.list(image.sharedWith()))
        .add("ECS name", image.ecsName().orElse(""))
        .add("Version", image.version())
        .add("Digest", image.digest())
        .add(
            "Signed by",
            DisplayText.list(
                image.signatures().orElse(List.of()).stream()
                    .map(SignatureJson::displayText)
                    .toList()))
        .add("Label", image.label())
        .add("Address", image.importedFrom().flatMap(ImportedFrom::address))
        .add("Checksum", image.importedFrom().flatMap(ImportedFrom::checksum))
        .add("Read as", image.importedFrom().flatMap(ImportedFrom::readAs))
        .add("Boot mode", image.bootMode())
        .add("Architecture", image.architecture())
        .add("Platform", image.platform())
        .add("Description", image.description())
        .add("Status", DisplayText.constant(image.status()))
        .add("Status reason", image.statusReason())
        .add("Withdrawn", image.withdrawn())
        .add("Progress", image.progress() + "%")
        .addKey(image.keyName().orElse(""), image.keyId())
        .add("Tags", DisplayText.list(image.tags().entrySet()))
        .add("Resource group", image.resourceGroup())
        .add("Created", image.createdAt())
        .add("Source region", image.sourceRegion())
        .add("Source image id", image.sourceImageId())
        .add("Origin", image.origin().map(DisplayText::constant))
        .add("Job id", image.jobId())
        .add("Notice", lookupResult.notice())
        .addList("Disks", image.disks().stream().map(ResourceDetailFormatter::of))
        .add(
            "Holds",
            ShortList.isLong(holds) ? holds.size() + " linked disks; --json shows each" : "")
        .addList(
            "Holds",
            ShortList.isLong(holds)
                ? Stream.empty()
                : holds.stream().map(ResourceDetailFormatter::of));
  }

  private static ResourceDetailFormatter of(ImageDisk disk) {
    return new ResourceDetailFormatter()
        .add("Snapshot id", disk.snapshotId())
        .add("Disk size", QuantityFormat.bytes(disk.sizeBytes()))
        .add("Stored", QuantityFormat.bytes(disk.storedBytes()))
        .add("Added", disk.addedBytes().map(QuantityFormat::bytes))
        .add("Disk digest", disk.digest());
  }

  private static ResourceDetailFormatter of(ImageHold hold) {
    return new ResourceDetailFormatter()
        .add("Hold id", hold.holdId())
        .add("Disk id", hold.diskId())
        .add("Host", UntrustedText.value(hold.host()))
        .add("Path", UntrustedText.value(hold.path()))
        .add("Created", hold.createdAt());
  }

  public static ResourceDetailFormatter of(SnapshotJson snapshot) {
    return new ResourceDetailFormatter()
        .add("Name", snapshot.name())
        .add("Snapshot id", snapshot.snapshotId())
        .add("Region", snapshot.region())
        .add("Status", DisplayText.constant(snapshot.status()))
        .add("Status reason", snapshot.statusReason())
        .add("Disk size", QuantityFormat.bytes(snapshot.sizeBytes()))
        .add("Stored", QuantityFormat.bytes(snapshot.storedBytes()))
        .add("Disk digest", snapshot.digest())
        .addKey(snapshot.keyName(), snapshot.keyId())
        .add("Source region", snapshot.sourceRegion())
        .add("Source snapshot id", snapshot.sourceSnapshotId())
        .add("Description", snapshot.description())
        .add("Retention days", snapshot.retentionDays())
        .add("Image ids", DisplayText.list(snapshot.imageIds()))
        .add("Job id", snapshot.jobId())
        .add("Created", snapshot.createdAt());
  }

  public static ResourceDetailFormatter of(KeyJson key) {
    return new ResourceDetailFormatter()
        .add("Name", key.name())
        .add("Key id", key.keyId())
        .add("Region", key.region())
        .add("State", DisplayText.constant(key.state()))
        .add("Version", key.version())
        .add("Missing versions", key.missingVersions().map(DisplayText::list))
        .add("Aliases", DisplayText.list(key.aliases()))
        .add("Description", key.description())
        .add("Created", key.createdAt())
        .add("Deletion", key.deletionAt())
        .add("Rotation", key.rotationSeconds().map(QuantityFormat::duration))
        .add("Next rotation", key.nextRotationAt())
        .add("Owner", key.owner())
        .addList(
            "VM disks", key.vmDisks().orElse(List.of()).stream().map(ResourceDetailFormatter::of));
  }

  private static ResourceDetailFormatter of(KeyJson.VmDisk disk) {
    return new ResourceDetailFormatter()
        .add("Host", UntrustedText.value(disk.host()))
        .add("Path", UntrustedText.value(disk.path()))
        .add("Image id", disk.imageId());
  }

  public static ResourceDetailFormatter of(JobJson job) {
    return new ResourceDetailFormatter()
        .add("Name", job.name())
        .add("Job id", job.jobId())
        .add("Account", job.account())
        .add("Kind", DisplayText.constant(job.kind()))
        .add("State", DisplayText.state(job))
        .add("Restartable", job.restartable())
        .add("Version", job.version())
        .add("Source region", job.sourceRegion())
        .add("Source image id", job.sourceImageId())
        .add("Priority", job.priority())
        .add("Rate limit", job.maxBytesPerSecond().map(QuantityFormat::perSecond))
        .add("Created", job.createdAt())
        .add("Finished", job.finishedAt())
        .add("Archived", job.archived())
        .addTargets(job);
  }

  private ResourceDetailFormatter addTargets(JobJson job) {
    if (job.targets().size() <= MAX_DETAILED_TARGETS) {
      return addList("Targets", job.targets().stream().map(ResourceDetailFormatter::of));
    }
    add("Available in", RegionProgress.summary(job));
    job.targets().stream()
        .filter(target -> target.failure().or(target::waitingReason).isPresent())
        .sorted(Comparator.comparing(target -> target.failure().isEmpty()))
        .limit(ShortList.MAX_LISTED)
        .forEach(target ->
            add(
                "  " + target.region(),
                target.failure().or(target::waitingReason).map(FailureJson::message)));
    return add("Targets", "--json shows each");
  }

  private static ResourceDetailFormatter of(TargetJson target) {
    // Hide "Sent" during a copy: it counts only finished segments, so it would lag behind the
    // "Progress" and "Copied" lines.
    boolean isCopying = target.state() == TargetStateName.CREATING;
    return new ResourceDetailFormatter()
        .add("Region", target.region())
        .add("Via", target.via())
        .add("Reuses", target.base().map(BaseJson::name))
        .add("Image id", target.imageId())
        .add("Snapshot ids", DisplayText.list(target.snapshotIds()))
        .add("Key", target.keyName())
        .add("State", DisplayText.state(target))
        .add("Progress", target.progress() + "%")
        .add("Size", QuantityFormat.bytes(target.bytesTotal()))
        .add("Copied", QuantityFormat.bytes(target.bytesDone()))
        .add("Sent", isCopying ? "" : target.bytesTransferred().map(QuantityFormat::bytes))
        .add("Rate", target.bytesPerSecond().map(QuantityFormat::perSecond))
        .add("Time left", target.etaSeconds().map(QuantityFormat::duration))
        .add("Queue place", target.queuePlace())
        .add("Attempts", target.attempts())
        .add("Waits for", target.waitingReason().map(ResourceDetailFormatter::formatFailure))
        .add("Failure", target.failure().map(ResourceDetailFormatter::formatFailure))
        .addList("Disks", target.disks().stream().map(ResourceDetailFormatter::of));
  }

  private static ResourceDetailFormatter of(TargetDisk disk) {
    return new ResourceDetailFormatter()
        .add("Snapshot id", disk.snapshotId())
        .add("Size", QuantityFormat.bytes(disk.bytesTotal()))
        .add("Copied", QuantityFormat.bytes(disk.bytesDone()));
  }

  private static String formatFailure(FailureJson reason) {
    return "%s (%s). %s".formatted(reason.message(), reason.code(), reason.advice()).strip();
  }

  /** Adds a labelled line, unless the value is an empty string or an empty {@link Optional}. */
  private ResourceDetailFormatter add(String label, Object value) {
    if (value instanceof Optional<?> optional) {
      optional.ifPresent(presentValue -> add(label, presentValue));
    } else if (!value.equals("") && !value.equals(false)) {
      values.put(label, value);
    }
    return this;
  }

  private ResourceDetailFormatter addKey(String name, Optional<KeyReference> id) {
    return add("Key", name).add("Key id", id.filter(key -> !key.value().equals(name)));
  }

  private ResourceDetailFormatter addList(String label, Stream<ResourceDetailFormatter> items) {
    List<ResourceDetailFormatter> itemList = items.toList();
    if (!itemList.isEmpty()) {
      lists.put(label, itemList);
    }
    return this;
  }

  /**
   * Returns the output lines: the aligned labels and values, followed by nested lists such as the
   * disks.
   */
  public List<String> lines(Instant now) {
    int width = values.keySet().stream().mapToInt(String::length).max().orElse(0);
    List<String> lines = new ArrayList<>();
    values.forEach((label, value) ->
        lines.add(label + " ".repeat(width - label.length() + 2) + formatValue(value, now)));
    lists.forEach((label, items) -> {
      lines.add(label);
      for (ResourceDetailFormatter formatter : items) {
        String prefix = "  - ";
        for (String line : formatter.lines(now)) {
          lines.add(prefix + line);
          prefix = "    ";
        }
      }
    });
    return lines;
  }

  private static String formatValue(Object value, Instant now) {
    return value instanceof Instant time
        ? "%s (%s)".formatted(QuantityFormat.age(time, now), ReadableTime.utc(time))
        : value.toString();
  }
}
