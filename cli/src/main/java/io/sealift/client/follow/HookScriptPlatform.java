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
record HookScriptPlatform(ImageFollowConfig config, HostCommandRunner runner)
    implements VmTemplatePlatform {

  private Path successFile() {
    return runner.directory().resolve("succeeded");
  }

  @Override
  public List<Template> list() throws IOException, CommandFailure {
    String text = Files.exists(successFile()) ? Files.readString(successFile()) : "";
    return config
        .ownedTag(TemplateOwnershipTag.parse(text, config.id()), false, config.id())
        .stream()
        .map(tag -> new Template(config.id(), tag, true, true))
        .toList();
  }

  @Override
  public void add(TemplateSpec template, DiskFiles files)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag tag = template.tag();
    Build build = template.build();
    List<Path> disks = files.write();
    // Delete the record of the last successful version first. If the hook fails halfway, a rollback
    // to that version must run the hook again.
    Files.deleteIfExists(successFile());
    runner.runHook(
        config.place(),
        Map.of(
            "SEALIFT_NAME",
            tag.name(),
            "SEALIFT_VERSION",
            Integer.toString(tag.version()),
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
    AtomicFile.writePrivate(successFile(), tag.text(config.id()));
  }

  @Override
  public void makeCurrent(Template target, List<Template> others) {
    // Nothing to do: only one version is recorded, and it always counts as current.
  }

  /**
   * Fails, so that the head office keeps naming this host until the program has another version.
   */
  @Override
  public void removeName(Template current) throws IOException {
    throw new IOException(
        "%s is withdrawn or deleted, but Sealift cannot take it back from %s; release another version, or delete the program's copy and end this entry with --stop"
            .formatted(current.tag().source(), config.place()));
  }

  @Override
  public void remove(Template template) {
    // Nothing to do: the user's program keeps or deletes its earlier versions itself.
  }

  @Override
  public boolean acceptsNonDiskImages() {
    return true;
  }

  @Override
  public boolean supportsMultipleDisks() {
    return true;
  }
}
