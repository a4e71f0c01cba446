package io.sealift.client;

import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.JobJson;

/** Formats the names of images and disk files, such as {@code web:7} or {@code web-disk1}. */
public final class ImageNames {
  private ImageNames() {}

  /**
   * The name of a disk's file without its ending: {@code web} for disk 0, then {@code web-disk1}.
   */
  public static String diskName(String name, int disk) {
    return disk == 0 ? name : name + "-disk" + disk;
  }

  /** The name of an image with its version, as {@code web:7} or {@code OWNER/web:7}. */
  public static String version(ImageJson image) {
    return name(image) + ":" + image.version();
  }

  /** Formats a job's image as {@code web:7}. A hyphen replaces the name if the job has none. */
  public static String version(JobJson job) {
    return job.name().orElse("-") + job.version().map(number -> ":" + number).orElse("");
  }

  /**
   * Returns the image's name without a version: {@code web}, or {@code ACCOUNT/web} for a shared
   * image.
   */
  public static String name(ImageJson image) {
    // Prefix the owner if the image belongs to another account. The API sends the name of the
    // encryption key only to the owner, so a missing name identifies such an image.
    return (image.keyName().isEmpty() ? image.owner() + "/" : "") + image.name();
  }
}
