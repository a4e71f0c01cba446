package io.sealift.cli.command.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.api.JobJson;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.FollowingCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code image repair}: replaces the damaged or lost disks of an image by copies of healthy ones.
 */
@Command(
    name = "repair",
    description = {
      "Repair a damaged or lost image from a healthy copy, and show the progress.",
      "The image keeps its id, name, tags, shares and key."
    })
public final class ImageRepair extends FollowingCommand {
  @Mixin private ObjectArgument image = new ObjectArgument();

  @Option(
      names = "--from",
      paramLabel = "REGION",
      description = "Region of the healthy copy; by default the hub, or else any region.")
  private @Nullable String from;

  /** Creates a command that finds its cluster in this environment. */
  public ImageRepair(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode found = broken(client, image.find(client, ObjectFinder.Kind.IMAGE));
    String imageId = found.path("imageId").asText();
    ObjectNode body = StrictJson.mapper().createObjectNode();
    if (from != null) {
      body.put("from", from);
    }

    ObjectNode result = StrictJson.mapper().createObjectNode().put("imageId", imageId);
    ArrayNode jobs = result.putArray("jobs");
    if (found.path("status").asText().equals("AVAILABLE")) {
      // The region's own repair may have been faster.
      printout.result(result.put("repaired", false));
      printout.line(
          "%s has no known damage, or is already repaired; image verify checks it"
              .formatted(imageId));
      return ExitCode.DONE;
    }
    JsonNode accepted = client.post("/v1/images/%s/repair".formatted(imageId), body);
    ExitCode code = ExitCode.DONE;
    for (JsonNode jobId : accepted.path("jobIds")) {
      JsonNode ended = ApiJson.tree(follow(client, jobId.asText()));
      jobs.add(ended);
      ExitCode own = printEnd(ApiJson.decode(ended, JobJson.class), jobId.asText(), printout);
      code = own == ExitCode.DONE ? code : own;
    }
    printout.result(result.put("repaired", code == ExitCode.DONE));
    if (code == ExitCode.DONE) {
      printout.line("OK: %s is repaired".formatted(imageId));
    }
    return code;
  }

  /** A name without a region means the version's only broken image. */
  private JsonNode broken(ApiClient client, JsonNode found)
      throws IOException, InterruptedException, CommandFailure {
    if (image.region().isPresent() || found.path("imageId").asText().startsWith(image.name())) {
      return found;
    }
    List<JsonNode> broken =
        new ObjectFinder(client)
            .copiesOf(found).stream()
                .filter(copy -> Set.of("DAMAGED", "LOST").contains(copy.path("status").asText()))
                .toList();
    if (broken.size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--region: name one of: "
              + broken.stream()
                  .map(copy -> copy.path("region").asText())
                  .collect(Collectors.joining(", ")));
    }
    return broken.isEmpty() ? found : broken.get(0);
  }
}
