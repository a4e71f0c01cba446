package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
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
record OciRegistryPlatform(
    ImageFollowConfig followConfig, HostCommandRunner runner, UserMessages messages)
    implements VmTemplatePlatform {
  private static final String LATEST = "latest";
  private static final String OWNERSHIP_TAG_ANNOTATION = "io.sealift.mark";
  private static final String MEDIA_TYPE_PREFIX = "application/vnd.oci.image.";
  private static final String SHA256_PREFIX = "sha256:";

  /**
   * The uid and gid under which KubeVirt runs QEMU. They are set as the owner of the disk file in
   * the container image.
   */
  private static final int QEMU_UID = 107;

  private record TagList(Optional<List<String>> tags) {}

  private record Blob(String mediaType, String digest, long size) {}

  private record Manifest(Optional<Blob> config, Optional<Map<String, String>> annotations) {
    /**
     * Parses Sealift's ownership tag from the OCI manifest's annotations. Empty unless the tag
     * names this image's config digest, because an image built on top of Sealift's can inherit the
     * annotation.
     */
    Optional<TemplateOwnershipTag> ownershipTag() {
      String text = annotations.orElse(Map.of()).getOrDefault(OWNERSHIP_TAG_ANNOTATION, "");
      return config.flatMap(blob -> TemplateOwnershipTag.parse(text, blob.digest()));
    }
  }

  private String imageReference(Object tag) {
    return "docker://%s:%s".formatted(followConfig.place(), tag);
  }

  private List<String> tags() throws IOException, InterruptedException {
    try {
      TagList list =
          runner.runForJsonObject(
              TagList.class, "skopeo", "list-tags", "docker://" + followConfig.place());
      return list.tags().orElse(List.of());
    } catch (IOException e) {
      // Treat a missing repository as empty: the first push will create it.
      if (String.valueOf(e.getMessage()).matches("(?i).*(name unknown|not known|\\b404\\b).*")) {
        return List.of();
      }
      throw e;
    }
  }

  private Optional<TemplateOwnershipTag> ownershipTag(String tag)
      throws IOException, InterruptedException {
    return runner
        .runForJsonObject(Manifest.class, "skopeo", "inspect", "--raw", imageReference(tag))
        .ownershipTag();
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    List<String> tags = tags();
    Optional<TemplateOwnershipTag> latest =
        tags.contains(LATEST)
            ? followConfig.ownedTag(ownershipTag(LATEST), true, imageReference(LATEST))
            : Optional.empty();
    List<Template> templates = new ArrayList<>();
    for (String tag : tags.stream().filter(name -> name.matches("[0-9]+")).toList()) {
      // A tagged image is complete, because a push writes the tag last.
      followConfig
          .ownedTag(ownershipTag(tag), false, tag)
          .filter(ownershipTag -> tag.equals(Integer.toString(ownershipTag.version())))
          .ifPresent(ownershipTag ->
              templates.add(
                  new Template(tag, ownershipTag, true, latest.equals(Optional.of(ownershipTag)))));
    }
    return templates;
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
    TemplateOwnershipTag ownershipTag = template.tag();
    String tag = Integer.toString(ownershipTag.version());
    if (tags().contains(tag)) {
      var _ = followConfig.ownedTag(ownershipTag(tag), true, imageReference(tag));
    }
    push(tag, ownershipTag, template.isArm(), "disk/disk.qcow2", files.write().get(0));
  }

  /** Pushes a container image that contains one file under the name {@code entry}. */
  private void push(
      String tag, TemplateOwnershipTag ownershipTag, boolean isArm, String entry, Path file)
      throws IOException, InterruptedException {
    Path scratchDirectory = TemplateDiskCache.createScratchDirectory(runner.directory());
    Path tempFile = scratchDirectory.resolve("new");
    try {
      TarFile.write(tempFile, entry, file, QEMU_UID);
      Blob layer = storeBlob(tempFile, "layer.v1.tar");
      Map<String, Object> imageConfig =
          Map.of(
              "architecture",
              isArm ? "arm64" : "amd64",
              "os",
              "linux",
              "rootfs",
              Map.of("type", "layers", "diff_ids", List.of(layer.digest())));
      Blob config = storeBlob(Files.write(tempFile, ApiJson.encode(imageConfig)), "config.v1+json");
      Map<String, String> annotations = new TreeMap<>(followConfig.settings());
      annotations.put(OWNERSHIP_TAG_ANNOTATION, ownershipTag.text(config.digest()));
      Map<String, Object> manifest =
          Map.of(
              "schemaVersion",
              2,
              "mediaType",
              MEDIA_TYPE_PREFIX + "manifest.v1+json",
              "config",
              config,
              "layers",
              List.of(layer),
              "annotations",
              annotations);
      Files.write(scratchDirectory.resolve("manifest.json"), ApiJson.encode(manifest));
      copy("dir:" + scratchDirectory, tag);
    } finally {
      Directories.delete(scratchDirectory);
    }
  }

  /** Renames a file to its SHA-256, as skopeo expects, and returns its OCI blob descriptor. */
  private static Blob storeBlob(Path file, String type) throws IOException {
    String hash = TarFile.sha256(file);
    return new Blob(
        MEDIA_TYPE_PREFIX + type,
        SHA256_PREFIX + hash,
        Files.size(Files.move(file, file.resolveSibling(hash))));
  }

  private void copy(String source, String tag) throws IOException, InterruptedException {
    runner.run("skopeo", "copy", "--quiet", "--preserve-digests", source, imageReference(tag));
  }

  @Override
  public void makeCurrent(Template target, List<Template> others)
      throws IOException, InterruptedException {
    copy(imageReference(target.id()), LATEST);
  }

  /**
   * Moves {@code latest} to an image without a disk, and deletes that. Deleting {@code latest}
   * directly would also delete the version's other tags, and some registries allow no deletion.
   */
  @Override
  public void removeName(Template current) throws IOException, InterruptedException {
    TemplateOwnershipTag tag = current.tag();
    Path notice =
        Files.writeString(
            runner.directory().resolve("notice"), tag.source() + " is withdrawn or deleted\n");
    push(
        LATEST,
        new TemplateOwnershipTag(
            tag.image(), tag.version(), tag.name(), "no-disk", tag.sequenceNumber()),
        false,
        "NOTICE",
        notice);
    try {
      runner.run("skopeo", "delete", imageReference(LATEST));
    } catch (IOException e) {
      messages.warn("the tag latest stays, but has no disk: " + e.getMessage());
    }
  }

  /**
   * Returns a reason to keep the image if a user has given it another registry tag, because
   * deleting the image would also delete that tag.
   */
  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException, InterruptedException {
    for (String tag : tags()) {
      if (!tag.equals(template.id()) && ownershipTag(tag).equals(Optional.of(template.tag()))) {
        return Optional.of("it also has the tag " + tag);
      }
    }
    return Optional.empty();
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    runner.run("skopeo", "delete", imageReference(template.id()));
  }
}
