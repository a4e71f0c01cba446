package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Builds the options of Proxmox's {@code qm} tool that define a new template's virtual hardware,
 * such as CPU, firmware and disks. Values from {@code --set} override the defaults.
 */
record ProxmoxHardware(ImageFollowConfig config, TemplateSpec template) {

  /** How many disks Proxmox allows on each bus. */
  private static final Map<DiskBus, Integer> SLOTS_BY_BUS =
      Map.of(DiskBus.SCSI, 31, DiskBus.VIRTIO, 16, DiskBus.SATA, 6, DiskBus.IDE, 4);

  /**
   * Matches the names of Windows versions before 11 and Server 2022. All get the OS type {@code
   * win10}, because Proxmox's older types differ only in the emulated timers.
   */
  private static final Pattern OLDER_WINDOWS =
      Pattern.compile(
          "(?i).*((win(dows)?[ _-]?|windows.*\\b)(7|8|10|200\\d|201\\d|xp|vista)(?![a-z\\d])"
              + "|wxp|wvista|w(in)?2k(?!2\\d)).*");

  private static final Pattern BOOT_ORDER = Pattern.compile("order=([^,]*)");

  /**
   * Refuses an arm64 image, more disks than the bus has slots, an invalid boot order, and {@code
   * --set} options that Sealift sets itself.
   */
  void check() throws UnfitImageException, CommandFailure {
    ReservedSettings.require(config);
    if (template.isArm()) {
      throw new UnfitImageException(
          template.tag().source() + " is for arm64, which Proxmox does not run");
    }
    if (template.disks().size() > slotCount(bus())
        || (needsCloudInit() && cloudInitSlot().isEmpty())) {
      throw new UnfitImageException(
          "the bus %s has too few places for the %d disks of %s and a cloud-init drive; choose another --bus"
              .formatted(bus().word(), template.disks().size(), template.tag().source()));
    }
    Set<String> options = createOptions().keySet();
    for (String key : config.settings().keySet()) {
      ReservedSettings.requireProxmoxOption(key, diskSlots());
      // For qm, an abbreviation is the same option, so one of the two values would be lost.
      Optional<String> abbreviated =
          options.stream()
              .filter(option -> !config.settings().containsKey(option) && option.startsWith(key))
              .findFirst();
      if (abbreviated.isPresent()) {
        throw CommandFailure.usage(
            "--set: write %s in full, as %s".formatted(key, abbreviated.get()));
      }
    }
    checkBootOrder();
  }

  /** Validates {@code --set boot} early. Proxmox would reject it only after the download. */
  private void checkBootOrder() throws CommandFailure {
    Set<String> devices = new TreeSet<>(createOptions().keySet());
    devices.addAll(diskSlots());
    devices.addAll(smallVolumes().keySet());
    devices.removeIf(device -> device.matches("efidisk0|tpmstate0"));
    Matcher order = BOOT_ORDER.matcher(config.settings().getOrDefault("boot", ""));
    for (String device :
        order.find() ? List.of(order.group(1).split(";", -1)) : List.<String>of()) {
      if (!device.isEmpty() && !devices.contains(device)) {
        throw CommandFailure.usage(
            "--set boot: the template has no device %s; its first disk is %s"
                .formatted(device, diskSlots().get(0)));
      }
    }
  }

  /**
   * The size of the empty disks that settings such as {@code scsi5=local-lvm:32} add to the
   * template's storage.
   */
  long addedDiskBytes() {
    Pattern sizePattern =
        Pattern.compile(
            "^(?:file=)?" + Pattern.quote(config.place()) + ":(\\d+(?:\\.\\d+)?)(?:,|$)");
    return config.settings().entrySet().stream()
        .filter(setting -> setting.getKey().matches("(scsi|virtio|sata|ide)\\d+"))
        .flatMap(setting -> sizePattern.matcher(setting.getValue()).results())
        .mapToLong(size -> (long) (Double.parseDouble(size.group(1)) * (1L << 30)))
        .sum();
  }

  private static int slotCount(DiskBus bus) {
    return SLOTS_BY_BUS.getOrDefault(bus, 0);
  }

  /**
   * Returns the disks' bus. Windows defaults to SATA, because it has no built-in virtio drivers.
   */
  private DiskBus bus() {
    return config.bus().orElse(template.isWindows() ? DiskBus.SATA : DiskBus.SCSI);
  }

  /** Returns the Proxmox device name of each of the image's disks, such as {@code scsi0}. */
  List<String> diskSlots() {
    return IntStream.range(0, template.disks().size())
        .mapToObj(index -> bus().word() + index)
        .toList();
  }

  private boolean needsCloudInit() {
    return config.settings().values().stream().noneMatch(value -> value.contains(":cloudinit"));
  }

  /**
   * Picks a free slot for the cloud-init drive, on the disks' bus if that supports CD drives. The
   * usual {@code ide2} is invisible to Debian's cloud kernel under UEFI.
   */
  private Optional<String> cloudInitSlot() {
    DiskBus fallbackBus = template.isWindows() ? DiskBus.SATA : DiskBus.SCSI;
    DiskBus bus = bus() == DiskBus.VIRTIO ? fallbackBus : bus();
    return IntStream.range(0, slotCount(bus))
        .mapToObj(index -> bus.word() + index)
        .filter(slot -> !diskSlots().contains(slot) && !config.settings().containsKey(slot))
        .findFirst();
  }

  /** Returns the options for {@code qm create}, without the volumes that Sealift adds later. */
  Map<String, String> createOptions() {
    Map<String, String> options = new TreeMap<>();
    // Set the CPU type: newer guests, such as RHEL 9, do not boot on the default processor of qm.
    options.putAll(
        Map.of("cpu", "x86-64-v2-AES", "memory", "2048", "ostype", "l26", "serial0", "socket"));
    options.putAll(Map.of("scsihw", "virtio-scsi-single", "ipconfig0", "ip=dhcp"));
    // Disable cloud-init's upgrade, or each clone upgrades its packages at its first boot, over a
    // link that may be metered.
    options.put("ciupgrade", "0");
    boolean hasVirtio = bus() == DiskBus.SCSI || bus() == DiskBus.VIRTIO;
    options.put(
        "net0", (hasVirtio || !template.isWindows() ? "virtio" : "e1000") + ",bridge=vmbr0");
    if (template.isUefi()) {
      options.put("bios", "ovmf");
    }
    if (template.isWindows()) {
      options.putAll(
          Map.of(
              "ostype",
              OLDER_WINDOWS.matcher(template.platform()).matches() ? "win10" : "win11",
              "memory",
              "4096",
              "cores",
              "2"));
      // Use the machine type "pc" for IDE: on q35, Proxmox attaches IDE disks to a SATA controller.
      options.put("machine", bus() == DiskBus.IDE ? "pc" : "q35");
    }
    options.putAll(config.settings());
    // The boot order refers to disks, so it is set later, together with them.
    options.remove("boot");
    return options;
  }

  /** Returns the options for the cloud-init, EFI and TPM volumes. Each takes a few MiB. */
  Map<String, String> smallVolumes() {
    Map<String, String> volumes = new TreeMap<>();
    if (needsCloudInit()) {
      cloudInitSlot().ifPresent(slot -> volumes.put(slot, config.place() + ":cloudinit"));
    }
    if (template.isUefi()) {
      volumes.put(
          "efidisk0",
          config.place() + ":1,efitype=4m" + (template.isWindows() ? ",pre-enrolled-keys=1" : ""));
    }
    if (template.isWindows()) {
      volumes.put("tpmstate0", config.place() + ":1,version=v2.0");
    }
    volumes.keySet().removeAll(config.settings().keySet());
    return volumes;
  }

  /**
   * Returns the {@code qm} options that import the disk files and add the cloud-init, EFI and TPM
   * volumes and the boot order.
   */
  Map<String, String> driveOptions(List<Path> files) {
    Map<String, String> options = smallVolumes();
    for (int index = 0; index < files.size(); index++) {
      options.put(
          diskSlots().get(index),
          "%s:0,discard=on,import-from=%s".formatted(config.place(), files.get(index)));
    }
    options.put("boot", config.settings().getOrDefault("boot", "order=" + diskSlots().get(0)));
    return options;
  }
}
