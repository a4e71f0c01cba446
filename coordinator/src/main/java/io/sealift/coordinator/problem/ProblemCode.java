package io.sealift.coordinator.problem;

/** The kinds of problems. Scripts and dashboards use these names, so they never change. */
public enum ProblemCode {
  NO_AGENT,
  LINK_CLOSED,
  STORE_MISSING,
  STORE_UNAVAILABLE,
  STORE_UNKNOWN,
  STORE_NEARLY_FULL,
  KEYS_UNAVAILABLE,
  KEY_RING_MISSING,
  KEY_RING_OUTDATED,
  RULE_STUCK,
  DISKS_DAMAGED,
  IMAGES_LOST,
  IMAGES_UNPROTECTED,
  RESTORE_UNCONFIRMED,
  RESTORE_COMPARING,
  CERTIFICATE_EXPIRING,
  BACKUP_MISSING,
  BACKUP_OUTDATED
}
