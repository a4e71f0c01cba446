package io.sealift.client.site;

import io.sealift.client.ApiClient;
import io.sealift.client.NoCoordinatorException;
import io.sealift.client.RestFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.KnownSitesCache.CachedSites;
import io.sealift.client.site.KnownSitesCache.SavedSite;
import io.sealift.model.AccountId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RegionApi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a host's requests to its local site first, and falls back to the head office if the site
 * cannot serve them. If the head office is unreachable, the site's refusal stands. Thread-safe; no
 * lock is held while waiting for the head office.
 */
public final class SiteRequestRouter {
  /**
   * The timeout for listing the sites. It allows for the coordinator waiting up to 3 seconds for
   * lagging sites before it responds.
   */
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(8);

  private static final long MIN_REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ApiClient client;
  private final KnownSitesCache cache;
  private final UserMessages messages;
  private final Map<SavedSite, SiteClient> siteClients = new ConcurrentHashMap<>();
  private final AtomicBoolean hasSiteResponded = new AtomicBoolean();
  private volatile long nextRefreshNanos = System.nanoTime();
  private volatile Optional<CachedOutage> headOfficeOutage = Optional.empty();

  private record CachedOutage(NoCoordinatorException failure, long endNanos) {}

  /** A request to a site's agents that returns a result of type {@code A}. */
  @FunctionalInterface
  public interface SiteCall<A> {
    A ask(SiteClient site) throws IOException, InterruptedException;
  }

  /** A request to a coordinator that returns a result of type {@code A}. */
  @FunctionalInterface
  public interface HeadOfficeCall<A, E extends Exception> {
    A ask() throws IOException, InterruptedException, E;
  }

  /**
   * Reads the saved sites, and sends nothing yet.
   *
   * @param messages receives a message when a responding site is cut off from the head office; may
   *     be called on any thread
   */
  public SiteRequestRouter(
      ApiClient client, Map<String, String> environment, UserMessages messages) {
    this.client = client;
    this.cache = new KnownSitesCache(client, environment);
    this.messages = messages;
  }

  public ApiClient client() {
    return client;
  }

  /**
   * Returns the cached details of the caller's access key. Only the first use of a cluster on this
   * host needs a coordinator.
   *
   * @throws NoCoordinatorException if nothing is cached, and no coordinator is reachable
   */
  public SessionJson session() throws IOException, InterruptedException {
    return cachedSites().session();
  }

  /**
   * Returns the account of the access key, which owns the images that bare names mean. The head
   * office cannot change this answer.
   *
   * @throws NoCoordinatorException if the account is unknown, and no coordinator is reachable
   */
  public AccountId account() throws IOException, InterruptedException {
    Optional<AccountId> accountFromSecret = client.accessKey().account();
    return accountFromSecret.isPresent() ? accountFromSecret.get() : session().accountId();
  }

  /**
   * Returns the names of the regions that the access key can use, from this host's site cache. Asks
   * a coordinator only if nothing is cached.
   *
   * @throws NoCoordinatorException if nothing is cached, and no coordinator is reachable
   */
  public List<String> regions() throws IOException, InterruptedException {
    List<SavedSite> savedSites = cachedSites().sites();
    List<SavedSite> listedSites = savedSites.stream().filter(SavedSite::isListed).toList();
    return (listedSites.isEmpty() ? savedSites : listedSites)
        .stream().map(site -> site.region().value()).toList();
  }

  private CachedSites cachedSites() throws IOException, InterruptedException {
    if (cache.cached().isEmpty()) {
      try {
        var _ = callHeadOffice(cache::refresh);
      } catch (NoCoordinatorException e) {
        cache.requireUsable();
        if (!cache.loadFromOtherKey()) {
          throw e;
        }
      }
      nextRefreshNanos = System.nanoTime() + MIN_REFRESH_INTERVAL_NANOS;
    }
    return cache.cached().orElseThrow();
  }

  /**
   * Sends a request to the site, and falls back to the head office if that fails.
   *
   * @param region defaults to this machine's region; if that is unknown, the head office is tried
   *     first
   * @throws RestFailure if the request is refused
   * @throws E if {@code atHeadOffice} throws it
   */
  public <A, E extends Exception> A ask(
      Optional<String> region, SiteCall<A> atSite, HeadOfficeCall<A, E> atHeadOffice)
      throws IOException, InterruptedException, E {
    List<String> usableRegions = regions();
    Optional<String> targetRegion = region.or(() -> LocalRegionFinder.among(usableRegions, client));
    return targetRegion.isPresent()
        ? ask(targetRegion.get(), false, atSite, atHeadOffice)
        : askHeadOfficeFirst(region, atSite, atHeadOffice);
  }

  /**
   * Sends a request to the region's site, and falls back to the head office if that fails.
   *
   * @param wasGranted whether the site has allowed this request before. If so, an unreachable site
   *     causes no fallback, because a head office that was restored from a backup might refuse
   *     access that the site still allows
   * @throws RestFailure if the request is refused
   * @throws ForgedImageException if the site's response is forged; the head office is then not
   *     asked
   * @throws E if {@code atHeadOffice} throws it
   */
  public <A, E extends Exception> A ask(
      String region, boolean wasGranted, SiteCall<A> atSite, HeadOfficeCall<A, E> atHeadOffice)
      throws IOException, InterruptedException, E {
    var _ = cachedSites();
    try {
      return callSite(region, atSite);
    } catch (ForgedImageException e) {
      throw e;
    } catch (IOException refusal) {
      boolean isRemoved = cachedSites().site(region).filter(site -> !site.isListed()).isPresent();
      if (isRemoved || (wasGranted && !(refusal instanceof RestFailure))) {
        throw refusal;
      }
      try {
        return callHeadOffice(atHeadOffice);
      } catch (NoCoordinatorException e) {
        throw withHeadOfficeFailure(refusal, e);
      }
    }
  }

  /**
   * Sends a request to the head office. Falls back to a site only if no coordinator answers, or if
   * a restore has suspended the access key.
   *
   * @param region the fallback site; by default the local site, or the only reachable one
   * @throws RestFailure if the request is refused; with {@code SUSPENDED} only if no site grants it
   *     instead
   * @throws E if {@code atHeadOffice} throws it
   */
  public <A, E extends Exception> A askHeadOfficeFirst(
      Optional<String> region, SiteCall<A> atSite, HeadOfficeCall<A, E> atHeadOffice)
      throws IOException, InterruptedException, E {
    try {
      return callHeadOffice(atHeadOffice);
    } catch (RestFailure e) {
      if (!e.code().equals(Refusal.Code.SUSPENDED.name())) {
        throw e;
      }
      try {
        return fallBackToSite(region, atSite, e, "the head office waits for confirm-restore");
      } catch (IOException siteFailure) {
        e.addSuppressed(siteFailure);
        throw e;
      }
    } catch (NoCoordinatorException e) {
      var _ = cache.loadFromOtherKey();
      return fallBackToSite(region, atSite, e, "no coordinator answers");
    }
  }

  private <A> A fallBackToSite(
      Optional<String> region, SiteCall<A> atSite, IOException failure, String reason)
      throws IOException, InterruptedException {
    SiteClient site =
        region.isPresent()
            ? site(region.get()).orElseThrow(() -> failure)
            : findNearbySite(failure);
    A response;
    try {
      response = atSite.ask(site);
    } catch (IOException refusal) {
      throw withHeadOfficeFailure(refusal, failure);
    }
    if (!site.isOffline()) {
      messages.warn("%s; this is from region %s".formatted(reason, site.region()));
    }
    return response;
  }

  /** Calls a route that only agents serve, such as the one for a disk's passphrase. */
  public <Q, A> A call(String region, ApiRoute<Q, A> route, Q request)
      throws IOException, InterruptedException {
    return askOnlySite(region, site -> site.call(route, request));
  }

  /**
   * Sends a request to the site, without falling back to the head office. Retries once after
   * refreshing the cached sites.
   */
  public <A> A askOnlySite(String region, SiteCall<A> request)
      throws IOException, InterruptedException {
    var _ = cachedSites();
    try {
      return request.ask(requireSite(region));
    } catch (IOException refusal) {
      // Refresh the cached sites and retry: the site may not have known a new access key yet, or
      // this host may not know a new agent.
      try {
        refresh();
      } catch (IOException e) {
        throw RestFailure.isFinalRefusal(e) ? e : refusal;
      }
      return request.ask(requireSite(region));
    }
  }

  /**
   * Sends one request to the site as this host knows it. Unlike {@link #askOnlySite}, it never asks
   * the head office again.
   */
  public <A> A askKnownSite(String region, SiteCall<A> request)
      throws IOException, InterruptedException {
    var _ = cachedSites();
    return request.ask(requireSite(region));
  }

  /**
   * Calls the head office through a circuit breaker: after a failed attempt, calls fail at once for
   * as long as that attempt took, up to 10 seconds.
   *
   * @throws NoCoordinatorException if no coordinator is reachable, or the breaker is open
   */
  public <A, E extends Exception> A callHeadOffice(HeadOfficeCall<A, E> request)
      throws IOException, InterruptedException, E {
    long startNanos = System.nanoTime();
    Optional<CachedOutage> activeOutage =
        headOfficeOutage.filter(outage -> outage.endNanos() - startNanos > 0);
    if (activeOutage.isPresent()) {
      throw activeOutage.get().failure();
    }
    try {
      return request.ask();
    } catch (NoCoordinatorException e) {
      long now = System.nanoTime();
      long openNanos = Math.min(now - startNanos, MIN_REFRESH_INTERVAL_NANOS);
      headOfficeOutage = Optional.of(new CachedOutage(e, now + openNanos));
      throw e;
    }
  }

  private <A> A callSite(String region, SiteCall<A> request)
      throws IOException, InterruptedException {
    try {
      SiteClient site = requireSite(region);
      A response = request.ask(site);
      // Do the daily refresh of the site cache only on this process's first request, so that later
      // requests never wait for the head office.
      if (!hasSiteResponded.getAndSet(true) && !site.isOffline() && cache.claimRefresh()) {
        var _ = refreshAndDetectChange(region);
      }
      return response;
    } catch (IOException e) {
      boolean hasRefused = e instanceof RestFailure && site(region).isPresent();
      if (hasRefused || !refreshAndDetectChange(region)) {
        throw e;
      }
      return request.ask(requireSite(region));
    }
  }

  /**
   * Refreshes the cached sites, with a rate limit. Returns whether the region's agents or signing
   * keys have changed.
   */
  private boolean refreshAndDetectChange(String region) throws InterruptedException {
    if (nextRefreshNanos - System.nanoTime() > 0) {
      return false;
    }
    Optional<SiteClient> before = site(region);
    try {
      refresh();
    } catch (IOException e) {
      return false;
    }
    return !site(region).equals(before);
  }

  private void refresh() throws IOException, InterruptedException {
    nextRefreshNanos = System.nanoTime() + MIN_REFRESH_INTERVAL_NANOS;
    cache.save(callHeadOffice(() -> client.callWithin(REFRESH_TIMEOUT, RegionApi.LIST_SITES)));
  }

  private SiteClient requireSite(String region) throws IOException {
    return site(region)
        .orElseThrow(() ->
            RestFailure.of(
                Refusal.of(
                    RefusalReason.NOT_FOUND,
                    "",
                    "this host knows no region \"%s\" for its access key".formatted(region))));
  }

  private Optional<SiteClient> site(String region) {
    return cache.cached().flatMap(cached -> cached.site(region)).map(this::site);
  }

  private SiteClient site(SavedSite site) {
    AccountId account =
        client
            .accessKey()
            .account()
            .orElseGet(() -> cache.cached().orElseThrow().session().accountId());
    return siteClients.computeIfAbsent(
        site, key -> new SiteClient(site, account, client.tunnels(), messages));
  }

  private SiteClient findNearbySite(IOException failure) throws IOException, InterruptedException {
    List<SiteClient> clients =
        cache.cached().map(CachedSites::sites).orElse(List.of()).stream().map(this::site).toList();
    Optional<SiteClient> localSite =
        LocalRegionFinder.among(clients.stream().map(SiteClient::region).toList(), client)
            .flatMap(this::site);
    if (clients.size() > 1 && localSite.isPresent()) {
      return localSite.get();
    }
    List<SiteClient> reachable = Collections.synchronizedList(new ArrayList<>());
    ExecutorService executor = Executors.newCachedThreadPool();
    try {
      executor.invokeAll(
          clients.stream()
              .<Callable<Boolean>>map(site -> () -> site.isReachable() && reachable.add(site))
              .toList());
    } finally {
      executor.shutdownNow();
    }
    if (reachable.size() > 1) {
      throw new IOException(
          "no cluster answers at %s; to ask a site, add --region with one of: %s"
              .formatted(
                  client.endpoint(),
                  ShortList.of(reachable.stream().map(SiteClient::region).sorted().toList())),
          failure);
    }
    return reachable.stream().findFirst().orElseThrow(() -> failure);
  }

  /** Appends a note to the site's error, saying that the head office could not be reached. */
  private IOException withHeadOfficeFailure(IOException refusal, IOException failure) {
    String suffix = "; and no cluster answers at " + client.endpoint();
    return refusal instanceof RestFailure restFailure
        ? restFailure.withAppendedReason(suffix, failure)
        : new IOException(refusal.getMessage() + suffix, failure);
  }
}
