package io.sealift.cli.command.vm;

import io.sealift.client.report.ShellQuoting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The options that attach a disk to a libvirt or QEMU VM, quoted for bash. They contain no secret.
 *
 * @param file an absolute path
 * @param keyCommand a shell command that prints the disk's passphrase; empty for an unencrypted
 *     disk
 */
record HypervisorDiskOptions(
    Path file, UUID diskId, boolean isLinked, Optional<String> keyCommand) {
  /**
   * Returns the shell commands that store the disk's passphrase as an ephemeral libvirt secret,
   * which stays in memory only.
   */
  List<String> libvirtSecret() {
    return keyCommand
        .map(command ->
            List.of(
                "echo '<secret ephemeral=\"yes\" private=\"yes\"><uuid>%s</uuid></secret>' | virsh secret-define /dev/stdin"
                    .formatted(diskId),
                "%s | virsh secret-set-value %s --plain --file /dev/stdin"
                    .formatted(command, diskId)))
        .orElse(List.of());
  }

  String virtInstall() {
    List<String> settings = new ArrayList<>();
    if (keyCommand.isPresent()) {
      settings.add("source/encryption/@format=luks");
      settings.add("source/encryption/secret/@type=passphrase");
      settings.add("source/encryption/secret/@uuid=" + diskId);
    }
    if (isLinked) {
      // Pause the VM on I/O errors, so that it survives a restart of the image server. QEMU's NBD
      // option reconnect-delay would also work, but libvirt does not pass it on.
      settings.add("driver/@error_policy=stop");
      settings.add("driver/@rerror_policy=stop");
    }
    StringBuilder disk =
        new StringBuilder("path=" + file.toString().replaceAll("[,'\"\\\\]", "\\\\$0"));
    // Set driver.type explicitly: for an existing file, virt-install ignores format=, and may take
    // the file as raw.
    disk.append(",driver.name=qemu,driver.type=qcow2,bus=virtio");
    for (int i = 0; i < settings.size(); i++) {
      disk.append(",xpath%d.set=./%s".formatted(i + 1, settings.get(i)));
    }
    return "--disk " + ShellQuoting.quoted(disk.toString());
  }

  /** Returns QEMU's options for the disk, with the node name {@code diskN}. */
  String qemu(int diskIndex) {
    String node = "disk" + diskIndex;
    String blockdev =
        "driver=qcow2,node-name=%s,file.driver=file,file.filename=%s%s"
            .formatted(
                node,
                file.toString().replace(",", ",,"),
                keyCommand.isPresent()
                    ? ",encrypt.format=luks,encrypt.key-secret=" + node + "-key"
                    : "");
    return keyCommand
            .map(command -> "-object secret,id=%s-key,file=<(%s) ".formatted(node, command))
            .orElse("")
        + "-blockdev %s -device virtio-blk,drive=%s".formatted(ShellQuoting.quoted(blockdev), node);
  }
}
