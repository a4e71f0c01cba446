package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.Build;
import io.sealift.runtime.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Hands each new version to the user's program ({@code --run}) instead of a virtualization
 * platform. A file records the last version for which the program succeeded.
 */
record HookScriptPlatform(ImageFollowConfig entry, HostCommandRunner programs)
    implements VmTemplatePlatform {

  private Path succeeded() {
    return programs.directory().resolve("succeeded");
  }

  @Override
  public List<Template> list() throws IOException, CommandFailure {
    String text = Files.exists(succeeded()) ? Files.readString(succeeded()) : "";
    return entry.own(TemplateOwnershipTag.in(text, entry.id()), false, entry.id()).stream()
        .map(mark -> new Template(entry.id(), mark, true, true))
        .toList();
  }

  @Override
  public void add(TemplateSpec template, DiskFiles files)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag mark = template.mark();
    Build build = template.build();
    List<Path> disks = files.write();
    // Delete the record of the last successful version first. If the hook fails halfway, a rollback
    // to that version must run the hook again.
    Files.deleteIfExists(succeeded());
    programs.runHook(
        entry.place(),
        Map.of(
            "SEALIFT_NAME",
            mark.name(),
            "SEALIFT_VERSION",
            Integer.toString(mark.version()),
            "SEALIFT_DIGEST",
            build.digest().value(),
            "SEALIFT_BOOT_MODE",
            build.bootMode().orElse(Build.DEFAULT_BOOT_MODE),
            "SEALIFT_ARCHITECTURE",
            build.architecture().orElse(Build.DEFAULT_ARCHITECTURE),
            "SEALIFT_PLATFORM",
            template.platform(),
            "SEALIFT_DISK",
            disks.get(0).toString(),
            "SEALIFT_DISKS",
            disks.stream().map(Path::toString).collect(Collectors.joining("\n"))));
    AtomicFile.writePrivate(succeeded(), mark.text(entry.id()));
  }

  @Override
  public void makeCurrent(Template wanted, List<Template> others) {
    // Nothing to do: only one version is recorded, and it always counts as current.
  }

  @Override
  public void remove(Template template) {
    // Nothing to do: the user's program keeps or deletes its earlier versions itself.
  }

  @Override
  public boolean takesAnyFile() {
    return true;
  }

  @Override
  public boolean takesSeveralDisks() {
    return true;
  }
}
