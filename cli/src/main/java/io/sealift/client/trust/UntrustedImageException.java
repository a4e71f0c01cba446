package io.sealift.client.trust;

import java.io.IOException;

/**
 * Thrown when an image is not the one that the user requested, or lacks a required signature. None
 * of the image's data has been used.
 */
public final class UntrustedImageException extends IOException {
  private static final long serialVersionUID = 1;

  public UntrustedImageException(String message) {
    super(message);
  }
}
