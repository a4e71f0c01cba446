package io.sealift.protocol.api;

/** Whether an image can be used, and if not, why. */
public enum ImageStatus {
  /**
   * The replication rule has not created the image in this region yet. Appears only in a version's
   * list of regions.
   */
  MISSING,
  WAITING,
  CREATING,
  AVAILABLE,
  /** Only in the ECS interface: usable, but no longer recommended. REST shows it as available. */
  DEPRECATED,
  /** The region has no running agent, or its agents cannot find their store. */
  UNREACHABLE,
  /** The image's key is disabled or scheduled for deletion. */
  KEY_DISABLED,
  /** The region's key ring is missing, or lacks the image's key. */
  KEY_MISSING,
  CREATE_FAILED,
  /** A file of the image is missing or was altered. */
  DAMAGED,
  /** The region's store does not have the image, or an administrator has declared its key lost. */
  LOST
}
