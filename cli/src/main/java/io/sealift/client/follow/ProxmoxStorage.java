package io.sealift.client.follow;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a storage of Proxmox on this node, as {@code pvesh} reports it.
 *
 * @param content the kinds of volumes that it takes, separated by commas
 * @param avail the free space in bytes
 */
record ProxmoxStorage(
    String type,
    String content,
    Optional<Integer> active,
    Optional<Integer> shared,
    Optional<Long> avail,
    Optional<Long> total) {
  /** The size of an EFI disk, of a cloud-init drive, and of a TPM's state. */
  private static final long SMALL_VOLUME_BYTES = 4 << 20;

  /**
   * Queries a storage's status. Throws if the storage is inactive or does not accept disk images.
   */
  static ProxmoxStorage of(String name, HostCommandRunner runner)
      throws IOException, InterruptedException {
    ProxmoxStorage storage =
        runner.runForJsonObject(
            ProxmoxStorage.class,
            "pvesh",
            "get",
            "/nodes/localhost/storage/%s/status".formatted(name),
            "--output-format=json");
    if (!List.of(storage.content.split(",", -1)).contains("images")) {
      throw new IOException(
          "the storage %s takes no disk images, only %s".formatted(name, storage.content));
    }
    if (storage.active.equals(Optional.of(0))) {
      throw new IOException("the storage %s is not active on this node".formatted(name));
    }
    return storage;
  }

  boolean isShared() {
    return shared.equals(Optional.of(1));
  }

  /** Whether this storage type converts a template's disks to base volumes for linked clones. */
  boolean usesBaseVolumes() {
    return type.matches("lvmthin|zfspool|zfs|rbd|dir|nfs|cifs|glusterfs|btrfs");
  }

  /**
   * Returns the space that a template needs on this storage, together with the free space.
   *
   * @param options the storage's configuration options
   * @param smallVolumes the number of the template's EFI, TPM and cloud-init volumes
   * @param emptyBytes the size of the empty disks that the user adds
   */
  SpaceCheck spaceCheck(
      String name,
      Map<String, String> options,
      TemplateSpec template,
      int smallVolumes,
      long emptyBytes) {
    long diskBytes = isThin(options) ? template.fileBytes() : template.sizeBytes() + emptyBytes;
    // On thick-provisioned ZFS, count the data twice: the template's snapshot needs space beyond
    // the volume's reservation.
    diskBytes += type.startsWith("zfs") && !isThin(options) ? template.fileBytes() : 0;
    return new SpaceCheck(
        "the storage " + name,
        diskBytes + smallVolumes * SMALL_VOLUME_BYTES,
        avail.orElse(0L),
        total.orElse(0L));
  }

  /** Whether the storage is known to be thin-provisioned. */
  private boolean isThin(Map<String, String> options) {
    return switch (type) {
      case "lvmthin", "rbd", "btrfs" -> true;
      case "zfspool", "zfs" -> options.getOrDefault("sparse", "0").equals("1");
      case "dir", "nfs", "glusterfs" ->
          !options.getOrDefault("preallocation", "").matches("full|falloc");
      default -> false;
    };
  }
}
