package io.sealift.client.follow;

import io.sealift.protocol.api.Build;
import java.util.List;
import java.util.Locale;

/**
 * Describes a VM template that is about to be created. It is available before the disks are
 * downloaded, so that a platform can refuse it early.
 *
 * @param disks the system disk first
 */
public record TemplateSpec(
    TemplateOwnershipTag tag, Build build, List<TemplateSpec.DiskSize> disks) {
  /**
   * The sizes of one disk, in bytes.
   *
   * @param sizeBytes the virtual size that the VM sees
   * @param fileBytes the size of the disk's qcow2 file, which holds only the blocks with data
   */
  public record DiskSize(long sizeBytes, long fileBytes) {}

  long fileBytes() {
    return disks.stream().mapToLong(DiskSize::fileBytes).sum();
  }

  long sizeBytes() {
    return disks.stream().mapToLong(DiskSize::sizeBytes).sum();
  }

  boolean isUefi() {
    return build.bootMode().orElse("").toUpperCase(Locale.ROOT).startsWith("UEFI") || isArm();
  }

  boolean isArm() {
    return build.architecture().orElse("").equalsIgnoreCase("arm64");
  }

  boolean isWindows() {
    return Build.isWindows(platform());
  }

  String platform() {
    return build.platform().orElse(Build.DEFAULT_PLATFORM);
  }
}
