package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Boots a clone in QEMU, with the devices that Proxmox makes from the options of {@code qm}. It
 * fails at an option that it does not know, so that no new option goes untested. One thread uses
 * it, once.
 */
final class ProxmoxClone {
  static final Path FIRMWARE = Path.of("/usr/share/OVMF/OVMF_CODE_4M.fd");
  private static final Path VARIABLES = FIRMWARE.resolveSibling("OVMF_VARS_4M.fd");
  private static final String MAC = "bc:24:11:00:00:01";

  private final HostCommandRunner runner;

  /** The options that are not translated yet. */
  private final Map<String, String> options;

  private final List<String> qemu = new ArrayList<>();

  ProxmoxClone(HostCommandRunner runner, Map<String, String> options) {
    this.runner = runner;
    this.options = new TreeMap<>(options);
  }

  /** Returns the lines of the serial console, after the guest has powered off. */
  List<String> boot(String name, String sshKey) throws IOException, InterruptedException {
    writeCloudInit(name, sshKey);
    // Emulation is slow, but also works inside a VM.
    add("timeout 15m qemu-system-x86_64 -accel tcg -nodefaults -display none -no-reboot");
    addMachine();
    addDrives();
    assertThat(options).as("options without a translation").isEmpty();
    System.out.println(String.join(" ", qemu));
    var _ = runner.run(qemu);
    byte[] console = Files.readAllBytes(runner.directory().resolve("console"));
    return new String(console, StandardCharsets.UTF_8).lines().toList();
  }

  /** For Linux, Proxmox writes a NoCloud drive. It asks for an upgrade unless it is told not to. */
  private void writeCloudInit(String name, String sshKey) throws IOException, InterruptedException {
    expect("ostype", "l26");
    expect("ipconfig0", "ip=dhcp");
    Path files = Files.createDirectory(runner.directory().resolve("cidata"));
    Files.writeString(
        files.resolve("user-data"),
        """
        #cloud-config
        hostname: %1$s
        manage_etc_hosts: true
        fqdn: %1$s
        ssh_authorized_keys: ['%2$s']
        chpasswd: {expire: False}
        users: [default]
        """
                .formatted(name, sshKey)
            + (take("ciupgrade", "1").equals("0") ? "" : "package_upgrade: true\n"));
    Files.writeString(
        files.resolve("network-config"),
        """
        version: 1
        config: [{type: physical, name: eth0, mac_address: '%s', subnets: [{type: dhcp4}]}]
        """
            .formatted(MAC));
    Files.writeString(files.resolve("meta-data"), "instance-id: " + name + "\n");
    Files.writeString(files.resolve("vendor-data"), "");
    runner.run("genisoimage", "-iso-level", "3", "-R", "-V", "cidata", "-o", "ci.iso", "cidata");
  }

  private void addMachine() throws IOException {
    // Without the option "machine", Proxmox uses the i440fx.
    add("-machine pc -boot strict=on -device VGA,bus=pci.0,addr=0x2 -m " + take("memory", "512"));
    expect("cpu", "x86-64-v2-AES");
    add("-cpu qemu64,+aes,+pni,+popcnt,+sse4.1,+sse4.2,+ssse3");
    expect("serial0", "socket");
    add("-chardev file,id=serial0,path=console -device isa-serial,chardev=serial0");
    expect("net0", "virtio,bridge=vmbr0");
    add("-netdev user,id=net0,restrict=on");
    add("-device virtio-net-pci,netdev=net0,bus=pci.0,addr=0x12,mac=" + MAC);
    if (take("bios", "seabios").equals("ovmf")) {
      expect("efidisk0", "local:1,efitype=4m");
      Files.copy(VARIABLES, runner.directory().resolve("efidisk0"));
      add("-drive if=pflash,unit=0,format=raw,readonly=on,file=" + FIRMWARE);
      add("-drive if=pflash,unit=1,format=raw,file=efidisk0");
    }
  }

  private void addDrives() throws IOException {
    expect("scsihw", "virtio-scsi-single");
    add("-device pci-bridge,id=pci.3,chassis_nr=3,bus=pci.0,addr=0x5");
    // The order matters beyond the boot: UEFI sets up only the devices that it names.
    List<String> order = List.of(take("boot", "").replace("order=", "").split(";", -1));
    for (String slot : List.copyOf(options.keySet())) {
      if (slot.matches("(scsi|ide)\\d+")) {
        String volume = take(slot, "");
        boolean isCd = volume.equals("local:cloudinit");
        add("-drive if=none,format=raw,id=%s,%s".formatted(slot, isCd ? cd() : disk(slot, volume)));
        String device = device(slot, isCd ? "cd" : "hd");
        String boots = order.contains(slot) ? ",bootindex=" + (100 + order.indexOf(slot)) : "";
        add("-device %s,drive=%s%s".formatted(device, slot, boots));
      }
    }
  }

  private static String cd() {
    return "media=cdrom,file=ci.iso";
  }

  /** The guest's writes go to a temporary file. */
  private String disk(String slot, String volume) throws IOException {
    String beginning = "local:0,discard=on,import-from=";
    assertThat(volume).startsWith(beginning);
    Files.createSymbolicLink(
        runner.directory().resolve(slot), Path.of(volume.substring(beginning.length())));
    return "discard=on,snapshot=on,file=" + slot;
  }

  /** Each SCSI drive gets its own controller. The i440fx has two IDE channels of two drives. */
  private String device(String slot, String kind) {
    int number = Integer.parseInt(slot.replaceAll("\\D", ""));
    if (slot.startsWith("ide")) {
      return "ide-%s,bus=ide.%d,unit=%d".formatted(kind, number / 2, number % 2);
    }
    add("-device virtio-scsi-pci,id=virtioscsi%d,bus=pci.3,addr=%x".formatted(number, number + 1));
    return "scsi-%s,bus=virtioscsi%d.0,channel=0,scsi-id=0,lun=%d".formatted(kind, number, number);
  }

  private String take(String option, String usual) {
    return Objects.requireNonNullElse(options.remove(option), usual);
  }

  private void expect(String option, String value) {
    assertThat(take(option, "")).as("%s has only one translation", option).isEqualTo(value);
  }

  private void add(String words) {
    qemu.addAll(List.of(words.split(" ", -1)));
  }
}
