# The source for the build in docs/guides/from-ci.md. Its guest switches itself off.
source "qemu" "web" {
  iso_url          = "base.raw"
  iso_checksum     = "none"
  disk_image       = true
  disk_size        = "1M"
  disk_discard     = "unmap"
  accelerator      = "tcg"
  headless         = true
  communicator     = "none"
  disable_vnc      = true
  boot_wait        = "1ms"
  output_directory = "output"
  vm_name          = "web.qcow2"
}
