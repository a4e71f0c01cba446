package io.sealift.client.follow;

import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.ImageStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The part of a site's catalogue that one entry of {@code image follow} needs. It remembers the
 * answer, or the failure, for a short time, so that all steps of a pass and all names of a pattern
 * share one request. Not thread-safe.
 */
public final class CachedSiteCatalog {
  /**
   * After a long download, the next name must not act on a version that was withdrawn meanwhile.
   */
  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private final SiteRequestRouter sites;
  private final ImageFollowConfig config;
  private Optional<SiteImageCatalog> catalog = Optional.empty();
  private Optional<IOException> failure = Optional.empty();
  private long fetchedNanos;

  public CachedSiteCatalog(SiteRequestRouter sites, ImageFollowConfig config) {
    this.sites = sites;
    this.config = config;
  }

  public SiteRequestRouter sites() {
    return sites;
  }

  /** Forgets an answer that is too old. Call it only between the passes of two names. */
  void expire() {
    if (System.nanoTime() - fetchedNanos > MAX_AGE.toNanos()) {
      catalog = Optional.empty();
    }
  }

  SiteImageCatalog get() throws IOException, InterruptedException {
    if (catalog.isEmpty() && failure.isEmpty()) {
      Optional<String> name =
          ImageName.parse(config.image())
              .map(ImageName::name)
              .filter(any -> config.pattern().isEmpty());
      try {
        catalog = Optional.of(sites.askOnlySite(config.region().value(), site -> site.list(name)));
        fetchedNanos = System.nanoTime();
      } catch (IOException e) {
        failure = Optional.of(e);
      }
    }
    return catalog.orElseThrow(failure::orElseThrow);
  }

  /**
   * Whether the region has lost the image's latest version, as after the replacement of its
   * machine.
   */
  public boolean hasLostLatest() throws InterruptedException {
    try {
      return get().find(config.image()).image().status() == ImageStatus.LOST;
    } catch (IOException e) {
      return false; // The error is cached, and the next call of get() throws it again.
    }
  }
}
