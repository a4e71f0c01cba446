package io.sealift.client.format;

/** A disk image that {@link ImageInspector} accepted. {@link QemuImg} converts only these. */
public final class InspectedImage {
  private final DiskFileRange source;
  private final ImageFormat format;
  private final long sizeBytes;
  private final boolean verbatim;

  InspectedImage(DiskFileRange source, ImageFormat format, long sizeBytes, boolean verbatim) {
    this.source = source;
    this.format = format;
    this.sizeBytes = sizeBytes;
    this.verbatim = verbatim;
  }

  public DiskFileRange source() {
    return source;
  }

  public ImageFormat format() {
    return format;
  }

  /** Returns the virtual disk's size in bytes, which format conversion must preserve. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Whether the file starts with the raw disk data, as a raw image or a fixed VHD does. */
  public boolean isVerbatim() {
    return verbatim;
  }
}
