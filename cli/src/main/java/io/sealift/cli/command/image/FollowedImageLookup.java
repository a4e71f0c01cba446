package io.sealift.cli.command.image;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.version.ImageNameLookup;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.follow.VmTemplatePlatform;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJson.VersionState;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Asks the head office about an image that hosts follow: which region a host is in, and whether a
 * version has reached that region.
 *
 * @param image as {@code web} or {@code ACCOUNT/web}
 */
record FollowedImageLookup(ApiClient client, String image) {

  /**
   * Returns the region that {@code host} has stated in its {@code image follow} status reports to
   * the head office. Without a report, returns the default for {@code --region}.
   */
  String regionOf(String host) throws IOException, InterruptedException, CommandFailure {
    List<String> regions =
        find().flatMap(NameJson::hosts).orElse(List.of()).stream()
            .filter(report -> report.host().equals(host))
            .map(report -> report.region().value())
            .toList();
    return regions.isEmpty()
        ? RegionResolver.choose(client, Optional.empty())
        : RegionResolver.requireSingle(regions);
  }

  private Optional<NameJson> find() throws IOException, InterruptedException {
    return image.contains("/") ? Optional.empty() : ImageNameLookup.find(client, image, 1);
  }

  /**
   * Waits while the first version is being copied to a new site. Returns at once if no such copy is
   * running. Ignores lookup errors, because the template update that follows will report them.
   */
  void awaitFirstCopy(
      SiteRequestRouter sites, RegionId region, VmTemplatePlatform platform, UserMessages messages)
      throws IOException, InterruptedException, CommandFailure {
    try {
      if (isServed(sites, region) || sites.callHeadOffice(this::find).isEmpty()) {
        return;
      }
    } catch (IOException e) {
      return;
    }
    // Check the hypervisor's options first, because waiting for the image may take hours.
    platform.check();
    await(region, messages);
    // Called only to wait: the coordinator responds once the site has learned of the new image.
    var _ = client.call(RegionApi.LIST_SITES);
  }

  private boolean isServed(SiteRequestRouter sites, RegionId region)
      throws IOException, InterruptedException {
    Optional<String> name = ImageName.parse(image).map(ImageName::name);
    SiteImageCatalog catalog = sites.askOnlySite(region.value(), site -> site.list(name));
    try {
      return catalog.find(image).history().isPresent();
    } catch (RestFailure e) {
      return false;
    }
  }

  /**
   * Waits until the region has a released version. Stops waiting if no version is on its way to the
   * region.
   */
  void await(RegionId region, UserMessages messages)
      throws IOException, InterruptedException, CommandFailure {
    String previousLine = "";
    for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
        ;
        retries.pause()) {
      List<VersionJson> released =
          find().map(NameJson::versions).orElse(List.of()).stream()
              .filter(version -> version.state() == VersionState.RELEASED)
              .toList();
      List<VersionCopy> copies =
          released.stream()
              .flatMap(version -> version.regions().stream())
              .filter(copy -> copy.region().equals(region))
              .toList();
      if (copies.isEmpty() || copies.stream().anyMatch(copy -> copy.bytesTotal().isPresent())) {
        return;
      }
      VersionCopy copy = copies.get(0);
      String reason =
          copy.reason()
              .map(text -> ": " + text)
              .orElse(": %d %%".formatted(copy.progress() / 10 * 10));
      if (copy.remedy().isPresent()) {
        throw CommandFailure.failed("%s does not reach %s%s".formatted(image, region, reason))
            .with(copy.remedy().get());
      }
      String line = "waiting for %s to arrive in %s%s".formatted(image, region, reason);
      if (!line.equals(previousLine)) {
        messages.accept(line);
      }
      previousLine = line;
    }
  }
}
