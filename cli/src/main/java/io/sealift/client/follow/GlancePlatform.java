package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Manages OpenStack Glance images through the {@code openstack} program, which reads its
 * credentials from {@code OS_*}.
 */
record GlancePlatform(ImageFollowConfig entry, HostCommandRunner programs)
    implements VmTemplatePlatform {
  private static final Set<String> UNFINISHED =
      Set.of("queued", "saving", "uploading", "importing", "killed");

  private record GlanceImage(
      String id,
      Optional<String> name,
      String status,
      String visibility,
      Optional<String> project,
      List<String> tags) {
    /** The tags that the user has added. */
    List<String> userTags() {
      return tags.stream().filter(tag -> TemplateOwnershipTag.in(tag, id).isEmpty()).toList();
    }
  }

  private List<GlanceImage> images() throws IOException, InterruptedException {
    return programs.rows(
        GlanceImage.class, "openstack", "image", "list", "--long", "--format=json");
  }

  private static GlanceImage image(List<GlanceImage> images, Template template) throws IOException {
    return images.stream()
        .filter(image -> image.id().equals(template.id()))
        .findAny()
        .orElseThrow(() -> new IOException("somebody has deleted the image " + template.id()));
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    String project =
        programs
            .run("openstack", "token", "issue", "--format=value", "--column=project_id")
            .strip();
    List<Template> found = new ArrayList<>();
    for (GlanceImage image : images()) {
      // Check the owning project, because an OpenStack administrator also sees other projects'
      // images.
      boolean isOwn = image.project().equals(Optional.of(project));
      boolean hasName =
          image.name().equals(Optional.of(entry.name()))
              && (isOwn || image.visibility().equals("public"));
      boolean isComplete = !UNFINISHED.contains(image.status());
      entry
          .own(
              isOwn
                  ? TemplateOwnershipTag.in(String.join(" ", image.tags()), image.id())
                  : Optional.empty(),
              hasName,
              "the image %s with the name %s".formatted(image.id(), entry.name()))
          .ifPresent(mark -> found.add(new Template(image.id(), mark, isComplete, hasName)));
    }
    return found;
  }

  @Override
  public void add(TemplateSpec template, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag mark = template.mark();
    Map<String, String> properties = new TreeMap<>();
    if (template.isArm()) {
      properties.putAll(Map.of("hw_firmware_type", "uefi", "hw_architecture", "aarch64"));
    } else if (template.isUefi()) {
      properties.putAll(Map.of("hw_firmware_type", "uefi", "hw_machine_type", "q35"));
    }
    if (template.isWindows()) {
      properties.putAll(
          Map.of("os_type", "windows", "hw_tpm_version", "2.0", "hw_tpm_model", "tpm-crb"));
    }
    entry.bus().ifPresent(bus -> properties.put("hw_disk_bus", bus.word()));
    if (entry.bus().equals(Optional.of(DiskBus.SCSI))) {
      properties.put("hw_scsi_model", "virtio-scsi");
    }
    properties.putAll(entry.settings());
    String id = UUID.randomUUID().toString();
    List<String> words = new ArrayList<>(List.of("openstack", "image", "create", "--id=" + id));
    words.addAll(
        List.of("--tag=" + mark.text(id), "--disk-format=qcow2", "--file=" + disks.write().get(0)));
    properties.forEach((key, value) -> words.add("--property=%s=%s".formatted(key, value)));
    words.add(mark.numberedName());
    var unused = programs.run(words);
  }

  /**
   * Moves the user's tags, the visibility and then the name from the old images to {@code wanted}.
   * The old images must be renamed explicitly, because Glance allows duplicate names.
   */
  @Override
  public void makeCurrent(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    List<GlanceImage> images = images();
    GlanceImage next = image(images, wanted);
    for (Template other : others) {
      GlanceImage old = image(images, other);
      List<String> tags = old.userTags().stream().map(tag -> "--tag=" + tag).toList();
      List<String> arranged = new ArrayList<>(tags);
      if (!old.visibility().equals(next.visibility())
          && !entry.settings().containsKey("visibility")) {
        arranged.add("--" + old.visibility());
      }
      change("set", arranged, wanted);
      change("unset", tags, other);
      change("set", List.of("--name=" + other.mark().numberedName()), other);
    }
    change("set", List.of("--name=" + entry.name()), wanted);
  }

  private void change(String verb, List<String> options, Template template)
      throws IOException, InterruptedException {
    if (!options.isEmpty()) {
      var unused =
          programs.run(
              Stream.of(List.of("openstack", "image", verb), options, List.of(template.id()))
                  .flatMap(List::stream)
                  .toList());
    }
  }

  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException, InterruptedException {
    return image(images(), template).userTags().stream()
        .findFirst()
        .map(tag -> "it has the tag " + tag);
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    programs.run("openstack", "image", "delete", template.id());
  }
}
