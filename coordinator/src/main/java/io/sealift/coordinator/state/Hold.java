package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.Quotation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * Keeps an image from deletion, because a linked disk of a VM reads it. Only the image's owner has
 * holds.
 *
 * @param host with {@code path}, the place of the disk's file as the client named it
 * @param accessKeys the key that added the hold, and its successors
 */
@RecordBuilder
public record Hold(
    String holdId,
    ImageId imageId,
    AccountId account,
    RegionId region,
    UUID diskId,
    String host,
    String path,
    Instant createdAt,
    List<String> accessKeys)
    implements Entity, HoldBuilder.With {
  public static final String KIND = "hold/";

  /** The approximate size of a hold's ids and timestamp. */
  private static final long FIXED_BYTES = 128;

  public Hold {
    accessKeys = List.copyOf(accessKeys);
  }

  @Override
  public String key() {
    return key(imageId, holdId);
  }

  public static String key(ImageId imageId, String holdId) {
    return KIND + imageId + "/" + holdId;
  }

  public static List<Hold> on(ClusterState state, ImageId imageId) {
    return List.copyOf(state.all(Hold.class, key(imageId, "")));
  }

  /**
   * Returns the holds of disks that may read this image. The disks of a failed or lost copy read
   * its source, or the copy that replaces it.
   */
  public static List<Hold> needing(ClusterState state, Image image) {
    return state
        .counts()
        .heldImages(image.account())
        .flatMap(id -> state.image(id).stream())
        .filter(held -> held.imageId().equals(image.imageId()) || standsIn(image, held))
        .flatMap(held -> on(state, held.imageId()).stream())
        .toList();
  }

  /** Whether linked disks need any image of the version. Retention then keeps all of them. */
  public static boolean keeps(NamedVersions named, VersionId version) {
    return named.images(version).anyMatch(image -> !needing(named.state(), image).isEmpty());
  }

  private static boolean standsIn(Image image, Image held) {
    return NamedVersions.isVacant(held)
        && !NamedVersions.isVacant(image)
        && ((held.region().equals(image.region()) && held.version().equals(image.version()))
            || held.source().filter(from -> from.imageId().equals(image.imageId())).isPresent());
  }

  /** Returns {@code host:path} of the linked disk, quoted for a message. */
  public String place() {
    return Quotation.value(host + ":" + path);
  }

  /** Returns the approximate size of this record in a backup, before compression. */
  public long bytes() {
    return FIXED_BYTES + (host + path).getBytes(StandardCharsets.UTF_8).length;
  }
}
