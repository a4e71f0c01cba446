package io.sealift.client.follow;

import io.sealift.api.Build;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Images of OpenStack, through {@code openstack}. It finds its cloud by the variables OS_*. */
record Glance(FollowEntry entry, HostPrograms programs) implements Platform {
  private static final Set<String> UNFINISHED = Set.of("queued", "saving", "killed");

  private record GlanceImage(
      String id,
      Optional<String> name,
      String status,
      String visibility,
      Optional<String> project,
      List<String> tags) {}

  @Override
  public List<Template> list() throws IOException, InterruptedException, CommandFailure {
    String project =
        programs
            .run("openstack", "token", "issue", "--format=value", "--column=project_id")
            .strip();
    List<Template> found = new ArrayList<>();
    for (GlanceImage image :
        programs.rows(GlanceImage.class, "openstack", "image", "list", "--long", "--format=json")) {
      // An administrator also sees the private images of all other projects.
      boolean isOwn = image.project().equals(Optional.of(project));
      boolean hasName =
          image.name().equals(Optional.of(entry.name()))
              && (isOwn || image.visibility().equals("public"));
      boolean isComplete = !UNFINISHED.contains(image.status());
      entry
          .own(
              Mark.in(String.join(" ", image.tags()), image.id()).filter(any -> isOwn),
              hasName,
              "the image %s with the name %s".formatted(image.id(), entry.name()))
          .ifPresent(mark -> found.add(new Template(image.id(), mark, isComplete, hasName)));
    }
    return found;
  }

  @Override
  public void add(Mark mark, Build build, List<Path> disks)
      throws IOException, InterruptedException {
    Map<String, String> properties = new TreeMap<>();
    if (FollowEntry.isArm(build)) {
      properties.putAll(Map.of("hw_firmware_type", "uefi", "hw_architecture", "aarch64"));
    } else if (FollowEntry.isUefi(build)) {
      properties.putAll(Map.of("hw_firmware_type", "uefi", "hw_machine_type", "q35"));
    }
    properties.putAll(entry.settings());
    String id = UUID.randomUUID().toString();
    List<String> words = new ArrayList<>(List.of("openstack", "image", "create", "--id=" + id));
    words.addAll(
        List.of("--tag=" + mark.text(id), "--disk-format=qcow2", "--file=" + disks.get(0)));
    properties.forEach((key, value) -> words.add("--property=%s=%s".formatted(key, value)));
    words.add(mark.numberedName());
    programs.run(words);
  }

  /** Names can repeat in Glance, so the old image must give its name up. */
  @Override
  public void point(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    for (Template other : others) {
      programs.run("openstack", "image", "set", "--name", other.mark().numberedName(), other.id());
    }
    programs.run("openstack", "image", "set", "--name", entry.name(), wanted.id());
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    programs.run("openstack", "image", "delete", template.id());
  }
}
