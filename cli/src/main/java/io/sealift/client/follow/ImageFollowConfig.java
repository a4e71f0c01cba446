package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.trust.DigestCheck;
import io.sealift.client.trust.TrustedKeysFile;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of one {@code image follow} subscription: which image a host tracks in which region,
 * and where its template goes.
 *
 * @param image as {@code web} or {@code ACCOUNT/web}, or an {@link ImagePattern}
 * @param name the name on the platform: letters, digits, dots and hyphens. For a pattern, the
 *     pattern
 * @param kind {@code proxmox}, {@code incus}, {@code glance}, {@code registry}, {@code dir} or
 *     {@code run}
 * @param place the storage, the repository, the directory or the program; empty for the other kinds
 * @param keep how many templates stay, the current one included; at least 1
 * @param settings the platform options to set on each new template
 * @param bus the disk bus of new templates; the default depends on the guest system
 * @param reserveBytes the space that stays free in the cache and on the platform; see {@link
 *     SpaceCheck} for the default
 * @param trust the absolute path of a file of trusted public keys. Each version must be signed by
 *     one of them. The file is read again for each update
 */
public record ImageFollowConfig(
    String image,
    RegionId region,
    String name,
    String kind,
    String place,
    int keep,
    Map<String, String> settings,
    Optional<DiskBus> bus,
    Optional<Long> reserveBytes,
    Optional<String> trust) {

  /**
   * The value of {@link #kind} that hands each new version to the user's own program ({@code
   * --run}).
   */
  public static final String RUN = "run";

  /** The value of {@link #kind} that keeps plain files in a directory. */
  public static final String DIRECTORY = "dir";

  /**
   * Matches the template names that all platforms and systemd accept. Names such as {@code web.v7}
   * are excluded, because they are reserved for older versions.
   */
  private static final String TEMPLATE_NAME =
      "(?!.*\\.v[0-9]+$)[A-Za-z0-9]([A-Za-z0-9.-]{0,48}[A-Za-z0-9])?";

  /**
   * Whether the name suits a template of this kind of platform. A file's name may also have
   * underscores.
   */
  public static boolean isTemplateName(String name, String kind) {
    return (kind.equals(DIRECTORY) ? name.replace('_', '-') : name).matches(TEMPLATE_NAME);
  }

  /** Returns the pattern, if this entry follows all images that match one. */
  public Optional<ImagePattern> pattern() {
    return ImagePattern.parse(image);
  }

  /**
   * Returns the entry for one image that matches this pattern. Empty if the image's name cannot
   * name a template.
   */
  public Optional<ImageFollowConfig> forImage(String match) {
    String templateName = match.substring(match.indexOf('/') + 1);
    boolean isRegistry = kind.equals("registry");
    if (!isTemplateName(templateName, kind)
        || (isRegistry && !templateName.equals(templateName.toLowerCase(Locale.ROOT)))) {
      return Optional.empty();
    }
    return Optional.of(
        new ImageFollowConfig(
            match,
            region,
            templateName,
            kind,
            isRegistry ? place + "/" + templateName : place,
            keep,
            settings,
            bus,
            reserveBytes,
            trust));
  }

  /** Whether this entry for one image takes the place of the entry that a pattern has for it. */
  public boolean overrides(ImageFollowConfig ofPattern) {
    return id().equals(ofPattern.id())
        || (image.equals(ofPattern.image) && destination().equals(ofPattern.destination()));
  }

  /**
   * Verifies an image's digest, and its signature if this entry needs one. Call it before every
   * change, including a rollback to an existing template.
   *
   * @param account the account of the host's access key
   * @throws UntrustedImageException if no trusted key has signed the version
   */
  public void requireTrusted(AccountId account, ImageJson version)
      throws IOException, CommandFailure {
    DigestCheck.require(image, version);
    if (trust.isPresent()) {
      Path file = Path.of(trust.get());
      RootPathChecks.requireOnlyRoot(file, "--trust", "copy it to a directory of root");
      var _ = TrustedKeysFile.read(file).require(image, account, version);
    }
  }

  /**
   * Returns this subscription's id on its host: the template name and the platform kind, such as
   * {@code web-incus}. A pattern has underscores for its slash and its star, which systemd would
   * not accept.
   */
  public String id() {
    return name.replaceAll("[/*]", "_") + "-" + kind;
  }

  /**
   * Returns the platform with its storage, repository or program, such as {@code
   * proxmox:local-lvm}.
   */
  public String destination() {
    return place.isEmpty() ? kind : kind + ":" + place;
  }

  /**
   * Creates the adapter for the configured virtualization platform, without running any external
   * program.
   *
   * @throws CommandFailure with {@code USAGE} if the destination is malformed, or does not support
   *     {@code --bus} or a setting
   */
  public VmTemplatePlatform platform(HostCommandRunner runner, UserMessages messages)
      throws CommandFailure {
    if (bus.isPresent() && !List.of("proxmox", "glance").contains(kind)) {
      throw CommandFailure.usage(
          "--bus: only for proxmox and glance; elsewhere, each VM chooses its bus");
    }
    ReservedSettings.require(this);
    if (kind.equals(RUN)) {
      return new HookScriptPlatform(this, runner);
    } else if (destination().startsWith("dir:/")) {
      return new DirectoryPlatform(this);
    } else if (destination().matches("proxmox:[A-Za-z][\\w.-]*")) {
      return new ProxmoxPlatform(
          this, runner, new ProxmoxConfigReader(ProxmoxConfigReader.DEFAULT_ROOT), messages);
    } else if (destination().equals("incus")) {
      return new IncusPlatform(this, runner, messages);
    } else if (destination().equals("glance")) {
      return new GlancePlatform(this, runner, messages);
    } else if (destination().matches("registry:[\\w.-]+(:[0-9]+)?(/[a-z0-9._-]+)+")) {
      return new OciRegistryPlatform(this, runner, messages);
    }
    throw CommandFailure.usage(
        "--into: must be proxmox:STORAGE, incus, glance, registry:HOST/PATH without a tag, or"
            + " dir:PATH with an absolute path");
  }

  TemplateOwnershipTag ownershipTag(
      int version, Build build, DecisionSequenceNumber sequenceNumber) {
    String content =
        ApiJson.line(
            List.of(
                build.normalized(),
                place,
                new TreeMap<>(settings),
                bus.map(DiskBus::word).orElse("")));
    String hash = Hashes.sha256Hex(content.getBytes(StandardCharsets.UTF_8));
    return new TemplateOwnershipTag(image, version, name, hash.substring(0, 16), sequenceNumber);
  }

  /**
   * Returns a template's ownership tag if this subscription created the template, and otherwise
   * empty.
   *
   * @param tag the tag on the template, if any
   * @param description describes the template in error messages
   * @param hasName whether that template uses this subscription's template name
   * @throws CommandFailure if the template uses the name but was not created by this subscription
   */
  Optional<TemplateOwnershipTag> ownedTag(
      Optional<TemplateOwnershipTag> tag, boolean hasName, String description)
      throws CommandFailure {
    Optional<TemplateOwnershipTag> ownedTag = tag.filter(this::owns);
    if (hasName && ownedTag.isEmpty()) {
      throw CommandFailure.refused(
          "%s exists, and Sealift has not created it from %s; rename it, or %s"
              .formatted(
                  description,
                  image,
                  kind.equals("registry") ? "name another repository" : "choose a name with --as"));
    }
    return ownedTag;
  }

  boolean owns(TemplateOwnershipTag tag) {
    return tag.image().equals(image) && tag.name().equals(name);
  }

  /**
   * Returns the arguments for a suggested {@code image follow} command: those that select this
   * configuration, followed by {@code option}, such as {@code --stop}.
   */
  public Object[] identifyingArgumentsWith(String option) {
    return Stream.concat(identifyingArguments().stream(), Stream.of(option)).toArray();
  }

  /**
   * Returns the {@code image follow} arguments that identify this entry: image, region, template
   * name and destination.
   */
  public List<String> identifyingArguments() {
    return arguments().subList(0, pattern().isPresent() ? 3 : 4);
  }

  /** Returns the {@code image follow} arguments that reproduce all settings of this entry. */
  public List<String> arguments() {
    List<String> arguments = new ArrayList<>(List.of(image(), "--region=" + region()));
    if (pattern().isEmpty()) {
      arguments.add("--as=" + name());
    }
    arguments.addAll(
        kind().equals(RUN)
            ? List.of("--run=" + place())
            : List.of("--into=" + destination(), "--keep=" + keep()));
    bus().ifPresent(diskBus -> arguments.add("--bus=" + diskBus.word()));
    reserveBytes().ifPresent(bytes -> arguments.add("--disk-reserve=" + bytes));
    trust().ifPresent(file -> arguments.add("--trust=" + file));
    settings().forEach((key, value) -> arguments.add("--set=%s=%s".formatted(key, value)));
    return arguments;
  }
}
