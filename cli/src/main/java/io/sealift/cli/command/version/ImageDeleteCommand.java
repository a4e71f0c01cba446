package io.sealift.cli.command.version;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.Plurals;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageApi.ImageDeletion;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.VersionDeletion;
import io.sealift.protocol.api.VersionApi.VersionsDeleted;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code image delete}: deletes a version in all regions, or one image. */
@Command(
    name = "delete",
    aliases = "rm",
    description = {
      "Delete a version in all regions, with its snapshots.",
      "An id or --region deletes only that image. A name with several versions needs web:N or"
          + " --all-versions."
    })
public final class ImageDeleteCommand extends ClientCommand {

  @Mixin private ResourceArgument image = new ResourceArgument();

  @Option(
      names = "--all-versions",
      description = "Delete all versions of the name, and its replication rule.")
  private boolean allVersions;

  @Option(names = "--keep-snapshots", description = "Keep its snapshots.")
  private boolean keepSnapshots;

  @Option(names = "--force", description = "Also if linked disks hold it. They stop working.")
  private boolean force;

  @Mixin private DryRunOption dryRun = new DryRunOption();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (!allVersions && ResourceResolver.Kind.IMAGE.mayBeIdPrefix(image.name())) {
      String id = image.id(client, ResourceResolver.Kind.IMAGE);
      if (id.startsWith(image.name())) {
        ImageDeletion deletion = new ImageDeletion(keepSnapshots, force);
        if (dryRun.preview(client, commandOutput, ImageApi.DELETE_IMAGE.of(id), deletion)) {
          return;
        }
        commandOutput.result(
            client.call(ImageApi.DELETE_IMAGE.of(id), deletion), warnOfLaggingSites());
        commandOutput.line("deleted " + id);
        return;
      }
    }
    String displayName =
        ImageName.parse(image.name()).flatMap(ImageName::digest).isPresent()
            ? ImageNames.version(
                new ResourceResolver(client).image(image.name(), Optional.empty()).image())
            : image.name();
    VersionDeletion deletion =
        new VersionDeletion(image.name(), image.region(), allVersions, keepSnapshots, force);
    if (dryRun.preview(client, commandOutput, VersionApi.DELETE_VERSIONS, deletion)) {
      return;
    }
    VersionsDeleted deleted = client.call(VersionApi.DELETE_VERSIONS, deletion);
    commandOutput.result(deleted, warnOfLaggingSites());
    commandOutput.line(
        "deleted %s%s: %s"
            .formatted(
                displayName,
                image.region().map(region -> " in " + region).orElse(""),
                Plurals.of(deleted.deletedImages(), "copy", "copies")));
  }

  private Map<String, Object> warnOfLaggingSites() throws InterruptedException {
    return siteSync()
        .warnOfLaggingSites(
            region -> image.region().map(region.value()::equals).orElse(true),
            "still serves the image if it has it");
  }
}
