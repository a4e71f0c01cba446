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
record GlancePlatform(ImageFollowConfig config, HostCommandRunner runner)
    implements VmTemplatePlatform {
  private static final Set<String> INCOMPLETE_STATUSES =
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
      return tags.stream().filter(tag -> TemplateOwnershipTag.parse(tag, id).isEmpty()).toList();
    }
  }

  private List<GlanceImage> listImages() throws IOException, InterruptedException {
    return runner.runForJsonList(
        GlanceImage.class, "openstack", "image", "list", "--long", "--format=json");
  }

  private static GlanceImage findImage(List<GlanceImage> images, Template template)
      throws IOException {
    return images.stream()
        .filter(image -> image.id().equals(template.id()))
        .findAny()
        .orElseThrow(() -> new IOException("somebody has deleted the image " + template.id()));
  }

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    String project =
        runner.run("openstack", "token", "issue", "--format=value", "--column=project_id").strip();
    List<Template> templates = new ArrayList<>();
    for (GlanceImage image : listImages()) {
      // Check the owning project, because an OpenStack administrator also sees other projects'
      // images.
      boolean isOwn = image.project().equals(Optional.of(project));
      boolean hasName =
          image.name().equals(Optional.of(config.name()))
              && (isOwn || image.visibility().equals("public"));
      boolean isComplete = !INCOMPLETE_STATUSES.contains(image.status());
      config
          .ownedTag(
              isOwn
                  ? TemplateOwnershipTag.parse(String.join(" ", image.tags()), image.id())
                  : Optional.empty(),
              hasName,
              "the image %s with the name %s".formatted(image.id(), config.name()))
          .ifPresent(tag -> templates.add(new Template(image.id(), tag, isComplete, hasName)));
    }
    return templates;
  }

  @Override
  public void add(TemplateSpec template, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag tag = template.tag();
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
    config.bus().ifPresent(bus -> properties.put("hw_disk_bus", bus.word()));
    if (config.bus().equals(Optional.of(DiskBus.SCSI))) {
      properties.put("hw_scsi_model", "virtio-scsi");
    }
    properties.putAll(config.settings());
    String id = UUID.randomUUID().toString();
    List<String> command = new ArrayList<>(List.of("openstack", "image", "create", "--id=" + id));
    command.addAll(
        List.of("--tag=" + tag.text(id), "--disk-format=qcow2", "--file=" + disks.write().get(0)));
    properties.forEach((key, value) -> command.add("--property=%s=%s".formatted(key, value)));
    command.add(tag.numberedName());
    var unused = runner.run(command);
  }

  /**
   * Moves the user's tags, the visibility and then the name from the old images to {@code target}.
   * The old images must be renamed explicitly, because Glance allows duplicate names.
   */
  @Override
  public void makeCurrent(Template target, List<Template> others)
      throws IOException, InterruptedException {
    List<GlanceImage> images = listImages();
    GlanceImage targetImage = findImage(images, target);
    for (Template other : others) {
      GlanceImage oldImage = findImage(images, other);
      List<String> tags = oldImage.userTags().stream().map(tag -> "--tag=" + tag).toList();
      List<String> targetOptions = new ArrayList<>(tags);
      if (!oldImage.visibility().equals(targetImage.visibility())
          && !config.settings().containsKey("visibility")) {
        targetOptions.add("--" + oldImage.visibility());
      }
      updateImage("set", targetOptions, target);
      updateImage("unset", tags, other);
      updateImage("set", List.of("--name=" + other.tag().numberedName()), other);
    }
    updateImage("set", List.of("--name=" + config.name()), target);
  }

  private void updateImage(String verb, List<String> options, Template template)
      throws IOException, InterruptedException {
    if (!options.isEmpty()) {
      var unused =
          runner.run(
              Stream.of(List.of("openstack", "image", verb), options, List.of(template.id()))
                  .flatMap(List::stream)
                  .toList());
    }
  }

  @Override
  public Optional<String> reasonToKeep(Template template) throws IOException, InterruptedException {
    return findImage(listImages(), template).userTags().stream()
        .findFirst()
        .map(tag -> "it has the tag " + tag);
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    runner.run("openstack", "image", "delete", template.id());
  }
}
