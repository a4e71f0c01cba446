package io.sealift.coordinator.state.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.runtime.json.JsonFlag;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The catalogue metadata that is embedded in a snapshot's manifest at commit time, so that the
 * snapshot and its image can be recovered without the journal. A coordinator signs the entry,
 * because the region could otherwise alter it. docs/dev/formats.md lists the fields.
 *
 * @param profile the snapshot's own attributes; present only if it was copied or taken without an
 *     image
 * @param image the image that the snapshot is a disk of, if any
 */
public record CatalogEntry(
    AccountId owner,
    SnapshotPlan plan,
    SnapshotId origin,
    Optional<DiskSketch> sketch,
    KeyReference key,
    String name,
    CopyJobId jobId,
    Instant createdAt,
    Optional<SnapshotAttributes> profile,
    Optional<ImageDetails> image) {
  /**
   * The maximum number of publisher signatures in an entry, to bound the manifest's size. The
   * oldest signatures are kept, starting with the one from the import.
   */
  private static final int MAX_SIGNATURES = 4;

  // Unknown fields are ignored, because a newer release may have written the manifest.
  private static final JsonMessageCodec<CatalogEntry> CODEC =
      JsonMessageCodec.lenient(CatalogEntry.class);

  // Matches the signature, which is the last JSON field. All the remaining text is signed,
  // including fields that this Sealift release does not know.
  private static final Pattern SIGNATURE_PATTERN =
      Pattern.compile(",\"signature\":\"([^\"]*)\"}\\z");

  /**
   * The image that the snapshot was made for.
   *
   * @param disks all its disks in order, including this snapshot
   * @param signatures the version's first publisher signatures, in base64; absent if it has none
   * @param unsigned true if the version lacked a signature that its replication rule required, and
   *     otherwise absent
   * @param versionCreatedAt absent unless the version is older than this image
   * @param unreleased true if the version was not released yet, and otherwise absent. Releases
   *     before 0.3.0 never wrote it
   */
  @RecordBuilder
  public record ImageDetails(
      ImageId imageId,
      Image.Attributes attributes,
      ExtendedImageAttributes.Traits traits,
      Optional<Image.Source> source,
      CopyJobId jobId,
      Instant createdAt,
      List<Disk> disks,
      VersionId version,
      Optional<String> label,
      Optional<ImportedFrom> importedFrom,
      Optional<Version.Importer> importer,
      Optional<List<String>> signatures,
      @JsonFlag boolean unsigned,
      Optional<Instant> versionCreatedAt,
      @JsonFlag boolean unreleased) {
    public ImageDetails {
      disks = List.copyOf(disks);
    }

    public List<SnapshotId> snapshots() {
      return disks.stream().map(Disk::snapshotId).toList();
    }
  }

  /**
   * Identifies one disk of the image, so that a repair can fetch the disk from another copy if its
   * snapshot is lost. All such copies descend from the imported snapshot {@code origin}.
   */
  public record Disk(
      SnapshotId snapshotId, SnapshotId origin, DiskDigest digest, SnapshotGeometry geometry) {}

  /**
   * Returns the entry of a snapshot that is being committed. A snapshot that a repair creates
   * inherits the name, job and image of the broken snapshot.
   */
  public static CatalogEntry of(ClusterState state, Snapshot snapshot) {
    SnapshotId id = snapshot.snapshotId();
    Snapshot original = state.references().replacedBy(snapshot).orElse(snapshot);
    Optional<ImageDetails> image =
        state
            .imagesOf(original.snapshotId())
            .min(Comparator.comparing(Image::createdAt))
            .map(first ->
                ofImage(state, first, disk -> disk.equals(original.snapshotId()) ? id : disk));
    return new CatalogEntry(
        snapshot.account(),
        snapshot.plan(),
        snapshot.origin(),
        snapshot.sketch(),
        snapshot.keyReference(),
        original.name(),
        original.jobId(),
        snapshot.createdAt(),
        state
            .find(SnapshotAttributes.class, SnapshotAttributes.KIND + original.snapshotId())
            .map(attributes -> attributes.withSnapshotId(id)),
        image);
  }

  private static ImageDetails ofImage(
      ClusterState state, Image image, UnaryOperator<SnapshotId> mapSnapshotId) {
    List<Disk> disks =
        image.snapshots().stream()
            .map(id -> state.snapshot(mapSnapshotId.apply(id)).orElseThrow())
            .map(disk -> new Disk(disk.snapshotId(), disk.origin(), disk.digest(), disk.geometry()))
            .toList();
    Version version = Version.of(state, image.version());
    Instant versionCreatedAt =
        new ImageVersions(state, version.id().nameId()).createdAt(version.id());
    return CatalogEntryImageDetailsBuilder.builder()
        .imageId(image.imageId())
        .attributes(image.attributes())
        .traits(ExtendedImageAttributes.of(state, image.imageId()).traits())
        .source(image.source())
        .jobId(image.jobId())
        .createdAt(image.createdAt())
        .disks(disks)
        .version(image.version())
        .label(version.label())
        .importedFrom(version.importedFrom())
        .importer(version.importer())
        .signatures(
            version.signatures().isEmpty()
                ? Optional.empty()
                : Optional.of(
                    version.signatures().stream()
                        .limit(MAX_SIGNATURES)
                        .map(PublisherSignature::value)
                        .toList()))
        .unsigned(version.has(Version.Status.UNSIGNED))
        .versionCreatedAt(
            image.createdAt().isAfter(versionCreatedAt)
                ? Optional.of(versionCreatedAt)
                : Optional.empty())
        .unreleased(!version.has(Version.Status.RELEASED))
        .build();
  }

  /**
   * Signs and serializes this entry for storage in a manifest. The signature is valid only for the
   * given region.
   */
  public SerializedCatalogEntry sign(TextSigner signer, RegionId region) {
    String text = new String(CODEC.encode(this), StandardCharsets.UTF_8);
    return new SerializedCatalogEntry(
        "%s,\"signature\":\"%s\"}"
            .formatted(text.substring(0, text.length() - 1), signer.sign(purpose(region), text)));
  }

  /** Whether a coordinator has signed exactly this text for the region. */
  public static boolean isSigned(
      SerializedCatalogEntry entry, TextVerifier verifier, RegionId region) {
    Matcher matcher = SIGNATURE_PATTERN.matcher(entry.value());
    return matcher.find()
        && verifier.verifies(
            purpose(region), entry.value().substring(0, matcher.start()) + "}", matcher.group(1));
  }

  private static String purpose(RegionId region) {
    return "sealift/1/catalog/" + region;
  }

  /**
   * Reads an entry that an agent has reported.
   *
   * @throws MessageFormatException if it is malformed, or contains terminal control characters
   */
  public static CatalogEntry parse(SerializedCatalogEntry serialized)
      throws MessageFormatException {
    CatalogEntry entry = CODEC.decode(serialized.value().getBytes(StandardCharsets.UTF_8));
    if (!isPrintable(StrictJson.mapper().valueToTree(entry))) {
      throw new MessageFormatException("texts " + TextSanitizer.UNSAFE_TEXT_MESSAGE);
    }
    return entry;
  }

  private static boolean isPrintable(JsonNode node) {
    return TextSanitizer.isPrintable(node.asText())
        && node.propertyStream().allMatch(field -> TextSanitizer.isPrintable(field.getKey()))
        && node.valueStream().allMatch(CatalogEntry::isPrintable);
  }
}
