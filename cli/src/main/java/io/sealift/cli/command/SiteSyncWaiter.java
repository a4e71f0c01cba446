package io.sealift.cli.command;

import io.sealift.client.report.UserMessages;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.SitesJson.SiteJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Waits until the sites have applied a change, so that the user's next command sees it even when
 * reading from a site. A failed wait causes only a warning, because the change itself has
 * succeeded.
 */
public record SiteSyncWaiter(KnownSitesCache sites, UserMessages notes) {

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
    applied();
  }

  /**
   * Waits for the sites after a revocation or deletion, and warns about each affected site that has
   * not applied it. Returns the fields about lagging sites for the command's {@code --json} output.
   *
   * @param consequence the warning's text about a lagging site, such as "still accepts the access
   *     key"
   */
  public Map<String, Object> warnOfLaggingSites(Predicate<RegionId> concerned, String consequence)
      throws InterruptedException {
    return applied()
        .map(
            all ->
                warn(
                    all.stream()
                        .filter(site -> concerned.test(site.region()))
                        .flatMap(
                            site ->
                                site
                                    .behind()
                                    .map(why -> new LaggingSite(site.region(), why))
                                    .stream())
                        .toList(),
                    consequence))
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

  private Map<String, Object> warn(List<LaggingSite> behind, String consequence) {
    if (ShortList.isLong(behind)) {
      notes.warn(
          "each of %d sites %s: %s; 'status' lists those that stay behind"
              .formatted(
                  behind.size(),
                  consequence,
                  ShortList.of(behind.stream().map(LaggingSite::region).toList())));
    } else {
      for (LaggingSite site : behind) {
        notes.warn(
            "site %s %s, because %s; 'status' lists the site if it stays behind"
                .formatted(site.region(), consequence, site.reason()));
      }
    }
    return Map.of("sitesBehind", behind);
  }

  private Optional<List<SiteJson>> applied() throws InterruptedException {
    try {
      return Optional.of(sites.refresh().sites());
    } catch (IOException e) {
      notes.warn(
          "the change is made, but it is unknown whether all sites have applied it (%s); see 'status'"
              .formatted(CommandErrorHandler.message(e)));
      return Optional.empty();
    }
  }
}
