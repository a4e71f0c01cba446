package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.api.ImportedFrom;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.digest.DiskDigest;
import io.sealift.protocol.CatalogText;
import io.sealift.protocol.ForeignText;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.StrictJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The part of the catalogue that a snapshot's manifest holds, as it was at the commit. With it, the
 * snapshot and its image come back without a journal. docs/formats.md lists the fields.
 *
 * @param profile only for a snapshot that was copied or taken without an image
 * @param image empty for such a snapshot
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record CatalogEntry(
    AccountId owner,
    DiskDigest digest,
    String name,
    CopyJobId jobId,
    Instant createdAt,
    Optional<SnapshotProfile> profile,
    Optional<OfImage> image) {
  // Unknown fields are ignored, because a newer release may have written the manifest.
  private static final JsonMessageCodec<CatalogEntry> CODEC =
      JsonMessageCodec.lenient(CatalogEntry.class);

  /**
   * The image that the snapshot was made for.
   *
   * @param disks all its disks in order, including this snapshot
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record OfImage(
      ImageId imageId,
      Image.Attributes attributes,
      ImageProfile.Traits traits,
      Optional<Image.Source> source,
      CopyJobId jobId,
      Instant createdAt,
      List<Disk> disks,
      VersionId version,
      Optional<String> label,
      Optional<ImportedFrom> importedFrom) {
    public OfImage {
      disks = List.copyOf(disks);
    }

    public List<SnapshotId> snapshots() {
      return disks.stream().map(Disk::snapshotId).toList();
    }
  }

  /** One disk of the image. A lost disk needs these fields for its repair. */
  public record Disk(SnapshotId snapshotId, DiskDigest digest, SnapshotGeometry geometry) {}

  /**
   * Returns the entry of a snapshot that is being committed. A repair takes the place of the broken
   * snapshot.
   */
  public static CatalogEntry of(ClusterState state, Snapshot snapshot) {
    SnapshotId id = snapshot.snapshotId();
    Snapshot place = Repair.replacedBy(state, snapshot).orElse(snapshot);
    Optional<OfImage> image =
        state.images().madeOf(place.snapshotId()).stream()
            .flatMap(user -> state.image(user).stream())
            .min(Comparator.comparing(Image::createdAt))
            .map(
                first ->
                    ofImage(state, first, disk -> disk.equals(place.snapshotId()) ? id : disk));
    return new CatalogEntry(
        snapshot.account(),
        snapshot.digest(),
        place.name(),
        place.jobId(),
        snapshot.createdAt(),
        state
            .find(SnapshotProfile.class, SnapshotProfile.KIND + place.snapshotId())
            .map(profile -> profile.withSnapshotId(id)),
        image);
  }

  private static OfImage ofImage(
      ClusterState state, Image image, UnaryOperator<SnapshotId> replaced) {
    List<Disk> disks =
        image.snapshots().stream()
            .map(id -> state.snapshot(replaced.apply(id)).orElseThrow())
            .map(disk -> new Disk(disk.snapshotId(), disk.digest(), disk.geometry()))
            .toList();
    Version version = Version.of(state, image.version());
    return new OfImage(
        image.imageId(),
        image.attributes(),
        ImageProfile.of(state, image.imageId()).traits(),
        image.source(),
        image.jobId(),
        image.createdAt(),
        disks,
        image.version(),
        version.label(),
        version.importedFrom());
  }

  public CatalogText text() {
    return new CatalogText(new String(CODEC.encode(this), StandardCharsets.UTF_8));
  }

  /**
   * Reads an entry that an agent has reported.
   *
   * @throws MessageFormatException if it is malformed, or could control a terminal
   */
  public static CatalogEntry parse(CatalogText text) throws MessageFormatException {
    CatalogEntry entry = CODEC.decode(text.value().getBytes(StandardCharsets.UTF_8));
    if (!isPrintable(StrictJson.mapper().valueToTree(entry))) {
      throw new MessageFormatException("texts " + ForeignText.REFUSAL);
    }
    return entry;
  }

  private static boolean isPrintable(JsonNode node) {
    return ForeignText.isPrintable(node.asText())
        && node.propertyStream().allMatch(field -> ForeignText.isPrintable(field.getKey()))
        && node.valueStream().allMatch(CatalogEntry::isPrintable);
  }
}
