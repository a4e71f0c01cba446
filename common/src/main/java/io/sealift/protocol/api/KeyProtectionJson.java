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
 * @param unprotectedImages with Vault: the older images that the key ring alone decrypts; of the
 *     caller's account, or of all accounts for administrators
 * @param unprotectedSnapshots the same for disks, also those without an image
 * @param examples up to 10 of these images
 */
public record KeyProtectionJson(
    OpenEnum<KeyProtection.Kind> kind,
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
