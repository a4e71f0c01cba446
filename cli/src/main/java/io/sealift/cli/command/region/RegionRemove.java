package io.sealift.cli.command.region;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.RegionOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code region remove}: lists what would be lost, and removes the region. */
@Command(
    name = "remove",
    description = {
      "Remove a region, and end its access to the cluster.",
      "The cluster forgets its images and keys. The files at the site stay.",
      "Administrators only."
    })
public final class RegionRemove extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region to remove.")
  private String region = "";

  @Option(
      names = "--force",
      description = "Also if it has the only copy of an image, or linked disks need it.")
  private boolean force;

  @Option(names = "--dry-run", description = "Only list what would be lost.")
  private boolean dryRun;

  /** Creates a command that finds its cluster in this environment. */
  public RegionRemove(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String path = "/v1/regions/" + RegionOption.parse("REGION", region);
    ObjectNode losses = (ObjectNode) client.get(path + "/removal", Map.of());
    print(losses, printout);
    if (dryRun) {
      if (!losses.path("hubOf").isEmpty()) {
        printout.line("A hub cannot be removed while regions fetch from it.");
      } else if (!force
          && (!losses.path("onlyCopies").isEmpty() || losses.path("holds").asLong() > 0)) {
        printout.line("The removal needs --force.");
      }
      printout.result(losses);
      return ExitCode.DONE;
    }
    JsonNode removed = client.delete(path, Map.of("force", Boolean.toString(force)));
    printout.result(losses.setAll((ObjectNode) removed));
    printout.line(
        "Removed region %s. Stop its agents, and make a backup of the server.".formatted(region));
    if (removed.has("remaining")) {
      note("warning: the site can use Kafka until you run: " + removed.get("remaining").asText());
    }
    return ExitCode.DONE;
  }

  private void print(JsonNode losses, Printout printout) {
    printout.table(
        List.of("REGION", "IMAGES", "KEYS", "LINKED DISKS", "RUNNING COPIES"),
        List.of(
            Stream.of("region", "images", "keys", "holds", "jobs")
                .map(field -> losses.path(field).asText())
                .toList()));
    losses.path("onlyCopies").forEach(image -> printout.line("only copy: " + image.asText()));
    losses
        .path("rules")
        .forEach(name -> printout.line("named in the replication rule of " + name.asText()));
    losses.path("hubOf").forEach(other -> printout.line("hub of " + other.asText()));
  }
}
