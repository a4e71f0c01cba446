package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Manages VM images in the default Incus project through the {@code incus} tool. Template names are
 * image aliases.
 */
record IncusPlatform(ImageFollowConfig config, HostCommandRunner runner, UserMessages messages)
    implements VmTemplatePlatform {
  private static final String IMAGES = "/1.0/images";
  private static final String ALIASES = IMAGES + "/aliases";
  private static final String PROFILES = "/1.0/profiles";
  private static final String OWNERSHIP_TAG_PROPERTY = "sealift.mark";
  private static final String PROFILE_PROPERTY = "sealift.profile";
  private static final String BIOS_PROFILE = "sealift-bios";
  private static final String UEFI_PROFILE = "sealift-uefi";

  /** The name suffix of the Incus profiles for Windows, which add a TPM device. */
  private static final String WINDOWS_SUFFIX = "-windows";

  private record NamedResource(String name) {}

  private record Server(Optional<Map<String, String>> config) {}

  private record Space(long used, long total) {}

  private record PoolResources(Space space) {}

  private record IncusImage(
      String fingerprint,
      Optional<Map<String, String>> properties,
      Optional<List<NamedResource>> aliases,
      Optional<List<String>> profiles) {
    boolean hasAlias(String alias) {
      return aliases.orElse(List.of()).contains(new NamedResource(alias));
    }

    Optional<TemplateOwnershipTag> ownershipTag() {
      return TemplateOwnershipTag.parse(
          properties.orElse(Map.of()).getOrDefault(OWNERSHIP_TAG_PROPERTY, ""), fingerprint);
    }
  }

  private List<IncusImage> listImages() throws IOException, InterruptedException {
    return runner.runForJsonList(IncusImage.class, "incus", "query", IMAGES + "?recursion=1");
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<Template> templates = new ArrayList<>();
    String listing = runner.list("incus", "query", IMAGES + "?recursion=1");
    for (IncusImage image : ApiJson.decodeRows(listing, IncusImage.class, "incus")) {
      boolean hasName = image.hasAlias(config.name());
      // Every listed image is complete, because Incus hides unfinished imports.
      config
          .ownedTag(image.ownershipTag(), hasName, "an image with the alias " + config.name())
          .ifPresent(tag -> templates.add(new Template(image.fingerprint(), tag, true, hasName)));
    }
    return templates;
  }

  /** Checks the space in Incus's configured images volume, or else in its local data directory. */
  @Override
  public Optional<SpaceCheck> spaceCheck(TemplateSpec template)
      throws IOException, InterruptedException {
    String volume =
        runner
            .runForJsonObject(Server.class, "incus", "query", "/1.0")
            .config()
            .orElse(Map.of())
            .getOrDefault("storage.images_volume", "");
    if (!volume.isEmpty()) {
      String pool = volume.split("/", -1)[0];
      Space space =
          runner
              .runForJsonObject(
                  PoolResources.class,
                  "incus",
                  "query",
                  "/1.0/storage-pools/%s/resources".formatted(pool))
              .space();
      return Optional.of(
          new SpaceCheck(
              "the storage pool " + pool,
              template.fileBytes(),
              space.total() - space.used(),
              space.total()));
    }
    Path dataDirectory = Path.of(runner.environment().getOrDefault("INCUS_DIR", "/var/lib/incus"));
    boolean isLocal =
        runner.run("incus", "remote", "get-default").strip().equals("local")
            && Files.isDirectory(dataDirectory);
    Path imageDirectory =
        Files.isDirectory(dataDirectory.resolve("images"))
            ? dataDirectory.resolve("images")
            : dataDirectory;
    return isLocal
        ? Optional.of(
            SpaceCheck.in(imageDirectory, imageDirectory.toString(), template.fileBytes()))
        : Optional.empty();
  }

  @Override
  public void add(TemplateSpec template, DiskFiles files)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag tag = template.tag();
    List<Path> disks = files.write();
    Path scratch = TemplateDiskCache.createScratchDirectory(runner.directory());
    Path yaml = scratch.resolve("metadata.yaml");
    Path archive = scratch.resolve("metadata.tar");
    // Include the template name in the description, so that the same disk imported under two names
    // gets two Incus fingerprints.
    Map<String, Object> metadata =
        Map.of(
            "architecture", template.isArm() ? "aarch64" : "x86_64",
            "creation_date", Instant.now().getEpochSecond(),
            "properties", Map.of("description", tag.source() + " as " + tag.name()));
    Files.write(yaml, ApiJson.encode(metadata));
    TarFile.write(archive, "metadata.yaml", yaml, 0);
    List<String> command =
        new ArrayList<>(List.of("incus", "image", "import", "--project=default"));
    command.addAll(List.of(archive.toString(), disks.get(0).toString()));
    if (template.isWindows()) {
      // With this property, Incus gives the VM the clock and the devices that Windows expects.
      command.add("os=Windows");
    }
    config.settings().forEach((key, value) -> command.add(key + "=" + value));
    command.add(OWNERSHIP_TAG_PROPERTY + "=" + tag.text(TarFile.sha256(archive, disks.get(0))));
    command.add(
        PROFILE_PROPERTY
            + "="
            + (template.isUefi() ? UEFI_PROFILE : BIOS_PROFILE)
            + (template.isWindows() ? WINDOWS_SUFFIX : ""));
    var _ = runner.run(command);
  }

  @Override
  public void makeCurrent(Template target, List<Template> others)
      throws IOException, InterruptedException {
    List<IncusImage> images = listImages();
    Optional<InheritedSettings> waiting =
        InheritedSettings.read(runner.directory()).filter(_ -> others.isEmpty());
    applyProfiles(
        findImage(images, target),
        waiting.isPresent()
            ? waiting.get()
            : settingsOf(findImage(images, others.isEmpty() ? target : others.get(0))));
    for (String alias : List.of(target.tag().numberedName(), config.name())) {
      Optional<IncusImage> aliasedImage =
          images.stream().filter(image -> image.hasAlias(alias)).findAny();
      Map<String, String> body = Map.of("name", alias, "target", target.id());
      if (aliasedImage.isEmpty()) {
        query("POST", ALIASES, body);
      } else if (aliasedImage
          .get()
          .ownershipTag()
          .map(TemplateOwnershipTag::name)
          .equals(Optional.of(config.name()))) {
        query("PATCH", ALIASES + "/" + alias, body);
      }
    }
    InheritedSettings.delete(runner.directory());
  }

  @Override
  public void removeName(Template current) throws IOException, InterruptedException {
    settingsOf(findImage(listImages(), current)).save(runner.directory(), messages);
    runner.run("incus", "query", "--request", "DELETE", ALIASES + "/" + config.name());
  }

  private InheritedSettings settingsOf(IncusImage image) throws IOException, InterruptedException {
    // Parse text, not JSON: the field "public" is a Java keyword, so no record can declare it.
    boolean isPublic =
        runner
            .run("incus", "image", "show", "--project=default", image.fingerprint())
            .lines()
            .anyMatch("public: true"::equals);
    return new InheritedSettings(
        image.profiles().orElse(List.of("default")),
        isPublic ? Optional.of("public") : Optional.empty());
  }

  /**
   * Attaches Sealift's Incus profile to {@code image}, because only a profile can set a VM's
   * firmware and devices. Also copies the other profiles and the {@code public} flag from the
   * previous image, {@code previous}.
   */
  private void applyProfiles(IncusImage image, InheritedSettings previous)
      throws IOException, InterruptedException {
    Map<String, String> properties = image.properties().orElse(Map.of());
    String sealiftProfile = properties.getOrDefault(PROFILE_PROPERTY, BIOS_PROFILE);
    List<NamedResource> existing =
        runner.runForJsonList(NamedResource.class, "incus", "query", PROFILES + "?recursion=1");
    if (!existing.contains(new NamedResource(sealiftProfile))) {
      createProfile(sealiftProfile);
    }
    List<String> profiles = new ArrayList<>(previous.labels());
    // A profile may have been deleted while no image had the name.
    profiles.removeIf(name -> !existing.contains(new NamedResource(name)));
    // Replace Sealift's old profile at the same list position, because later Incus profiles
    // override earlier ones.
    profiles.replaceAll(name ->
        name.startsWith(BIOS_PROFILE) || name.startsWith(UEFI_PROFILE) ? sealiftProfile : name);
    profiles.add(sealiftProfile);
    query(
        "PUT",
        IMAGES + "/" + image.fingerprint(),
        Map.of(
            "properties",
            properties,
            "profiles",
            profiles.stream().distinct().toList(),
            "public",
            previous.access().isPresent()));
  }

  private void createProfile(String name) throws IOException, InterruptedException {

    var config =
        Map.of("security.secureboot", "false", "security.csm", "" + name.startsWith(BIOS_PROFILE));
    Map<String, Map<String, String>> devices = new TreeMap<>();
    devices.put("cloud-init", Map.of("type", "disk", "source", "cloud-init:config"));
    if (name.endsWith(WINDOWS_SUFFIX)) {
      devices.put("tpm", Map.of("type", "tpm", "path", "/dev/tpm0"));
    }
    query("POST", PROFILES, Map.of("name", name, "config", config, "devices", devices));
  }

  private void query(String method, String path, Object body)
      throws IOException, InterruptedException {
    runner.run("incus", "query", "--request", method, "--data", ApiJson.line(body), path);
  }

  /**
   * Returns a reason to keep the Incus image if a user has added an alias to it, because deleting
   * the image would also delete that alias.
   */
  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException, InterruptedException {
    return findImage(listImages(), template).aliases().orElse(List.of()).stream()
        .map(NamedResource::name)
        .filter(alias -> !alias.equals(template.tag().numberedName()))
        .findFirst()
        .map(alias -> "it also has the alias " + alias);
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    runner.run("incus", "image", "delete", "--project=default", template.id());
  }

  private static IncusImage findImage(List<IncusImage> images, Template template)
      throws IOException {
    return images.stream()
        .filter(image -> image.fingerprint().equals(template.id()))
        .findAny()
        .orElseThrow(() -> new IOException("somebody has deleted the image " + template.id()));
  }
}
