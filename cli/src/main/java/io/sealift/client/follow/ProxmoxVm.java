package io.sealift.client.follow;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A VM or a template of a Proxmox cluster, as its configuration file describes it.
 *
 * @param options the VM's current options, excluding snapshot sections
 * @param text the whole file, with its snapshots
 */
record ProxmoxVm(
    String node,
    String id,
    String description,
    Map<String, String> options,
    String text,
    Instant changedAt) {
  /**
   * The description line that marks an import in progress. The template flag is no proof of
   * completion, because {@code qm template} sets it before converting the disks.
   */
  static final String UNFINISHED_MARKER = "unfinished import of Sealift";

  private static final Pattern DRIVE =
      Pattern.compile("(scsi|virtio|sata|ide|efidisk|tpmstate)\\d+");
  private static final Pattern CLOUD_INIT = Pattern.compile("[:/]vm-\\d+-cloudinit");
  private static final Pattern UUID_FIELD = Pattern.compile("(?:^|,)uuid=([^,]+)");

  /**
   * Parses a VM's configuration file: comments hold the description with URL escapes, and each
   * snapshot has a section.
   */
  static ProxmoxVm parse(String node, String id, String text, Instant changedAt) {
    List<String> description = new ArrayList<>();
    Map<String, String> options = new TreeMap<>();
    for (String line : text.lines().takeWhile(configLine -> !configLine.startsWith("[")).toList()) {
      String[] parts = line.split(":\\s*", 2);
      if (line.startsWith("#")) {
        description.add(line.substring(1).replace("%3A", ":"));
      } else if (parts.length == 2) {
        options.put(parts[0], parts[1].strip());
      }
    }
    return new ProxmoxVm(node, id, String.join("\n", description), options, text, changedAt);
  }

  /**
   * Combines a VM's id and UUID into its identifier for ownership tags. Neither is unique alone:
   * ids are reused after deletion, and a restored backup keeps its UUID.
   */
  static String objectId(String id, String uuid) {
    return id + "/" + uuid;
  }

  Optional<TemplateOwnershipTag> ownershipTag() {
    return UUID_FIELD
        .matcher(option("smbios1"))
        .results()
        .findFirst()
        .flatMap(uuid -> TemplateOwnershipTag.parse(description, objectId(id, uuid.group(1))));
  }

  /** Returns the option's value, or an empty string if it is not set. */
  String option(String name) {
    return options.getOrDefault(name, "");
  }

  boolean isTemplate() {
    return option("template").equals("1");
  }

  boolean isUnfinished() {
    return description.lines().anyMatch(UNFINISHED_MARKER::equals);
  }

  Set<String> tags() {
    return parseTags(option("tags"));
  }

  static Set<String> parseTags(String list) {
    return Stream.of(list.split("[;, ]", -1))
        .filter(tag -> !tag.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Maps each disk's device name to its volume, such as {@code local-lvm:base-100-disk-0}. Without
   * CD and cloud-init drives.
   */
  Map<String, String> volumes() {
    Map<String, String> volumes = new TreeMap<>();
    options.forEach((name, value) -> {
      if (DRIVE.matcher(name).matches()
          && !value.contains("media=cdrom")
          && !CLOUD_INIT.matcher(value).find()) {
        volumes.put(name, value.split(",", -1)[0]);
      }
    });
    return volumes;
  }

  /**
   * Whether this is a linked clone that needs a disk of the template. A linked clone's volume name
   * starts with the name of the template's volume.
   */
  boolean isLinkedCloneOf(ProxmoxVm template) {
    return template.volumes().values().stream().anyMatch(base -> text.contains(base + "/"));
  }
}
