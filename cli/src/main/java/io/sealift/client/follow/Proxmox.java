package io.sealift.client.follow;

import io.sealift.api.Build;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** VM templates on this node of Proxmox VE, through {@code qm} and {@code pvesh}. Needs root. */
record Proxmox(FollowEntry entry, HostPrograms programs) implements Platform {
  private static final String VMS = "/nodes/localhost/qemu";
  private static final String JSON = "--output-format=json";
  private static final String UUID_FIELD = "uuid=";

  /** Newer guests, such as RHEL 9, do not boot on the default processor of {@code qm}. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "cpu", "x86-64-v2-AES",
          "memory", "2048",
          "ostype", "l26",
          "serial0", "socket",
          "net0", "virtio,bridge=vmbr0",
          "ipconfig0", "ip=dhcp",
          "scsihw", "virtio-scsi-single");

  /** {@code qm template} sets its flag before it converts the disks, so this tag ends later. */
  private static final String UNFINISHED = "unfinished";

  /** On these kinds of storage, the disk of a template is a base volume. */
  private static final String WITH_BASES = "lvmthin|zfspool|rbd|dir|nfs|cifs|btrfs";

  /**
   * Removing an unfinished VM deletes every volume with its number, on all storages. The next free
   * number may be that of a deleted VM with kept disks, so templates get a random high one.
   */
  private static final int FIRST_ID = 900_000_000;

  private static final int END_OF_IDS = 1_000_000_000;

  private record Storage(String type) {}

  private record Vm(int vmid, Optional<String> name, Optional<String> tags) {}

  private record Config(
      Optional<String> description, Optional<String> smbios1, Optional<String> scsi0) {
    /** A clone can get the number of a deleted template, but always gets a new UUID. */
    Optional<Mark> mark() {
      return Stream.of(smbios1.orElse("").split(",", -1))
          .filter(field -> field.startsWith(UUID_FIELD))
          .findFirst()
          .flatMap(field -> Mark.in(description.orElse(""), field.substring(UUID_FIELD.length())));
    }
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<Template> found = new ArrayList<>();
    for (Vm vm : programs.rows(Vm.class, "pvesh", "get", VMS, JSON)) {
      String id = Integer.toString(vm.vmid());
      boolean hasName = vm.name().equals(Optional.of(entry.name()));
      List<String> tags = List.of(vm.tags().orElse("").split(";", -1));
      // The tag saves one slow question for each clone.
      Optional<Mark> mark = tags.contains("sealift-" + id) ? config(id).mark() : Optional.empty();
      entry
          .own(mark, hasName, "VM %s with the name %s".formatted(id, entry.name()))
          .ifPresent(own -> found.add(new Template(id, own, !tags.contains(UNFINISHED), hasName)));
    }
    return found;
  }

  private Config config(String id) throws IOException, InterruptedException {
    return programs.row(Config.class, "pvesh", "get", VMS + "/" + id + "/config", JSON);
  }

  @Override
  public void add(Mark mark, Build build, List<Path> disks)
      throws IOException, InterruptedException, CommandFailure {
    Storage storage =
        programs.row(Storage.class, "pvesh", "get", "/storage/" + entry.place(), JSON);
    String id = Integer.toString(ThreadLocalRandom.current().nextInt(FIRST_ID, END_OF_IDS));
    String uuid = UUID.randomUUID().toString();
    Map<String, String> own =
        Map.of(
            "name",
            mark.numberedName(),
            "tags",
            "sealift-%s;%s".formatted(id, UNFINISHED),
            "description",
            mark.text(uuid),
            "smbios1",
            UUID_FIELD + uuid);
    Map<String, String> imports = new TreeMap<>();
    for (int n = 0; n < disks.size(); n++) {
      imports.put("scsi" + n, "%s:0,import-from=%s".formatted(entry.place(), disks.get(n)));
    }
    for (String option : entry.settings().keySet()) {
      if (own.containsKey(option) || imports.containsKey(option)) {
        throw CommandFailure.usage("--set: Sealift sets %s itself".formatted(option));
      }
    }
    if (FollowEntry.isArm(build)) {
      throw CommandFailure.refused(mark.source() + " is for arm64, which Proxmox does not run");
    }
    // The mark comes before the disks, so that a killed import leaves a VM that has it.
    qm("create", id, own);
    Map<String, String> hardware = new TreeMap<>(DEFAULTS);
    hardware.putAll(imports);
    hardware.put("ide2", entry.place() + ":cloudinit");
    hardware.put("boot", "order=scsi0");
    if (FollowEntry.isUefi(build)) {
      hardware.putAll(Map.of("bios", "ovmf", "efidisk0", entry.place() + ":1,efitype=4m"));
    }
    hardware.putAll(entry.settings());
    qm("set", id, hardware);
    qm("template", id, Map.of());
    // It also exits with 0 when its task fails.
    if (storage.type().matches(WITH_BASES) && !config(id).scsi0().orElse("").contains("base-")) {
      throw new IOException("qm template has not converted VM %s; see its task log".formatted(id));
    }
    qm("set", id, Map.of("tags", "sealift-" + id));
  }

  @Override
  public void point(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    for (Template other : others) {
      qm("set", other.id(), Map.of("name", other.mark().numberedName()));
    }
    qm("set", wanted.id(), Map.of("name", entry.name()));
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    // A killed import leaves its lock, and a disk that the configuration does not name.
    Map<String, String> force = Map.of("skiplock", "1", "destroy-unreferenced-disks", "1");
    qm("destroy", template.id(), template.isComplete() ? Map.of() : force);
  }

  @Override
  public boolean takesSeveralDisks() {
    return true;
  }

  private void qm(String verb, String id, Map<String, String> options)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("qm", verb, id));
    options.forEach((option, value) -> words.addAll(List.of("--" + option, value)));
    programs.run(words);
  }
}
