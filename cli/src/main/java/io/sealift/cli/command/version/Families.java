package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Reads the families of the REST API. */
public final class Families {

  private Families() {}

  /**
   * The user's family of this name; a missing node if there is none.
   *
   * @param newest how many versions it shows, besides the latest
   */
  public static JsonNode own(ApiClient client, String name, int newest)
      throws IOException, InterruptedException {
    return client
        .get("/v1/families", Map.of("name", name, "versions", Integer.toString(newest)))
        .path("families")
        .path(0);
  }

  /** The text for the API. Only the beginning of an id must be completed. */
  static String reference(ApiClient client, String given)
      throws IOException, InterruptedException, CommandFailure {
    ObjectFinder finder = new ObjectFinder(client);
    if (ObjectFinder.Kind.IMAGE.hasIdForm(given) && own(client, given, 1).isMissingNode()) {
      return finder.id(ObjectFinder.Kind.IMAGE, given, Optional.empty());
    }
    finder.requireNoIdBeginsWith(ObjectFinder.Kind.IMAGE, given);
    return given;
  }
}
