package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    ImageFollowConfig config,
    HostCommandRunner runner,
    ProxmoxConfigReader configReader,
    UserMessages messages)
    implements VmTemplatePlatform {
  /**
   * The lowest VM id for templates. High, random ids avoid reusing the id of a deleted VM, whose
   * leftover disks would be destroyed by the cleanup after a failed import.
   */
  private static final int MIN_VM_ID = 900_000_000;

  private static final int VM_ID_LIMIT = 1_000_000_000;

  /** The systemd timeout of one update. An unfinished template older than this is abandoned. */
  private static final Duration UPDATE_TIMEOUT = Duration.ofHours(6);

  /** Limits the retries when two nodes race to create the same template. */
  private static final int MAX_ATTEMPTS = 5;

  private static final String LAST_VM_FILE = "last-vm";
  private static final String UNREFERENCED_DISKS = "destroy-unreferenced-disks";

  @Override
  public void check() throws IOException, InterruptedException {
    var unusedNode = configReader.node();
    var unusedProgram = runner.findProgram("qm");
    var unusedStorage = ProxmoxStorage.of(config.place(), runner);
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<Template> templates = new ArrayList<>();
    for (ProxmoxVm vm : visibleVms()) {
      // Only a template can conflict by name; an ordinary VM may share the template's name.
      boolean hasName = vm.isTemplate() && vm.option("name").equals(config.name());
      // Skip other nodes' unfinished VMs: their import may still be running.
      if (!vm.isUnfinished() || isLocal(vm)) {
        config
            .ownedTag(
                vm.ownershipTag(),
                hasName,
                "the template %s with the name %s".formatted(vm.id(), config.name()))
            .ifPresent(
                tag -> templates.add(new Template(vm.id(), tag, !vm.isUnfinished(), hasName)));
      }
      if (isLocal(vm)
          && vm.ownershipTag().isEmpty()
          && vm.option("lock").matches("create|destroyed")) {
        rememberedTag(vm.id())
            .ifPresent(tag -> templates.add(new Template(vm.id(), tag, false, false)));
      }
    }
    return templates;
  }

  /**
   * Notes the VM that {@code qm} is about to create or destroy. For a moment, its configuration
   * then has only a lock, so a kill would leave a VM without an ownership tag.
   */
  private void rememberVm(String id, TemplateOwnershipTag tag) {
    try {
      AtomicFile.writePrivate(runner.directory().resolve(LAST_VM_FILE), tag.text(id));
    } catch (IOException e) {
      // Go on, because a rollback must also work on a full disk.
      messages.warn("cannot note the VM %s in the cache: %s".formatted(id, Directories.reason(e)));
    }
  }

  private Optional<TemplateOwnershipTag> rememberedTag(String id) throws IOException {
    Path file = runner.directory().resolve(LAST_VM_FILE);
    return TemplateOwnershipTag.parse(Files.exists(file) ? Files.readString(file) : "", id);
  }

  /**
   * Returns all VMs of this node. If the storage is shared, also returns other nodes' templates
   * that belong to this {@link ImageFollowConfig} or have its template name.
   */
  private List<ProxmoxVm> visibleVms() throws IOException, InterruptedException {
    String node = configReader.node();
    List<ProxmoxVm> vms = configReader.vms();
    List<ProxmoxVm> visible =
        new ArrayList<>(vms.stream().filter(vm -> vm.node().equals(node)).toList());
    List<ProxmoxVm> otherNodeVms =
        vms.stream()
            .filter(vm ->
                !vm.node().equals(node)
                    && (isOwn(vm) || (vm.isTemplate() && vm.option("name").equals(config.name()))))
            .filter(vm ->
                vm.volumes().isEmpty()
                    || vm.volumes().values().stream().anyMatch(this::isOnStorage))
            .toList();
    if (!otherNodeVms.isEmpty() && isShared()) {
      visible.addAll(otherNodeVms);
    }
    return visible;
  }

  /** Whether Proxmox nodes share the storage. Asks the slow pvesh only if its type is unknown. */
  private boolean isShared() throws IOException, InterruptedException {
    Map<String, String> options = configReader.storage(config.place());
    return switch (options.getOrDefault(ProxmoxConfigReader.TYPE_KEY, "")) {
      case "nfs", "cifs", "rbd", "glusterfs", "zfs" -> true;
      case "dir", "lvm", "lvmthin", "zfspool", "btrfs" ->
          options.getOrDefault("shared", "0").equals("1");
      default -> ProxmoxStorage.of(config.place(), runner).isShared();
    };
  }

  private boolean isOwn(ProxmoxVm vm) {
    return vm.ownershipTag().filter(config::owns).isPresent();
  }

  private boolean isLocal(ProxmoxVm vm) throws IOException {
    return vm.node().equals(configReader.node());
  }

  private boolean isOnStorage(String volume) {
    return volume.startsWith(config.place() + ":");
  }

  @Override
  public Optional<SpaceCheck> spaceCheck(TemplateSpec template)
      throws IOException, InterruptedException, CommandFailure {
    ProxmoxHardware hardware = new ProxmoxHardware(config, template);
    hardware.check();
    // Skip the space check if another node is adding the same template to the shared storage.
    boolean hasLocalVm = hasLocalVm(template.tag());
    if (!hasLocalVm && awaitOtherNodes(template.tag())) {
      return Optional.empty();
    }
    // Once the VM exists, its extra disks from --set are allocated, so do not count them twice.
    long addedBytes = hasLocalVm ? 0 : hardware.addedDiskBytes();
    return Optional.of(
        ProxmoxStorage.of(config.place(), runner)
            .spaceCheck(
                config.place(),
                configReader.storage(config.place()),
                template,
                hardware.smallVolumes().size(),
                addedBytes));
  }

  @Override
  public void add(TemplateSpec template, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    ProxmoxHardware hardware = new ProxmoxHardware(config, template);
    for (int attempt = 1; !awaitOtherNodes(template.tag()); attempt++) {
      String id = Integer.toString(ThreadLocalRandom.current().nextInt(MIN_VM_ID, VM_ID_LIMIT));
      String uuid = UUID.randomUUID().toString();
      String tagText = template.tag().text(ProxmoxVm.objectId(id, uuid));
      // Create the VM before downloading its disks: the ownership tag lets a later run clean up a
      // killed import, and invalid user settings fail before the download.
      Map<String, String> options = hardware.createOptions();
      options.putAll(
          Map.of(
              "name",
              template.tag().numberedName(),
              "smbios1",
              "uuid=" + uuid,
              "description",
              tagText + "\n" + ProxmoxVm.UNFINISHED_MARKER));
      rememberVm(id, template.tag());
      var unused = qm("create", id, options);
      // Look for rivals after creating the VM, so that one of two racing nodes sees the other.
      if (otherNodeTemplates(template.tag()).isEmpty()) {
        importDisks(id, hardware, disks);
        unused = qm("set", id, Map.of("description", tagText));
        return;
      }
      remove(new Template(id, template.tag(), false, false));
      if (attempt == MAX_ATTEMPTS) {
        throw new IOException("another node keeps starting the same template");
      }
      Thread.sleep(ThreadLocalRandom.current().nextLong(Backoff.REFUSAL.maxDelay().toMillis()));
    }
  }

  /** Whether this Proxmox node already has a VM with this ownership tag. */
  private boolean hasLocalVm(TemplateOwnershipTag tag) throws IOException {
    String node = configReader.node();
    return configReader.vms().stream()
        .anyMatch(
            vm -> vm.node().equals(node) && vm.ownershipTag().filter(tag::isSameAs).isPresent());
  }

  /** Returns the finished and in-progress templates of this version on other Proxmox nodes. */
  private List<ProxmoxVm> otherNodeTemplates(TemplateOwnershipTag tag)
      throws IOException, InterruptedException {
    List<ProxmoxVm> otherNodeVms = new ArrayList<>();
    for (ProxmoxVm vm : visibleVms()) {
      if (!isLocal(vm)
          && isOwn(vm)
          && vm.ownershipTag().orElseThrow().version() == tag.version()
          && !isAbandoned(vm)) {
        otherNodeVms.add(vm);
      }
    }
    return otherNodeVms;
  }

  private boolean isAbandoned(ProxmoxVm vm) throws IOException {
    return vm.isUnfinished()
        && (configReader.isOffline(vm.node())
            || vm.changedAt().plus(UPDATE_TIMEOUT).isBefore(Instant.now()));
  }

  /**
   * Waits while another node adds this version to the shared storage. Returns whether one has added
   * it.
   */
  private boolean awaitOtherNodes(TemplateOwnershipTag tag)
      throws IOException, InterruptedException, CommandFailure {
    for (List<ProxmoxVm> otherNodeVms = otherNodeTemplates(tag);
        !otherNodeVms.isEmpty();
        otherNodeVms = otherNodeTemplates(tag)) {
      ProxmoxVm otherNodeVm = otherNodeVms.get(0);
      if (otherNodeVm.ownershipTag().filter(tag::isSameAs).isEmpty()) {
        // The other node used other options. Refuse, or each would keep replacing the other's.
        throw CommandFailure.refused(
            "node %s has %s on the shared storage with other options; use the same ones, and change them there first"
                .formatted(otherNodeVm.node(), tag.source()));
      }
      if (!otherNodeVm.isUnfinished()) {
        return true;
      }
      messages.accept(
          "waiting until node %s has added %s to the shared storage"
              .formatted(otherNodeVm.node(), tag.source()));
      RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
      while (isImporting(otherNodeVm.id())) {
        retries.pause();
      }
    }
    return false;
  }

  private boolean isImporting(String id) throws IOException {
    Optional<ProxmoxVm> vm =
        configReader.vms().stream()
            .filter(candidate -> candidate.id().equals(id) && candidate.isUnfinished())
            .findAny();
    return vm.isPresent() && !isAbandoned(vm.get());
  }

  private void importDisks(String id, ProxmoxHardware hardware, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, String> drives = hardware.driveOptions(disks.write());
    if ("1".equals(configReader.storage(config.place()).get("snapshot-as-volume-chain"))) {
      // On such an LVM storage, Proxmox gives a cloud-init drive in qcow2 a name that it then
      // refuses.
      drives.replaceAll(
          (slot, drive) -> drive.endsWith(":cloudinit") ? drive + ",format=raw" : drive);
    }
    var _ = qm("set", id, drives);
    // Verify the result: 'qm template' exits with 0 even if a disk's conversion fails.
    String reason = qm("template", id, Map.of()).reason();
    ProxmoxVm vm = configReader.vm(id);
    boolean usesBaseVolumes = ProxmoxStorage.of(config.place(), runner).usesBaseVolumes();
    boolean isConverted =
        vm.isTemplate()
            && vm.volumes().keySet().containsAll(hardware.diskSlots())
            && vm.volumes().values().stream()
                .filter(this::isOnStorage)
                .allMatch(volume -> !usesBaseVolumes || volume.contains("base-" + id));
    if (!isConverted) {
      throw new IOException(
          "qm template has not converted all disks: "
              + (reason.isEmpty() ? "see its task log" : reason));
    }
  }

  /**
   * Moves the resource pool, tags and name from the old templates to {@code target}. Renaming comes
   * last, because a retry after a crash looks up the old templates by name.
   */
  @Override
  public void makeCurrent(Template target, List<Template> others)
      throws IOException, InterruptedException {
    ProxmoxVm targetVm = configReader.vm(target.id());
    // A template that is already current got its resource pool and tags in an earlier run.
    if (!target.isCurrent()) {
      inheritPoolAndTags(targetVm, others);
    }
    for (Template other : others) {
      giveNumberedName(other);
    }
    if (!target.isCurrent()) {
      setOptions(targetVm, Map.of("name", config.name()));
    }
    InheritedSettings.delete(runner.directory());
  }

  @Override
  public void removeName(Template current) throws IOException, InterruptedException {
    new InheritedSettings(
            List.copyOf(configReader.vm(current.id()).tags()), configReader.pool(current.id()))
        .save(runner.directory(), messages);
    giveNumberedName(current);
  }

  private void giveNumberedName(Template template) throws IOException, InterruptedException {
    ProxmoxVm oldVm = configReader.vm(template.id());
    String name = template.tag().numberedName();
    if (configReader.isOffline(oldVm.node())) {
      // An offline node's template cannot be renamed. Only warn about the duplicate name, because
      // nobody can clone that template while its node is offline.
      messages.warn(
          "the template %s keeps the name %s too, until its node %s is back"
              .formatted(oldVm.id(), config.name(), oldVm.node()));
    } else {
      setOptions(
          oldVm,
          oldVm.tags().isEmpty() ? Map.of("name", name) : Map.of("name", name, "delete", "tags"));
    }
  }

  private void inheritPoolAndTags(ProxmoxVm targetVm, List<Template> others)
      throws IOException, InterruptedException {

    Set<String> tags = new TreeSet<>(targetVm.tags());
    tags.addAll(ProxmoxVm.parseTags(config.settings().getOrDefault("tags", "")));
    Optional<String> pool = Optional.ofNullable(config.settings().get("pool"));
    for (Template other : others) {
      tags.addAll(configReader.vm(other.id()).tags());
      pool = pool.isPresent() ? pool : configReader.pool(other.id());
    }
    Optional<InheritedSettings> waiting =
        InheritedSettings.read(runner.directory()).filter(_ -> others.isEmpty());
    if (waiting.isPresent()) {
      tags.addAll(waiting.get().labels());
      // The pool may have been deleted while it was empty.
      pool =
          pool.isPresent() ? pool : waiting.get().access().filter(configReader.pools()::contains);
    }
    if (pool.isPresent() && !pool.equals(configReader.pool(targetVm.id()))) {
      runner.run(
          "pvesh",
          "set",
          "/pools",
          "--poolid",
          pool.get(),
          "--vms",
          targetVm.id(),
          "--allow-move",
          "1");
    }
    if (!tags.equals(targetVm.tags())) {
      setOptions(targetVm, Map.of("tags", String.join(";", tags)));
    }
  }

  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException {
    ProxmoxVm vm = configReader.vm(template.id());
    List<String> clones =
        configReader.vms().stream()
            .filter(other -> other.isLinkedCloneOf(vm))
            .map(ProxmoxVm::id)
            .toList();
    Set<String> tags = vm.tags();
    // Only tags that a user added later protect a template, so ignore those from --set. Compare
    // case-insensitively, because Proxmox lowercases tags by default.
    ProxmoxVm.parseTags(config.settings().getOrDefault("tags", ""))
        .forEach(configuredTag -> tags.removeIf(configuredTag::equalsIgnoreCase));
    if (!clones.isEmpty()) {
      return Optional.of("linked clones need it, such as VM " + clones.get(0));
    } else if (!tags.isEmpty()) {
      return Optional.of("it has the tag " + tags.iterator().next());
    } else if (vm.option("protection").equals("1")) {
      return Optional.of("it is protected");
    } else if (!vm.option("lock").isEmpty()) {
      return Optional.of("it is locked (%s)".formatted(vm.option("lock")));
    }
    return configReader.isOffline(vm.node())
        ? Optional.of("its node %s is offline".formatted(vm.node()))
        : Optional.empty();
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    ProxmoxVm vm = configReader.vm(template.id());
    if (isLocal(vm)) {
      rememberVm(vm.id(), template.tag());
      destroy(template);
    } else {
      String reason =
          run(
                  List.of("pvesh", "delete", "/nodes/%s/qemu/%s".formatted(vm.node(), vm.id())),
                  Map.of("purge", "1"))
              .reason();
      // Verify the result: pvesh exits with 0 even if its task fails.
      if (configReader.vms().stream().anyMatch(remaining -> remaining.id().equals(vm.id()))) {
        throw new IOException("node %s has not removed it: %s".formatted(vm.node(), reason));
      }
    }
  }

  private void destroy(Template template) throws IOException, InterruptedException {
    // Without "purge", Proxmox refuses a VM that a replication job or the HA manager lists.
    Map<String, String> options = new TreeMap<>(Map.of("purge", "1"));
    if (template.isComplete()) {
      destroy(template.id(), options);
      return;
    }
    options.put("skiplock", "1");
    try {
      // A killed import leaves volumes that the configuration does not name.
      options.put(UNREFERENCED_DISKS, "1");
      destroy(template.id(), options);
    } catch (IOException e) {
      // The search for them fails while any storage is offline, which must not block all versions.
      options.remove(UNREFERENCED_DISKS);
      destroy(template.id(), options);
      messages.warn(
          "a disk of the unfinished VM %s may be left; look for it with: pvesm list %s --vmid %1$s"
              .formatted(template.id(), config.place()));
    }
  }

  private void destroy(String id, Map<String, String> options)
      throws IOException, InterruptedException {
    // qm only warns about a disk that it cannot remove.
    qm("destroy", id, options)
        .out()
        .lines()
        .filter(line -> line.startsWith("WARN:"))
        .forEach(line -> messages.warn("qm destroy: " + line.substring("WARN:".length()).strip()));
  }

  @Override
  public boolean readsSparseFiles() {
    return true;
  }

  @Override
  public boolean supportsMultipleDisks() {
    return true;
  }

  /** Sets a VM's options: with {@code qm} on this node, or with {@code pvesh} on another. */
  private void setOptions(ProxmoxVm vm, Map<String, String> options)
      throws IOException, InterruptedException {
    String configPath = "/nodes/%s/qemu/%s/config".formatted(vm.node(), vm.id());
    try {
      var _ =
          isLocal(vm)
              ? qm("set", vm.id(), options)
              : run(List.of("pvesh", "set", configPath), options);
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
    List<String> commandLine = new ArrayList<>(command);
    new TreeMap<>(options)
        .forEach((option, value) -> commandLine.addAll(List.of("--" + option, value)));
    return runner.run(commandLine);
  }
}
