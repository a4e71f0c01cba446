package io.sealift.protocol.api;

import io.sealift.model.KeyId;
import java.util.Optional;

/**
 * The REST routes that add and remove holds. A hold protects an image from deletion while a linked
 * disk reads from it.
 */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class ImageHoldApi {

  public static final ApiRoute<NewHold, HoldAdded> ADD_HOLD =
      ApiRoute.post("/v1/images/:imageId/holds", HoldAdded.class);
  public static final ApiRoute<Empty, Empty> REMOVE_HOLD =
      ApiRoute.delete("/v1/images/:imageId/holds/:holdId", Empty.class);

  /**
   * @param diskId identifies the linked disk: a UUID in lower case, which the client chooses
   * @param host the machine that has the linked disk; 1 to 255 characters
   * @param path the linked disk's file on that machine; 1 to 512 characters
   * @param keyId the encryption key that wraps the disk's passphrase, if the disk is encrypted
   */
  public record NewHold(String diskId, String host, String path, Optional<KeyId> keyId) {}

  public record HoldAdded(String holdId) {}

  private ImageHoldApi() {}
}
