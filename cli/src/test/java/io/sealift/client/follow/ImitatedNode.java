package io.sealift.client.follow;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.view.SiteImage;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A node of an imitated Proxmox cluster, on which {@code web} is followed. The script {@code qm}
 * describes the imitation.
 */
final class ImitatedNode {
  private static final Path SCRIPT = Path.of("../testing/system/src/test/resources/platforms/qm");

  final TestSite site;
  final List<String> notes = new CopyOnWriteArrayList<>();
  String storage = "local-lvm";
  Map<String, String> settings = Map.of();
  Optional<DiskBus> bus = Optional.empty();
  long reserveBytes = 10 * TestSite.MIB;
  int keep = 2;

  private final Path root;
  private final String name;
  private final HostCommandRunner runner;

  private ImitatedNode(Path root, String name) throws IOException {
    this.root = root;
    this.name = name;
    Path cache = Files.createDirectories(root.resolve(name + "-cache/web-proxmox"));
    this.site = new TestSite(cache);
    // The system's Python comes first, because a version manager's wrapper makes each call slow.
    this.runner =
        new HostCommandRunner(
            cache,
            Map.of(
                "PATH",
                root + ":/usr/bin:" + System.getenv("PATH"),
                "IMITATED_ROOT",
                root.toString(),
                "IMITATED_NODE",
                name));
  }

  /** Creates a cluster of two nodes, and returns the first one. */
  static ImitatedNode first(Path root) throws IOException, InterruptedException {
    ImitatedNode node = new ImitatedNode(root, "pve1");
    requirePrograms("python3");
    for (String program : List.of("qm", "pvesh")) {
      // A copy, because root runs no program from another user's working tree.
      Files.setPosixFilePermissions(
          Files.copy(SCRIPT, root.resolve(program)), PosixFilePermissions.fromString("rwx------"));
    }
    node.run("qm imitate cluster pve1 pve2");
    return node;
  }

  /** The other node, with the same storage. */
  ImitatedNode second() throws IOException {
    ImitatedNode node = new ImitatedNode(root, "pve2");
    node.storage = storage;
    return node;
  }

  /** Adds a storage of 1,000 MiB, and follows into it. */
  void useStorage(String id, String type, String options) throws IOException, InterruptedException {
    storage = id;
    run("qm imitate storage %s %s 1000 %s".formatted(id, type, options));
  }

  /** The words contain no spaces. */
  String run(String line) throws IOException, InterruptedException {
    return run(List.of(line.strip().split(" ", -1))).out();
  }

  HostCommandRunner.Output run(List<String> words) throws IOException, InterruptedException {
    return runner.run(words);
  }

  Path file(String path) {
    return root.resolve(path);
  }

  private ImageFollowConfig entry() {
    return new ImageFollowConfig(
        "web",
        TestSite.SOUTH,
        "web",
        "proxmox",
        storage,
        keep,
        settings,
        bus,
        Optional.of(reserveBytes),
        Optional.empty());
  }

  ProxmoxPlatform platform() {
    return new ProxmoxPlatform(
        entry(),
        runner,
        new ProxmoxConfigReader(file(name.equals("pve1") ? "etc/pve" : "etc/pve-" + name)),
        UserMessages.to(notes::add));
  }

  TemplateReconciler pass(SiteImage latest)
      throws IOException, InterruptedException, CommandFailure {
    site.offer(latest);
    return pass();
  }

  TemplateReconciler pass() throws IOException, InterruptedException, CommandFailure {
    TemplateReconciler reconciler =
        new TemplateReconciler(
            new TemplateDiskCache(runner.directory(), entry()),
            platform(),
            Optional.empty(),
            UserMessages.to(notes::add));
    reconciler.run(site, site.seen(entry(), false, UserMessages.to(notes::add)));
    return reconciler;
  }

  /** Makes one pass for each version. */
  void release(int... versions) throws IOException, InterruptedException, CommandFailure {
    for (int version : versions) {
      assertThat(pass(TestSite.image(version, true, 1)).version()).contains(version);
    }
  }

  /** The configuration files of the whole cluster. The product's own reader is not trusted here. */
  private List<Path> configurations() throws IOException {
    List<Path> files = new ArrayList<>(Directories.list(file("etc/pve/nodes/pve1/qemu-server")));
    files.addAll(Directories.list(file("etc/pve/nodes/pve2/qemu-server")));
    files.removeIf(each -> !each.toString().endsWith(".conf"));
    return files;
  }

  /** The name of each VM and template of the cluster. */
  List<String> names() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path file : configurations()) {
      names.add(nameIn(file));
    }
    return names;
  }

  private static String nameIn(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith("name: "))
        .findFirst()
        .orElseThrow()
        .substring("name: ".length());
  }

  /** The file of the VM with this name. Of several, the one with the highest number. */
  Path configuration(String vm) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : configurations()) {
      if (nameIn(file).equals(vm)) {
        found.add(file);
      }
    }
    return found.getLast();
  }

  String id(String vm) throws IOException {
    return String.valueOf(configuration(vm).getFileName()).replace(".conf", "");
  }

  String config(String vm) throws IOException {
    return Files.readString(configuration(vm));
  }

  /** The volumes on this node's storage, without those that only take up space. */
  List<String> volumes() throws IOException, InterruptedException {
    Path others = Path.of(run("qm imitate path %s:others".formatted(storage)).strip());
    return Directories.list(others.resolveSibling("")).stream()
        .filter(file -> !file.equals(others))
        .map(file -> String.valueOf(file.getFileName()))
        .toList();
  }

  List<String> calls() throws IOException {
    return lines("var/lib/imitated-pve/calls");
  }

  /** The writes that have found the storage full. */
  List<String> overflows() throws IOException {
    return lines("var/lib/imitated-pve/overflows");
  }

  List<String> tasks() throws IOException {
    return lines("var/log/pve/tasks/index");
  }

  private List<String> lines(String path) throws IOException {
    return Files.exists(file(path)) ? Files.readAllLines(file(path)) : List.of();
  }
}
