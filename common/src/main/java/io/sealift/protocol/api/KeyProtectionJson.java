package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.protocol.message.KeyProtection;
import java.util.List;
import java.util.Optional;

/**
 * The protection of a region's keys, and its health.
 *
 * @param problem why an agent cannot use the keys now
 * @param unprotectedImages for a region with Vault, the number of older images that can be
 *     decrypted without Vault. Counts the caller's images, or all images for administrators
 * @param unprotectedSnapshots the corresponding number of snapshots, including those without an
 *     image
 * @param examples up to 10 of these images
 */
public record KeyProtectionJson(
    KeyProtection.Kind kind,
    Optional<String> problem,
    long unprotectedImages,
    long unprotectedSnapshots,
    List<UnprotectedImage> examples) {

  /**
   * An image that was created before its region used Vault, so the key ring alone can decrypt it.
   * Its name ends with its version, as in {@code web:7}.
   */
  public record UnprotectedImage(ImageId imageId, String name, AccountId owner) {}
}
