package io.sealift.client.follow;

import java.io.IOException;

/**
 * An image cannot become a template on this platform, for example because it is an ISO image.
 * Trying the same version again cannot help.
 */
public final class UnfitImageException extends IOException {
  public UnfitImageException(String message) {
    super(message);
  }
}
