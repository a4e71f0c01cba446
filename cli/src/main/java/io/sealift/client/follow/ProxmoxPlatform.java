package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Manages VM templates on Proxmox VE: reads its configuration files, and makes changes with {@code
 * qm} and {@code pvesh}. Nodes that share a storage share its templates. Needs root.
 */
record ProxmoxPlatform(
    ImageFollowConfig entry,
    HostCommandRunner programs,
    ProxmoxConfigReader files,
    UserMessages notes)
    implements VmTemplatePlatform {
  /**
   * The lowest VM id for templates. High, random ids avoid reusing the id of a deleted VM, whose
   * leftover disks would be destroyed by the cleanup after a failed import.
   */
  private static final int FIRST_ID = 900_000_000;

  private static final int END_OF_IDS = 1_000_000_000;

  /** The systemd timeout of one update. An unfinished template older than this is abandoned. */
  private static final Duration LONGEST_PASS = Duration.ofHours(6);

  /** Limits the retries when two nodes race to create the same template. */
  private static final int MAX_TRIES = 5;

  @Override
  public void check() throws IOException, InterruptedException {
    var unusedNode = files.node();
    var unusedProgram = programs.find("qm");
    var unusedStorage = ProxmoxStorage.of(entry.place(), programs);
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<Template> found = new ArrayList<>();
    for (ProxmoxVm vm : visible()) {
      // Only a template can conflict by name; an ordinary VM may share the template's name.
      boolean hasName = vm.isTemplate() && vm.option("name").equals(entry.name());
      // Skip other nodes' unfinished VMs: their import may still be running.
      if (!vm.isUnfinished() || isLocal(vm)) {
        entry
            .own(
                vm.mark(),
                hasName,
                "the template %s with the name %s".formatted(vm.id(), entry.name()))
            .ifPresent(own -> found.add(new Template(vm.id(), own, !vm.isUnfinished(), hasName)));
      }
    }
    return found;
  }

  /**
   * Returns all VMs of this node. If the storage is shared, also returns other nodes' templates
   * that belong to this {@link ImageFollowConfig} or have its template name.
   */
  private List<ProxmoxVm> visible() throws IOException, InterruptedException {
    String node = files.node();
    List<ProxmoxVm> all = files.vms();
    List<ProxmoxVm> visible =
        new ArrayList<>(all.stream().filter(vm -> vm.node().equals(node)).toList());
    List<ProxmoxVm> others =
        all.stream()
            .filter(
                vm ->
                    !vm.node().equals(node)
                        && (isOwn(vm)
                            || (vm.isTemplate() && vm.option("name").equals(entry.name()))))
            .filter(
                vm ->
                    vm.volumes().isEmpty()
                        || vm.volumes().values().stream().anyMatch(this::isOnStorage))
            .toList();
    if (!others.isEmpty() && isShared()) {
      visible.addAll(others);
    }
    return visible;
  }

  /** Whether Proxmox nodes share the storage. Asks the slow pvesh only if its type is unknown. */
  private boolean isShared() throws IOException, InterruptedException {
    Map<String, String> options = files.storage(entry.place());
    return switch (options.getOrDefault(ProxmoxConfigReader.TYPE, "")) {
      case "nfs", "cifs", "rbd", "glusterfs", "zfs" -> true;
      case "dir", "lvm", "lvmthin", "zfspool", "btrfs" ->
          options.getOrDefault("shared", "0").equals("1");
      default -> ProxmoxStorage.of(entry.place(), programs).isShared();
    };
  }

  private boolean isOwn(ProxmoxVm vm) {
    return vm.mark().filter(entry::hasMade).isPresent();
  }

  private boolean isLocal(ProxmoxVm vm) throws IOException {
    return vm.node().equals(files.node());
  }

  private boolean isOnStorage(String volume) {
    return volume.startsWith(entry.place() + ":");
  }

  @Override
  public Optional<SpaceCheck> spaceCheck(TemplateSpec template)
      throws IOException, InterruptedException, CommandFailure {
    ProxmoxHardware hardware = new ProxmoxHardware(entry, template);
    hardware.check();
    // Skip the space check if another node is adding the same template to the shared storage.
    boolean isMaking = isMaking(template.mark());
    if (!isMaking && awaitOtherNodes(template.mark())) {
      return Optional.empty();
    }
    // Once the VM exists, its extra disks from --set are allocated, so do not count them twice.
    long addedBytes = isMaking ? 0 : hardware.addedDiskBytes();
    return Optional.of(
        ProxmoxStorage.of(entry.place(), programs)
            .room(
                entry.place(),
                files.storage(entry.place()),
                template,
                hardware.smallVolumes().size(),
                addedBytes));
  }

  @Override
  public void add(TemplateSpec template, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    ProxmoxHardware hardware = new ProxmoxHardware(entry, template);
    for (int tries = 1; !awaitOtherNodes(template.mark()); tries++) {
      String id = Integer.toString(ThreadLocalRandom.current().nextInt(FIRST_ID, END_OF_IDS));
      String uuid = UUID.randomUUID().toString();
      String mark = template.mark().text(ProxmoxVm.object(id, uuid));
      // Create the VM before downloading its disks: the ownership tag lets a later run clean up a
      // killed import, and invalid user settings fail before the download.
      Map<String, String> options = hardware.machine();
      options.putAll(
          Map.of(
              "name",
              template.mark().numberedName(),
              "smbios1",
              "uuid=" + uuid,
              "description",
              mark + "\n" + ProxmoxVm.UNFINISHED));
      var unused = qm("create", id, options);
      // Look for rivals after creating the VM, so that one of two racing nodes sees the other.
      if (rivals(template.mark()).isEmpty()) {
        fill(id, hardware, disks);
        unused = qm("set", id, Map.of("description", mark));
        return;
      }
      remove(new Template(id, template.mark(), false, false));
      if (tries == MAX_TRIES) {
        throw new IOException("another node keeps starting the same template");
      }
      Thread.sleep(ThreadLocalRandom.current().nextLong(Backoff.REFUSAL.longest().toMillis()));
    }
  }

  /** Whether this Proxmox node already has a VM with this ownership tag. */
  private boolean isMaking(TemplateOwnershipTag mark) throws IOException {
    String node = files.node();
    return files.vms().stream()
        .anyMatch(vm -> vm.node().equals(node) && vm.mark().filter(mark::isSameAs).isPresent());
  }

  /** Returns the finished and in-progress templates of this version on other Proxmox nodes. */
  private List<ProxmoxVm> rivals(TemplateOwnershipTag mark)
      throws IOException, InterruptedException {
    List<ProxmoxVm> rivals = new ArrayList<>();
    for (ProxmoxVm vm : visible()) {
      if (!isLocal(vm)
          && isOwn(vm)
          && vm.mark().orElseThrow().version() == mark.version()
          && !isAbandoned(vm)) {
        rivals.add(vm);
      }
    }
    return rivals;
  }

  private boolean isAbandoned(ProxmoxVm vm) throws IOException {
    return vm.isUnfinished()
        && (files.isOffline(vm.node())
            || vm.changedAt().plus(LONGEST_PASS).isBefore(Instant.now()));
  }

  /**
   * Waits while another node adds this version to the shared storage. Returns whether one has added
   * it.
   */
  private boolean awaitOtherNodes(TemplateOwnershipTag mark)
      throws IOException, InterruptedException, CommandFailure {
    for (List<ProxmoxVm> rivals = rivals(mark); !rivals.isEmpty(); rivals = rivals(mark)) {
      ProxmoxVm rival = rivals.get(0);
      if (rival.mark().filter(mark::isSameAs).isEmpty()) {
        // The other node used other options. Refuse, or each would keep replacing the other's.
        throw CommandFailure.refused(
            "node %s has %s on the shared storage with other options; use the same ones, and change them there first"
                .formatted(rival.node(), mark.source()));
      }
      if (!rival.isUnfinished()) {
        return true;
      }
      notes.accept(
          "waiting until node %s has added %s to the shared storage"
              .formatted(rival.node(), mark.source()));
      RetryLoop pauses = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
      while (isBeingMade(rival.id())) {
        pauses.pause();
      }
    }
    return false;
  }

  private boolean isBeingMade(String id) throws IOException {
    Optional<ProxmoxVm> vm =
        files.vms().stream().filter(each -> each.id().equals(id) && each.isUnfinished()).findAny();
    return vm.isPresent() && !isAbandoned(vm.get());
  }

  private void fill(String id, ProxmoxHardware hardware, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    var unused = qm("set", id, hardware.drives(disks.write()));
    // Verify the result: 'qm template' exits with 0 even if a disk's conversion fails.
    String reason = qm("template", id, Map.of()).reason();
    ProxmoxVm vm = files.vm(id);
    boolean hasBases = ProxmoxStorage.of(entry.place(), programs).hasBases();
    boolean isConverted =
        vm.isTemplate()
            && vm.volumes().keySet().containsAll(hardware.diskSlots())
            && vm.volumes().values().stream()
                .filter(this::isOnStorage)
                .allMatch(volume -> !hasBases || volume.contains("base-" + id));
    if (!isConverted) {
      throw new IOException(
          "qm template has not converted all disks: "
              + (reason.isEmpty() ? "see its task log" : reason));
    }
  }

  /**
   * Moves the resource pool, tags and name from the old templates to {@code wanted}. Renaming comes
   * last, because a retry after a crash looks up the old templates by name.
   */
  @Override
  public void makeCurrent(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    ProxmoxVm next = files.vm(wanted.id());
    // A template that is already current got its resource pool and tags in an earlier run.
    if (!wanted.isCurrent()) {
      arrange(next, others);
    }
    for (Template other : others) {
      ProxmoxVm old = files.vm(other.id());
      String name = other.mark().numberedName();
      if (files.isOffline(old.node())) {
        // An offline node's template cannot be renamed. Only warn about the duplicate name, because
        // nobody can clone that template while its node is offline.
        notes.warn(
            "the template %s keeps the name %s too, until its node %s is back"
                .formatted(old.id(), entry.name(), old.node()));
      } else {
        set(
            old,
            old.tags().isEmpty() ? Map.of("name", name) : Map.of("name", name, "delete", "tags"));
      }
    }
    if (!wanted.isCurrent()) {
      set(next, Map.of("name", entry.name()));
    }
  }

  private void arrange(ProxmoxVm next, List<Template> others)
      throws IOException, InterruptedException {

    Set<String> tags = new TreeSet<>(next.tags());
    tags.addAll(ProxmoxVm.tagsIn(entry.settings().getOrDefault("tags", "")));
    Optional<String> pool = Optional.ofNullable(entry.settings().get("pool"));
    for (Template other : others) {
      tags.addAll(files.vm(other.id()).tags());
      pool = pool.isPresent() ? pool : files.pool(other.id());
    }
    if (pool.isPresent() && !pool.equals(files.pool(next.id()))) {
      programs.run(
          "pvesh",
          "set",
          "/pools",
          "--poolid",
          pool.get(),
          "--vms",
          next.id(),
          "--allow-move",
          "1");
    }
    if (!tags.equals(next.tags())) {
      set(next, Map.of("tags", String.join(";", tags)));
    }
  }

  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException {
    ProxmoxVm vm = files.vm(template.id());
    List<String> clones =
        files.vms().stream().filter(other -> other.needs(vm)).map(ProxmoxVm::id).toList();
    Set<String> tags = vm.tags();
    // Only tags that a user added later protect a template, so ignore those from --set. Compare
    // case-insensitively, because Proxmox lowercases tags by default.
    ProxmoxVm.tagsIn(entry.settings().getOrDefault("tags", ""))
        .forEach(given -> tags.removeIf(given::equalsIgnoreCase));
    if (!clones.isEmpty()) {
      return Optional.of("linked clones need it, such as VM " + clones.get(0));
    } else if (!tags.isEmpty()) {
      return Optional.of("it has the tag " + tags.iterator().next());
    } else if (vm.option("protection").equals("1")) {
      return Optional.of("it is protected");
    } else if (!vm.option("lock").isEmpty()) {
      return Optional.of("it is locked (%s)".formatted(vm.option("lock")));
    }
    return files.isOffline(vm.node())
        ? Optional.of("its node %s is offline".formatted(vm.node()))
        : Optional.empty();
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    ProxmoxVm vm = files.vm(template.id());
    if (isLocal(vm)) {
      // For an incomplete template, also destroy unreferenced disks, which a killed import leaves.
      Map<String, String> force = Map.of("skiplock", "1", "destroy-unreferenced-disks", "1");
      var unused = qm("destroy", vm.id(), template.isComplete() ? Map.of() : force);
    } else {
      String reason =
          run(
                  List.of("pvesh", "delete", "/nodes/%s/qemu/%s".formatted(vm.node(), vm.id())),
                  Map.of())
              .reason();
      // Verify the result: pvesh exits with 0 even if its task fails.
      if (files.vms().stream().anyMatch(left -> left.id().equals(vm.id()))) {
        throw new IOException("node %s has not removed it: %s".formatted(vm.node(), reason));
      }
    }
  }

  @Override
  public boolean takesSeveralDisks() {
    return true;
  }

  /** Sets a VM's options: with {@code qm} on this node, or with {@code pvesh} on another. */
  private void set(ProxmoxVm vm, Map<String, String> options)
      throws IOException, InterruptedException {
    String remote = "/nodes/%s/qemu/%s/config".formatted(vm.node(), vm.id());
    try {
      var unused =
          isLocal(vm) ? qm("set", vm.id(), options) : run(List.of("pvesh", "set", remote), options);
    } catch (IOException e) {
      throw new IOException(
          "cannot change the template %s on node %s: %s"
              .formatted(vm.id(), vm.node(), e.getMessage()),
          e);
    }
  }

  private HostCommandRunner.Output qm(String verb, String id, Map<String, String> options)
      throws IOException, InterruptedException {
    return run(List.of("qm", verb, id), options);
  }

  private HostCommandRunner.Output run(List<String> command, Map<String, String> options)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(command);
    new TreeMap<>(options).forEach((option, value) -> words.addAll(List.of("--" + option, value)));
    return programs.run(words);
  }
}
