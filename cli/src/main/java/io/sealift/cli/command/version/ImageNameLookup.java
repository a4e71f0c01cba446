package io.sealift.cli.command.version;

import io.sealift.cli.argument.ResourceResolver;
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
   * Fetches the versions and the replication rule of one of the user's image names.
   *
   * @param versionCount how many of the newest versions to return; the latest released version is
   *     always included
   */
  public static Optional<NameJson> find(ApiClient client, String name, int versionCount)
      throws IOException, InterruptedException {
    ListFilter filter =
        ListFilter.NONE.name(name.substring(name.indexOf('/') + 1)).versions(versionCount);
    return client.call(VersionApi.LIST_NAMES, filter).names().stream().findFirst();
  }

  /**
   * Converts an image argument from the command line for the API: expands an id prefix, and leaves
   * a name unchanged.
   */
  static String reference(ApiClient client, String nameOrId)
      throws IOException, InterruptedException, CommandFailure {
    ResourceResolver resolver = new ResourceResolver(client);
    if (ResourceResolver.Kind.IMAGE.hasIdForm(nameOrId) && find(client, nameOrId, 1).isEmpty()) {
      return resolver.id(ResourceResolver.Kind.IMAGE, nameOrId, Optional.empty());
    }
    resolver.requireNoIdBeginsWith(ResourceResolver.Kind.IMAGE, nameOrId);
    return nameOrId;
  }
}
