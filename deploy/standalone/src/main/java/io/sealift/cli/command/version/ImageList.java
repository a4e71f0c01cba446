package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Regions;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code image list}: the table of versions and regions. */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List images: each version, and its state in each region.",
      "With --json, also each single image with its id."
    })
public final class ImageList extends ClientCommand {

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Only in this region.")
  private @Nullable String region;

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "Only with this name.")
  private @Nullable String name;

  @Option(
      names = {"-s", "--search"},
      paramLabel = "TEXT",
      description = "Only with this text in the name, a label, an id or a tag.")
  private @Nullable String search;

  @Option(
      names = {"-l", "--limit"},
      paramLabel = "N",
      description = "At most this many names; all by default.")
  private @Nullable String limit;

  @Option(names = "--shared", description = "The images that other accounts share with you.")
  private boolean shared;

  /** Creates a command that finds its cluster in this environment. */
  public ImageList(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, String> query = new TreeMap<>(shared ? Map.of("owner", "others") : Map.of());
    Optional.ofNullable(name).ifPresent(value -> query.put("name", value));
    Optional.ofNullable(search).ifPresent(value -> query.put("search", value));
    Optional.ofNullable(limit).ifPresent(value -> query.put("limit", value));
    if (region != null) {
      // An empty list would hide a mistyped region.
      Regions.requireKnown(client, region);
    }
    JsonNode families = client.get("/v1/families", query).path("families");
    if (printout.asJson()) {
      Optional.ofNullable(region).ifPresent(value -> query.put("region", value));
      printout.result(((ObjectNode) client.get("/v1/images", query)).set("families", families));
    } else {
      new FamilyTable(families.valueStream().toList(), Optional.ofNullable(region), shared)
          .print(printout, Instant.now());
      if (families.isEmpty() && name != null) {
        note(
            "no image is named \"%s\"%s"
                .formatted(name, name.contains(":") ? "; leave out the version" : ""));
      }
    }
    return ExitCode.DONE;
  }
}
