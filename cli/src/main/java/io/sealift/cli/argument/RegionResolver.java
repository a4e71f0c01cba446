package io.sealift.cli.argument;

import io.sealift.client.ApiClient;
import io.sealift.client.NoCoordinatorException;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.LocalRegionFinder;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the cluster's regions, and chooses the default region for a command without {@code
 * --region}. If several regions are equally possible, it fails instead of picking one, because a
 * wrong region may be behind a slow link.
 */
public final class RegionResolver {
  private RegionResolver() {}

  public static List<String> listRegions(ApiClient client)
      throws IOException, InterruptedException {
    return client.call(RegionApi.LIST_REGIONS).regions().stream()
        .map(region -> region.region().value())
        .toList();
  }

  /**
   * Returns the region that the user has named, or else this machine's region, as found by {@link
   * LocalRegionFinder}.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for an unknown region, or {@code USAGE} if none
   *     is named and several are possible
   */
  public static String choose(ApiClient client, Optional<String> requestedRegion)
      throws IOException, InterruptedException, CommandFailure {
    if (requestedRegion.isPresent()) {
      requireKnown(client, requestedRegion.get());
      return requestedRegion.get();
    }
    return localOrOnlyRegion(client, usableRegions(client));
  }

  /**
   * Chooses the region for importing a new version: the region that the user has named, else the
   * region into which the latest version was imported, else this machine's region.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for an unknown region, or {@code USAGE} if none
   *     is named and several are possible
   */
  public static String forNewVersion(
      ApiClient client, Optional<String> requestedRegion, String name)
      throws IOException, InterruptedException, CommandFailure {
    if (requestedRegion.isPresent()) {
      return choose(client, requestedRegion);
    }
    List<String> usableRegions = usableRegions(client);
    Optional<String> previousImportRegion =
        usableRegions.size() == 1
            ? Optional.empty()
            : importRegion(client, name).filter(usableRegions::contains);
    return previousImportRegion.isPresent()
        ? previousImportRegion.get()
        : localOrOnlyRegion(client, usableRegions);
  }

  private static Optional<String> importRegion(ApiClient client, String name)
      throws IOException, InterruptedException {
    try {
      // Take the latest version's oldest image, which is its original import. "Has no source
      // region" is not enough, because users can import the same version again in other regions.
      return client
          .call(
              VersionApi.LOOK_UP_IMAGE,
              new VersionApi.ImageLookup(Optional.of(name), Optional.empty()))
          .copies()
          .stream()
          .min(
              Comparator.comparing(ImageJson::createdAt)
                  .thenComparing(image -> image.sourceRegion().isPresent()))
          .filter(image -> image.sourceRegion().isEmpty())
          .map(image -> image.region().value());
    } catch (RestFailure e) {
      if (e.isNotFound() || e.isClientError()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Chooses the region to read an image from: the region that the user has named, else this
   * machine's region, else the only region that has the image. Returns empty for an image id, which
   * needs no region.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if the image is looked up and not found, or
   *     {@code USAGE} if several images or regions are possible
   */
  public static Optional<String> forReading(
      ApiClient client, Optional<String> requestedRegion, String image)
      throws IOException, InterruptedException, CommandFailure {
    if (requestedRegion.isPresent() || ResourceResolver.Kind.IMAGE.isFullId(image)) {
      return requestedRegion;
    }
    Optional<String> localRegion = LocalRegionFinder.among(usableRegions(client), client);
    if (localRegion.isPresent() && !ResourceResolver.Kind.IMAGE.mayBeIdPrefix(image)) {
      return localRegion;
    }
    ImageFound lookup = new ResourceResolver(client).image(image, requestedRegion);
    if (lookup.copies().isEmpty()) {
      return Optional.empty();
    }
    return localRegion.isPresent()
        ? localRegion
        : Optional.of(
            requireSingle(lookup.copies().stream().map(copy -> copy.region().value()).toList()));
  }

  /**
   * Returns this host's region. Uses the cached list of regions if the head office is down.
   *
   * @throws CommandFailure with {@code USAGE} if several regions are possible
   */
  public static String ofHost(SiteRequestRouter sites)
      throws IOException, InterruptedException, CommandFailure {
    try {
      // Ask the coordinator first: the cached regions may be a day old, and 'image follow' saves
      // the chosen region permanently.
      return localOrOnlyRegion(
          sites.client(), sites.callHeadOffice(() -> usableRegions(sites.client())));
    } catch (NoCoordinatorException | RestFailure e) {
      return localOrOnlyRegion(sites.client(), sites.regions());
    }
  }

  private static String localOrOnlyRegion(ApiClient client, List<String> usableRegions)
      throws CommandFailure {
    Optional<String> localRegion = LocalRegionFinder.among(usableRegions, client);
    return localRegion.isPresent() ? localRegion.get() : requireSingle(usableRegions);
  }

  /**
   * Returns the only distinct region among the choices.
   *
   * @throws CommandFailure with {@code USAGE} unless there is exactly one
   */
  public static String requireSingle(List<String> choices) throws CommandFailure {
    Set<String> distinct = new TreeSet<>(choices);
    if (distinct.size() != 1) {
      throw CommandFailure.usage("--region: name one of the regions: " + ShortList.of(distinct));
    }
    return choices.get(0);
  }

  private static List<String> usableRegions(ApiClient client)
      throws IOException, InterruptedException {
    List<String> regions = listRegions(client);
    List<String> scope = regions.size() > 1 ? regionsInScope(client) : List.of();
    return scope.isEmpty() ? regions : scope;
  }

  /**
   * Checks that the cluster has the region.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if it does not
   */
  public static void requireKnown(ApiClient client, String requestedRegion)
      throws IOException, InterruptedException, CommandFailure {
    List<String> regions = listRegions(client);
    if (!regions.contains(requestedRegion)) {
      CommandFailure unknown =
          CommandFailure.notFound(
              "--region: unknown region \"%s\"; there are: %s"
                  .formatted(requestedRegion, ShortList.of(regions)));
      throw ShortList.isLong(regions)
          ? unknown.with(Remedy.of("to see all", "region list"))
          : unknown;
    }
  }

  /**
   * Refuses a region that the access key cannot use.
   *
   * @throws CommandFailure with {@code REFUSED} if the region is outside the key's scope
   */
  public static void requireInScope(ApiClient client, String requestedRegion)
      throws IOException, InterruptedException, CommandFailure {
    List<String> scope = regionsInScope(client);
    if (!scope.isEmpty() && !scope.contains(requestedRegion)) {
      throw CommandFailure.refused(
          "--region: this access key works only in: " + ShortList.of(scope));
    }
  }

  /** Returns the regions that the access key is limited to, or an empty list if it has no limit. */
  private static List<String> regionsInScope(ApiClient client)
      throws IOException, InterruptedException {
    return client.call(AccountApi.GET_SESSION).scope().stream()
        .flatMap(scope -> scope.regions().stream())
        .map(RegionId::value)
        .toList();
  }

  /**
   * Parses a region name for a request.
   *
   * @param option the command-line option that supplied the name, for the error message
   * @throws CommandFailure with {@code REFUSED} if the name is malformed, as if the coordinator had
   *     rejected it
   */
  public static RegionId parseId(String option, String name) throws CommandFailure {
    try {
      return new RegionId(name);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.refused("%s: %s".formatted(option, e.getMessage()), e);
    }
  }
}
