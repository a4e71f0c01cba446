package io.sealift.client.follow;

import io.sealift.api.Build;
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

/** VM images in the default project of Incus, through {@code incus}. The names are aliases. */
record Incus(FollowEntry entry, HostPrograms programs) implements Platform {
  private static final String IMAGES = "/1.0/images";
  private static final String ALIASES = IMAGES + "/aliases";
  private static final String PROFILES = "/1.0/profiles";
  private static final String MARK = "sealift.mark";
  private static final String PROFILE = "sealift.profile";
  private static final String BIOS = "sealift-bios";

  private record Named(String name) {}

  private record IncusImage(
      String fingerprint, Optional<Map<String, String>> properties, Optional<List<Named>> aliases) {
    boolean has(String alias) {
      return aliases.orElse(List.of()).contains(new Named(alias));
    }

    Optional<Mark> mark() {
      return Mark.in(properties.orElse(Map.of()).getOrDefault(MARK, ""), fingerprint);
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
      // Incus lists an image only when it has all of it.
      entry
          .own(image.mark(), hasName, "an image with the alias " + entry.name())
          .ifPresent(mark -> found.add(new Template(image.fingerprint(), mark, true, hasName)));
    }
    return found;
  }

  @Override
  public void add(Mark mark, Build build, List<Path> disks)
      throws IOException, InterruptedException {
    Path yaml = programs.directory().resolve("metadata.yaml");
    Path archive = programs.directory().resolve("metadata.tar");
    // The text makes the fingerprint differ from that of other entries with the same disk.
    Map<String, Object> metadata =
        Map.of(
            "architecture", FollowEntry.isArm(build) ? "aarch64" : "x86_64",
            "creation_date", Instant.now().getEpochSecond(),
            "properties", Map.of("description", mark.source() + " as " + mark.name()));
    Files.write(yaml, ApiJson.encode(metadata));
    TarFile.write(archive, "metadata.yaml", yaml, 0);
    List<String> words = new ArrayList<>(List.of("incus", "image", "import", "--project=default"));
    words.addAll(List.of(archive.toString(), disks.get(0).toString()));
    entry.settings().forEach((key, value) -> words.add(key + "=" + value));
    words.add(MARK + "=" + mark.text(TarFile.sha256(archive, disks.get(0))));
    words.add(PROFILE + "=" + (FollowEntry.isUefi(build) ? "sealift-uefi" : BIOS));
    programs.run(words);
  }

  @Override
  public void point(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    List<IncusImage> images = images();
    giveProfile(wanted.id(), image(images, wanted).properties().orElse(Map.of()));
    for (String alias : List.of(wanted.mark().numberedName(), entry.name())) {
      Optional<IncusImage> holder = images.stream().filter(image -> image.has(alias)).findAny();
      Map<String, String> body = Map.of("name", alias, "target", wanted.id());
      if (holder.isEmpty()) {
        query("POST", ALIASES, body);
      } else if (holder.get().mark().map(Mark::name).equals(Optional.of(entry.name()))) {
        query("PATCH", ALIASES + "/" + alias, body);
      }
    }
  }

  /**
   * An image cannot set a VM's firmware or its cloud-init disk, but can name a profile that does.
   */
  private void giveProfile(String fingerprint, Map<String, String> properties)
      throws IOException, InterruptedException {
    String name = properties.getOrDefault(PROFILE, BIOS);
    List<Named> profiles = programs.rows(Named.class, "incus", "query", PROFILES + "?recursion=1");
    if (!profiles.contains(new Named(name))) {
      var config = Map.of("security.secureboot", "false", "security.csm", "" + name.equals(BIOS));
      var devices = Map.of("cloud-init", Map.of("type", "disk", "source", "cloud-init:config"));
      query("POST", PROFILES, Map.of("name", name, "config", config, "devices", devices));
    }
    query(
        "PUT",
        IMAGES + "/" + fingerprint,
        Map.of("properties", properties, "profiles", List.of("default", name)));
  }

  private void query(String method, String path, Object body)
      throws IOException, InterruptedException {
    programs.run("incus", "query", "--request", method, "--data", ApiJson.line(body), path);
  }

  /** Incus deletes an image with all its aliases, also those that users have added. */
  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    for (Named alias : image(images(), template).aliases().orElse(List.of())) {
      if (!alias.name().equals(template.mark().numberedName())) {
        throw new IOException("it also has the alias " + alias.name());
      }
    }
    programs.run("incus", "image", "delete", "--project=default", template.id());
  }

  private static IncusImage image(List<IncusImage> images, Template template) throws IOException {
    return images.stream()
        .filter(image -> image.fingerprint().equals(template.id()))
        .findAny()
        .orElseThrow(() -> new IOException("somebody has deleted the image " + template.id()));
  }
}
