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

  ImageFormat format() {
    return format;
  }

  /** Size of the disk in bytes. A conversion must keep it. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Whether the source starts with the disk's bytes, not encoded in any way. */
  public boolean isVerbatim() {
    return verbatim;
  }
}
