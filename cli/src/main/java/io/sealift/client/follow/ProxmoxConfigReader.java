package io.sealift.client.follow;

import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads the configuration of a Proxmox cluster from its shared file system. This is faster than
 * {@code pvesh}, which takes two seconds per call, and has stale data about other nodes.
 */
record ProxmoxConfigReader(Path root) {
  static final Path DEFAULT_ROOT = Path.of("/etc/pve");

  /** The map key under which {@link #storage} returns the storage's type. */
  static final String TYPE_KEY = "type";

  private static final String CONFIG_SUFFIX = ".conf";

  /**
   * Returns this Proxmox node's name. Throws if the cluster file system is not mounted, so that
   * callers do not conclude that there are no VMs.
   */
  String node() throws IOException {
    Path local = root.resolve("local");
    if (!Files.isSymbolicLink(local)) {
      throw new IOException(
          "%s is missing; run this as root on a node of Proxmox VE, while pve-cluster runs"
              .formatted(local));
    }
    return String.valueOf(Files.readSymbolicLink(local).getFileName());
  }

  /** The VMs and templates of all nodes. */
  List<ProxmoxVm> vms() throws IOException {
    List<ProxmoxVm> vms = new ArrayList<>();
    for (Path node : Directories.list(root.resolve("nodes"))) {
      for (Path file : Directories.list(node.resolve("qemu-server"))) {
        String name = String.valueOf(file.getFileName());
        if (name.matches("[0-9]+\\.conf")) {
          read(file)
              .map(text ->
                  ProxmoxVm.parse(
                      String.valueOf(node.getFileName()),
                      name.substring(0, name.length() - CONFIG_SUFFIX.length()),
                      text,
                      Instant.ofEpochMilli(file.toFile().lastModified())))
              .ifPresent(vms::add);
        }
      }
    }
    return vms;
  }

  ProxmoxVm vm(String id) throws IOException {
    return vms().stream()
        .filter(vm -> vm.id().equals(id))
        .findAny()
        .orElseThrow(() -> new IOException("somebody has deleted VM " + id));
  }

  /**
   * Returns the name of the Proxmox resource pool that contains this VM, if any. In {@code
   * user.cfg}, each pool is a line {@code pool:NAME:COMMENT:VMS:STORAGES:}.
   */
  Optional<String> pool(String id) throws IOException {
    return read(root.resolve("user.cfg")).stream()
        .flatMap(String::lines)
        .map(line -> line.split(":", -1))
        .filter(fields ->
            fields.length > 3
                && fields[0].equals("pool")
                && List.of(fields[3].split(",", -1)).contains(id))
        .map(fields -> fields[1])
        .findFirst();
  }

  List<String> pools() throws IOException {
    return read(root.resolve("user.cfg")).stream()
        .flatMap(String::lines)
        .filter(line -> line.startsWith("pool:"))
        .map(line -> line.split(":", -1)[1])
        .toList();
  }

  /**
   * Reads the options of the named storage from {@code storage.cfg}, where a line {@code TYPE:
   * NAME} is followed by indented options. The map is empty for an unknown storage.
   */
  Map<String, String> storage(String name) throws IOException {
    Map<String, String> options = new TreeMap<>();
    boolean isInSection = false;
    for (String line : read(root.resolve("storage.cfg")).orElse("").lines().toList()) {
      String[] words = line.strip().split("\\s+", 2);
      if (words[0].endsWith(":")) {
        isInSection = words.length == 2 && words[1].equals(name);
        if (isInSection) {
          options.put(TYPE_KEY, words[0].replace(":", ""));
        }
      } else if (isInSection) {
        options.put(words[0], words.length == 2 ? words[1] : "1");
      }
    }
    return options;
  }

  /**
   * Whether the cluster reports another node as offline, or has removed it. The node's VM
   * configuration files remain visible in both cases.
   */
  boolean isOffline(String node) throws IOException {
    Pattern online =
        Pattern.compile("\"" + Pattern.quote(node) + "\"\\s*:\\s*\\{[^}]*\"online\"\\s*:\\s*1");
    return !node.equals(node())
        && read(root.resolve(".members")).filter(text -> !online.matcher(text).find()).isPresent();
  }

  /**
   * Reads a file, or returns empty if it is missing: other Proxmox nodes may delete files at any
   * time.
   */
  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
