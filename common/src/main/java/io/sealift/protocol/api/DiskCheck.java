package io.sealift.protocol.api;

import java.util.Locale;

/** A check that can refuse an import. Allowing one check leaves the others in force. */
public enum DiskCheck {
  /** A partition or a file system is cut off. */
  TRUNCATED,
  /** A partition table or a file system has recorded errors. */
  DAMAGED,
  /** A file system was not unmounted, or the system is hibernated. */
  UNCLEAN,
  /** The disk or one of its volumes has lost almost all data of the version before. */
  EMPTY,
  /** The disk has lost its boot loader, or has changed between system, data disk and ISO. */
  KIND,
  /** A system has fewer disks than the version before. */
  DISKS,
  /** The architecture contradicts the boot loader or the version before. */
  ARCHITECTURE,
  /** The boot mode contradicts the disk. */
  FIRMWARE;

  /** Returns the lower-case name, which {@code --allow} takes. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the option that allows this check to fail. */
  public String option() {
    return "--allow " + word();
  }
}
