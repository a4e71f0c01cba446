package io.sealift.client.volume;

import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout.DiskDefect;

/**
 * Evidence that a disk is not whole or not at rest.
 *
 * @param message states the evidence and the cure
 */
public record Flaw(DiskDefect defect, String message) {
  /**
   * Creates the flaw of a volume's file system. The predicate continues "the file system on
   * partition 1".
   */
  static Flaw ofFileSystem(DiskCheck check, String volume, String predicate) {
    return new Flaw(
        DiskDefect.of(check, volume, 0), "the file system on %s %s".formatted(volume, predicate));
  }

  static Flaw notUnmounted(String volume) {
    return ofFileSystem(
        DiskCheck.UNCLEAN,
        volume,
        "was not unmounted, so writes may be missing; shut the VM down or freeze it first");
  }

  static Flaw lacksBackupSuperblock(String volume, long offset, long volumeBytes) {
    return new Flaw(
        DiskDefect.of(DiskCheck.TRUNCATED, volume, volumeBytes - offset),
        "the file system on %s lacks its backup superblock at byte %d; get the whole file"
            .formatted(volume, offset));
  }

  public DiskCheck check() {
    return defect.check();
  }

  /** Returns this flaw with a prefix such as "disk 1: " before its place and its message. */
  public Flaw withPrefix(String prefix) {
    return new Flaw(
        new DiskDefect(defect.check(), prefix + defect.place(), defect.missingBytes()),
        prefix + message);
  }
}
