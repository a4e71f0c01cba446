package io.sealift.client.follow;

import java.util.Locale;

/** How a VM's disks are attached. A guest boots only from a bus that it has a driver for. */
public enum DiskBus {
  /** Virtio SCSI. */
  SCSI,
  /** Virtio block devices. */
  VIRTIO,
  SATA,
  IDE;

  /** Returns the lower-case name that users, Proxmox and OpenStack use. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
