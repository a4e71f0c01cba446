package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Publishes images as KubeVirt container disks to an OCI repository, using {@code skopeo}. Each
 * version is tagged with its number, and the current one also with {@code latest}.
 */
record OciRegistryPlatform(ImageFollowConfig entry, HostCommandRunner programs)
    implements VmTemplatePlatform {
  private static final String LATEST = "latest";
  private static final String MARK = "io.sealift.mark";
  private static final String TYPE = "application/vnd.oci.image.";
  private static final String SHA256 = "sha256:";

  /**
   * The uid and gid under which KubeVirt runs QEMU. They are set as the owner of the disk file in
   * the container image.
   */
  private static final int QEMU = 107;

  private record TagList(Optional<List<String>> tags) {}

  private record Blob(String mediaType, String digest, long size) {}

  private record Manifest(Optional<Blob> config, Optional<Map<String, String>> annotations) {
    /**
     * Parses Sealift's ownership tag from the OCI manifest's annotations. Empty unless the tag
     * names this image's config digest, because an image built on top of Sealift's can inherit the
     * annotation.
     */
    Optional<TemplateOwnershipTag> mark() {
      String text = annotations.orElse(Map.of()).getOrDefault(MARK, "");
      return config.flatMap(blob -> TemplateOwnershipTag.in(text, blob.digest()));
    }
  }

  private String address(Object tag) {
    return "docker://%s:%s".formatted(entry.place(), tag);
  }

  private List<String> tags() throws IOException, InterruptedException {
    try {
      TagList list =
          programs.row(TagList.class, "skopeo", "list-tags", "docker://" + entry.place());
      return list.tags().orElse(List.of());
    } catch (IOException e) {
      // Treat a missing repository as empty: the first push will create it.
      if (String.valueOf(e.getMessage()).matches("(?i).*(name unknown|not known|\\b404\\b).*")) {
        return List.of();
      }
      throw e;
    }
  }

  private Optional<TemplateOwnershipTag> mark(String tag) throws IOException, InterruptedException {
    return programs.row(Manifest.class, "skopeo", "inspect", "--raw", address(tag)).mark();
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<String> tags = tags();
    Optional<TemplateOwnershipTag> latest =
        tags.contains(LATEST) ? entry.own(mark(LATEST), true, address(LATEST)) : Optional.empty();
    List<Template> found = new ArrayList<>();
    for (String tag : tags.stream().filter(each -> each.matches("[0-9]+")).toList()) {
      // A tagged image is complete, because a push writes the tag last.
      entry
          .own(mark(tag), false, tag)
          .filter(mark -> tag.equals(Integer.toString(mark.version())))
          .ifPresent(
              mark -> found.add(new Template(tag, mark, true, latest.equals(Optional.of(mark)))));
    }
    return found;
  }

  /**
   * Returns the size of the disk's qcow2 file, because {@link #add} copies that file into a
   * temporary tar archive, the OCI layer.
   */
  @Override
  public long scratchBytes(TemplateSpec template) {
    return template.fileBytes();
  }

  @Override
  public void add(TemplateSpec template, DiskFiles files)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag mark = template.mark();
    String tag = Integer.toString(mark.version());
    if (tags().contains(tag)) {
      var unused = entry.own(mark(tag), true, address(tag));
    }
    List<Path> disks = files.write();
    Path folder = TemplateDiskCache.scratch(programs.directory());
    Path fresh = folder.resolve("new");
    try {
      TarFile.write(fresh, "disk/disk.qcow2", disks.get(0), QEMU);
      Blob layer = blob(fresh, "layer.v1.tar");
      Map<String, Object> machine =
          Map.of(
              "architecture",
              template.isArm() ? "arm64" : "amd64",
              "os",
              "linux",
              "rootfs",
              Map.of("type", "layers", "diff_ids", List.of(layer.digest())));
      Blob config = blob(Files.write(fresh, ApiJson.encode(machine)), "config.v1+json");
      Map<String, String> annotations = new TreeMap<>(entry.settings());
      annotations.put(MARK, mark.text(config.digest()));
      Map<String, Object> manifest =
          Map.of(
              "schemaVersion",
              2,
              "mediaType",
              TYPE + "manifest.v1+json",
              "config",
              config,
              "layers",
              List.of(layer),
              "annotations",
              annotations);
      Files.write(folder.resolve("manifest.json"), ApiJson.encode(manifest));
      copy("dir:" + folder, tag);
    } finally {
      Directories.delete(folder);
    }
  }

  /** Renames a file to its SHA-256, as skopeo expects, and returns its OCI blob descriptor. */
  private static Blob blob(Path file, String type) throws IOException {
    String hash = TarFile.sha256(file);
    return new Blob(
        TYPE + type, SHA256 + hash, Files.size(Files.move(file, file.resolveSibling(hash))));
  }

  private void copy(String source, String tag) throws IOException, InterruptedException {
    programs.run("skopeo", "copy", "--quiet", "--preserve-digests", source, address(tag));
  }

  @Override
  public void makeCurrent(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    copy(address(wanted.id()), LATEST);
  }

  /**
   * Returns a reason to keep the image if a user has given it another registry tag, because
   * deleting the image would also delete that tag.
   */
  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException, InterruptedException {
    for (String tag : tags()) {
      if (!tag.equals(template.id()) && mark(tag).equals(Optional.of(template.mark()))) {
        return Optional.of("it also has the tag " + tag);
      }
    }
    return Optional.empty();
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    programs.run("skopeo", "delete", address(template.id()));
  }
}
