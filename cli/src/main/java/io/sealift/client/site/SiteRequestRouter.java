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
  private static final Duration REFRESH_LIMIT = Duration.ofSeconds(8);

  private static final long REFRESH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ApiClient client;
  private final KnownSitesCache saved;
  private final UserMessages notes;
  private final Map<SavedSite, SiteClient> sites = new ConcurrentHashMap<>();
  private final AtomicBoolean hasAnswered = new AtomicBoolean();
  private volatile long nextRefreshNanos = System.nanoTime();
  private volatile Optional<CachedOutage> silence = Optional.empty();

  private record CachedOutage(NoCoordinatorException problem, long endNanos) {}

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
   * @param notes receives a message when a responding site is cut off from the head office; may be
   *     called on any thread
   */
  public SiteRequestRouter(ApiClient client, Map<String, String> environment, UserMessages notes) {
    this.client = client;
    this.saved = new KnownSitesCache(client, environment);
    this.notes = notes;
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
    return known().session();
  }

  /**
   * Returns the account of the access key, which owns the images that bare names mean. The head
   * office cannot change this answer.
   *
   * @throws NoCoordinatorException if the account is unknown, and no coordinator is reachable
   */
  public AccountId account() throws IOException, InterruptedException {
    Optional<AccountId> ofSecret = client.accessKey().account();
    return ofSecret.isPresent() ? ofSecret.get() : session().accountId();
  }

  /**
   * Returns the names of the regions that the access key can use, from this host's site cache. Asks
   * a coordinator only if nothing is cached.
   *
   * @throws NoCoordinatorException if nothing is cached, and no coordinator is reachable
   */
  public List<String> regions() throws IOException, InterruptedException {
    List<SavedSite> all = known().sites();
    List<SavedSite> listed = all.stream().filter(SavedSite::isListed).toList();
    return (listed.isEmpty() ? all : listed).stream().map(site -> site.region().value()).toList();
  }

  private CachedSites known() throws IOException, InterruptedException {
    if (saved.known().isEmpty()) {
      try {
        var unused = atOffice(saved::refresh);
      } catch (NoCoordinatorException e) {
        saved.requireUsable();
        if (!saved.borrow()) {
          throw e;
        }
      }
      nextRefreshNanos = System.nanoTime() + REFRESH_PAUSE_NANOS;
    }
    return saved.known().orElseThrow();
  }

  /**
   * Sends a request to the site, and falls back to the head office if that fails.
   *
   * @param region defaults to this machine's region; if that is unknown, the head office is tried
   *     first
   * @throws RestFailure if the request is refused
   * @throws E if {@code atOffice} throws it
   */
  public <A, E extends Exception> A ask(
      Optional<String> region, SiteCall<A> atSite, HeadOfficeCall<A, E> atOffice)
      throws IOException, InterruptedException, E {
    List<String> usable = regions();
    Optional<String> chosen = region.or(() -> LocalRegionFinder.among(usable, client));
    return chosen.isPresent()
        ? ask(chosen.get(), false, atSite, atOffice)
        : askOfficeFirst(region, atSite, atOffice);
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
   * @throws E if {@code atOffice} throws it
   */
  public <A, E extends Exception> A ask(
      String region, boolean wasGranted, SiteCall<A> atSite, HeadOfficeCall<A, E> atOffice)
      throws IOException, InterruptedException, E {
    var unused = known();
    try {
      return atSite(region, atSite);
    } catch (ForgedImageException e) {
      throw e;
    } catch (IOException refusal) {
      boolean isRemoved = known().site(region).filter(site -> !site.isListed()).isPresent();
      if (isRemoved || (wasGranted && !(refusal instanceof RestFailure))) {
        throw refusal;
      }
      try {
        return atOffice(atOffice);
      } catch (NoCoordinatorException e) {
        throw standing(refusal, e);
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
   * @throws E if {@code atOffice} throws it
   */
  public <A, E extends Exception> A askOfficeFirst(
      Optional<String> region, SiteCall<A> atSite, HeadOfficeCall<A, E> atOffice)
      throws IOException, InterruptedException, E {
    try {
      return atOffice(atOffice);
    } catch (RestFailure e) {
      if (!e.code().equals(Refusal.Code.SUSPENDED.name())) {
        throw e;
      }
      try {
        return instead(region, atSite, e, "the head office waits for confirm-restore");
      } catch (IOException noSite) {
        e.addSuppressed(noSite);
        throw e;
      }
    } catch (NoCoordinatorException e) {
      var unused = saved.borrow();
      return instead(region, atSite, e, "no coordinator answers");
    }
  }

  private <A> A instead(
      Optional<String> region, SiteCall<A> atSite, IOException problem, String why)
      throws IOException, InterruptedException {
    SiteClient site =
        region.isPresent() ? site(region.get()).orElseThrow(() -> problem) : nearby(problem);
    A answer;
    try {
      answer = atSite.ask(site);
    } catch (IOException refusal) {
      throw standing(refusal, problem);
    }
    if (!site.isAlone()) {
      notes.warn("%s; this is from region %s".formatted(why, site.region()));
    }
    return answer;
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
  public <A> A askOnlySite(String region, SiteCall<A> question)
      throws IOException, InterruptedException {
    var unused = known();
    try {
      return question.ask(require(region));
    } catch (IOException refusal) {
      // Refresh the cached sites and retry: the site may not have known a new access key yet, or
      // this host may not know a new agent.
      try {
        refresh();
      } catch (IOException e) {
        throw RestFailure.isFinalRefusal(e) ? e : refusal;
      }
      return question.ask(require(region));
    }
  }

  /**
   * Calls the head office through a circuit breaker: after a failed attempt, calls fail at once for
   * as long as that attempt took, up to 10 seconds.
   *
   * @throws NoCoordinatorException if no coordinator is reachable, or the breaker is open
   */
  public <A, E extends Exception> A atOffice(HeadOfficeCall<A, E> question)
      throws IOException, InterruptedException, E {
    long began = System.nanoTime();
    Optional<CachedOutage> last = silence.filter(known -> known.endNanos() - began > 0);
    if (last.isPresent()) {
      throw last.get().problem();
    }
    try {
      return question.ask();
    } catch (NoCoordinatorException e) {
      long now = System.nanoTime();
      long pause = Math.min(now - began, REFRESH_PAUSE_NANOS);
      silence = Optional.of(new CachedOutage(e, now + pause));
      throw e;
    }
  }

  private <A> A atSite(String region, SiteCall<A> question)
      throws IOException, InterruptedException {
    try {
      SiteClient site = require(region);
      A answer = question.ask(site);
      // Do the daily refresh of the site cache only on this process's first request, so that later
      // requests never wait for the head office.
      if (!hasAnswered.getAndSet(true) && !site.isAlone() && saved.claimRefresh()) {
        var unused = learnsOf(region);
      }
      return answer;
    } catch (IOException e) {
      boolean hasRefused = e instanceof RestFailure && site(region).isPresent();
      if (hasRefused || !learnsOf(region)) {
        throw e;
      }
      return question.ask(require(region));
    }
  }

  /**
   * Refreshes the cached sites, with a rate limit. Returns whether the region's agents or signing
   * keys have changed.
   */
  private boolean learnsOf(String region) throws InterruptedException {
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
    nextRefreshNanos = System.nanoTime() + REFRESH_PAUSE_NANOS;
    saved.save(atOffice(() -> client.callWithin(REFRESH_LIMIT, RegionApi.LIST_SITES)));
  }

  private SiteClient require(String region) throws IOException {
    return site(region)
        .orElseThrow(
            () ->
                RestFailure.of(
                    Refusal.of(
                        RefusalReason.NOT_FOUND,
                        "",
                        "this host knows no region \"%s\" for its access key".formatted(region))));
  }

  private Optional<SiteClient> site(String region) {
    return saved.known().flatMap(known -> known.site(region)).map(this::site);
  }

  private SiteClient site(SavedSite site) {
    AccountId account =
        client
            .accessKey()
            .account()
            .orElseGet(() -> saved.known().orElseThrow().session().accountId());
    return sites.computeIfAbsent(
        site, any -> new SiteClient(site, account, client.tunnels(), notes));
  }

  private SiteClient nearby(IOException problem) throws IOException, InterruptedException {
    List<SiteClient> all =
        saved.known().map(CachedSites::sites).orElse(List.of()).stream().map(this::site).toList();
    Optional<SiteClient> own =
        LocalRegionFinder.among(all.stream().map(SiteClient::region).toList(), client)
            .flatMap(this::site);
    if (all.size() > 1 && own.isPresent()) {
      return own.get();
    }
    List<SiteClient> answering = Collections.synchronizedList(new ArrayList<>());
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      threads.invokeAll(
          all.stream()
              .<Callable<Boolean>>map(site -> () -> site.answers() && answering.add(site))
              .toList());
    } finally {
      threads.shutdownNow();
    }
    if (answering.size() > 1) {
      throw new IOException(
          "no cluster answers at %s; to ask a site, add --region with one of: %s"
              .formatted(
                  client.endpoint(),
                  ShortList.of(answering.stream().map(SiteClient::region).sorted().toList())),
          problem);
    }
    return answering.stream().findFirst().orElseThrow(() -> problem);
  }

  /** Appends a note to the site's error, saying that the head office could not be reached. */
  private IOException standing(IOException refusal, IOException problem) {
    String more = "; and no cluster answers at " + client.endpoint();
    return refusal instanceof RestFailure answer
        ? answer.withAppendedReason(more, problem)
        : new IOException(refusal.getMessage() + more, problem);
  }
}
