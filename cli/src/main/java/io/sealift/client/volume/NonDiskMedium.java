package io.sealift.client.volume;

import java.util.Locale;

/** The kinds of imported files that are no hard disks. */
public enum NonDiskMedium {
  ISO("an ISO image"),
  TAR("a tar archive");

  private final String description;

  NonDiskMedium(String description) {
    this.description = description;
  }

  /** Names the kind for a message, with its article. */
  public String description() {
    return description;
  }

  /** Returns the usual ending of a file's name, without the dot. */
  public String extension() {
    return name().toLowerCase(Locale.ROOT);
  }
}
