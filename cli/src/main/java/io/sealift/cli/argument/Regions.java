package io.sealift.cli.argument;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The regions of the cluster, which options choose from. */
public final class Regions {
  private Regions() {}

  /** All regions. */
  public static List<String> all(ApiClient client) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>();
    client
        .get("/v1/regions", Map.of())
        .path("regions")
        .forEach(region -> all.add(region.path("region").asText()));
    return all;
  }

  /**
   * The region that the user named with {@code --region}, or the only one that the access key can
   * use.
   */
  public static String choose(ApiClient client, Optional<String> named)
      throws IOException, InterruptedException, CommandFailure {
    if (named.isPresent()) {
      requireKnown(client, named.get());
      return named.get();
    }
    List<String> all = all(client);
    if (all.size() > 1) {
      List<String> scope = scope(client);
      all = scope.isEmpty() ? all : scope;
    }
    if (all.size() != 1) {
      throw new CommandFailure(
          ExitCode.USAGE, "--region: name one of the regions: " + String.join(", ", all));
    }
    return all.get(0);
  }

  /** Refuses a region that is not in the cluster. */
  public static void requireKnown(ApiClient client, String named)
      throws IOException, InterruptedException, CommandFailure {
    List<String> all = all(client);
    if (!all.contains(named)) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "--region: unknown region \"%s\"; there are: %s"
              .formatted(named, String.join(", ", all)));
    }
  }

  /** Refuses a region that the access key cannot use. */
  public static void requireInScope(ApiClient client, String named)
      throws IOException, InterruptedException, CommandFailure {
    List<String> scope = scope(client);
    if (!scope.isEmpty() && !scope.contains(named)) {
      throw new CommandFailure(
          ExitCode.REFUSED, "--region: this access key works only in: " + String.join(", ", scope));
    }
  }

  /** Empty for all regions. */
  private static List<String> scope(ApiClient client) throws IOException, InterruptedException {
    return client
        .get("/v1/sessions/current", Map.of())
        .at("/scope/regions")
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }
}
