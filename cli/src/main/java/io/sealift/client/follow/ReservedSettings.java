package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The one rule for {@code --set} on all platforms: a setting must not contradict the bytes of an
 * image, and must not change how Sealift recognizes its templates.
 */
final class ReservedSettings {
  /** The setting that chooses between qcow2 and raw files, on Glance and in a directory. */
  static final String DISK_FORMAT = "disk_format";

  /** These identify Sealift's templates, or would prevent creating an empty, stopped VM. */
  private static final List<String> PROXMOX =
      List.of(
          "name",
          "description",
          "smbios1",
          "vmid",
          "template",
          "start",
          "lock",
          "archive",
          "force",
          "unique",
          "protection",
          "ha-managed",
          "live-restore");

  /**
   * Glance's fields for an image's identity, bytes and owner. The last two lines are arguments of
   * the SDK's {@code create_image}, to which {@code openstack} passes each property.
   */
  private static final Pattern GLANCE =
      Pattern.compile(
          "id|name|tags|status|container_format|size|virtual_size|checksum|os_hash_.*|os_glance.*"
              + "|locations|direct_url|owner|owner_id|(os_|is_)hidden|(is_)?protected"
              + "|file|filename|data|container|md5|sha256|meta|properties|wait|timeout|use_import"
              + "|stores|all_stores.*|allow_duplicates|validate_checksum");

  private ReservedSettings() {}

  /** Whether the settings ask for raw files instead of qcow2. */
  static boolean wantsRaw(ImageFollowConfig config) {
    return "raw".equals(config.settings().get(DISK_FORMAT));
  }

  /**
   * Checks all settings of an entry.
   *
   * @throws CommandFailure with {@code USAGE} for the first one that breaks the rule
   */
  static void require(ImageFollowConfig config) throws CommandFailure {
    for (Map.Entry<String, String> setting : new TreeMap<>(config.settings()).entrySet()) {
      String key = setting.getKey();
      boolean hasFormats = List.of("glance", ImageFollowConfig.DIRECTORY).contains(config.kind());
      if (key.equals(DISK_FORMAT)) {
        if (!setting.getValue().matches(hasFormats ? "qcow2|raw" : "qcow2")) {
          throw CommandFailure.usage(
              hasFormats
                  ? "--set disk_format: must be qcow2 or raw"
                  : "--set disk_format: only for glance and dir");
        }
      } else if (config.kind().equals(ImageFollowConfig.DIRECTORY)) {
        throw CommandFailure.usage("--set: a directory takes only disk_format");
      } else if (config.kind().equals("proxmox")) {
        requireProxmoxOption(key, PROXMOX);
      } else if (config.kind().equals("glance")
          ? GLANCE.matcher(key).matches()
          : key.matches("(io\\.)?sealift\\..*")) {
        throw reserved(key);
      }
    }
  }

  /**
   * Refuses each spelling that {@code qm} takes for one of the options: in any case, and
   * abbreviated.
   */
  static void requireProxmoxOption(String key, Collection<String> reservedOptions)
      throws CommandFailure {
    if (!key.equals(key.toLowerCase(Locale.ROOT))) {
      throw CommandFailure.usage("--set: write %s in lower case".formatted(key));
    }
    for (String option : reservedOptions) {
      if (option.startsWith(key)) {
        throw reserved(option);
      }
    }
  }

  private static CommandFailure reserved(String key) {
    return CommandFailure.usage("--set: Sealift sets %s itself".formatted(key));
  }
}
