package io.sealift.client.format;

import java.io.IOException;

/**
 * Thrown if {@code qemu-img} cannot convert an image because of the file's content, so a retry
 * would fail too.
 */
public final class ConversionException extends IOException {
  ConversionException(String message) {
    super(message);
  }
}
