package io.sealift.cli.command.version;

import io.sealift.cli.argument.ObjectFinder;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionApi;
import java.io.IOException;
import java.util.Optional;

/** Looks up an image name, with its versions and rule, through the REST API. */
public final class ImageNameLookup {

  private ImageNameLookup() {}

  /**
   * The versions of the user's image with this name.
   *
   * @param newest how many versions it shows, besides the latest
   */
  public static Optional<NameJson> find(ApiClient client, String name, int newest)
      throws IOException, InterruptedException {
    ListFilter filter =
        ListFilter.NONE.name(name.substring(name.indexOf('/') + 1)).versions(newest);
    return client.call(VersionApi.LIST_NAMES, filter).names().stream().findFirst();
  }

  /**
   * Converts a typed image reference for the API: expands an id prefix, and leaves a name
   * unchanged.
   */
  static String reference(ApiClient client, String given)
      throws IOException, InterruptedException, CommandFailure {
    ObjectFinder finder = new ObjectFinder(client);
    if (ObjectFinder.Kind.IMAGE.hasIdForm(given) && find(client, given, 1).isEmpty()) {
      return finder.id(ObjectFinder.Kind.IMAGE, given, Optional.empty());
    }
    finder.requireNoIdBeginsWith(ObjectFinder.Kind.IMAGE, given);
    return given;
  }
}
