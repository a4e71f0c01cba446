package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Manages OpenStack Glance images through the {@code openstack} program, which reads its
 * credentials from {@code OS_*}.
 */
record GlancePlatform(ImageFollowConfig config, HostCommandRunner runner, UserMessages messages)
    implements VmTemplatePlatform {
  private static final Set<String> INCOMPLETE_STATUSES =
      Set.of("queued", "saving", "uploading", "importing", "killed");

  /**
   * Ends the ownership tag of each image with a format that Sealift has stated. Release 0.2.0
   * always uploaded qcow2, and let {@code --set} give it any label.
   */
  private static final String FORMAT_MARK = " format checked";

  private static final String[] LIST_IMAGES = {
    "openstack", "image", "list", "--long", "--format=json"
  };
  private static final long GIB = 1L << 30;

  private record GlanceImage(
      String id,
      Optional<String> name,
      Optional<String> diskformat,
      Optional<String> containerformat,
      String status,
      String visibility,
      Optional<String> project,
      List<String> tags) {
    /** The tags that the user has added. */
    List<String> userTags() {
      return tags.stream().filter(tag -> TemplateOwnershipTag.parse(tag, id).isEmpty()).toList();
    }

    InheritedSettings inheritedSettings() {
      return new InheritedSettings(userTags(), Optional.of(visibility));
    }

    Optional<TemplateOwnershipTag> ownershipTag() {
      boolean isMislabelled =
          tags.stream().noneMatch(tag -> tag.endsWith(FORMAT_MARK))
              && !(diskformat.equals(Optional.of("qcow2"))
                  && containerformat.equals(Optional.of("bare")));
      return TemplateOwnershipTag.parse(String.join(" ", tags), id)
          .map(tag -> isMislabelled ? tag.asMislabelled() : tag);
    }
  }

  private List<GlanceImage> listImages() throws IOException, InterruptedException {
    return runner.runForJsonList(GlanceImage.class, LIST_IMAGES);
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
        runner.list("openstack", "token", "issue", "--format=value", "--column=project_id").strip();
    List<Template> templates = new ArrayList<>();
    for (GlanceImage image :
        ApiJson.decodeRows(runner.list(LIST_IMAGES), GlanceImage.class, "openstack")) {
      // Check the owning project, because an OpenStack administrator also sees other projects'
      // images.
      boolean isOwn = image.project().equals(Optional.of(project));
      boolean hasName =
          image.name().equals(Optional.of(config.name()))
              && (isOwn || image.visibility().equals("public"));
      boolean isComplete = !INCOMPLETE_STATUSES.contains(image.status());
      config
          .ownedTag(
              isOwn ? image.ownershipTag() : Optional.empty(),
              hasName,
              "the image %s with the name %s".formatted(image.id(), config.name()))
          .ifPresent(tag -> templates.add(new Template(image.id(), tag, isComplete, hasName)));
    }
    return templates;
  }

  @Override
  public boolean readsSparseFiles() {
    return ReservedSettings.wantsRaw(config);
  }

  /** Counts the raw copy of the disk, which is sparse. */
  @Override
  public long scratchBytes(TemplateSpec template) {
    return ReservedSettings.wantsRaw(config) ? template.fileBytes() : 0;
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
    properties.put("min_disk", Long.toString(Math.ceilDiv(template.sizeBytes(), GIB)));
    properties.putAll(config.settings());
    // Without a chosen format, the cloud's import may convert the image into the one that its
    // storage needs.
    String format = properties.remove(ReservedSettings.DISK_FORMAT);
    GlanceImport glanceImport = new GlanceImport(runner, messages);
    boolean isImport = format == null && glanceImport.isOffered();

    String id = UUID.randomUUID().toString();
    List<String> command = new ArrayList<>(List.of("openstack", "image", "create", "--id=" + id));
    command.add("--tag=" + tag.text(id) + FORMAT_MARK);
    command.add("--disk-format=" + Objects.requireNonNullElse(format, "qcow2"));
    command.add(
        "--file=" + fileToUpload(new CachedDisk(disks.write().get(0), template.sizeBytes())));
    properties.forEach((key, value) -> command.add("--property=%s=%s".formatted(key, value)));
    if (isImport) {
      command.add("--import");
    }
    command.add(tag.numberedName());
    var _ = runner.run(command);
    if (isImport) {
      glanceImport.await(id);
    }
  }

  private Path fileToUpload(CachedDisk disk) throws IOException {
    if (!ReservedSettings.wantsRaw(config)) {
      return disk.qcow2();
    }
    Path raw = TemplateDiskCache.createScratchDirectory(runner.directory()).resolve("disk.raw");
    disk.writeRaw(raw);
    return raw;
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
    Optional<InheritedSettings> waiting = InheritedSettings.read(runner.directory());
    if (waiting.isPresent()) {
      inherit(waiting.get(), targetImage, target);
    }
    for (Template other : others) {
      InheritedSettings settings = findImage(images, other).inheritedSettings();
      inherit(settings, targetImage, target);
      giveNumberedName(other, settings);
    }
    updateImage("set", List.of("--name=" + config.name()), target);
    InheritedSettings.delete(runner.directory());
  }

  @Override
  public void removeName(Template current) throws IOException, InterruptedException {
    InheritedSettings settings = findImage(listImages(), current).inheritedSettings();
    // An interrupted pass may have saved the tags, and removed them from the image.
    if (InheritedSettings.read(runner.directory()).isEmpty()) {
      settings.save(runner.directory(), messages);
    }
    giveNumberedName(current, settings);
  }

  private void inherit(InheritedSettings settings, GlanceImage targetImage, Template target)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(tagOptions(settings));
    settings
        .access()
        .filter(visibility ->
            !visibility.equals(targetImage.visibility())
                && !config.settings().containsKey("visibility"))
        .ifPresent(visibility -> options.add("--" + visibility));
    updateImage("set", options, target);
  }

  private void giveNumberedName(Template template, InheritedSettings settings)
      throws IOException, InterruptedException {
    updateImage("unset", tagOptions(settings), template);
    updateImage("set", List.of("--name=" + template.tag().numberedName()), template);
  }

  private static List<String> tagOptions(InheritedSettings settings) {
    return settings.labels().stream().map(tag -> "--tag=" + tag).toList();
  }

  private void updateImage(String verb, List<String> options, Template template)
      throws IOException, InterruptedException {
    if (!options.isEmpty()) {
      var _ =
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
    try {
      runner.run("openstack", "image", "delete", template.id());
    } catch (IOException e) {
      // Glance answers 409 Conflict while clones in Ceph need the image.
      throw String.valueOf(e.getMessage()).matches("(?s).*(ConflictException|\\b409: ).*")
          ? new TemplateInUseException("servers use it", e)
          : e;
    }
  }
}
