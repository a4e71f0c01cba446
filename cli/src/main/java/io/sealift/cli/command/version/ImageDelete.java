package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.copy.Counted;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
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
public final class ImageDelete extends ClientCommand {

  @Mixin private ObjectArgument image = new ObjectArgument();

  @Option(
      names = "--all-versions",
      description = "Delete all versions of the name, and its replication rule.")
  private boolean allVersions;

  @Option(names = "--keep-snapshots", description = "Keep its snapshots.")
  private boolean keepSnapshots;

  @Option(names = "--force", description = "Also if linked disks hold it. They stop working.")
  private boolean force;

  /** Creates a command that finds its cluster in this environment. */
  public ImageDelete(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    if (!allVersions && ObjectFinder.Kind.IMAGE.mayBeginId(image.name())) {
      String id = image.id(client, ObjectFinder.Kind.IMAGE);
      if (id.startsWith(image.name())) {
        printout.result(client.delete("/v1/images/" + id, query()));
        printout.line("deleted " + id);
        return ExitCode.DONE;
      }
    }
    ObjectNode body =
        StrictJson.mapper()
            .createObjectNode()
            .put("image", image.name())
            .put("allVersions", allVersions)
            .put("keepSnapshots", keepSnapshots);
    if (force) {
      body.put("force", true);
    }
    image.region().ifPresent(region -> body.put("region", region));
    JsonNode deleted = client.post("/v1/versions/delete", body);
    printout.result(deleted);
    int count = deleted.path("deletedImages").asInt();
    printout.line(
        "deleted %s%s: %s"
            .formatted(
                image.name(),
                image.region().map(region -> " in " + region).orElse(""),
                Counted.of(count, "image")));
    return ExitCode.DONE;
  }

  private Map<String, String> query() {
    Map<String, String> query = new TreeMap<>();
    if (keepSnapshots) {
      query.put("keepSnapshots", "true");
    }
    if (force) {
      query.put("force", "true");
    }
    return query;
  }
}
