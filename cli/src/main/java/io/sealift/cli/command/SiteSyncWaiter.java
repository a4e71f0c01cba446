package io.sealift.cli.command;

import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.SitesJson.SiteJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Waits until the sites have applied a change, so that the user's next command sees it even when
 * reading from a site. A failed wait causes only a warning, because the change itself has
 * succeeded.
 */
public record SiteSyncWaiter(KnownSitesCache sitesCache, UserMessages messages) {

  /**
   * After an outage, TCP can take this long to resume the connection that carries a site's view.
   */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);

  /**
   * A site that has not applied a change yet, as listed under {@code sitesBehind} in the {@code
   * --json} output.
   */
  private record LaggingSite(RegionId region, String reason) {}

  /**
   * Waits until the sites have applied a change that grants access or adds data. Unlike {@link
   * #warnOfLaggingSites}, does not warn of offline sites: a late grant is no security risk.
   */
  public void await() throws InterruptedException {
    refreshSites();
  }

  /**
   * Waits up to a minute until the sites that have a version also know of its release, and warns
   * about those that do not. A site that has just returned can finish its copy before that.
   *
   * @return the fields about lagging sites for the command's {@code --json} output
   */
  public Map<String, Object> awaitRelease(String name, VersionJson version)
      throws InterruptedException {
    List<RegionId> unconfirmed =
        version.regions().stream()
            .filter(copy -> copy.state() == ImageStatus.AVAILABLE)
            .map(VersionCopy::region)
            .filter(region -> version.pilots().isEmpty() || version.pilots().contains(region))
            .toList();
    for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL, CATCH_UP_TIMEOUT);
        ;
        retries.pause()) {
      Optional<List<SiteJson>> sites = refreshSites();
      if (sites.isEmpty()) {
        return Map.of("sitesUnknown", true);
      }
      List<SiteJson> laggingSites = filterLagging(sites.get(), unconfirmed::contains);
      if (retries.isTimedOut() || laggingSites.stream().noneMatch(SiteJson::catchingUp)) {
        return warn(withReasons(laggingSites), "may still serve an older version as " + name);
      }
      // Later changes can put a site behind again, but it then has this one.
      unconfirmed = laggingSites.stream().map(SiteJson::region).toList();
    }
  }

  private static List<SiteJson> filterLagging(
      List<SiteJson> sites, Predicate<RegionId> isAffected) {
    return sites.stream()
        .filter(site -> isAffected.test(site.region()) && site.behind().isPresent())
        .toList();
  }

  private static List<LaggingSite> withReasons(List<SiteJson> laggingSites) {
    return laggingSites.stream()
        .map(site -> new LaggingSite(site.region(), site.behind().orElseThrow()))
        .toList();
  }

  /**
   * Waits for the sites after a revocation or deletion, and warns about each affected site that has
   * not applied it. Returns the fields about lagging sites for the command's {@code --json} output.
   *
   * @param consequence the warning's text about a lagging site, such as "still accepts the access
   *     key"
   */
  public Map<String, Object> warnOfLaggingSites(Predicate<RegionId> isAffected, String consequence)
      throws InterruptedException {
    return refreshSites()
        .map(sites -> warn(withReasons(filterLagging(sites, isAffected)), consequence))
        .orElse(Map.of("sitesUnknown", true));
  }

  /**
   * Warns about a site that is known not to have applied the change. Returns the {@code
   * sitesBehind} field for the command's {@code --json} output.
   */
  public Map<String, Object> warnOfLaggingSites(
      RegionId region, String reason, String consequence) {
    return warn(List.of(new LaggingSite(region, reason)), consequence);
  }

  private Map<String, Object> warn(List<LaggingSite> laggingSites, String consequence) {
    if (ShortList.isLong(laggingSites)) {
      messages.warn(
          "each of %d sites %s: %s; 'status' lists those that stay behind"
              .formatted(
                  laggingSites.size(),
                  consequence,
                  ShortList.of(laggingSites.stream().map(LaggingSite::region).toList())));
    } else {
      for (LaggingSite site : laggingSites) {
        messages.warn(
            "site %s %s, because %s; 'status' lists the site if it stays behind"
                .formatted(site.region(), consequence, site.reason()));
      }
    }
    return Map.of("sitesBehind", laggingSites);
  }

  private Optional<List<SiteJson>> refreshSites() throws InterruptedException {
    try {
      return Optional.of(sitesCache.refresh().sites());
    } catch (IOException e) {
      messages.warn(
          "the change is made, but it is unknown whether all sites have applied it (%s); see 'status'"
              .formatted(FailureClassifier.message(e)));
      return Optional.empty();
    }
  }
}
