package io.sealift.cli.command.image;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.argument.TrustedPublishersOption;
import io.sealift.client.follow.DiskBus;
import io.sealift.client.follow.HostCommandRunner;
import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.ImagePattern;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.trust.TrustedKeysFile;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageName;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code image follow} that make up a {@link ImageFollowConfig}. */
final class FollowOptions {
  private static final int DEFAULT_KEEP = 2;
  private static final String SSH_KEYS = "sshkeys";

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "The region of this host; by default that of your access key or this machine.")
  private @Nullable String region;

  @Option(
      names = "--into",
      paramLabel = "PLATFORM",
      description =
          "proxmox:STORAGE, incus, glance, registry:HOST/PATH for KubeVirt, or dir:PATH for plain"
              + " files.")
  private @Nullable String into;

  @Option(
      names = "--run",
      paramLabel = "PROGRAM",
      description =
          "Call this program for each change of the latest version, until it succeeds. It gets"
              + " SEALIFT_NAME, SEALIFT_VERSION, SEALIFT_DIGEST, SEALIFT_BOOT_MODE,"
              + " SEALIFT_PLATFORM and SEALIFT_DISK.")
  private @Nullable String program;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "Keep this many templates, the latest included; 2 by default.")
  private @Nullable Integer keep;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The template's name; by default that of the image.")
  private @Nullable String name;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "An option of qm, such as memory=4096, or a property of the image on other platforms. On"
              + " glance and dir, disk_format=raw gives raw files. An empty value removes a setting"
              + " from a timer.")
  private Map<String, String> settings = new TreeMap<>();

  @Option(
      names = "--bus",
      paramLabel = "BUS",
      description =
          "How the disks are attached: scsi, virtio, sata or ide. On Proxmox, scsi by default, and"
              + " sata for Windows.")
  private @Nullable String bus;

  @Option(
      names = "--disk-reserve",
      paramLabel = "SIZE",
      converter = ByteCountConverter.class,
      description =
          "Space that stays free in the cache and on the platform's storage; by default a tenth,"
              + " and at most 10GiB.")
  private @Nullable Long reserve;

  @Option(
      names = "--trust",
      paramLabel = "FILE",
      description =
          "Accept only versions that one of the public SSH keys in this file has signed. Each pass"
              + " reads the file. none ends the check.")
  private @Nullable String trust;

  /**
   * Merges the command line's options into the settings that an earlier {@code image follow} has
   * saved. Options that are not given keep their saved values.
   */
  ImageFollowConfig applyTo(ImageFollowConfig saved) throws IOException, CommandFailure {
    requireValid(saved.kind());
    return new ImageFollowConfig(
        saved.image(),
        saved.region(),
        saved.name(),
        saved.kind(),
        saved.place(),
        keep == null ? saved.keep() : keep,
        mergeSettings(saved.settings(), saved.kind()),
        bus().or(saved::bus),
        Optional.ofNullable(reserve).or(saved::reserveBytes),
        trust == null ? saved.trust() : trustFile());
  }

  boolean isEmpty() {
    return Stream.of(region, into, program, keep, name, bus, reserve, trust)
            .allMatch(Objects::isNull)
        && settings.isEmpty();
  }

  boolean hasDestination() {
    return kind().isPresent();
  }

  boolean hasRegion() {
    return region != null;
  }

  /** Sets the region as if {@code --region} were given, so it is saved with the other options. */
  void setRegion(String regionName) {
    region = regionName;
  }

  RegionId region() throws CommandFailure {

    return RegionNameParser.parse("--region", Objects.requireNonNull(region));
  }

  /**
   * Validates the options without contacting the cluster. Returns the name for the VM template: the
   * value of {@code --as}, or else the image's name without its account.
   */
  String check(String image) throws CommandFailure {
    if (ImageName.parse(image).isEmpty() || ImageName.hasVersion(image)) {
      throw CommandFailure.usage("NAME: must be a name without a version, such as web");
    }
    if ((into == null) == (program == null)
        || kind().equals(Optional.of(ImageFollowConfig.RUN)) != (into == null)) {
      throw CommandFailure.usage("give either --into PLATFORM or --run PROGRAM");
    }
    requireValid(kind().orElseThrow());
    if (ImagePattern.isPattern(image)) {
      if (ImagePattern.parse(image).isEmpty()) {
        throw CommandFailure.usage(
            "NAME: a pattern is the start of a name and one star, such as 'till-*' or 'alice/*'");
      }
      if (name != null) {
        throw CommandFailure.usage("--as: not with a pattern; each template gets its image's name");
      }
      return image;
    }
    String templateName = name == null ? image.substring(image.indexOf('/') + 1) : name;
    if (!ImageFollowConfig.isTemplateName(templateName, kind().orElseThrow())) {
      throw CommandFailure.usage(
          "--as: \"%s\" cannot name a template; choose up to 50 letters, digits and hyphens"
              .formatted(templateName));
    }
    return templateName;
  }

  /** Builds the follow entry from the options. The region must be set already. */
  ImageFollowConfig toConfig(String image, Map<String, String> environment)
      throws CommandFailure, IOException {
    String templateName = check(image);
    String location =
        program != null
            ? new HostCommandRunner(Path.of(""), environment).findProgram(program).toString()
            : String.valueOf(into).replaceFirst("[^:]*:?", "");
    if (kind().equals(Optional.of(ImageFollowConfig.DIRECTORY))) {
      location = Path.of(location).normalize().toString();
    }
    return new ImageFollowConfig(
        image,
        region(),
        templateName,
        kind().orElseThrow(),
        location,
        keep == null ? DEFAULT_KEEP : keep,
        mergeSettings(Map.of(), kind().orElseThrow()),
        bus(),
        Optional.ofNullable(reserve),
        trustFile());
  }

  /**
   * Validates the trust file and returns its path, so that a bad file is refused before the systemd
   * timer is installed or changed.
   */
  private Optional<String> trustFile() throws IOException, CommandFailure {
    if (trust == null || trust.equals(TrustedPublishersOption.NONE)) {
      return Optional.empty();
    }
    Path file = Path.of(trust).toAbsolutePath().normalize();
    RootPathChecks.requireOnlyRoot(file, "--trust", "copy it to a directory of root");
    if (!Files.isRegularFile(file)) {
      throw CommandFailure.usage(
          "--trust: %s: %s".formatted(file, Directories.missingFileReason(file)));
    }
    return Optional.of(TrustedKeysFile.read(file).path().toString());
  }

  private void requireValid(String kind) throws CommandFailure {
    if (kind.equals(ImageFollowConfig.RUN) && (keep != null || !settings.isEmpty())) {
      throw CommandFailure.usage("--keep and --set: not with --run; the program decides that");
    }
    if (keep != null && keep < 1) {
      throw CommandFailure.usage("--keep: must be 1 or more");
    }
    if (!settings.keySet().stream().allMatch(key -> key.matches("\\w[\\w.:/-]*"))) {
      throw CommandFailure.usage("--set: must be KEY=VALUE, such as memory=4096");
    }
  }

  private Optional<DiskBus> bus() throws CommandFailure {
    Optional<DiskBus> parsedBus =
        Stream.of(DiskBus.values()).filter(candidate -> candidate.word().equals(bus)).findAny();
    if (bus != null && parsedBus.isEmpty()) {
      throw CommandFailure.usage("--bus: must be scsi, virtio, sata or ide");
    }
    return parsedBus;
  }

  /**
   * Merges {@code --set} into the saved settings. An empty value removes a setting.
   *
   * @param kind the hypervisor platform, such as {@code proxmox}
   */
  private Map<String, String> mergeSettings(Map<String, String> saved, String kind)
      throws IOException, CommandFailure {
    Map<String, String> merged = new TreeMap<>(saved);
    merged.putAll(settings);
    merged.values().removeIf(String::isEmpty);
    String sshKeysPath = settings.getOrDefault(SSH_KEYS, "");
    // Save an absolute path, because Proxmox's qm reads the key file again for each version, from
    // another directory.
    if (!sshKeysPath.isEmpty() && kind.equals("proxmox")) {
      Path file = Path.of(sshKeysPath).toAbsolutePath().normalize();
      if (!Files.isRegularFile(file)) {
        throw CommandFailure.usage(
            "--set sshkeys: %s: %s".formatted(file, Directories.missingFileReason(file)));
      }
      RootPathChecks.requireOnlyRoot(file, "--set sshkeys", "copy it to a directory of root");
      merged.put(SSH_KEYS, file.toString());
    }
    return merged;
  }

  private Optional<String> kind() {
    return Optional.ofNullable(into)
        .map(destination -> destination.split(":", -1)[0])
        .or(() -> Optional.ofNullable(program).map(_ -> ImageFollowConfig.RUN));
  }

  /**
   * Whether a saved {@link ImageFollowConfig} has the platform, template name and region from the
   * command line. An absent option matches any value.
   */
  boolean matches(ImageFollowConfig config) {
    return kind().orElse(config.kind()).equals(config.kind())
        && (name == null || name.equals(config.name()))
        && (region == null || region.equals(config.region().value()));
  }
}
