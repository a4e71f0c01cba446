package io.sealift.disk.image;

/** An image file that cannot be imported. The message is the reason, for users. */
public final class ImageRefusedException extends Exception {
  public ImageRefusedException(String reason) {
    super(reason);
  }
}
