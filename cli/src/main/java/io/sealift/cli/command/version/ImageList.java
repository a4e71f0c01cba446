package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image list}: the table of versions and regions. */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List images: each version, and its state in each region.",
      "Images that others share with you follow your own, as OWNER/NAME.",
      "With --json, also each single image with its id."
    })
public final class ImageList extends ClientCommand {

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Only in this region.")
  private @Nullable String region;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "Only with this name: web, or OWNER/web.")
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

  @Option(names = "--shared", description = "Only the images that other accounts share with you.")
  private boolean shared;

  /** Creates a command that finds its cluster in this environment. */
  public ImageList(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, String> query = new TreeMap<>();
    Optional.ofNullable(name)
        .ifPresent(value -> query.put("name", value.substring(value.indexOf('/') + 1)));
    Optional.ofNullable(search).ifPresent(value -> query.put("search", value));
    Optional.ofNullable(limit).ifPresent(value -> query.put("limit", value));
    if (region != null) {
      // An empty list would hide a mistyped region.
      Regions.requireKnown(client, region);
    }
    JsonNode families = list(client, "families", query).path("families");
    if (printout.asJson()) {
      Optional.ofNullable(region).ifPresent(value -> query.put("region", value));
      printout.result(list(client, "images", query).set("families", families));
    } else {
      new FamilyTable(families.valueStream().toList(), Optional.ofNullable(region))
          .print(printout, Instant.now());
      if (families.isEmpty() && name != null) {
        note(
            "no image is named \"%s\"%s"
                .formatted(name, name.contains(":") ? "; leave out the version" : ""));
      } else if (families.isEmpty() && search == null && !shared && isInteractive()) {
        note("this access key sees no images; each account has its own");
      }
    }
    return ExitCode.DONE;
  }

  /** A shared image never has a bare name, so that no script takes it for an own one. */
  private ObjectNode list(ApiClient client, String kind, Map<String, String> query)
      throws IOException, InterruptedException {
    String prefix = name == null ? "" : name.substring(0, name.indexOf('/') + 1);
    List<String> owners = new ArrayList<>(shared ? List.of() : List.of("self"));
    if (shared || name == null || !prefix.isEmpty()) {
      owners.add("others");
    }
    List<JsonNode> found = new ArrayList<>();
    int total = 0;
    for (String owner : owners) {
      Map<String, String> asked = new TreeMap<>(query);
      boolean isShared = owner.equals("others");
      if (isShared) {
        asked.put("owner", owner);
      }
      JsonNode page = client.get("/v1/" + kind, asked);
      total += page.path("total").asInt();
      page.path(kind)
          .valueStream()
          .filter(each -> prefix.isEmpty() || prefix.equals(each.path("owner").asText() + "/"))
          .forEach(each -> found.add(isShared ? withOwner((ObjectNode) each) : each));
    }
    ObjectNode all = StrictJson.mapper().createObjectNode();
    // The coordinator has checked the limit.
    all.putArray(kind)
        .addAll(
            found.stream().limit(limit == null ? found.size() : Long.parseLong(limit)).toList());
    return all.put("total", prefix.isEmpty() ? total : found.size());
  }

  private static JsonNode withOwner(ObjectNode object) {
    Stream.of("name", "family")
        .filter(object::has)
        .forEach(
            field ->
                object.put(
                    field, object.path("owner").asText() + "/" + object.path(field).asText()));
    return object;
  }
}
