package io.sealift.client.site;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.SavedContexts;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SitesJson;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.api.SitesJson.SiteJson;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A host's cache of the agents and signing keys of the sites that one access key may use. It is in
 * a private file below the user's configuration directory, and has no secret. If that file cannot
 * be written, the cache is kept only in memory. Safe for use by many threads.
 */
public final class KnownSitesCache {
  private static final Duration STALE = Duration.ofDays(1);

  private final ApiClient client;
  private final Optional<Path> file;
  private volatile Optional<CachedSites> known;
  private volatile boolean isWritten;

  /**
   * The cached sites, as stored in the cache file.
   *
   * @param session describes the access key and its account
   */
  public record CachedSites(SessionJson session, List<SavedSite> sites) {
    Optional<SavedSite> site(String region) {
      return sites.stream().filter(site -> site.region().value().equals(region)).findFirst();
    }
  }

  /**
   * The cached agents and signing keys of one region.
   *
   * @param signingKeys the coordinators' keys that may have signed the site's images
   * @param isListed false if the region is missing from the last site list that a coordinator sent,
   *     for example because it was removed
   */
  public record SavedSite(
      RegionId region, List<SiteAgentJson> agents, List<String> signingKeys, boolean isListed) {}

  /**
   * Loads the cache file for the client's cluster address and access key. A damaged file is treated
   * as missing.
   */
  public KnownSitesCache(ApiClient client, Map<String, String> environment) {
    this.client = client;
    file = file(environment, client.endpoint().toString(), client.accessKey().id());
    known = file.flatMap(KnownSitesCache::read);
  }

  private static Optional<Path> file(
      Map<String, String> environment, String endpoint, String accessKeyId) {
    String name = fileName(endpoint + accessKeyId) + ".json";
    return SavedContexts.directory(environment).map(own -> own.resolve("sites").resolve(name));
  }

  private static Optional<CachedSites> read(Path file) {
    return ClientStateFileCodec.file(file, CachedSites.class).readOrEmpty();
  }

  /**
   * Deletes the cache file of a saved login.
   *
   * @param context the login's {@code SEALIFT_*} variables
   */
  public static void delete(Map<String, String> environment, Map<String, String> context)
      throws IOException {
    Optional<Path> file =
        file(
            environment,
            context.getOrDefault(ClientSettings.ENDPOINT, ""),
            context.getOrDefault(ClientSettings.ACCESS_KEY_ID, ""));
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }

  /**
   * Falls back to the sites cached for another access key of this cluster, when a new key is first
   * used during an outage. Returns false if there are none.
   */
  synchronized boolean borrow() {
    try {
      if (known.isEmpty() && file.isPresent()) {
        String cluster = fileName(client.endpoint().toString());
        known =
            Directories.list(Directories.of(file.get())).stream()
                .filter(other -> String.valueOf(other.getFileName()).startsWith(cluster))
                .max(Comparator.comparing(other -> other.toFile().lastModified()))
                .flatMap(KnownSitesCache::read);
      }
    } catch (IOException e) {
      return false;
    }
    return known.isPresent();
  }

  /** Throws if the cache file exists but needs a newer release of Sealift. */
  void requireUsable() throws IOException {
    if (file.isPresent()) {
      var unused = ClientStateFileCodec.file(file.get(), CachedSites.class).readUnlessDamaged();
    }
  }

  private static String fileName(String text) {
    return text.replaceAll("[^A-Za-z0-9.-]+", "_");
  }

  public Optional<CachedSites> known() {
    return known;
  }

  /**
   * Fetches the list of sites from a coordinator, caches it, and returns it. The coordinator first
   * waits some seconds until the online sites have applied all changes.
   */
  public SitesJson refresh() throws IOException, InterruptedException {
    SitesJson answer = client.call(RegionApi.LIST_SITES);
    save(answer);
    return answer;
  }

  /**
   * Merges a coordinator's answer into the cache.
   *
   * @throws IOException if the answer moves the access key to another account
   */
  synchronized void save(SitesJson answer) throws IOException {
    // Read the file again, because another process may have saved further agents.
    Optional<CachedSites> saved = file.flatMap(KnownSitesCache::read);
    requireSameAccount(saved, answer.session().accountId());
    CachedSites merged = merge(saved.or(() -> known), answer);
    known = Optional.of(merged);
    try {
      if (file.isPresent()) {
        Directories.createPrivate(Directories.of(file.get()));
        var shared = ClientStateFileCodec.file(file.get(), CachedSites.class).asShared();
        if (Files.isReadable(file.get())) {
          shared.update(merged);
        } else {
          shared.write(merged);
        }
        isWritten = true;
      }
    } catch (IOException e) {
      isWritten = false;
    }
  }

  /**
   * An access key never changes its account. If its secret names none, the first answer on this
   * host counts, as with SSH's known hosts.
   */
  private void requireSameAccount(Optional<CachedSites> saved, AccountId claimed)
      throws IOException {
    AccountId own =
        client
            .accessKey()
            .account()
            .or(() -> saved.map(sites -> sites.session().accountId()))
            .orElse(claimed);
    if (!own.equals(claimed)) {
      throw new UntrustedImageException(
          "the cluster says that access key %s belongs to account %s, but it belongs to %s; tell your administrator, because the head office may be compromised"
              .formatted(client.accessKey().id(), claimed, own));
    }
  }

  /** Whether the last fetched list of sites was written to the cache file. */
  public boolean isWritten() {
    return isWritten;
  }

  /**
   * Returns whether this process should do the cache's daily refresh. Processes coordinate through
   * the file's modification time; a wrong clock causes only one extra refresh.
   */
  boolean claimRefresh() {
    try {
      Instant now = Instant.now();
      if (file.isEmpty()
          || Duration.between(Files.getLastModifiedTime(file.get()).toInstant(), now)
                  .abs()
                  .compareTo(STALE)
              < 0) {
        return false;
      }
      RootPathChecks.requireSafeLocation(file.get());
      Files.setLastModifiedTime(file.get(), FileTime.from(now));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Merges a coordinator's site list into the cache. Agents of removed regions are kept, so that
   * VMs there can still start. Old signing keys are kept for sites that have not caught up yet.
   */
  public static CachedSites merge(Optional<CachedSites> old, SitesJson answer) {
    Map<RegionId, SavedSite> sites = new LinkedHashMap<>();
    for (SavedSite site : old.map(CachedSites::sites).orElse(List.of())) {
      if (!site.agents().isEmpty()) {
        sites.put(
            site.region(), new SavedSite(site.region(), site.agents(), site.signingKeys(), false));
      }
    }
    for (SiteJson site : answer.sites()) {
      SavedSite before = sites.get(site.region());
      Set<String> keys = new LinkedHashSet<>(answer.signingKeys());
      if (before != null && (site.agents().isEmpty() || site.behind().isPresent())) {
        keys.addAll(before.signingKeys());
      }
      List<SiteAgentJson> agents =
          before != null && site.agents().isEmpty() ? before.agents() : site.agents();
      sites.put(site.region(), new SavedSite(site.region(), agents, List.copyOf(keys), true));
    }
    return new CachedSites(answer.session(), List.copyOf(sites.values()));
  }
}
