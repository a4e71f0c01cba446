package io.sealift.cli.command.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.ByteCount;
import io.sealift.cli.argument.KeyChoice;
import io.sealift.cli.argument.LabelOptions;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.argument.Priority;
import io.sealift.cli.argument.RegionAndKey;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.argument.TransferOption;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of a copy of an image or a snapshot; they become the body of {@code POST /v1/jobs}.
 */
public final class CopyOptions {
  @Option(
      names = "--to",
      required = true,
      split = ",",
      paramLabel = "REGION[=KEY]",
      description = {
        "Target regions, as south,west or south,west=KEY; or all, or all=KEY. Up to 5, unless"
            + " copy.max-targets allows more.",
        "KEY is the name or id of your key in that region, or service. Without KEY, a copy gets the"
            + " key of the image's rule. Without a rule, it gets the region's default key, or its"
            + " service key if the source has another key than the default."
      })
  private List<String> targets = List.of();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of the copies, which become its next version; the source's name and version by"
              + " default.")
  private @Nullable String name;

  @Mixin private LabelOptions labels = new LabelOptions();

  @Option(
      names = "--request-token",
      paramLabel = "TOKEN",
      description = "Repeat a request safely: the same token always returns the same job.")
  private @Nullable String requestToken;

  @Option(
      names = "--priority",
      paramLabel = "0-9",
      converter = Priority.class,
      description = "Higher runs first; 5 by default.")
  private @Nullable Integer priority;

  @Option(
      names = "--max-rate",
      paramLabel = "RATE",
      converter = ByteCount.class,
      description = "Bytes per second for each target, as 50M.")
  private @Nullable Long maxRate;

  @Option(
      names = "--base",
      paramLabel = "NAME",
      description =
          "Similar image in the target region. Its equal blocks are not sent. By default, the"
              + " nearest version of the same name.")
  private @Nullable String base;

  @Mixin private TransferOption transfer = new TransferOption();

  @Option(
      names = "--dry-run",
      description = "Check targets, keys and free space, and start nothing.")
  private boolean dryRun;

  /** Whether to check the copy only. */
  public boolean dryRun() {
    return dryRun;
  }

  /** The name of the copies. */
  String nameFor(JsonNode source) {
    return name == null || name.equals(source.path("name").asText())
        ? source.path("family").asText(source.path("name").asText())
        : name;
  }

  /** Whether the user keeps the request's token. */
  boolean hasToken() {
    return requestToken != null;
  }

  /** The request to copy this image or snapshot. */
  ObjectNode request(ApiClient client, ObjectFinder.Kind kind, JsonNode source)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode request = StrictJson.mapper().createObjectNode();
    request.put("requestToken", requestToken == null ? "cli-" + UUID.randomUUID() : requestToken);
    request.set("region", source.path("region"));
    request.set(kind.idField(), source.path(kind.idField()));
    ArrayNode list = request.putArray("targets");
    for (String target : targets(client, source.path("region").asText())) {
      list.add(target(client, kind, target));
    }
    if (priority != null) {
      request.put("priority", priority);
    }
    if (maxRate != null) {
      request.put("maxBytesPerSecond", maxRate);
    }
    transfer.addTo(request);
    if (dryRun) {
      request.put("dryRun", true);
    }
    return request;
  }

  /** The values of {@code --to}. {@code all} means every region but the source's. */
  private List<String> targets(ApiClient client, String source)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> all = RegionAndKey.allIn(targets);
    return all.isEmpty()
        ? targets
        : RegionAndKey.expand(
            targets,
            all.get(),
            Regions.all(client).stream().filter(region -> !region.equals(source)).toList());
  }

  private ObjectNode target(ApiClient client, ObjectFinder.Kind kind, String text)
      throws IOException, InterruptedException, CommandFailure {
    RegionAndKey to = RegionAndKey.parse(text);
    String region = to.region();
    ObjectNode target = StrictJson.mapper().createObjectNode().put("region", region);
    if (text.contains("=")) {
      KeyChoice.addTo(target, client, region, to.key());
    }
    if (name != null) {
      target.put("name", name);
    }
    if (base != null) {
      new ObjectFinder(client)
          .idOfOlderVersion(kind, base, region, requestToken != null)
          .ifPresent(found -> target.put("baseId", found));
    }
    labels.addTo(target);
    return target;
  }
}
