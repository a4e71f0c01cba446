package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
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
record IncusPlatform(ImageFollowConfig entry, HostCommandRunner programs)
    implements VmTemplatePlatform {
  private static final String IMAGES = "/1.0/images";
  private static final String ALIASES = IMAGES + "/aliases";
  private static final String PROFILES = "/1.0/profiles";
  private static final String MARK = "sealift.mark";
  private static final String PROFILE = "sealift.profile";
  private static final String BIOS = "sealift-bios";
  private static final String UEFI = "sealift-uefi";

  /** The name suffix of the Incus profiles for Windows, which add a TPM device. */
  private static final String WINDOWS = "-windows";

  private record NamedResource(String name) {}

  private record Server(Optional<Map<String, String>> config) {}

  private record Space(long used, long total) {}

  private record PoolResources(Space space) {}

  private record IncusImage(
      String fingerprint,
      Optional<Map<String, String>> properties,
      Optional<List<NamedResource>> aliases,
      Optional<List<String>> profiles) {
    boolean has(String alias) {
      return aliases.orElse(List.of()).contains(new NamedResource(alias));
    }

    Optional<TemplateOwnershipTag> mark() {
      return TemplateOwnershipTag.in(
          properties.orElse(Map.of()).getOrDefault(MARK, ""), fingerprint);
    }
  }

  private List<IncusImage> images() throws IOException, InterruptedException {
    return programs.rows(IncusImage.class, "incus", "query", IMAGES + "?recursion=1");
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<Template> found = new ArrayList<>();
    for (IncusImage image : images()) {
      boolean hasName = image.has(entry.name());
      // Every listed image is complete, because Incus hides unfinished imports.
      entry
          .own(image.mark(), hasName, "an image with the alias " + entry.name())
          .ifPresent(mark -> found.add(new Template(image.fingerprint(), mark, true, hasName)));
    }
    return found;
  }

  /** Checks the space in Incus's configured images volume, or else in its local data directory. */
  @Override
  public Optional<SpaceCheck> spaceCheck(TemplateSpec template)
      throws IOException, InterruptedException {
    String volume =
        programs
            .row(Server.class, "incus", "query", "/1.0")
            .config()
            .orElse(Map.of())
            .getOrDefault("storage.images_volume", "");
    if (!volume.isEmpty()) {
      String pool = volume.split("/", -1)[0];
      Space space =
          programs
              .row(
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
    Path own = Path.of(programs.environment().getOrDefault("INCUS_DIR", "/var/lib/incus"));
    boolean isLocal =
        programs.run("incus", "remote", "get-default").strip().equals("local")
            && Files.isDirectory(own);
    Path images = Files.isDirectory(own.resolve("images")) ? own.resolve("images") : own;
    return isLocal
        ? Optional.of(SpaceCheck.in(images, images.toString(), template.fileBytes()))
        : Optional.empty();
  }

  @Override
  public void add(TemplateSpec template, DiskFiles files)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag mark = template.mark();
    List<Path> disks = files.write();
    Path scratch = TemplateDiskCache.scratch(programs.directory());
    Path yaml = scratch.resolve("metadata.yaml");
    Path archive = scratch.resolve("metadata.tar");
    // Include the template name in the description, so that the same disk imported under two names
    // gets two Incus fingerprints.
    Map<String, Object> metadata =
        Map.of(
            "architecture", template.isArm() ? "aarch64" : "x86_64",
            "creation_date", Instant.now().getEpochSecond(),
            "properties", Map.of("description", mark.source() + " as " + mark.name()));
    Files.write(yaml, ApiJson.encode(metadata));
    TarFile.write(archive, "metadata.yaml", yaml, 0);
    List<String> words = new ArrayList<>(List.of("incus", "image", "import", "--project=default"));
    words.addAll(List.of(archive.toString(), disks.get(0).toString()));
    if (template.isWindows()) {
      // With this property, Incus gives the VM the clock and the devices that Windows expects.
      words.add("os=Windows");
    }
    entry.settings().forEach((key, value) -> words.add(key + "=" + value));
    words.add(MARK + "=" + mark.text(TarFile.sha256(archive, disks.get(0))));
    words.add(
        PROFILE + "=" + (template.isUefi() ? UEFI : BIOS) + (template.isWindows() ? WINDOWS : ""));
    var unused = programs.run(words);
  }

  @Override
  public void makeCurrent(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    List<IncusImage> images = images();
    arrange(image(images, wanted), image(images, others.isEmpty() ? wanted : others.get(0)));
    for (String alias : List.of(wanted.mark().numberedName(), entry.name())) {
      Optional<IncusImage> holder = images.stream().filter(image -> image.has(alias)).findAny();
      Map<String, String> body = Map.of("name", alias, "target", wanted.id());
      if (holder.isEmpty()) {
        query("POST", ALIASES, body);
      } else if (holder
          .get()
          .mark()
          .map(TemplateOwnershipTag::name)
          .equals(Optional.of(entry.name()))) {
        query("PATCH", ALIASES + "/" + alias, body);
      }
    }
  }

  /**
   * Attaches Sealift's Incus profile to {@code image}, because only a profile can set a VM's
   * firmware and devices. Also copies the other profiles and the {@code public} flag from the
   * previous image, {@code before}.
   */
  private void arrange(IncusImage image, IncusImage before)
      throws IOException, InterruptedException {
    Map<String, String> properties = image.properties().orElse(Map.of());
    String own = properties.getOrDefault(PROFILE, BIOS);
    createProfile(own);
    List<String> profiles = new ArrayList<>(before.profiles().orElse(List.of("default")));
    // Replace Sealift's old profile at the same list position, because later Incus profiles
    // override earlier ones.
    profiles.replaceAll(name -> name.startsWith(BIOS) || name.startsWith(UEFI) ? own : name);
    profiles.add(own);
    // Parse text, not JSON: the field "public" is a Java keyword, so no record can declare it.
    boolean isPublic =
        programs
            .run("incus", "image", "show", "--project=default", before.fingerprint())
            .lines()
            .anyMatch("public: true"::equals);
    query(
        "PUT",
        IMAGES + "/" + image.fingerprint(),
        Map.of(
            "properties",
            properties,
            "profiles",
            profiles.stream().distinct().toList(),
            "public",
            isPublic));
  }

  private void createProfile(String name) throws IOException, InterruptedException {
    if (programs
        .rows(NamedResource.class, "incus", "query", PROFILES + "?recursion=1")
        .contains(new NamedResource(name))) {
      return;
    }
    var config = Map.of("security.secureboot", "false", "security.csm", "" + name.startsWith(BIOS));
    Map<String, Map<String, String>> devices = new TreeMap<>();
    devices.put("cloud-init", Map.of("type", "disk", "source", "cloud-init:config"));
    if (name.endsWith(WINDOWS)) {
      devices.put("tpm", Map.of("type", "tpm", "path", "/dev/tpm0"));
    }
    query("POST", PROFILES, Map.of("name", name, "config", config, "devices", devices));
  }

  private void query(String method, String path, Object body)
      throws IOException, InterruptedException {
    programs.run("incus", "query", "--request", method, "--data", ApiJson.line(body), path);
  }

  /**
   * Returns a reason to keep the Incus image if a user has added an alias to it, because deleting
   * the image would also delete that alias.
   */
  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException, InterruptedException {
    return image(images(), template).aliases().orElse(List.of()).stream()
        .map(NamedResource::name)
        .filter(alias -> !alias.equals(template.mark().numberedName()))
        .findFirst()
        .map(alias -> "it also has the alias " + alias);
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    programs.run("incus", "image", "delete", "--project=default", template.id());
  }

  private static IncusImage image(List<IncusImage> images, Template template) throws IOException {
    return images.stream()
        .filter(image -> image.fingerprint().equals(template.id()))
        .findAny()
        .orElseThrow(() -> new IOException("somebody has deleted the image " + template.id()));
  }
}
